/** A cluster, and a firewall of the user's own that selects the tag `web` if a pool has that tag. */
import * as digitalocean from "@pulumi/digitalocean";

import { SwarmCluster } from "../../../../components";
import { outputsOf } from "../../../../components/cluster/outputs";
import { readConfig } from "../../../../components/program/config";

const { name, args } = readConfig();
const cluster = new SwarmCluster(name, args);

if (args.managers.tags) {
  // The program may declare one of the cluster's tags itself.
  new digitalocean.Tag("own", { name: "app" }, { retainOnDelete: true });
  new digitalocean.Firewall("own", {
    tags: [cluster.tags.apply(tags => String(tags.web))],
    inboundRules: [{ protocol: "tcp", portRange: "8443", sourceAddresses: ["192.0.2.0/24"] }],
  });
}

export = outputsOf(cluster);
