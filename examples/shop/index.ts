import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster, SwarmIngress, SwarmStack } from "digitalocean-swarm";

const config = new pulumi.Config();
const [region, domain] = [config.get("region") ?? "fra1", config.require("domain")];
const droplet = { image: "debian-13-x64", monitoring: true };

const cluster = new SwarmCluster("swarm", {
  region,
  managers: { count: 3, ...droplet },
  // The database's node stores its Docker volumes on a block volume, which survives the replacement of the droplet.
  workers: {
    db: {
      count: 1,
      ...droplet,
      volumes: { data: { size: 10, docker: true } },
      revision: config.get("revision"),
    },
  },
  firewall: { sshFrom: [config.require("sshFrom")] },
});
const ingress = new SwarmIngress("ingress", { cluster: cluster.access, domain, records: ["shop"] });

/** Creates a registry, and read-only credentials for the nodes that do not expire. */
function newRegistry(): { repository: pulumi.Input<string>; dockerConfig: pulumi.Input<string> } {
  const name = config.require("registry");
  const registry = new digitalocean.ContainerRegistries(
    "shop",
    { name, region, subscriptionTierSlug: "starter" },
    // The alias keeps a registry that was created as a `ContainerRegistry`, whose API is deprecated.
    { aliases: [{ type: "digitalocean:index/containerRegistry:ContainerRegistry" }] },
  );
  const login = new digitalocean.ContainerRegistryDockerCredentials("shop", { registryName: registry.name });
  return { repository: pulumi.interpolate`${registry.endpoint}/shop`, dockerConfig: login.dockerCredentials };
}
const own = config.get("repository");
const { repository, dockerConfig } = own
  ? { repository: own, dockerConfig: config.requireSecret("dockerConfig") }
  : newRegistry();

const shop = new SwarmStack("shop", {
  cluster: ingress.access,
  compose: "compose.yaml",
  // PostgreSQL reads the password only at its first start. To change the password later, use ALTER USER.
  variables: { DOMAIN: domain, PASSWORD: config.requireSecret("password") },
  build: { repository },
  dockerConfig,
});

const emails = config.get("email")?.split(",");
if (emails) {
  for (const kind of ["memory", "disk"])
    new digitalocean.MonitorAlert(kind, {
      description: `The ${kind} of a node is nearly full`,
      type: `v1/insights/droplet/${kind}_utilization_percent`,
      compare: "GreaterThan",
      value: 85,
      window: "10m",
      tags: [cluster.tag],
      alerts: { emails },
    });
  const check = new digitalocean.UptimeCheck(
    "shop",
    { target: `https://shop.${domain}`, regions: ["eu_west", "us_east"] },
    { dependsOn: shop },
  );
  new digitalocean.UptimeAlert("shop", {
    checkId: check.id,
    type: "down_global",
    period: "2m",
    notifications: [{ emails }],
  });
}

export = { ...outputsOf(cluster), address: ingress.address, services: shop.services };
