import { swarmFromConfig } from "digitalocean-swarm";

// Passes the settings in Pulumi.STACK.yaml to a `SwarmCluster`. To see how the swarm is built, read
// components/swarm-cluster.ts.
export = () => swarmFromConfig();
