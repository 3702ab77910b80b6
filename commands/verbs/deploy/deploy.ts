/**
 * `deploy`: runs `pulumi up`, and prints its events as plain lines.
 *
 * No Pulumi process runs while the question is open. A waiting update would hold the lock, and would save its old state
 * at its end, even if a colleague has broken that lock and has deployed in the meantime.
 */
import { constants } from "node:os";

import { buildAhead, type PlannedBuild } from "../../../components/applications/stack/build/ahead";
import { addStackFlag, DESCRIBE_VARIABLE } from "../../../components/common/advice";
import { stackFiles } from "../../../components/common/pulumi-stacks";
import { announcedStack, EXIT_PROBLEM, report } from "../../common/print";
import { CommandFailed, TERMINATION_SIGNALS } from "../../common/process";
import { confirm } from "../../common/prompt";
import { promptIfPassphraseMissing, pulumi, type Source, withAdvice } from "../../pulumi/cli";
import { readConfig } from "../../pulumi/config";
import { describeExcess } from "../../pulumi/config-size";
import { adviceForLogin } from "../../pulumi/login";
import { Costs } from "./costs";
import { describeEdits, type Edit, keepsChanging, watchFiles } from "./edits";
import { type Listener, runEngine } from "./engine";
import { History, type LiveCommit } from "./history";
import { installedVersionWarning } from "./installed-version";
import { Narrator } from "./narrator";
import { Repairs } from "./repairs";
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
  /** Gets each event, besides the narrator. */
  readonly onEvent?: Listener["onEvent"];
}

/** A preview that has succeeded. */
interface Preview {
  /** Names the Pulumi stack of the preview. */
  readonly source: Source;
  readonly screen: Screen;
  readonly record: RunRecord;
  readonly history: History;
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

  const unpulled = narrator.checkoutWarning && (await history.unpulledCommit());
  const status = unpulled ? await refuseChanges(source, unpulled) : undefined;
  if (status !== undefined) return status;

  return runPulumi(source, narrator, {
    args: UP,
    env: { ...record.env, [DESCRIBE_VARIABLE]: "true" },
    history,
  });
}

/**
 * Runs a preview for a checkout that has yet to pull the live commit. Returns the exit status, or `undefined` if the update
 * must follow, because it is a repair or a restore.
 * @throws CommandFailed if the preview has other changes, which would undo that commit.
 */
async function refuseChanges(
  source: Source,
  { commit, description }: LiveCommit,
): Promise<number | undefined> {
  const narrator = new Narrator(new Screen(), true);
  const repairs = new Repairs();
  const status = await runPulumi(source, narrator, {
    args: ["preview"],
    env: new RunRecord().env,
    onEvent: repairs.onEvent,
  });
  if (repairs.areRequested(".", commit)) {
    report("This checkout is outdated, but the deployment goes on, because it is a repair or a restore.");
    return undefined;
  }
  if (!narrator.hasChanges && (status === 0 || !narrator.hasBegun)) return status;

  throw new CommandFailed(
    `nothing was deployed, because this checkout lacks ${description}, which its upstream branch has. Run \`git pull\`, and deploy again. To undo that commit, pull and revert it, or deploy without \`--yes\`, and confirm`,
  );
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
  const costs = new Costs();
  const preview = { args: ["preview"], env: record.env, history, onEvent: costs.onEvent };
  const previewStatus = await runPulumi(source, new Narrator(screen, true), preview);
  if (previewStatus !== 0) return previewStatus;

  const difference = costs.describe(record.entries("prices")[0]?.bySize);
  if (difference) screen.paragraph(difference);

  const previewed = { source: await namedSource, screen, record, history };
  const outcome = await whileBuilding(record, () => askAndUpdate(previewed, previousEdits));
  return typeof outcome === "number" ? outcome : updateAfterQuestion(previewed.source, outcome);
}

/**
 * Prompts for confirmation, and runs the update. Returns the exit status. If the preview is outdated by the time of the
 * answer, returns the files that have changed instead.
 */
async function askAndUpdate(
  { source, screen, record, history }: Preview,
  previousEdits: readonly Edit[],
): Promise<number | Edit[]> {
  const answer = confirm();
  const findEdits = watchFiles(record);
  if (!(await answer)) {
    report("Nothing was changed.");
    return EXIT_PROBLEM;
  }

  const isUpdated = await screen.whileWaiting(
    () => READING_HISTORY,
    () => history.hasNewEntry(source),
  );
  const edits = findEdits();
  if (isUpdated || edits.some(edit => !keepsChanging(edit, previousEdits))) {
    const cause = isUpdated
      ? "The Pulumi stack was updated after the preview had begun"
      : describeEdits(edits);
    screen.paragraph(`${cause}. Nothing was deployed, and a new preview follows.\n`);
    return edits;
  }

  const update = new Narrator(screen, false);
  if (edits.length > 0)
    update.warn(
      `${describeEdits(edits)}, as it did during the previous question. This deployment includes that change. If your image needs no such file, add the file to .dockerignore`,
    );
  return runPulumi(source, update, { args: UP });
}

/** Calls `act` while this machine builds the images that a preview has planned. The builds end with `act`. */
async function whileBuilding<Result>(record: RunRecord, act: () => Promise<Result>): Promise<Result> {
  const stopper = new AbortController();
  const builds = record.entries("planned-build").map(({ planned }) => planned as PlannedBuild);
  const building = buildAhead(builds, stopper.signal);
  // Without a listener, a signal would end only this process. While Pulumi runs, `runEngine` listens too, and waits for it.
  const terminate = (signal: NodeJS.Signals) => {
    stopper.abort();
    if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
  };
  for (const signal of TERMINATION_SIGNALS) process.on(signal, terminate);

  try {
    return await act();
  } finally {
    stopper.abort();
    for (const signal of TERMINATION_SIGNALS) process.off(signal, terminate);
    await building;
  }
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
  const { args, env = {}, history, onEvent } = run;
  const { screen } = narrator;
  const stackFlag = source.stack === undefined ? [] : ["--stack", source.stack];
  const listener: Listener = {
    onEvent: event => {
      narrator.onEvent(event);
      onEvent?.(event);
    },
    onText: line => narrator.onText(line),
    onInterrupt: () => narrator.onInterrupt(),
  };
  const { status, errors } = await screen.whileWaiting(
    () => narrator.awaited(),
    () => runEngine([...args, ...stackFlag], env, listener),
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
