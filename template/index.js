const { swarmFromConfig } = require("digitalocean-swarm");

// Pulumi.STACK.yaml describes the cluster and its stacks.
module.exports = () => swarmFromConfig();
