/** `deploy`: runs `pulumi up`, and prints its events as plain lines. */
import { DESCRIBE_VARIABLE } from "../../../components/common/advice";
import { ANSWER_VARIABLE, RESOURCES_VARIABLE, STATE_VARIABLE } from "../../../components/common/question";
import { RELEASE_TARGETS } from "../../../components/last-state/cluster-hash";
import { EXIT_PROBLEM, report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { confirm } from "../../common/prompt";
import { promptIfPassphraseMissing, type Source } from "../../pulumi/cli";
import { readConfig } from "../../pulumi/config";
import { describeExcess } from "../../pulumi/config-size";
import { adviceForLogin } from "../../pulumi/login";
import { type Baseline, cacheHashes, discardHashes, readBaseline } from "./baseline";
import { type Edit, warningAfterPreview, watchFiles } from "./edits";
import { runEngine } from "./engine";
import { Narrator } from "./narrator";
import { PromptingNarrator } from "./question";
import { RunRecord } from "./run-record";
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
  const baseline = settings && !yes && readBaseline(source, settings);
  const status = baseline ? await releaseInOneRun(source, screen, baseline) : undefined;
  process.exitCode = status ?? (await updateEverything(source, screen, settings, yes));
}

/**
 * Deploys only the Docker stacks, in one run of Pulumi that pauses for the user's confirmation.
 * @returns The exit status, or `undefined` if other resources may need a change.
 */
async function releaseInOneRun(
  source: Source,
  screen: Screen,
  baseline: Baseline,
): Promise<number | undefined> {
  const record = new RunRecord();
  const narrator = new PromptingNarrator(screen, record);
  const status = await runPulumi(
    source,
    narrator,
    [...UP, ...RELEASE_TARGETS.map(urn => `--target=${urn}`)],
    {
      ...DESCRIBE,
      ...record.env,
      [ANSWER_VARIABLE]: narrator.answerFile,
      [STATE_VARIABLE]: baseline.state,
      [RESOURCES_VARIABLE]: baseline.resources,
    },
  );

  const { phase } = narrator;
  if (phase === "declined") return reportDeclined();

  // The program has compared the resources before the question, but may have constructed another resource since.
  const hasSkippedChange = status === 0 && record.resourcesHash() !== baseline.resources;
  if (hasSkippedChange) screen.paragraph("Resources outside the stacks may need a change too.");
  const needsPreview = phase === "needs-preview" || hasSkippedChange;
  // Discard the cached hashes if they are outdated or the update has failed, so that the next run has a preview.
  if (needsPreview || (!narrator.isPreview && status !== 0)) discardHashes(source);
  return needsPreview ? undefined : status;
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
  let edits: readonly Edit[] = [];
  if (!yes) {
    const previewed = new RunRecord();
    const previewStatus = await runPulumi(source, new Narrator(screen, true), ["preview"], previewed.env);
    if (previewStatus !== 0) return previewStatus;

    const answer = confirm();
    const findEdits = watchFiles(previewed);
    if (!(await answer)) return reportDeclined();
    edits = findEdits();
  }

  const record = new RunRecord();
  const narrator = new Narrator(screen, false);
  if (edits.length > 0) narrator.warn(warningAfterPreview(edits));
  const status = await runPulumi(source, narrator, UP, { ...(yes && DESCRIBE), ...record.env });

  // The baseline is the cache that lets the next run skip its preview. It is valid only for unchanged settings.
  const resources = record.resourcesHash();
  if (status === 0 && settings && resources && settings === settingsHash())
    await cacheHashes(source, settings, resources);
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

  if (narrator.isConfigTooLarge) narrator.fail(describeExcess(await readConfig(source)));

  const loginAdvice = narrator.hasBegun ? undefined : adviceForLogin(errors);
  narrator.finish(status, loginAdvice ? `error: ${loginAdvice}` : errors);
  return status;
}

function reportDeclined(): number {
  report("Nothing was changed.");
  return EXIT_PROBLEM;
}
