/** The arguments of a `Swarm` with their defaults filled in, and the extra settings that a `SwarmCluster` passes to it. */
import type * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import type { ClusterStacks } from "../last-state/stacks";
import type { IpAssignment } from "../network/assignment";
import type { Daemon } from "../nodes/daemon";
import type { SwarmNode } from "../nodes/node";
import type { SshSettings } from "../ssh/resolve";
import type { SwarmHosts } from "./args";
import type { BackupSettings } from "./backup/resolve";
import type { Snapshots } from "./backup/snapshots";
import type { VolumeBackupSettings } from "./backup/volumes";
import type { SwarmSettings } from "./resolve";

/** Software settings whose changes are applied to running hosts, without replacing them. */
export interface RolloutSettings {
  /** The Docker version for running nodes. A keyword such as `any` leaves their installed engine unchanged. */
  readonly dockerVersion: pulumi.Input<string>;
  readonly dockerMirror: pulumi.Input<string>;
  readonly daemon: pulumi.Input<Daemon>;
  /** Per-pool overrides of the cluster's settings, indexed by pool name. */
  readonly pools: Readonly<Record<string, Pick<RolloutSettings, "dockerVersion" | "daemon">>>;
  /** The value of the `maintenance` argument. An empty string means that no maintenance is requested. */
  readonly maintenance: string;
  /** How many workers of a pool are updated at a time. */
  readonly parallel?: number;
}

/** The `imageCleanup` argument with its default filled in. */
export interface CleanupSettings {
  readonly days: number;
  /** Whether `days` is the default, because the program does not set it. */
  readonly isDefault: boolean;
}

/** The information that only a `SwarmCluster` can give its `Swarm`. A standalone `Swarm` has none of it. */
interface ClusterFacts {
  readonly found: Promise<ExistingCluster>;
  /** Whether the cluster has no hosts yet, so that its reserved IP is unassigned. */
  readonly isNew: pulumi.Output<boolean>;
  /** Value of `firewall.sshFrom`. */
  readonly sshFrom: pulumi.Input<readonly string[]>;
  /** The ranges of published ports that have a URL at the control endpoint. */
  readonly httpPorts: pulumi.Output<number[][]>;
  /** Returns the program's stacks on this cluster. */
  readonly stacks: () => Promise<ClusterStacks>;
  /** Value of `deletionProtection`. */
  readonly isProtected: boolean;
  /** The IDs of the droplets that this update deletes before it creates their replacements. */
  readonly replacedFirst: Promise<readonly string[]>;
  /** The entries of `deleteData` that do not name a block volume. */
  readonly unmatched: Promise<string[]>;
  /** The names of the nodes that are configured to store Docker's volumes on a block volume. */
  readonly withPersistentVolumes: readonly string[];
  /**
   * A callback that receives an Output which resolves once `deleteData` is stored in the swarm. The cluster must wait for that
   * Output before it replaces a node that has block volumes. Such a node leaves the swarm before its replacement is created,
   * and the data-loss check on leaving reads `deleteData`.
   */
  readonly onPermitted: (hasRun: pulumi.Output<unknown>) => void;
  /** Called with the assignment of the reserved IP to the first manager. */
  readonly onAssigned: (assignment: IpAssignment) => void;
}

/** The hosts of a `Swarm`, with their defaults filled in, and with validated SSH settings. */
interface ResolvedHosts extends SwarmHosts {
  readonly nodes: readonly SwarmNode[];
  readonly ssh: SshSettings & { readonly privateKey: pulumi.Input<string> };
}

/** The arguments that a `SwarmCluster` passes to its `Swarm`. The cluster has already validated them. */
export interface ClusterSwarmArgs extends ResolvedHosts {
  readonly internal: SwarmInternals;
}

/** The validated arguments of a `Swarm`. */
export interface ResolvedSwarmArgs extends ResolvedHosts, SwarmInternals {}

/** The validated settings of a `Swarm`. Only a `SwarmCluster` can set the members other than `settings` and `backup`. */
export interface SwarmInternals {
  readonly settings: SwarmSettings;
  /** The Docker version, daemon settings and maintenance to apply in place to running hosts. @default none */
  readonly rollout?: RolloutSettings;
  readonly backup?: BackupSettings;
  readonly snapshots?: Snapshots;
  readonly volumeBackups?: VolumeBackupSettings;
  readonly alertUrl?: pulumi.Output<string>;
  /** When hosts delete unused images. @default hosts keep all images */
  readonly imageCleanup?: CleanupSettings;
  /** For how many days hosts keep the logs of removed tasks. @default 0 */
  readonly logDays?: number;
  readonly cluster?: ClusterFacts;
}
