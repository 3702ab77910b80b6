import * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../nodes/node";
import { COPY, PLACE } from "./copied-scripts";
import type { NeededCleanup } from "./image-cleanup-state";
import type { FindLast } from "./last-commands";
import { hasRunFor } from "./released-states";
import type { SwarmSettings } from "./resolve";
import type { SoftwareChange } from "./software";

/** Copies of the scripts. Empty if none is needed. */
export type Copies = pulumi.Output<pulumi.Resource[]>;

/** What {@link copiesFor} decides by. */
export interface Asked {
  readonly settings: SwarmSettings;
  readonly software?: SoftwareChange;
  readonly lastOf: FindLast;
  readonly cleanups: ReadonlyMap<SwarmNode, NeededCleanup>;
}

/**
 * Copies the scripts to a host if it needs them. Managers get each edition. Workers get the present edition only if a script
 * still has to run there, because other workers may be off.
 *
 * @param copy - Copies them, and again if the triggers change.
 */
export function copiesFor(
  node: SwarmNode,
  { settings, software, lastOf, cleanups }: Asked,
  copy: (triggers: pulumi.Input<string>[]) => pulumi.Resource,
): Copies {
  const asked = [node.identity, `${settings.generation} ${settings.reconcile}`];
  if (node.role === "manager") return pulumi.output([copy([...asked, PLACE])]);
  const { id, isThere = false } = software ?? {};
  const change = id ? [id] : [];
  const copyNow = () => [copy([...asked, ...change])];
  const decide = async (): Promise<Copies | pulumi.Resource[]> => {
    const copied = await lastOf(`${node.name}-scripts`, "remote:CopyToRemote");
    const joined = await lastOf(`${node.name}-join`);
    if (!joined || copied?.remotePath === COPY) return copyNow();
    const updated = await lastOf(`${node.name}-update`);
    const cleanup = await cleanups.get(node);
    return pulumi.all([asked, change, isThere, cleanup]).apply(([join, update, hasChange, cleaning]) => {
      const isUpdated = hasChange || update.every(one => updated?.triggers?.includes(one));
      return hasRunFor(joined, join) && isUpdated && !cleaning?.runs ? [] : copyNow();
    });
  };
  return pulumi.output(decide());
}
