/** `deploy`: runs `pulumi up`, and prints its events as plain lines. */
import { DESCRIBE_VARIABLE } from "../../../components/common/advice";
import { ANSWER_VARIABLE, STATE_VARIABLE } from "../../../components/common/question";
import { RELEASE_TARGETS } from "../../../components/last-state/cluster-hash";
import { EXIT_PROBLEM, report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { confirm } from "../../common/prompt";
import { promptIfPassphraseMissing, type Source } from "../../pulumi/cli";
import { adviceForLogin } from "../../pulumi/login";
import { cacheHashes, discardHashes, readCachedHash } from "./baseline";
import { runEngine } from "./engine";
import { Narrator } from "./narrator";
import { PromptingNarrator } from "./question";
import { Screen } from "./screen";
import { settingsHash } from "./settings-hash";

const UP = ["up", "--yes", "--skip-preview"];
const DESCRIBE = { [DESCRIBE_VARIABLE]: "true" };

/**
 * `deploy`: updates only the Docker stacks if nothing else has changed since the last full update, and
 * otherwise all resources.
 */
export async function main(source: Source, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (source.outputs !== undefined)
    throw new CommandFailed("`deploy` needs the Pulumi stack itself: leave out --outputs");
  if (!yes && !process.stdin.isTTY)
    throw new CommandFailed("cannot ask for confirmation without a terminal: add `--yes`");

  const screen = new Screen();
  const settings = settingsHash();
  const cachedStateHash = settings && !yes && readCachedHash(source, settings);
  const status = cachedStateHash ? await releaseInOneRun(source, screen, cachedStateHash) : undefined;
  process.exitCode = status ?? (await updateEverything(source, screen, settings, yes));
}

/**
 * Deploys only the Docker stacks, in one run of Pulumi that pauses for the user's confirmation.
 * @param stateHash - The hash of Pulumi's state after the last full update.
 * @returns The exit status, or `undefined` if a preview is needed. In that case, nothing was changed.
 */
async function releaseInOneRun(
  source: Source,
  screen: Screen,
  stateHash: string,
): Promise<number | undefined> {
  const narrator = new PromptingNarrator(screen, true);
  const status = await runPulumi(
    source,
    narrator,
    [...UP, ...RELEASE_TARGETS.map(urn => `--target=${urn}`)],
    {
      ...DESCRIBE,
      [ANSWER_VARIABLE]: narrator.answerFile,
      [STATE_VARIABLE]: stateHash,
    },
  );

  const { phase } = narrator;
  if (phase === "declined") return reportDeclined();
  // Discard the cached hashes if they are outdated or the update has failed, so that the next run has a preview.
  if (phase === "needs-preview" || (!narrator.isPreview && status !== 0)) discardHashes(source);
  return phase === "needs-preview" ? undefined : status;
}

/**
 * Updates all resources, and returns the exit status. Without `yes`, first runs a preview and prompts for
 * confirmation.
 * @param settings - The hash of the settings, which is cached after a success.
 */
async function updateEverything(
  source: Source,
  screen: Screen,
  settings?: string,
  yes = false,
): Promise<number> {
  if (!yes) {
    const previewStatus = await runPulumi(source, new Narrator(screen, true), ["preview"]);
    if (previewStatus !== 0) return previewStatus;
    if (!(await confirm())) return reportDeclined();
  }

  const status = await runPulumi(source, new Narrator(screen, false), UP, yes ? DESCRIBE : {});
  // The baseline is the cache that lets the next run skip its preview. It is valid only for unchanged settings.
  if (status === 0 && settings && settings === settingsHash()) await cacheHashes(source, settings);
  else discardHashes(source);
  return status;
}

/**
 * Runs Pulumi while `narrator` prints its events, and returns the exit status. Prompts for a missing
 * passphrase, and then tries again.
 */
async function runPulumi(
  source: Source,
  narrator: Narrator,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  const stackFlag = source.stack === undefined ? [] : ["--stack", source.stack];
  const { status, errors } = await narrator.screen.whileWaiting(
    () => narrator.awaited(),
    () => runEngine([...args, ...stackFlag], env, narrator),
  );
  if (status !== 0 && !narrator.hasBegun && (await promptIfPassphraseMissing(errors))) {
    narrator.start = Date.now();
    return runPulumi(source, narrator, args, env);
  }

  const loginAdvice = narrator.hasBegun ? undefined : adviceForLogin(errors);
  narrator.finish(status, loginAdvice ? `error: ${loginAdvice}` : errors);
  return status;
}

function reportDeclined(): number {
  report("Nothing was changed.");
  return EXIT_PROBLEM;
}
