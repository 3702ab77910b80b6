/** The project's own program, and a `SwarmStack` for each entry of `app:stacks`. It also runs in the folder of a released commit. */
import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster, SwarmStack, type SwarmStackArgs } from "digitalocean-swarm";

import { readConfig } from "../../../components/program/config";

/** The arguments of a stack, and the name that it had in the program, for Pulumi's `aliases`. */
type Stack = Omit<SwarmStackArgs, "cluster"> & { readonly alias?: string };

const { name, args } = readConfig();
const cluster = new SwarmCluster(name, args);
const stacks = new pulumi.Config("app").getObject<Record<string, Stack>>("stacks") ?? {};
for (const [key, { alias, ...own }] of Object.entries(stacks))
  new SwarmStack(key, { ...own, cluster: cluster.access }, alias ? { aliases: [{ name: alias }] } : {});

export = outputsOf(cluster);
