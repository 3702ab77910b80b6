import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster, SwarmStack } from "digitalocean-swarm";

const config = new pulumi.Config();

const cluster = new SwarmCluster("swarm", {
  region: config.get("region") ?? "fra1",
  managers: { count: 1, image: "debian-13-x64" },
  workers: {
    // With `docker`, the node keeps Docker's volumes on its block volume, and new volumes go to this node.
    // Another revision replaces the node. Its new droplet gets the volume, with the data on it.
    db: {
      count: 1,
      image: "debian-13-x64",
      volumes: { data: { size: 10, docker: true } },
      revision: config.get("revision"),
    },
  },
  firewall: { sshFrom: [config.require("sshFrom")] },
});

new SwarmStack("database", {
  cluster: cluster.access,
  compose: "compose.yaml",
  // PostgreSQL reads it only at its first start. To change it, use ALTER USER.
  variables: { PASSWORD: config.requireSecret("password") },
});

export = { ...outputsOf(cluster), node: cluster.workers.apply(([db]) => db?.hostname) };
