import * as digitalocean from "@pulumi/digitalocean";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster } from "digitalocean-swarm";

const config = new pulumi.Config();
const region = "fra1";
const myAddress = config.require("sshFrom");

const cluster = new SwarmCluster("swarm", {
  region,
  managers: { count: 1 },
  // An alert needs DigitalOcean's metrics agent.
  workers: { web: { count: 2, monitoring: true } },
  firewall: { sshFrom: [myAddress], dockerApiFrom: [myAddress] },
});

// The database is in the cluster's VPC. Its firewall trusts the cluster's tag, so a new node has access at once.
const database = new digitalocean.DatabaseCluster("shop", {
  region,
  engine: "pg",
  version: "17",
  size: "db-s-1vcpu-1gb",
  nodeCount: 1,
  privateNetworkUuid: cluster.vpcId,
});
new digitalocean.DatabaseFirewall("shop", {
  clusterId: database.id,
  rules: [{ type: "tag", value: cluster.tag }],
});

new digitalocean.MonitorAlert("busy-workers", {
  description: "A worker of the swarm is busy",
  entities: cluster.workers.apply(nodes => nodes.map(node => node.dropletId)),
  type: "v1/insights/droplet/cpu",
  compare: "GreaterThan",
  value: 90,
  window: "10m",
  alerts: { emails: [config.require("email")] },
});

// Without a `host`, the provider would use the Docker engine of your own machine.
const { dockerApi } = cluster;
if (!dockerApi) throw new Error("the Docker provider needs `firewall.dockerApiFrom`");
const provider = new docker.Provider("swarm", {
  host: dockerApi.host,
  caMaterial: dockerApi.ca,
  certMaterial: dockerApi.certificate,
  keyMaterial: dockerApi.key,
});
const network = new docker.Network(
  "shared",
  { name: "shared", driver: "overlay", attachable: true },
  { provider, dependsOn: cluster },
);

export = { ...outputsOf(cluster), databaseUrl: pulumi.secret(database.privateUri), network: network.name };
