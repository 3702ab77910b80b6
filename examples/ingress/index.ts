import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster, SwarmStack } from "digitalocean-swarm";

const config = new pulumi.Config();
const region = config.get("region") ?? "fra1";
const domain = config.require("domain");

/** The services' domain names. */
const names = ["hello"].map(name => `${name}.${domain}`);
const certificate = new digitalocean.Certificate("ingress", { type: "lets_encrypt", domains: names });

// The load balancer finds the droplets by this tag, and the firewall lets nobody else in: so each can name the other.
const tag = new digitalocean.Tag("ingress");
const balancer = new digitalocean.LoadBalancer("ingress", {
  region,
  dropletTag: tag.name,
  forwardingRules: [
    { entryProtocol: "http", entryPort: 80, targetProtocol: "http", targetPort: 80 },
    {
      entryProtocol: "https",
      entryPort: 443,
      certificateName: certificate.name,
      targetProtocol: "http",
      targetPort: 80,
    },
  ],
  redirectHttpToHttps: true,
  // A node that comes gets requests after 10 s, and one that goes gets none after 15 s: so there always is one.
  healthcheck: {
    protocol: "http",
    port: 80,
    path: "/ping",
    checkIntervalSeconds: 5,
    healthyThreshold: 2,
    unhealthyThreshold: 3,
  },
  disableLetsEncryptDnsRecords: true,
});
for (const name of names)
  new digitalocean.DnsRecord(name, {
    domain,
    name: name.slice(0, -domain.length - 1),
    type: "A",
    value: balancer.ip,
  });

const cluster = new SwarmCluster("swarm", {
  region,
  managers: { count: 3, image: "debian-13-x64" },
  workers: {},
  tags: [tag.name],
  firewall: {
    sshFrom: [config.require("sshFrom")],
    inbound: [{ ports: "80/tcp", loadBalancers: [balancer.id] }],
  },
});

new SwarmStack("ingress", {
  cluster: cluster.access,
  compose: "compose.yaml",
  variables: { DOMAIN: domain },
});

export = { ...outputsOf(cluster), url: `https://hello.${domain}`, address: balancer.ip };
