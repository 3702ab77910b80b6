import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { Role } from "../../nodes/node";
import type { Run, SwarmContext } from "../commands/context";
import { relayWarnings } from "../commands/result";
import { BOUNDS, input, type Inputs } from "../commands/script";
import type { Member } from "../membership/join";
import type { Pool } from "../membership/reconcile-pool";
import { digest, NO_SOFTWARE, poolDaemonHashes, type SoftwareChange, softwareText } from "./software";

/** Time to fetch and install packages, and for the engine to start. */
const UPDATE_SECONDS = 1200;
/** Time for a node to start a task and save its files before its drain. See nodes-program/src/drain/written_files.py. */
const SAVE_SECONDS = 720;
/**
 * The maximum number of batches that a pool is split into by default. Each batch has its own Commands, so more batches would
 * make a cluster of hundreds of nodes slow to create.
 */
const MAX_BATCHES = 20;

/** A software change and the nodes to apply it to. */
export interface Rollout {
  readonly pools: readonly Pool[];
  readonly change: SoftwareChange;
  /** How many workers of a pool are updated at a time. */
  readonly parallel?: number;
  readonly clusterId: pulumi.Output<string>;
  /** Resources that must be ready before engines are restarted. */
  readonly after: pulumi.Output<pulumi.Resource[]>;
  /** Unlocks managers after their engines were restarted, if the swarm is locked. Secret. */
  readonly unlockKey?: pulumi.Output<string>;
}

/**
 * Updates the software of running nodes, one batch at a time. The managers drain the nodes of a batch, the hosts are
 * updated, and the nodes are reactivated before the next batch is drained. If a node fails, the rollout stops, and the next
 * `pulumi up` resumes at that node.
 *
 * The Commands for this exist only while the program sets a Docker version, daemon settings or `maintenance`.
 *
 * A rollout is a chain of Commands, because a single Command would need SSH between nodes, and a swarm job cannot
 * restart its own engine. A node label keeps the availability from before the drain.
 */
export function rollOut(context: SwarmContext, rollout: Rollout): void {
  const { pools, parallel, unlockKey } = rollout;
  let dependencies: readonly pulumi.Resource[] = [reactivateOnDelete(context, rollout)];
  for (const batch of batches(pools, parallel)) {
    const drained = drainBatch(context, rollout, batch, dependencies);
    dependencies = batch.map(member => updateHost(context, rollout, member, drained));
    const [manager] = batch;
    if (unlockKey && manager?.node.role === "manager")
      dependencies = [unlockManager(context, rollout, manager, unlockKey, dependencies)];
  }

  drainBatch(context, rollout, [], dependencies);
}

/**
 * Creates a Command whose script runs on deletion, which happens when the program no longer sets a Docker version, daemon
 * settings or `maintenance`. The script reactivates any nodes that an interrupted rollout left drained.
 */
function reactivateOnDelete(context: SwarmContext, { clusterId, after }: Rollout): remote.Command {
  return context.run(
    {
      name: "rollout",
      at: "delete",
      ...rolloutScript(context, clusterId, [], { wanted: NO_SOFTWARE, pools: {} }),
    },
    { dependsOn: after, deletedWith: context.args.deletedWith },
  );
}

/** Reactivates the previous batch of nodes, and drains this batch. An empty batch finishes the rollout. */
function drainBatch(
  context: SwarmContext,
  rollout: Rollout,
  batch: readonly Member[],
  after: readonly pulumi.Resource[],
): remote.Command {
  const [first] = batch;
  const name = first ? `${first.node.name}-rollout` : "rollout-end";
  const command = createRolloutCommand(context, rollout, after, {
    name,
    ...rolloutScript(context, rollout.clusterId, batch, rollout.change),
    triggers: [batch.map(({ node }) => node.name).join(" ")],
  });

  relayWarnings(
    command,
    context.last.then(last => last.triggersOf(name)),
  );

  return command;
}

/** Returns the settings of the Command that runs the `rollout` script on a manager for one batch of nodes. */
function rolloutScript(
  { settings: { timeouts } }: SwarmContext,
  clusterId: pulumi.Output<string>,
  batch: readonly Member[],
  { wanted, pools }: Pick<SoftwareChange, "wanted" | "pools">,
): Omit<Run, "name" | "at"> {
  const { name: about = "swarm", pool = "" } = batch[0]?.node ?? {};
  return {
    script: "rollout",
    about,
    on: "control",
    stdin: pulumi
      .all([clusterId, wanted, pulumi.output(pools)])
      .apply(([CLUSTER, { DOCKER_VERSION, DAEMON, MAINTENANCE }, softwareByPool]) =>
        input({
          CLUSTER,
          POOL: pool,
          ...poolDaemonHashes(softwareByPool),
          VERSION: softwareByPool[pool]?.DOCKER_VERSION ?? DOCKER_VERSION,
          DAEMON: digest(DAEMON),
          MAINTENANCE,
          NAMES: batch.map(({ node }) => node.name).join(" "),
          READY_SECONDS: timeouts.boot,
          DRAIN_SECONDS: timeouts.drain,
        } satisfies Inputs["rollout"]),
      ),
    seconds:
      BOUNDS.LOCK_SECONDS +
      (timeouts.boot + 4 * timeouts.drain) * Math.max(1, batch.length) +
      SAVE_SECONDS * batch.length +
      300,
  };
}

/** Creates the Command that updates a node's software once the node has been drained. */
function updateHost(
  context: SwarmContext,
  rollout: Rollout,
  { node }: Member,
  drained: pulumi.Resource,
): remote.Command {
  const name = `${node.name}-update`;
  const command = createRolloutCommand(context, rollout, [drained], {
    name,
    script: "update-host",
    about: node.name,
    on: node,
    stdin: pulumi
      .output(rollout.change.pools[node.pool] ?? rollout.change.wanted)
      .apply(wanted => input(wanted)),
    seconds: UPDATE_SECONDS,
    triggers: [node.identity],
  });

  relayWarnings(
    command,
    context.last.then(last => last.triggersOf(name)),
  );

  return command;
}

/** Creates the Command that unlocks a manager of an autolocked swarm after an update has restarted its engine. */
function unlockManager(
  context: SwarmContext,
  rollout: Rollout,
  { node }: Member,
  unlockKey: pulumi.Output<string>,
  after: readonly pulumi.Resource[],
): remote.Command {
  const { boot } = context.settings.timeouts;
  const stdin = pulumi
    .all([unlockKey, rollout.change.pools[node.pool] ?? rollout.change.wanted])
    .apply(([UNLOCK_KEY, wanted]) =>
      input({
        UNLOCK_KEY,
        AFTER: `its host was updated (${softwareText(wanted)})`,
        BOOT_SECONDS: boot,
      } satisfies Inputs["unlock"]),
    );

  return createRolloutCommand(context, rollout, after, {
    name: `${node.name}-unlock`,
    script: "unlock",
    about: node.name,
    on: node,
    stdin: pulumi.secret(stdin),
    seconds: boot + 5 * BOUNDS.WAIT_SECONDS,
    triggers: [node.identity],
  });
}

/**
 * Creates a Command that runs its script whenever the desired Docker version, daemon settings or `maintenance` value
 * changes. The script is skipped if the hosts are already up to date, as in a new cluster, whose hosts are set up at boot.
 */
function createRolloutCommand(
  context: SwarmContext,
  { change }: Rollout,
  after: readonly pulumi.Resource[],
  run: Omit<Run, "at" | "triggers"> & { readonly triggers: pulumi.Input<string>[] },
): remote.Command {
  return context.apply(
    {
      ...run,
      triggers: [change.id, ...run.triggers],
      alsoOnCreate: pulumi
        .all([context.isNew, change.isApplied])
        .apply(reasonsToSkip => !reasonsToSkip.includes(true)),
    },
    { dependsOn: [...after] },
  );
}

/**
 * Groups nodes into batches, in the order in which running hosts are updated: the managers one by one, then each pool of
 * workers.
 *
 * @param parallel - How many workers of a pool are in a batch.
 * @default a twentieth of the pool's size, rounded up
 */
export function batches<Item>(
  pools: readonly { readonly role: Role; readonly members: readonly Item[] }[],
  parallel?: number,
): Item[][] {
  return pools.flatMap(({ role, members }) => {
    const size = role === "manager" ? 1 : (parallel ?? Math.ceil(members.length / MAX_BATCHES));
    return Array.from({ length: Math.ceil(members.length / (size || 1)) }, (_, i) =>
      members.slice(i * size, (i + 1) * size),
    );
  });
}
