/** Damages one node at a time, and repairs the node with nothing but the advice of `status`. */
import * as assert from "node:assert/strict";
import { createHash } from "node:crypto";

import { table } from "../../../../../commands/common/table";
import { type Case, type Cases, runCases, runTables } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { say } from "../../../runner/make-world";
import { SEED } from "../../../runner/seed";
import { isolated, repair, SWARM_FOLDER } from "./cluster";
import { type Damage, inflict, KINDS, recovers } from "./damage";
import type { Round } from "./follow";
import { nodesExcept, remember } from "./unchanged";

/** A sample ends when this many damages have broken each node. The nightly run takes larger samples. */
const BREAKS_PER_NODE = Number(process.env.DAMAGE_BREAKS ?? 1);

/** What may be damaged. */
export interface Targets {
  readonly nodes: readonly string[];
  readonly pathsOf: (cluster: Cluster, node: string) => Promise<string[]>;
  /** Creates the cluster again after a failure. @default the cluster with three managers */
  readonly recreate?: Case;
  /** Further cases, which run before the sample. */
  readonly known?: Cases;
  /** A further check, which runs after each case. */
  readonly afterEach?: Case;
}

interface Result {
  readonly name: string;
  readonly node: string;
  readonly rounds: Round[];
  effect: "unknown" | "no such file" | "harmless" | "broken";
  hasPassed: boolean;
}

/** Returns a path's name in a case. The name omits the numbers of Raft's files, which differ between clusters. */
const nameOfPath = (target: string): string =>
  target
    .replace(new RegExp(`^(${SWARM_FOLDER}/?|/var/lib/)|io\\.containerd\\.`, "g"), "")
    .replaceAll(/[\da-f]{16}|\d+(?=\.tmp)/g, "")
    .replaceAll(/\W+/g, "-") || "swarm";

/** Runs a sample of all damages. `--case` names one case, `known`, `all`, or `sample`. */
export async function runDamages(cluster: Cluster, targets: Targets): Promise<void> {
  const { nodes, recreate, afterEach } = targets;
  const results: Result[] = [];
  const all = isolated(followedBy(await allDamages(cluster, targets, results), afterEach), recreate);
  const known = isolated(followedBy(targets.known ?? {}, afterEach), recreate);
  const sample = async (first: Cases = {}) => {
    await runCases(cluster, sampleOf(first, all, nodes, results));
    for (const node of nodes)
      assert.ok(breaksOf(node, results) >= BREAKS_PER_NODE, `too few damages break ${node}`);
  };

  try {
    const isSelection = cluster.world.selection.options.case !== undefined;
    await (isSelection
      ? runTables(cluster, { known, all, some: { sample: () => sample() } })
      : sample(known));
  } finally {
    say(summary(results));
  }
}

function followedBy(cases: Cases, check?: Case): Cases {
  const checked =
    (run: Case): Case =>
    async cluster => {
      await run(cluster);
      await check?.(cluster);
    };
  return Object.fromEntries(Object.entries(cases).map(([name, run]) => [name, checked(run)]));
}

/** Returns a case for each kind of damage to each path that the nodes have. Each case adds its result to `results`. */
async function allDamages(cluster: Cluster, targets: Targets, results: Result[]): Promise<Cases> {
  const cases: Record<string, Case> = {};
  for (const node of targets.nodes) {
    const paths = await cluster.world.selection.once(`paths of ${node}`, () =>
      targets.pathsOf(cluster, node),
    );
    for (const pathName of paths.map(nameOfPath))
      for (const kind of KINDS) {
        const name = `${node}-${kind}-${pathName}`;
        cases[name] = () => {
          const result: Result = { name, node, rounds: [], effect: "unknown", hasPassed: false };
          results.push(result);
          return damageAndRepair(cluster, targets, kind, pathName, result);
        };
      }
  }
  return cases;
}

async function damageAndRepair(
  cluster: Cluster,
  { pathsOf }: Targets,
  kind: Damage["kind"],
  pathName: string,
  result: Result,
): Promise<void> {
  const { name, node, rounds } = result;
  // An earlier repair may have given the node other files.
  const target = (await pathsOf(cluster, node)).filter(found => nameOfPath(found) === pathName).at(-1);
  if (target === undefined) {
    result.effect = "no such file";
    result.hasPassed = true;
    return;
  }

  const othersAreUnchanged = await remember(cluster, nodesExcept(cluster, node), "tasks", "engine");
  const keepsItsVolumes = await remember(cluster, [node], "volumes");
  await inflict(cluster, { node, kind, target, seed: `${SEED} ${name}` });
  result.effect = (await recovers(cluster, node)) ? "harmless" : "broken";

  await repair(cluster, { rounds });
  // A node that needs no step was only slow, and `status` may find a defect in a node that runs its tasks.
  result.effect = rounds.length === 0 ? "harmless" : "broken";
  await othersAreUnchanged();
  await keepsItsVolumes();
  result.hasPassed = true;
}

const breaksOf = (node: string, results: readonly Result[]): number =>
  results.filter(result => result.node === node && result.effect === "broken").length;

/** Yields the cases of `first`, and then the other cases in the order that the seed gives, without those for nodes that were broken often enough. */
function* sampleOf(
  first: Cases,
  cases: Cases,
  nodes: readonly string[],
  results: readonly Result[],
): Generator<[string, Case]> {
  yield* Object.entries(first);

  const rank = (name: string) => createHash("sha256").update(`${SEED} ${name}`).digest("hex");
  const shuffled = Object.entries(cases).sort(([name], [other]) => rank(name).localeCompare(rank(other)));

  for (const [name, run] of shuffled)
    if (nodes.some(node => name.startsWith(`${node}-`) && breaksOf(node, results) < BREAKS_PER_NODE))
      yield [name, run];
}

function summary(results: readonly Result[]): string {
  const roundText = ({ steps, commands }: Round) =>
    steps.map(step => (step.kind === "command" ? step.words[1] : step.kind)).join(", ") +
    (commands.every(({ succeeded }) => succeeded) ? "" : " (failed)");
  const rows = results.map(({ name, effect, rounds, hasPassed }) => [
    name,
    effect,
    hasPassed ? "ok" : "FAILS",
    rounds.map(roundText).join("; then "),
  ]);
  const count = (effect: Result["effect"]) => {
    const matching = results.filter(result => result.effect === effect);
    return `${matching.length}, of which ${matching.filter(({ hasPassed }) => !hasPassed).length} failed`;
  };

  return [
    table(["DAMAGE", "EFFECT", "RESULT", "ROUNDS"], rows),
    `Damages that broke their node: ${count("broken")}. Harmless damages: ${count("harmless")}.`,
  ].join("\n");
}
