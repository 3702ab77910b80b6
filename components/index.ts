export * from "./api";
export { type ProgramOptions, swarmFromConfig } from "./program/from-config";
// These exports override those of the same names in `api.ts`, and also accept the arguments of earlier releases.
export {
  type DockerApiArgs,
  type FirewallArgs,
  type FormerSwarmOptions,
  type ManagerPoolArgs,
  type NodeArgs,
  type PoolArgs,
  raise,
  type SshArgs,
  Swarm,
  type SwarmArgs,
  SwarmCluster,
  type SwarmClusterArgs,
  type SwarmNode,
  type SwarmPool,
  type SwarmRole,
  validate,
  type VpcArgs,
} from "./compatibility/released-programs";
