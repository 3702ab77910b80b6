/**
 * `deploy`: runs `pulumi up`, and prints its events as plain lines.
 *
 * No Pulumi process runs while the question is open. A waiting update would hold the lock, and would save its old state
 * at its end, even if a colleague has broken that lock and has deployed in the meantime.
 */
import { addStackFlag, DESCRIBE_VARIABLE } from "../../../components/common/advice";
import { stackFiles } from "../../../components/common/pulumi-stacks";
import { announcedStack, EXIT_PROBLEM, report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { confirm } from "../../common/prompt";
import { promptIfPassphraseMissing, pulumi, type Source, withAdvice } from "../../pulumi/cli";
import { readConfig } from "../../pulumi/config";
import { describeExcess } from "../../pulumi/config-size";
import { adviceForLogin } from "../../pulumi/login";
import { describeEdits, type Edit, keepsChanging, watchFiles } from "./edits";
import { runEngine } from "./engine";
import { History } from "./history";
import { installedVersionWarning } from "./installed-version";
import { Narrator } from "./narrator";
import { RunRecord } from "./run-record";
import { Screen } from "./screen";

const UP = ["up", "--yes", "--skip-preview"];
const READING_HISTORY = "reading Pulumi's history";

/** One run of Pulumi. */
interface Run {
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Set if the run's summary must warn of an outdated checkout. */
  readonly history?: History;
}

export async function main(source: Source, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (source.outputs !== undefined)
    throw new CommandFailed("`deploy` needs the Pulumi stack itself: leave out --outputs");
  if (!yes && !process.stdin.isTTY)
    throw new CommandFailed("cannot ask for confirmation without a terminal: add `--yes`");

  const versionWarning = installedVersionWarning();
  if (versionWarning) report(`warning: ${versionWarning}`);
  process.exitCode = await (yes ? updateAtOnce(source) : updateAfterQuestion(source));
}

/** Runs an update that also says what a preview would. Returns the exit status. */
async function updateAtOnce(source: Source): Promise<number> {
  const record = new RunRecord();
  const history = new History(source, record);
  const narrator = new Narrator(new Screen(), false);
  narrator.checkoutWarning = await narrator.screen.whileWaiting(
    () => READING_HISTORY,
    () => history.warning(true),
  );
  return runPulumi(source, narrator, {
    args: UP,
    env: { ...record.env, [DESCRIBE_VARIABLE]: "true" },
    history,
  });
}

/**
 * Runs a preview, prompts for confirmation, and runs the update. Starts over if the preview is outdated by the time
 * of the answer. Returns the exit status.
 * @param previousEdits - The files that have changed during the previous question.
 */
async function updateAfterQuestion(source: Source, previousEdits: readonly Edit[] = []): Promise<number> {
  const record = new RunRecord();
  const history = new History(source, record);
  const namedSource = withStackName(source);
  // A failed preview reports the same cause.
  namedSource.catch(() => undefined);

  // A screen prints no line twice, so each preview needs a new screen.
  const screen = new Screen();
  const preview = { args: ["preview"], env: record.env, history };
  const previewStatus = await runPulumi(source, new Narrator(screen, true), preview);
  if (previewStatus !== 0) return previewStatus;

  const previewed = await namedSource;
  const answer = confirm();
  const findEdits = watchFiles(record);
  if (!(await answer)) {
    report("Nothing was changed.");
    return EXIT_PROBLEM;
  }

  const isUpdated = await screen.whileWaiting(
    () => READING_HISTORY,
    () => history.hasNewEntry(previewed),
  );
  const edits = findEdits();
  if (isUpdated || edits.some(edit => !keepsChanging(edit, previousEdits))) {
    const cause = isUpdated
      ? "The Pulumi stack was updated after the preview had begun"
      : describeEdits(edits);
    screen.paragraph(`${cause}. Nothing was deployed, and a new preview follows.\n`);
    return updateAfterQuestion(previewed, edits);
  }

  const update = new Narrator(screen, false);
  if (edits.length > 0)
    update.warn(
      `${describeEdits(edits)}, as it did during the previous question. This deployment includes that change. If your image needs no such file, add the file to .dockerignore`,
    );
  return runPulumi(previewed, update, { args: UP });
}

/** Names the selected Pulumi stack, because the user may select another Pulumi stack while the question is open. */
async function withStackName(source: Source): Promise<Source> {
  if (source.stack !== undefined || stackFiles().size < 2) return source;
  return { stack: (await pulumi(source, ["stack", "--show-name", "--fully-qualify-stack-names"])).trim() };
}

/**
 * Runs Pulumi while `narrator` prints its events, and returns the exit status. Prompts for a missing
 * passphrase, and then tries again.
 */
async function runPulumi(source: Source, narrator: Narrator, run: Run): Promise<number> {
  const { args, env = {}, history } = run;
  const { screen } = narrator;
  const stackFlag = source.stack === undefined ? [] : ["--stack", source.stack];
  const { status, errors } = await screen.whileWaiting(
    () => narrator.awaited(),
    () => runEngine([...args, ...stackFlag], env, narrator),
  );
  if (status !== 0 && !narrator.hasBegun && (await promptIfPassphraseMissing(errors))) {
    narrator.start = Date.now();
    return runPulumi(source, narrator, run);
  }

  if (narrator.isConfigTooLarge) narrator.fail(describeExcess(await readConfig(source)));
  if (history && (status === 0 || narrator.hasBegun)) {
    // An outdated checkout may also be the reason why the program has refused a change.
    const wantsChanges = narrator.hasChanges || status !== 0;
    const warning = await screen.whileWaiting(
      () => READING_HISTORY,
      () => history.warning(wantsChanges),
    );
    if (warning) narrator.warn(warning);
  }

  const loginAdvice = narrator.hasBegun ? undefined : adviceForLogin(errors);
  const explained = addStackFlag(await withAdvice(errors, source.stack), announcedStack());
  narrator.finish(status, loginAdvice ? `error: ${loginAdvice}` : explained);
  return status;
}
