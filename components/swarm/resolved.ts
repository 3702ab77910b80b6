/** The arguments of a `Swarm` with their defaults, and what a `SwarmCluster` adds to them. */
import type * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import type { Findings } from "../account/findings";
import type { Daemon } from "../nodes/daemon";
import type { SshSettings } from "../ssh/resolve";
import type { SwarmHosts } from "./args";
import type { BackupSettings } from "./backup/resolve";
import type { Snapshots } from "./backup/snapshots";
import type { SwarmSettings } from "./resolve";

/** Software settings that running hosts get in place when they change. */
export interface RolloutSettings {
  /** Version of Docker for running nodes. If it is a word such as `any`, they keep their engine. */
  readonly dockerVersion: pulumi.Input<string>;
  readonly dockerMirror: pulumi.Input<string>;
  readonly daemon: pulumi.Input<Daemon>;
  /** The settings of pools that differ from the cluster, by the pool's name. */
  readonly pools: Readonly<Record<string, Pick<RolloutSettings, "dockerVersion" | "daemon">>>;
  /** Empty: no maintenance. */
  readonly maintenance: string;
  /** How many workers of a pool are changed at a time. */
  readonly parallel?: number;
}

/** `imageCleanup`, with its default. */
export interface CleanupSettings {
  readonly days: number;
  /** Whether the program leaves `days` out. */
  readonly isDefault: boolean;
}

/** What a `SwarmCluster` knows beyond a `Swarm` on any hosts. */
interface ClusterFacts {
  readonly found: Promise<Findings>;
  /** Whether the cluster has no host yet, so that the reserved IP leads nowhere. */
  readonly isNew: pulumi.Output<boolean>;
  /** Value of `firewall.sshFrom`. */
  readonly sshFrom: pulumi.Input<readonly string[]>;
  /** The names in `deleteData` that are no block volumes. */
  readonly unmatched: Promise<string[]>;
  /** The names of the nodes that are to have Docker's volumes on a block volume. */
  readonly withLastingVolumes: readonly string[];
  /** Gets the Command that writes `deleteData`. A node that leaves before it is replaced has to wait for it. */
  readonly onPermitted: (command: pulumi.Resource) => void;
  /** Gets the assignment of the control endpoint. */
  readonly onAssigned: (assignment: digitalocean.ReservedIpAssignment) => void;
}

/** Arguments of a `Swarm` that have been checked. */
export interface ResolvedSwarmArgs extends SwarmHosts {
  readonly ssh: SshSettings & { readonly privateKey: pulumi.Input<string> };
  readonly settings: SwarmSettings;
  /** Software that running hosts get in place. @default none */
  readonly rollout?: RolloutSettings;
  readonly backup?: BackupSettings;
  readonly snapshots?: Snapshots;
  /** @default hosts keep all images */
  readonly imageCleanup?: CleanupSettings;
  readonly cluster?: ClusterFacts;
}
