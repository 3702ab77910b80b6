// Another Pulumi project, which uses the outputs of the shop's cluster.
const { remote } = require("@pulumi/command");
const { StackReference } = require("@pulumi/pulumi");
const { clusterFromStack } = require("digitalocean-swarm");

const cluster = clusterFromStack(new StackReference("organization/shop/prod"));
const listing = new remote.Command("nodes", { connection: cluster.access, create: "docker node ls --quiet" });

exports.listedNodeIds = listing.stdout;
exports.managers = cluster.managers;
exports.workers = cluster.workers;
exports.workerToken = cluster.workerToken;
