/** The public API of the package. */
import "./common/lazy-sdk";
import "./common/runner";

export type {
  DockerApiOptions,
  ImageCleanupOptions,
  LogRetentionOptions,
  RolloutOptions,
  SwarmClusterArgs,
} from "./cluster/args";
export { clusterFromStack, type ClusterOutputs } from "./program/cluster-from-stack";
export { type ProgramOptions, swarmFromConfig } from "./program/from-config";
export { InvalidArgsError, UserError, type ValidationError as Fault } from "./common/errors";
export {
  Dns,
  type LetsEncryptOptions,
  type ProxyImages,
  type SwarmIngressArgs,
} from "./applications/ingress/args";
export { SwarmIngress } from "./applications/ingress/swarm-ingress";
export { ControlEndpoint, type FirewallOptions, type FirewallRule, type VpcOptions } from "./network/args";
export type { OpenPortsOutput } from "./network/ports";
export {
  Availability,
  type DaemonOptions,
  type ManagerPoolOptions,
  type NodeOptions,
  type PoolOptions,
  SecurityUpdates,
  type VolumeOptions,
  type WorkerPoolOptions,
} from "./nodes/args";
export type { Role, NodeSpec } from "./nodes/node";
export type { ClusterChildren } from "./cluster/children";
export { type ClusterNodeOutput, outputsOf } from "./cluster/outputs";
export type { AccessOutput, BastionOutput } from "./ssh/access";
export type {
  BastionAccess,
  BuildOptions,
  ClusterAccess,
  RegistryLogin,
  SwarmStackArgs,
} from "./applications/stack/args";
export type { ServiceOutput } from "./applications/stack/deployment-result";
export { SwarmStack } from "./applications/stack/swarm-stack";
export type { SshOptions, SshProxyOptions, SshProxyOutput } from "./ssh/args";
export type { HostFacts, NodeOutput, SwarmNode } from "./nodes/node";
export type { SwarmAccessOutput } from "./swarm/access";
export type { SwarmArgs, SwarmHosts, SwarmNodeArgs, SwarmSsh } from "./swarm/args";
export type {
  BackupOptions,
  BucketOptions,
  RestoreOptions,
  VolumeBackupOptions,
  VolumeSnapshotOptions,
} from "./swarm/backup/args";
export type { DockerApiOutput } from "./swarm/docker-api/docker-api";
export { ListenAddress, NodeAddress, type SwarmOptions, type Timeouts } from "./swarm/options";
export { Swarm } from "./swarm/swarm";
export { SwarmCluster } from "./swarm-cluster";
export type { AlertOptions } from "./swarm/alerts";
