/** Decides what is to run on hosts that are members already, and which hosts need the scripts for it. */
import * as pulumi from "@pulumi/pulumi";

import { lastSwarm } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import type { Copies, CopyOf } from "../commands/context";
import { COPY, PLACE } from "../commands/script-copy";
import type { ResolvedSwarmArgs } from "../resolved";
import { cleanupOf, type NeededCleanup } from "./image-cleanup";
import { changeOf, type SoftwareChange } from "./software";

/** The changes of running hosts that this `up` makes. */
export interface UpdatePlan {
  /** The software change, if the program asks for one. */
  readonly software?: SoftwareChange;
  /** The Command for `imageCleanup` that each node needs. */
  readonly cleanups: ReadonlyMap<SwarmNode, NeededCleanup>;
  /** Managers get each edition of the scripts. Workers get it only if a script is to run there, because others may be off. */
  readonly copyOf: CopyOf;
}

/** Compares the arguments of the swarm of this name with its last state. */
export function planUpdates(stem: string, args: ResolvedSwarmArgs, parent: pulumi.Resource): UpdatePlan {
  const last = lastSwarm(stem);
  const software = changeOf(stem, args, last, parent);
  const cleanups = new Map(args.nodes.map(node => [node, cleanupOf(node, args, last, parent)]));
  const asked = `${args.settings.generation} ${args.settings.reconcile}`;
  // The scripts are in the home folder of the user who logs in.
  const home = args.ssh.user === "root" ? [] : [args.ssh.user];
  const { id, isThere = false } = software ?? {};
  const change = id ? [id] : [];

  const ofWorker = async (
    node: SwarmNode,
    copy: () => pulumi.Resource[],
  ): Promise<Copies | pulumi.Resource[]> => {
    const { join, copiedTo, updatedFor } = (await last).node(node.name);
    if (!join || copiedTo === COPY) return copy();
    const cleanup = await cleanups.get(node);
    return pulumi
      .all([node.identity, change, isThere, cleanup])
      .apply(([identity, update, hasChange, cleaning]) => {
        const isJoined = join.identity === identity && join.asked === asked;
        const isUpdated = hasChange || update.every(one => updatedFor.includes(one));
        return isJoined && isUpdated && !cleaning?.runs ? [] : copy();
      });
  };
  const copyOf: CopyOf = (node, copy) =>
    node.role === "manager"
      ? pulumi.output([copy([node.identity, asked, PLACE, ...home])])
      : pulumi.output(ofWorker(node, () => [copy([node.identity, asked, ...change, ...home])]));
  return { software, cleanups, copyOf };
}
