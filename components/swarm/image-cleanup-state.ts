/** Finds the running nodes that need a Command for `imageCleanup`. A new node gets the setting with its join. */
import * as pulumi from "@pulumi/pulumi";

import { loginAddress, type SwarmNode } from "../nodes/node";
import type { SshSettings } from "../ssh/resolve";
import { answers } from "../ssh/silence";
import type { FindLast } from "./last-commands";

/** `imageCleanup`, with its default. */
export interface CleanupSettings {
  readonly days: number;
  /** Whether the program leaves `days` out. */
  readonly isDefault: boolean;
}

/** The Command of a node. */
export interface Cleanup {
  readonly days: number;
  /** Whether it runs in this `up`. Otherwise it only stays in the state, as the record of what the node has. */
  readonly runs: boolean;
}

/** The Command that a node needs. Most nodes need none, and get no Output, which costs time in a large cluster. */
export type NeededCleanup = Promise<pulumi.Output<Cleanup | undefined> | undefined>;

interface Cluster {
  readonly imageCleanup?: CleanupSettings;
  readonly ssh: SshSettings;
}

/** Returns the Command that a node needs, if any. A node that is off gets a warning, and the change with a later `up`. */
export async function cleanupOf(
  node: SwarmNode,
  { imageCleanup: wanted, ssh }: Cluster,
  lastOf: FindLast,
  parent: pulumi.Resource,
): NeededCleanup {
  const [joined, changed] = [await lastOf(`${node.name}-join`), await lastOf(`${node.name}-image-cleanup`)];
  if (!wanted || !joined) return undefined;
  // Joins of the released commits have no days.
  const text = /"image_days": (\d+)/.exec((changed ?? joined).stdin ?? "")?.[1];
  const days = Number(text ?? 0);
  const kept = changed && { days, runs: false };
  if (!changed && days === wanted.days) return undefined;
  return pulumi.all([node.identity, node.host]).apply(async ([identity, host]) => {
    if (identity !== (changed ?? joined).triggers?.[0]) return undefined;
    if (days === wanted.days) return kept;
    // Behind a bastion the program cannot find out whether a node is off, and that must not hold up an upgrade.
    const runs = ssh.proxy
      ? text !== undefined || !wanted.isDefault
      : pulumi.runtime.isDryRun() || (await answers(loginAddress(host), ssh.port));
    if (runs) return { days: wanted.days, runs };
    const warning = ssh.proxy
      ? "was made by an earlier version, and keeps all images until you set `imageCleanup.days`"
      : "does not answer SSH, so it gets `imageCleanup` with a later `pulumi up`";
    void pulumi.log.warn(`${node.name} ${warning}`, parent);
    return kept;
  });
}
