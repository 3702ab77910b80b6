/** `topology`: draws the services and nodes. */
import { type Json, show } from "../../common/print";
import { inspectSwarm } from "../../inspect/swarm";
import type { Source } from "../../pulumi/cli";
import { currentCluster } from "../../pulumi/current-cluster";
import { Ssh } from "../../remote/ssh";
import { mermaid } from "./mermaid";
import { topologyOf } from "./model";
import { svg } from "./svg";

export async function main(source: Source, options: Json & { readonly svg?: boolean }): Promise<void> {
  const cluster = await currentCluster(source);
  const swarm = await Ssh.within(cluster, ssh => inspectSwarm(cluster, ssh, "status"));
  show(options, topologyOf(cluster, swarm), options.svg ? svg : mermaid);
}
