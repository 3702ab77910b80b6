/** The Commands that tell the swarm about data: which may be deleted, and what the nodes' disks have. See docs/data.md. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/faults";
import type { LastLeave } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import { answerIn, relayWarnings } from "../commands/answer";
import type { SwarmContext } from "../commands/context";
import { BOUNDS, type DiskReport, input, type Inputs } from "../commands/script";
import { digest } from "../updates/software";
import type { Member } from "./join";

/** Writes `deleteData` into the swarm. `leave` reads it there, as it runs with the input of an earlier `up`. */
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

/** Updates the swarm's records of data whenever a node has joined or is to leave. Stacks are deployed after that. */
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
  const values = known.apply(async ([CLUSTER, answers, identities, paths]) => {
    const disks = nodes.map((node, i) => diskOf(node, answers[i] ?? "", paths[i] ?? []));
    for (const [i, { name }] of nodes.entries())
      if (cluster?.withLastingVolumes.includes(name) && !disks[i]?.lasting.includes("volumes"))
        void pulumi.log.warn(
          `${name} keeps Docker's volumes on its droplet's own disk. Change its \`revision\` to put them on the block volume`,
        );
    const [last, found] = await Promise.all([context.last, cluster?.found]);
    const going = last.leaves(CLUSTER).filter(one => !identities.includes(one.identity));
    if (found) refuseUnseen(going.filter(one => one.isOfAnotherSwarm && !found.isGone(one.identity)));
    const leaving = going.filter(one => !one.isOfAnotherSwarm);
    const gone = leaving.filter(one => found?.isGone(one.identity)).map(one => one.nodeId);
    return {
      CLUSTER,
      MEMBERS: disks.map(({ id }) => id),
      ASKED: `${settings.generation} ${settings.reconcile}`,
      DISKS: disks.filter(disk => disk.lasting.length + disk.found.length > 0 || disk.former_name),
      // They are no longer in the next state, and that is no reason to run again.
      GONE: gone.length > 0 ? gone : last.goneNodes,
      UNGUARDED: leaving.filter(one => one.isUnguarded).map(one => one.nodeId),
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

/** @throws UserError if there are such nodes: they would be deleted, and no swarm knows what their disks have. */
function refuseUnseen(nodes: readonly LastLeave[]): void {
  if (nodes.length === 0) return;
  const names = nodes.map(({ name, identity }) => `${name} (droplet ${identity})`).join(", ");
  throw new UserError(
    `the new swarm cannot tell whether these nodes of the old one have data, so they are not deleted: ${names}. Keep them in the program for one \`pulumi up\`, and remove them in the next. Or, if they have nothing to keep, delete their droplets yourself, and run \`pulumi up --refresh\``,
  );
}

/** Reads what a join has printed: see scripts/shared/disk.sh. */
function diskOf({ name, formerName = "" }: SwarmNode, answer: string, paths: readonly string[]): DiskReport {
  const lines = (word: string) =>
    [...answer.matchAll(new RegExp(`\\bdisk: ${word} (.+)$`, "gm"))].map(([, text = ""]) => text);
  return {
    id: answerIn(answer, "node ID", `${name}-join`),
    lasting: [...paths, ...lines("lasting")],
    found: lines("found"),
    former_name: formerName,
  };
}
