/** The Commands that record in the swarm which data each node holds, and which data may be deleted. See docs/data.md. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import type { LastLeave } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { relayWarnings, resultIn } from "../commands/result";
import { BOUNDS, type DiskReport, input, type Inputs } from "../commands/script";
import { digest } from "../updates/software";
import type { Member } from "./join";

/**
 * Stores `deleteData` in the swarm, where the `leave` script reads it. The list cannot be passed to that script
 * directly: it runs when its Command is deleted, and so gets the inputs of an earlier `pulumi up`.
 */
export function permitDeletion(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  after: pulumi.Input<pulumi.Resource[]>,
): remote.Command {
  const { deleteData: NAMES = [] } = context.args;
  return context.apply(
    {
      name: "delete-data",
      script: "permit-deletion",
      about: "swarm",
      on: context.firstManager,
      stdin: clusterId.apply(CLUSTER => input({ CLUSTER, NAMES } satisfies Inputs["permit-deletion"])),
      seconds: 3 * BOUNDS.WAIT_SECONDS,
      triggers: [String(context.settings.generation), ...NAMES],
    },
    { dependsOn: after },
  );
}

/**
 * Creates the Command that records in the swarm which nodes hold data. It runs whenever a node has joined or is about
 * to leave, and before any stack is deployed.
 */
export function recordData(
  context: SwarmContext,
  members: readonly Member[],
  clusterId: pulumi.Output<string>,
  after: readonly pulumi.Resource[],
): remote.Command {
  const { settings, args } = context;
  const { deleteData = [], cluster } = args;
  const nodes = members.map(({ node }) => node);
  const known = pulumi.all([
    clusterId,
    pulumi.all(members.map(({ joined }) => joined.stdout)),
    pulumi.all(nodes.map(({ identity }) => identity)),
    pulumi.all(nodes.map(node => node.lastingPaths ?? (node.leavesFirst ? ["/mnt"] : []))),
  ]);
  const values = known.apply(async ([CLUSTER, outputs, identities, paths]) => {
    const disks = nodes.map((node, i) => diskOf(node, outputs[i] ?? "", paths[i] ?? []));
    for (const [i, { name }] of nodes.entries())
      if (cluster?.withPersistentVolumes.includes(name) && !disks[i]?.lasting.includes("volumes"))
        void pulumi.log.warn(
          `${name} still stores Docker's volumes on its droplet's own disk. Change its \`revision\` to put them on the block volume`,
        );
    const [last, found] = await Promise.all([context.last, cluster?.found]);
    const removed = last.leaves(CLUSTER).filter(node => !identities.includes(node.identity));
    if (found)
      refuseUncheckedNodes(removed.filter(node => node.isOfAnotherSwarm && !found.isGone(node.identity)));
    const leaving = removed.filter(node => !node.isOfAnotherSwarm);
    const gone = leaving.filter(node => found?.isGone(node.identity)).map(node => node.nodeId);
    return {
      CLUSTER,
      MEMBERS: disks.map(({ id }) => id),
      ASKED: `${settings.generation} ${settings.reconcile}`,
      DISKS: disks.filter(disk => disk.lasting.length + disk.found.length > 0 || disk.former_name),
      // `GONE` lists the removed nodes whose droplets no longer exist. If there are none this time, reuse the list from the
      // last `pulumi up`. Emptying the list would change the Command's input, and make it run again needlessly.
      GONE: gone.length > 0 ? gone : last.goneNodes,
      UNGUARDED: leaving.filter(node => node.isUnguarded).map(node => node.nodeId),
    };
  });
  const made = context.apply(
    {
      name: "data",
      script: "record-data",
      about: "swarm",
      on: context.firstManager,
      stdin: pulumi.all([values, cluster?.unmatched ?? [...deleteData]]).apply(([most, UNMATCHED]) =>
        input({
          ...most,
          UNMATCHED,
          START_SECONDS: settings.timeouts.drain,
        } satisfies Inputs["record-data"]),
      ),
      seconds: BOUNDS.LOCK_SECONDS + settings.timeouts.drain + 600,
      triggers: values.apply(({ MEMBERS, ASKED, DISKS, GONE }) => [
        digest(JSON.stringify([MEMBERS, ASKED, DISKS, deleteData])),
        GONE.join(" "),
      ]),
    },
    { dependsOn: [...after] },
  );
  relayWarnings(
    made,
    context.last.then(last => last.triggersOf("data")),
  );
  return made;
}

/**
 * Refuses to delete nodes that belong to the swarm from before `generation` was increased. They never joined the new swarm,
 * so it cannot check their disks for data.
 * @throws UserError if `nodes` is not empty.
 */
function refuseUncheckedNodes(nodes: readonly LastLeave[]): void {
  if (nodes.length === 0) return;
  const names = nodes.map(({ name, identity }) => `${name} (droplet ${identity})`).join(", ");
  throw new UserError(
    `the new swarm cannot tell whether these nodes of the old swarm hold data, so they were not deleted: ${names}. Keep them in the program for one \`pulumi up\`, and remove them in the next. Or, if they hold nothing that you need, delete their droplets yourself, and run \`pulumi up --refresh\``,
  );
}

/** Parses the `disk:` lines in the output of a node's join script. See scripts/shared/disk.sh. */
function diskOf({ name, formerName = "" }: SwarmNode, stdout: string, paths: readonly string[]): DiskReport {
  const lines = (word: string) =>
    [...stdout.matchAll(new RegExp(`\\bdisk: ${word} (.+)$`, "gm"))].map(([, text = ""]) => text);
  return {
    id: resultIn(stdout, "node ID", `${name}-join`),
    lasting: [...paths, ...lines("lasting")],
    found: lines("found"),
    former_name: formerName,
  };
}
