import * as pulumi from "@pulumi/pulumi";
import { SwarmCluster } from "digitalocean-swarm";

const config = new pulumi.Config();
const regions = config.getObject<string[]>("regions") ?? ["fra1", "nyc3"];

// Clusters in one program only need different names. Each cluster gets its own firewall, keys and join tokens.
const clusters = regions.map(
  region =>
    new SwarmCluster(region, {
      region,
      managers: { count: 1, image: "debian-13-x64" },
      workers: { web: { count: 1, image: "debian-13-x64" } },
      firewall: { sshFrom: [config.require("sshFrom")], publish: ["80/tcp"] },
    }),
);

/** Each cluster's outputs, keyed by its region. */
export = Object.fromEntries(
  clusters.map(({ managers, workers, dockerHost, sshPrivateKey }, i) => [
    regions[i],
    { managers, workers, dockerHost, sshPrivateKey },
  ]),
);
