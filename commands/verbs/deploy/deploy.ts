/** `deploy`: runs `pulumi up`, and prints its events as plain lines. It decides nothing itself. */
import { DESCRIBE_VARIABLE } from "../../../components/common/advice";
import { EXIT_PROBLEM, report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { confirm } from "../../common/prompt";
import { askedForPassphrase, type Source } from "../../pulumi/cli";
import { adviceForLogin } from "../../pulumi/login";
import { runEngine } from "./engine";
import { Narrator } from "./narrator";
import { Screen } from "./screen";

const UP = ["up", "--yes", "--skip-preview"];

export async function main(source: Source, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (source.outputs !== undefined)
    throw new CommandFailed("`deploy` needs the Pulumi stack itself: leave out --outputs");
  if (!yes && !process.stdin.isTTY)
    throw new CommandFailed("cannot ask for confirmation without a terminal: add `--yes`");

  const screen = new Screen();
  const run = async (args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<number> => {
    const narrator = new Narrator(screen, args[0] === "preview");
    const stack = source.stack === undefined ? [] : ["--stack", source.stack];
    const { status, errors } = await screen.whileWaiting(
      () => narrator.awaited(),
      () => runEngine([...args, ...stack], env, narrator),
    );
    if (status !== 0 && !narrator.hasBegun && (await askedForPassphrase(errors))) return run(args, env);

    const login = narrator.hasBegun ? undefined : adviceForLogin(errors);
    narrator.finish(status, login ? `error: ${login}` : errors);
    return status;
  };

  process.exitCode = await (yes ? run(UP, { [DESCRIBE_VARIABLE]: "true" }) : run(["preview"]));
  if (yes || process.exitCode !== 0) return;

  if (await confirm()) process.exitCode = await run(UP);
  else {
    report("Nothing was changed.");
    process.exitCode = EXIT_PROBLEM;
  }
}
