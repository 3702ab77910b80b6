/** `deploy`: runs `pulumi up`, and prints its events as plain lines. */
import { DESCRIBE_VARIABLE } from "../../../components/common/advice";
import { ANSWER_VARIABLE, STATE_VARIABLE } from "../../../components/common/question";
import { RELEASE_TARGETS } from "../../../components/last-state/cluster-hash";
import { EXIT_PROBLEM, report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { confirm } from "../../common/prompt";
import { promptIfPassphraseMissing, type Source } from "../../pulumi/cli";
import { adviceForLogin } from "../../pulumi/login";
import { discardBaseline, readBaseline, saveBaseline } from "./baseline";
import { runEngine } from "./engine";
import { Narrator } from "./narrator";
import { PromptingNarrator } from "./question";
import { Screen } from "./screen";
import { settingsHash } from "./settings-hash";

const UP = ["up", "--yes", "--skip-preview"];
const DESCRIBE = { [DESCRIBE_VARIABLE]: "true" };

export async function main(source: Source, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (source.outputs !== undefined)
    throw new CommandFailed("`deploy` needs the Pulumi stack itself: leave out --outputs");
  if (!yes && !process.stdin.isTTY)
    throw new CommandFailed("cannot ask for confirmation without a terminal: add `--yes`");

  const screen = new Screen();
  const settings = settingsHash();
  const state = settings && !yes && readBaseline(source, settings);
  const status = state ? await releaseInOneRun(source, screen, state) : undefined;
  process.exitCode = status ?? (await updateEverything(source, screen, settings, yes));
}

/** Asks during an update that targets only the releases. Returns `undefined`, with nothing changed, if a preview is needed. */
async function releaseInOneRun(source: Source, screen: Screen, state: string): Promise<number | undefined> {
  const narrator = new PromptingNarrator(screen, true);
  const status = await run(source, narrator, [...UP, ...RELEASE_TARGETS.map(urn => `--target=${urn}`)], {
    ...DESCRIBE,
    [ANSWER_VARIABLE]: narrator.answerFile,
    [STATE_VARIABLE]: state,
  });

  const { phase } = narrator;
  if (phase === "declined") return declined();
  if (phase === "needs-preview" || (!narrator.isPreview && status !== 0)) discardBaseline(source);
  return phase === "needs-preview" ? undefined : status;
}

async function updateEverything(
  source: Source,
  screen: Screen,
  settings?: string,
  yes = false,
): Promise<number> {
  if (!yes) {
    const previewStatus = await run(source, new Narrator(screen, true), ["preview"]);
    if (previewStatus !== 0) return previewStatus;
    if (!(await confirm())) return declined();
  }

  const status = await run(source, new Narrator(screen, false), UP, yes ? DESCRIBE : {});
  if (status === 0 && settings && settings === settingsHash()) await saveBaseline(source, settings);
  else discardBaseline(source);
  return status;
}

async function run(
  source: Source,
  narrator: Narrator,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  const stack = source.stack === undefined ? [] : ["--stack", source.stack];
  const { status, errors } = await narrator.screen.whileWaiting(
    () => narrator.awaited(),
    () => runEngine([...args, ...stack], env, narrator),
  );
  if (status !== 0 && !narrator.hasBegun && (await promptIfPassphraseMissing(errors))) {
    narrator.start = Date.now();
    return run(source, narrator, args, env);
  }

  const login = narrator.hasBegun ? undefined : adviceForLogin(errors);
  narrator.finish(status, login ? `error: ${login}` : errors);
  return status;
}

function declined(): number {
  report("Nothing was changed.");
  return EXIT_PROBLEM;
}
