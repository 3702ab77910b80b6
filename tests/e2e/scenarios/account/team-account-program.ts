/**
 * A cluster in a team's account, although the Pulumi stack's configuration has the token of another account. CHOICE says how
 * the program gives the team's provider to the cluster. Released versions run this program too.
 */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { outputsOf, SwarmCluster } from "../../../../components";
import { readConfig } from "../../../../components/program/config";

const { name, args } = readConfig();
const apiEndpoint = new pulumi.Config("digitalocean").require("apiEndpoint");
const provider = new digitalocean.Provider("team", { token: "team", apiEndpoint });

/** Gives the team's provider to each resource of DigitalOcean that has no provider. */
function toTeam({ type, props, opts }: Pick<pulumi.ResourceTransformArgs, "type" | "props" | "opts">) {
  return type.startsWith("digitalocean:") && !opts.provider
    ? { props, opts: { ...opts, provider } }
    : undefined;
}

const { CHOICE = "" } = process.env;
const options: Record<string, pulumi.ComponentResourceOptions> = {
  providers: { providers: [provider] },
  transforms: { transforms: [toTeam] },
  transformations: { transformations: [toTeam] },
};

if (CHOICE !== "providers")
  pulumi.runtime.registerInvokeTransform(({ token, args: inputs, opts }) =>
    token.startsWith("digitalocean:") ? { args: inputs, opts: { ...opts, provider } } : undefined,
  );
if (CHOICE === "stack") pulumi.runtime.registerResourceTransform(toTeam);
const cluster = new SwarmCluster(name, args, options[CHOICE]);
if (CHOICE === "stack, afterwards") pulumi.runtime.registerResourceTransform(toTeam);

export = outputsOf(cluster);
