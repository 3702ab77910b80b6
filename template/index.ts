import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster } from "digitalocean-swarm";

const config = new pulumi.Config();

const cluster = new SwarmCluster("swarm", {
  region: config.get("region") ?? "fra1",
  managers: { count: 3, size: "s-1vcpu-2gb", image: "debian-13-x64" },
  workers: { worker: { count: 2, size: "s-1vcpu-2gb", image: "debian-13-x64" } },
  firewall: {
    sshFrom: [config.require("sshFrom")],
    publish: ["80/tcp", "443/tcp"],
  },
});

// The `digitalocean-swarm` CLI reads these outputs, and so does `clusterFromStack` in other Pulumi projects.
// You can add your own outputs to this object.
export = { ...outputsOf(cluster) };
