export * from "./api";
// These replace the exports of the same names in `api.ts`, and also accept what earlier programs pass.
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
} from "./released-programs";
