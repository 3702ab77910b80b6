/** A program that declares the kept cluster `swarm`, and other clusters, as the variable CLUSTERS describes them. */
import { setTimeout as sleep } from "node:timers/promises";
import { runInNewContext } from "node:vm";

import * as pulumi from "@pulumi/pulumi";
import { SwarmCluster } from "digitalocean-swarm";

import { readConfig } from "../../components/program/config";

export interface Declared {
  readonly name: string;
  readonly when?: "after an await" | "in an apply";
  readonly hasParent?: boolean;
  /** Whether the cluster comes from the plugin, as it does in YAML and Python. */
  readonly isRemote?: boolean;
  /** The option `aliases`, as source code. */
  readonly aliases?: string;
  readonly dependsOnEarlier?: boolean;
}

const { args } = readConfig();
const clusters: pulumi.Resource[] = [];

function declare({ name, hasParent, isRemote, aliases = "[]", dependsOnEarlier }: Declared): void {
  const opts = {
    parent: hasParent ? new pulumi.ComponentResource("team:index:Group", "all") : undefined,
    aliases: runInNewContext(aliases, { pulumi }) as pulumi.Alias[],
    dependsOn: dependsOnEarlier ? [...clusters] : [],
  };
  clusters.push(
    isRemote
      ? new pulumi.ComponentResource("digitalocean-swarm:index:SwarmCluster", name, args, opts, true)
      : new SwarmCluster(name, args, opts),
  );
}

module.exports = async () => {
  for (const cluster of JSON.parse(process.env.CLUSTERS ?? "[]") as Declared[]) {
    // The pause stands for a slow query of the user's own.
    const pause = cluster.when && sleep(4000);
    if (cluster.when === "in an apply") {
      pulumi.output(pause).apply(() => declare(cluster));
    } else {
      await pause;
      declare(cluster);
    }
  }
};
