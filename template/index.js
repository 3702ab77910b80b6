const { swarmFromConfig } = require("digitalocean-swarm");

// Pulumi.STACK.yaml describes the cluster and its stacks.
// Without `briefOutputs`, the program also exports the tag, the VPC, the firewall, the join tokens and the services.
module.exports = () => swarmFromConfig({ briefOutputs: true });
