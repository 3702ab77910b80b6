/** Recognizes a repair or a restore in a preview. `deploy --yes` runs those even from a checkout that lacks the live commit. */
import type { EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { git } from "../../../components/common/git";
import { isInPackage, isScript, nameOf } from "./urns";

type Step = StepEventMetadata;

/** The steps that each setting causes when the user asks for a repair or a restore. */
const CAUSED_BY: Readonly<Record<string, (step: Step) => boolean>> = {
  generation: ({ op, urn }) => op === "create" && isScript(urn) && /-bootstrap-g\d+$/.test(urn),
  reconcile: step => isRepeatedJoin(step) && hasNewRejoinTrigger(step),
  snapshot: step => creates(step, "Volume") && Boolean(step.new?.inputs.snapshotId),
};

export class Repairs {
  private readonly steps: Step[] = [];

  public readonly onEvent = ({ resourcePreEvent }: EngineEvent): void => {
    if (resourcePreEvent && resourcePreEvent.metadata.op !== "same")
      this.steps.push(resourcePreEvent.metadata);
  };

  /** Returns whether the checkout in `folder`, which lacks `liveCommit`, asks for a repair or a restore. */
  public areRequested(folder: string, liveCommit: string): boolean {
    return (
      this.replacesLostDroplet() ||
      Object.entries(CAUSED_BY).some(
        ([setting, isCaused]) => this.steps.some(isCaused) && !isOnlyOutdated(folder, liveCommit, setting),
      )
    );
  }

  /** After a refresh, the state has the join of a deleted droplet, but not the droplet. */
  private replacesLostDroplet(): boolean {
    const joins = this.steps.filter(isRepeatedJoin).map(({ urn }) => nameOf(urn));
    return this.steps.some(step => creates(step, "Droplet") && joins.includes(`${nameOf(step.urn)}-join`));
  }
}

function creates({ op, urn, type }: Step, kind: string): boolean {
  return op === "create" && isInPackage(urn) && type.endsWith(`:${kind}`);
}

function isRepeatedJoin({ op, urn }: Step): boolean {
  return op === "replace" && isScript(urn) && urn.endsWith("-join");
}

/** A join's second trigger has `swarm.reconcile`. The triggers are no list while they are unknown. */
function hasNewRejoinTrigger(step: Step): boolean {
  const before: unknown = step.old?.inputs.triggers;
  const after: unknown = step.new?.inputs.triggers;
  return Array.isArray(before) && Array.isArray(after) && before[1] !== after[1];
}

/**
 * Returns whether a setting differs only because the missing commits have edited it. Undoing a colleague's repair causes the
 * same steps as a new repair.
 */
function isOnlyOutdated(folder: string, liveCommit: string, setting: string): boolean {
  const base = git(folder, "merge-base", "HEAD", liveCommit)?.trim();
  if (!base) return false;

  // Without a commit, Git compares the base with the working tree.
  const isEditedIn = (...commit: string[]) =>
    Boolean(git(folder, "diff", "--name-only", `-G${setting}`, base, ...commit, "--", "."));
  return isEditedIn(liveCommit) && !isEditedIn();
}
