import type * as pulumi from "@pulumi/pulumi";

import type { NetworkSettings } from "../network/resolve";
import type { WantedNode } from "../nodes/node";
import type { SshOptions } from "../ssh/args";
import type { SshSettings } from "../ssh/resolve";
import type { SwarmSettings } from "../swarm/resolve";

/** The settings of a cluster that the guards compare with what runs. */
export interface Wanted {
  /** Whose arguments they are, for faults that are found late. */
  readonly subject: string;
  readonly args: { readonly ssh?: SshOptions; readonly deleteData?: readonly string[] };
  readonly region: pulumi.Input<string>;
  /** The nodes of all pools, the managers first. */
  readonly nodes: readonly WantedNode[];
  /** The ids in `existing` of all pools, also of those without nodes. */
  readonly existingVolumes: readonly pulumi.Input<string>[];
  readonly network: NetworkSettings;
  readonly swarm: SwarmSettings;
  readonly ssh: SshSettings;
}
