import type * as pulumi from "@pulumi/pulumi";

import type { NetworkSettings } from "../network/resolve";
import type { WantedNode } from "../nodes/node";
import type { SshOptions } from "../ssh/args";
import type { SshSettings } from "../ssh/resolve";
import type { BackupPrefixes } from "../swarm/backup/prefix";
import type { SwarmSettings } from "../swarm/resolve";

/** The desired settings of a cluster, which the preflight checks compare with the running cluster. */
export interface Wanted {
  /** Names the component in error messages, such as `SwarmCluster "prod"`. */
  readonly errorPrefix: string;
  readonly args: BackupPrefixes & {
    readonly backup?: { readonly restore?: object };
    readonly ssh?: SshOptions;
    readonly workers?: Readonly<Record<string, { readonly formerName?: string }>>;
    readonly deleteData?: readonly string[];
    readonly deletionProtection?: boolean;
  };
  readonly region: pulumi.Input<string>;
  /** The nodes of all pools, the managers first. */
  readonly nodes: readonly WantedNode[];
  /** The volume IDs given as `existing` in all pools, including pools without nodes. */
  readonly existingVolumes: readonly pulumi.Input<string>[];
  readonly network: NetworkSettings;
  readonly swarm: SwarmSettings;
  readonly ssh: SshSettings;
}
