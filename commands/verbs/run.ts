/** `run`: runs a job or a one-off now, or a command in a new container. See nodes-program/src/cli/run.py. */
import { report } from "../common/print";
import { CommandFailed } from "../common/process";
import { findService, withServices } from "../inspect/services";
import type { Source } from "../pulumi/cli";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";
import { runInContainer } from "../remote/temporary-container";
import { DISMISS_FLAG, FORCE_RUN_FLAG, withStack } from "../usage/options";
import { parseRemoteCommand, refuseMisplacedStack } from "../usage/remote-command";

interface RunOptions {
  readonly dismiss?: boolean;
  readonly force?: boolean;
  readonly stack?: string;
}

interface Message {
  readonly stdout?: string;
  readonly stderr?: string;
  /** Set in the last message. */
  readonly status?: number;
  readonly error?: string;
}

/**
 * `run`: runs a job and prints its output, or runs a command in a new container of a service. With `--dismiss`, only
 * ends the alert for the job's last failure.
 * @param words - The arguments after the name.
 * @param leading - The options before the name.
 */
export async function main(
  source: Source,
  typedName: string,
  words: readonly string[],
  leading: RunOptions,
): Promise<void> {
  const { options, command } = parseRemoteCommand<RunOptions>("run", words, [DISMISS_FLAG, FORCE_RUN_FLAG]);
  const { dismiss, force } = { ...leading, ...options };
  refuseMisplacedStack("run", words, command);
  if (dismiss && command.length > 0)
    throw new CommandFailed("--dismiss runs nothing, so it takes no command: remove one of the two");

  await withServices(await clusterToChange(withStack(source, options.stack)), (session, swarm) => {
    const name = findService(swarm, typedName).Spec.Name;
    if (dismiss)
      return Manager.with(
        session,
        { action: "dismiss", name },
        manager => reportDismissal(manager, name),
        swarm.from,
      );
    if (command.length > 0)
      return Manager.with(
        session,
        { action: "run-command", name, force },
        manager => runInContainer(session, manager, command),
        swarm.from,
      );

    return Manager.with(
      session,
      { action: "run", name, force },
      manager => streamRunOutput(manager, name),
      swarm.from,
    );
  });
}

/** Prints whether the manager has ended the alert for a job's failed run. Returns the exit status. */
async function reportDismissal(manager: Manager, name: string): Promise<number> {
  const { dismissed } = await manager.response<{ dismissed: string }>();
  report(
    dismissed
      ? `the failure of ${name} at ${dismissed} is dismissed; the alert ends within three minutes`
      : `${name} has no failure to dismiss`,
  );
  return 0;
}

/** Prints the run's output, and returns its exit status. */
async function streamRunOutput(manager: Manager, name: string): Promise<number> {
  for (;;) {
    const { stdout = "", stderr = "", status, error } = await manager.response<Message>();
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    if (error) report(`${name} failed: ${error}`);
    if (status !== undefined) return status;
  }
}
