/** A project with one `SwarmStack` on the cluster of another one. The configuration has its arguments. */
import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { clusterFromStack, SwarmStack, type SwarmStackArgs } from "../../../components";

const config = new pulumi.Config();
const cluster = clusterFromStack(new pulumi.StackReference("organization/digitalocean-swarm/lab")).access;
const { byHand, ...args } = config.requireObject<SwarmStackArgs & { byHand?: true }>("args");
if (byHand)
  new remote.Command("by-hand", {
    connection: cluster,
    stdin: args.compose,
    create: "docker stack deploy --detach=false --compose-file - shop",
    delete: "docker stack rm shop",
    triggers: [args.compose],
    addPreviousOutputInEnv: false,
  });

const variables = { IMAGE: "lab/workload:1", PASSWORD: pulumi.secret(process.env.SHOP_PASSWORD ?? "") };
export const services = byHand ? [] : new SwarmStack("shop", { ...args, cluster, variables }).services;
