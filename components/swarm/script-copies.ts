import * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../nodes/node";
import { PLACE } from "./copied-scripts";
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
}

/**
 * Copies the scripts to a host if it needs them. Managers get each edition. Workers get the present edition only if a script
 * still has to run there, because other workers may be off.
 *
 * @param copy - Copies them, and again if the triggers change.
 */
export function copiesFor(
  node: SwarmNode,
  { settings, software, lastOf }: Asked,
  copy: (triggers: pulumi.Input<string>[]) => pulumi.Resource,
): Copies {
  const asked = [node.identity, `${settings.generation} ${settings.reconcile}`];
  if (node.role === "manager") return pulumi.output([copy([...asked, PLACE])]);
  const { id, isThere = false } = software ?? {};
  const change = id ? [id] : [];
  const copyNow = () => [copy([...asked, ...change])];
  const last = pulumi.all([
    lastOf(`${node.name}-scripts`, "remote:CopyToRemote"),
    lastOf(`${node.name}-join`),
    lastOf(`${node.name}-update`),
  ]);
  return last.apply(([copied, joined, updated]) => {
    if (!joined || copied?.remotePath === PLACE) return pulumi.output(copyNow());
    return pulumi.all([asked, change, isThere]).apply(([join, update, hasChange]) => {
      const isUpdated = hasChange || update.every(one => updated?.triggers?.includes(one));
      return hasRunFor(joined, join) && isUpdated ? [] : copyNow();
    });
  });
}
