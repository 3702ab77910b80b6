/** Checks that a refusal has a reason and has changed nothing, and that a green deployment had no reason to be refused. */
import { isDeepStrictEqual } from "node:util";

import { allowedNodes, FULL_NODE, needsNodePerReplica, needsRoom, type StackKey } from "../model";
import { hasSamePlacement, isUnchanged, type NamedMount, type Workload } from "../namespace";
import { activeNodes, isRecordOf, type Observation } from "../observation";
import type { Reason } from "../outcome";
import type { Placement } from "./placement";
import { Violation } from "./violation";

/** A deployment of one stack. */
export interface Attempt {
  readonly stack: StackKey;
  /** The services of both stacks in their last green deployments. */
  readonly before: readonly Workload[];
  /** The services that are to run afterwards, with the swarm as it was before. */
  readonly placement: Placement;
}

/** The two causes without advice are a drained node, and a removed service whose volume looks renamed. */
export type Cause = Exclude<Reason["kind"], "other"> | "drained" | "renamed";

const ownServices = ({ stack, placement }: Attempt) =>
  placement.workloads.filter(workload => workload.stack === stack);

/** Returns the mounts that a service had in its previous version, and now drops without permission. */
function droppedMounts(workload: Workload, { before }: Attempt): NamedMount[] {
  return (before.find(({ id }) => id === workload.id)?.mounts ?? []).filter(
    ({ name, source }) =>
      workload.mounts.every(mount => mount.name !== name) && !workload.unmount.includes(source),
  );
}

const claims = ({ mounts }: Workload) => mounts.filter(({ readOnly, external }) => !readOnly && !external);

const absentVolumes = ({ mounts }: Workload, { placement }: Attempt) =>
  mounts.filter(({ name, external }) => external && !placement.exists(name));

const written = ({ mounts }: Workload) => mounts.flatMap(({ name, readOnly }) => (readOnly ? [] : name));

const isSpread = ({ spread, replicas }: Workload) => spread !== undefined && replicas > 1;

/** Returns the volumes and paths to which several replicas write, although the service may be a database. */
const sharedFiles = (workload: Workload) =>
  workload.replicas > 1 && !workload.isApplication ? written(workload) : [];

/** Returns the causes for which the rules allow a refusal. A conflict that the edit does not touch is no cause. */
export function causesOf(attempt: Attempt): Set<Cause> {
  const { stack, before, placement } = attempt;
  const { markers } = placement;
  const own = ownServices(attempt);
  const placedAnew = own.filter(
    workload => !before.some(old => old.id === workload.id && hasSamePlacement(old, workload)),
  );
  const removed = before.filter(old => old.stack === stack && own.every(({ id }) => id !== old.id));
  const foreign = before.filter(old => old.stack !== stack);
  const isForeign = (name: string) =>
    foreign.some(other => other.mounts.some(mount => mount.name === name)) ||
    markers.hasWrittenOutside(stack, name);
  const holds: Record<Cause, boolean> = {
    unmount: own.some(workload =>
      droppedMounts(workload, attempt).some(
        ({ name, readOnly }) => !readOnly || markers.hasWritten(workload.id, name),
      ),
    ),
    owner: placedAnew.flatMap(claims).some(({ name }) => isForeign(name)),
    absent: placedAnew.some(workload => absentVolumes(workload, attempt).length > 0),
    move: placedAnew.some(workload => placement.dataNodes(workload).length > 1),
    excluded: placedAnew.some(workload => hasConstraintConflict(workload, placement)),
    crowded: placedAnew
      .flatMap(workload => placement.groupOf(workload))
      .some(member => member.mounts.length > 0 && member.replicas > 1 && needsNodePerReplica(member)),
    database: placedAnew.some(workload => sharedFiles(workload).length > 0),
    spread: placedAnew.some(workload => isSpread(workload) && workload.mounts.length > 0),
    full: own.some(workload => !isUnchanged(workload, before) && lacksRoom(workload, placement)),
    drained: own.some(workload => !isUnchanged(workload, before) && placement.isStranded(workload)),
    renamed: removed.length > 0 && own.flatMap(claims).some(({ name }) => !placement.exists(name)),
  };
  return new Set((Object.keys(holds) as Cause[]).filter(cause => holds[cause]));
}

function hasConstraintConflict(workload: Workload, placement: Placement): boolean {
  const group = placement.groupOf(workload);
  const allowed = group.reduce((nodes, member) => allowedNodes(member, nodes), placement.observation.nodes);
  return allowed.length === 0 || placement.dataNodes(workload).some(node => !allowed.includes(node));
}

function lacksRoom(workload: Workload, placement: Placement): boolean {
  const group = placement.groupOf(workload);
  const allowed = group.reduce(
    (nodes, member) => allowedNodes(member, nodes),
    activeNodes(placement.observation),
  );
  const isForced =
    placement.dataNodes(workload).includes(FULL_NODE) || allowed.every(node => node === FULL_NODE);
  return isForced && group.some(needsRoom);
}

export function checkReasons(attempt: Attempt, reasons: readonly Reason[]): void {
  const causes = causesOf(attempt);
  for (const { kind, line } of reasons) {
    // A move is also the way out if data is on a node that is excluded or drained.
    const fitting: Cause[] =
      kind === "other" ? [...causes] : kind === "move" ? [kind, "excluded", "drained"] : [kind];
    if (!fitting.some(cause => causes.has(cause))) throw new Violation("refusal without a reason", line);
  }
}

/** Checks the rules that only a refusal can keep. */
export function checkAccepted(attempt: Attempt, after: Observation): void {
  const { stack, placement } = attempt;
  const foreign = placement.workloads.filter(other => other.stack !== stack && other.replicas > 0);
  for (const workload of ownServices(attempt)) {
    const { id } = workload;
    for (const { name, readOnly } of droppedMounts(workload, attempt))
      if (!readOnly && placement.markers.hasWritten(id, name))
        throw new Violation(
          "mount is dropped without permission",
          `${id} no longer mounts ${name}, which it wrote to`,
          id,
        );
    checkReplicas(workload, attempt);
    for (const { name } of absentVolumes(workload, attempt))
      if (after.volumes.some(volume => volume.name === name))
        throw new Violation("absent external volume is created", `${id} got an empty ${name}`, id);
    for (const { name } of workload.replicas > 0 ? claims(workload) : []) {
      const rival = foreign.find(other => claims(other).some(mount => mount.name === name));
      if (rival)
        throw new Violation(
          "two stacks own a volume",
          `${id} and ${rival.id} write to ${name}, which neither declares external`,
          id,
        );
    }
  }
}

/** Checks that the replicas of a running service have not begun to share a database's files, or to spread over empty volumes. */
function checkReplicas(workload: Workload, { before, placement }: Attempt): void {
  const { id } = workload;
  const previous = before.find(old => old.id === id);
  if (!previous) return;

  // A service that shares its files with another service may count as an application.
  const others = placement.workloads.filter(other => other !== workload).flatMap(({ mounts }) => mounts);
  const ownFiles = sharedFiles(workload).filter(name => others.every(mount => mount.name !== name));
  const isNew = (name: string) => previous.replicas < 2 || !written(previous).includes(name);
  if (ownFiles.some(isNew))
    throw new Violation("database gets a second server", `the replicas of ${id} write to the same files`, id);

  const hasChoice = allowedNodes(workload, placement.observation.nodes).length > 1;
  if (isSpread(workload) && !isSpread(previous) && hasChoice && written(workload).length > 0)
    throw new Violation("writer is spread", `the replicas of ${id} get their own copies`, id);
}

/** Returns the new node labels, without true records: the deployment of any stack may record data that a node has. */
function addedLabels({ placement }: Attempt, after: Observation): Observation["labels"] {
  const { observation: before, markers } = placement;
  const namesOn = (node: string) => [
    ...after.volumes.filter(volume => volume.node === node).map(({ name }) => name),
    ...markers.namesOn(node),
  ];
  return after.labels
    .filter(({ node, key }) => !before.labels.some(label => label.node === node && label.key === key))
    .filter(({ node, key }) => !namesOn(node).some(name => isRecordOf(key, name)));
}

export function checkNothingChanged(attempt: Attempt, after: Observation): void {
  const before = attempt.placement.observation;
  const tasks = ({ desired }: Observation) =>
    desired
      .filter(({ state }) => state !== "complete")
      .map(({ swarmName, task }) => `task ${task} of ${swarmName}`);
  const changes = [
    ...Object.keys({ ...before.specs, ...after.specs })
      .filter(name => !isDeepStrictEqual(before.specs[name], after.specs[name]))
      .map(name => `the spec of ${name}`),
    ...tasks(before).filter(task => !tasks(after).includes(task)),
    ...tasks(after).filter(task => !tasks(before).includes(task)),
    ...[
      ...addedLabels(attempt, after),
      ...before.labels.filter(label => !after.labels.some(other => isDeepStrictEqual(label, other))),
    ].map(({ node, key }) => `the label ${key} of ${node}`),
  ];
  if (changes.length > 0) throw new Violation("refusal changes the swarm", changes.join(", "));
}

/** Checks that a failed deployment has left no record of a volume that was never created. */
export function checkRecords(attempt: Attempt, after: Observation): void {
  const [label] = addedLabels(attempt, after);
  if (label) throw new Violation("record without a volume", `${label.node} has the label ${label.key}`);
}
