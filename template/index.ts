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

// The commands of `digitalocean-swarm` read these outputs, and so does `clusterFromStack` in other projects.
// Add your own outputs beside them.
export = { ...outputsOf(cluster) };
