import * as pulumi from "@pulumi/pulumi";

import { log } from "../common/log";

const DROPLET = "digitalocean:index/droplet:Droplet";

/** Pulumi's autonaming configuration: https://www.pulumi.com/docs/iac/concepts/resources/names/#autonaming-configuration */
interface Naming {
  readonly mode?: string;
  readonly pattern?: string;
  readonly providers?: Readonly<Record<string, Naming>>;
  readonly resources?: Readonly<Record<string, Naming>>;
}

/**
 * Warns if Pulumi's autonaming would give a new droplet the same name as the droplet that it replaces. The names must
 * differ, because hosts in the swarm are identified by name.
 */
export function warnOfSameNames(resource: pulumi.Resource): void {
  const globalNaming = new pulumi.Config("pulumi").getObject<Naming>("autonaming");
  const providerNaming = globalNaming?.providers?.digitalocean;
  const { mode, pattern } = providerNaming?.resources?.[DROPLET] ?? providerNaming ?? globalNaming ?? {};
  const lacksRandomPart =
    pattern === undefined ? mode === "verbatim" : !/\$\{(hex|alphanum|string|num|uuid)\b/.test(pattern);

  if (lacksRandomPart)
    void log.warn(
      `pulumi:autonaming gives a new droplet the name of the droplet that it replaces, and then no manager can be replaced. Exempt droplets from the setting: pulumi config set --path 'pulumi:autonaming.providers.digitalocean.resources["${DROPLET}"].mode' default`,
      resource,
    );
}
