import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster, SwarmIngress, SwarmStack } from "digitalocean-swarm";

const config = new pulumi.Config();
const domain = config.require("domain");

const cluster = new SwarmCluster("swarm", {
  region: config.get("region") ?? "fra1",
  managers: { count: 3, image: "debian-13-x64" },
  firewall: { sshFrom: [config.require("sshFrom")] },
});
const ingress = new SwarmIngress("ingress", { cluster: cluster.access, domain, records: ["hello"] });
new SwarmStack("hello", { cluster: ingress.access, compose: "compose.yaml", variables: { DOMAIN: domain } });

export = { ...outputsOf(cluster), url: `https://hello.${domain}`, address: ingress.address };
