/** Builds the command line that runs the deployment script on the manager. */
import { isRunByDeploy, stackForAdvice } from "../../common/log";
import { quote } from "../../common/quote";
import { ARCHIVE } from "../../swarm/commands/script-copy";
import { dockerPrefix, type StackContext } from "./context";
import { scriptFolderOf } from "./script-upload";

/**
 * The deployment script extends `timeoutSeconds` by the waits that the compose file asks for, such as `stop_grace_period`.
 * This is the upper limit of that extension, in seconds. See nodes-program/src/deploy/plan/order.py.
 */
const MAX_EXTRA_SECONDS = 3600;

/** Returns the shell command that deploys the stack. The command also names the stacks that are being removed. */
export async function deployCommandLine(context: StackContext): Promise<string> {
  const { name, seconds, history } = context;
  const { removed } = await history;
  const names = [name, ...removed.map(stack => stack.name)].join(" ");
  // The time limit covers waiting for other deployments, removing network aliases, deploying, checking routes and
  // rolling back.
  const limit = 12 * (seconds + MAX_EXTRA_SECONDS) + 600;
  const stack = stackForAdvice();
  const environment = stack === undefined ? "" : `STACK_FOR_ADVICE=${quote(stack)} `;
  const separators = isRunByDeploy() ? "WITH_SEPARATORS=1 " : "";
  const prefix = dockerPrefix(context);
  // `sudo` passes on only the variables that `env` sets.
  const start = `${prefix && `${prefix}env `}${environment}${separators}`;
  return `cd ${scriptFolderOf(name)} &&\ntar -xf ${ARCHIVE} &&\n${start}timeout ${limit} python3 -ES deploy-stack.py ${names}`;
}
