/** The Commands that record in the swarm which data each node has, and which data may be deleted. See docs/data.md. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../../account/existing-cluster";
import { log } from "../../common/log";
import { COMMAND_NAMES } from "../../last-state/command-names";
import { nameInEntry } from "../../last-state/consents";
import { lastMounts } from "../../last-state/stacks";
import type { LastLeave } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { relayWarnings, resultIn, stdoutOf } from "../commands/result";
import { BOUNDS, type DiskReport, input, type Inputs } from "../commands/script";
import { digest } from "../updates/software";
import { saveConsents } from "./consents";
import type { Member } from "./join";
import { leaveSeconds } from "./leave";
import { freshTrigger, requireCheck, unrecordedDeletedFirst, unrecordedDeletedLast } from "./unrecorded";

const SPENT_TRIGGER = "spent: ";
const UNRECORDED_TRIGGER = "unrecorded: ";

/**
 * Stores `deleteData` and `deletionProtection` in the swarm, for the scripts that remove a node or a stack. They cannot be
 * passed directly: such a script runs when its Command is deleted, and so gets the inputs of an earlier `pulumi up`.
 * The Command runs before any droplet with block volumes is replaced, so it also checks those that have no `leave`.
 */
export function permitDeletion(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  after: pulumi.Input<pulumi.Resource>[],
): remote.Command {
  const { deleteData: NAMES = [], cluster } = context.args;
  const IS_PROTECTED = cluster?.isProtected ?? false;
  const { generation, timeouts } = context.settings;

  const consents = saveConsents(context);
  const unrecorded = unrecordedDeletedFirst(context);
  const triggers = Promise.all([unrecorded, context.last, consents.spent]).then(([names, last, spent]) => {
    const lastTriggers = last.triggersOf(COMMAND_NAMES.protection) ?? [];
    return [
      String(generation),
      ...NAMES,
      ...spent.map(entry => SPENT_TRIGGER + entry),
      ...(IS_PROTECTED ? ["deletionProtection: true"] : []),
      // This trigger keeps its value once the droplets are deleted, so that the next update has nothing to do.
      ...(names.length > 0
        ? [UNRECORDED_TRIGGER + freshTrigger(names, lastTriggers)]
        : lastTriggers.filter(trigger => trigger.startsWith(UNRECORDED_TRIGGER))),
    ];
  });

  const command = context.apply(
    {
      name: COMMAND_NAMES.protection,
      script: "permit-deletion",
      about: "swarm",
      on: context.firstManager,
      stdin: pulumi.all([clusterId, unrecorded, consents.spent]).apply(([CLUSTER, UNRECORDED, SPENT]) =>
        input({
          CLUSTER,
          NAMES,
          IS_PROTECTED,
          ...(SPENT.length > 0 && { SPENT }),
          ...(UNRECORDED.length > 0 && { UNRECORDED, DRAIN_SECONDS: timeouts.drain }),
        } satisfies Inputs["permit-deletion"]),
      ),
      seconds: leaveSeconds(timeouts),
      triggers,
    },
    { dependsOn: [...after, ...consents.commands] },
  );
  cluster?.onPermitted(pulumi.all([command.urn, requireCheck(unrecorded, command, triggers)]));
  return command;
}

/**
 * Creates the Command that labels each node with the data that it stores. It runs whenever a node has joined or is about
 * to leave, and before any stack is deployed.
 */
export function saveDataLabels(
  context: SwarmContext,
  members: readonly Member[],
  clusterId: pulumi.Output<string>,
  after: pulumi.Output<pulumi.Resource[]>,
): remote.Command {
  const { settings, args } = context;
  const { deleteData = [], cluster } = args;
  const nodes = members.map(({ node }) => node);

  const unrecorded = unrecordedDeletedLast(context);

  const nodeFacts = pulumi.all([
    clusterId,
    pulumi.all(members.map(({ joined }) => stdoutOf(joined))),
    pulumi.all(nodes.map(({ identity }) => identity)),
    pulumi.all(nodes.map(node => node.lastingPaths ?? (node.leavesFirst ? ["/mnt"] : []))),
  ]);

  const values = nodeFacts.apply(async ([CLUSTER, outputs, identities, paths]) => {
    // Each node's join script printed the data that it `found`, and the `lasting` paths that outlive the host.
    const disks = nodes.map((node, i) => parseDiskReport(node, outputs[i] ?? "", paths[i] ?? []));
    for (const [i, { name }] of nodes.entries())
      if (cluster?.withPersistentVolumes.includes(name) && !disks[i]?.lasting.includes("volumes"))
        void log.warn(
          `${name} still stores Docker's volumes on its droplet's own disk. Change the node's \`revision\` to put Docker's volumes on the block volume`,
        );

    const [last, existingCluster] = await Promise.all([context.last, cluster?.found]);

    // Compare with the last update's nodes. `identity` identifies a host. `former` nodes are no longer members. Of
    // those, `leaving` nodes also lose their host, and `gone` nodes have lost it already.
    const currentMembers = new Set(disks.map(({ id }, i) => `${identities[i]} ${id}`));
    // An own host may keep its node ID under a new `identity`.
    const isMember = ({ identity, nodeId }: LastLeave) =>
      cluster ? currentMembers.has(`${identity} ${nodeId}`) : disks.some(({ id }) => id === nodeId);
    const former = last.leaves.filter(node => !isMember(node));
    const leaving = former.filter(node => !identities.includes(node.identity));
    const gone = leaving.filter(node => existingCluster?.isGone(node.identity)).map(node => node.nodeId);

    return {
      CLUSTER,
      MEMBERS: disks.map(({ id }) => id),
      ASKED: `${settings.generation} ${settings.reconcile}`,
      DISKS: disks.filter(
        disk => disk.lasting.length + disk.found.length > 0 || disk.former_name || disk.details,
      ),
      // `GONE` lists the removed nodes whose droplets no longer exist. If there are none this time, reuse the list from the
      // last `pulumi up`. Emptying the list would change the Command's input, and make it run again needlessly.
      GONE: gone.length > 0 ? gone : last.goneNodes,
      FORMER: dropletsToDelete(former, leaving, existingCluster),
      UNRECORDED: await unrecorded,
      // LEGACY: nodes whose removal script comes from an older version, and does not check for data loss.
      UNGUARDED: leaving.filter(node => node.isUnguarded).map(node => node.nodeId),
    };
  });

  const triggers = values.apply(async ({ MEMBERS, ASKED, DISKS, GONE, FORMER, UNRECORDED }) => {
    const lastTriggers = (await context.last).triggersOf(COMMAND_NAMES.placement);
    const removals = [
      ...(Object.keys(FORMER).length > 0 ? [digest(JSON.stringify(FORMER))] : []),
      ...(UNRECORDED.length > 0 ? [freshTrigger(UNRECORDED, lastTriggers)] : []),
    ];
    return [
      digest(JSON.stringify([MEMBERS, ASKED, DISKS, deleteData])),
      GONE.join(" "),
      // Like `GONE`, these triggers keep their values once the nodes have been removed.
      ...(removals.length > 0 ? removals : (lastTriggers?.slice(2) ?? [])),
    ];
  });

  const command = context.apply(
    {
      name: COMMAND_NAMES.placement,
      script: "record-data",
      about: "swarm",
      on: context.firstManager,
      stdin: pulumi
        .all([values, cluster?.unmatched ?? deleteData.map(nameInEntry)])
        .apply(async ([parameters, names]) => {
          const validNames = [
            ...Object.values(parameters.FORMER),
            ...parameters.UNRECORDED,
            ...nodes.map(({ name }) => name),
            ...(await lastMounts()),
          ];
          return input({
            ...parameters,
            // The entries of `deleteData` that match no known volume, droplet, node or mount.
            UNMATCHED: names.filter(name => !validNames.includes(name)),
            START_SECONDS: settings.timeouts.drain,
          } satisfies Inputs["record-data"]);
        }),
      seconds: BOUNDS.LOCK_SECONDS + settings.timeouts.drain + 600,
      triggers,
    },
    { dependsOn: after },
  );

  requireCheck(unrecorded, command, triggers);
  relayWarnings(
    command,
    context.last.then(last => last.triggersOf(COMMAND_NAMES.placement)),
  );

  return command;
}

/**
 * Maps the ID of each former swarm node to the name of the droplet that this update deletes, or to "" if no droplet
 * is deleted. nodes-program/src/data/former.py reads the result.
 *
 * @param former - The last update's nodes that are no longer members. `identity` is the droplet's ID.
 * @param leaving - The former nodes whose hosts have not joined again.
 * @param existingCluster - Omitted for a standalone `Swarm`, which deletes no hosts.
 */
function dropletsToDelete(
  former: readonly LastLeave[],
  leaving: readonly LastLeave[],
  existingCluster?: ExistingCluster,
): Record<string, string> {
  const droplets = Object.fromEntries(former.map(({ nodeId }) => [nodeId, ""]));
  for (const { name, identity, nodeId } of leaving)
    if (existingCluster && !existingCluster.isGone(identity))
      droplets[nodeId] = existingCluster.droplet(identity)?.name ?? name;
  return droplets;
}

/**
 * Parses the output of a node's join script. A line `disk: found X` names data on the host, and `disk: lasting X`
 * names storage that survives the host's replacement. See nodes-program/src/shared/disk.sh.
 *
 * @param paths - Further paths that survive, such as the mount points of block volumes.
 */
function parseDiskReport(
  { name, formerName = "" }: SwarmNode,
  stdout: string,
  paths: readonly string[],
): DiskReport {
  const lines = (word: string) =>
    [...stdout.matchAll(new RegExp(`\\bdisk: ${word} (.+)$`, "gm"))].map(([, text = ""]) => text);
  const details = {
    empty: lines("empty"),
    new: lines("new"),
    written: lines("written"),
    missing: lines("missing"),
  };
  return {
    id: resultIn(stdout, "node ID", `${name}-join`),
    lasting: [...paths, ...lines("lasting")],
    found: lines("found"),
    former_name: formerName,
    ...(lines("report").includes("complete") ? { details } : {}),
  };
}
