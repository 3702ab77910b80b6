/** Creates the ingress and the Docker stacks that the Pulumi stack's configuration declares. */
import * as pulumi from "@pulumi/pulumi";

import type { ClusterConfig } from "./config";
import { SwarmIngress } from "./ingress/swarm-ingress";
import { savedValues } from "./saved-config";
import { SwarmStack } from "./stack/swarm-stack";
import type { SwarmCluster } from "./swarm-cluster";

/**
 * Creates the configured `SwarmIngress` and `SwarmStack`s on the cluster, and returns the stack outputs that describe
 * them.
 */
export function applicationsOn(
  cluster: SwarmCluster,
  { ingress: wanted, stacks = {} }: Pick<ClusterConfig, "ingress" | "stacks">,
): Record<string, unknown> {
  const ingress = wanted && new SwarmIngress("ingress", { ...wanted, cluster: cluster.access });
  const entries = Object.entries(stacks);
  if (entries.length === 0) return ingress ? { ingressAddress: ingress.address } : {};
  const asSaved = secrecy();
  const made = entries.map(([name, { compose, variables = {}, ...args }]) => {
    const values = Object.entries(variables).map(
      ([key, value]) => [key, asSaved(value, name, "variables", key)] as const,
    );
    const own = { compose: asSaved(compose, name, "compose"), variables: Object.fromEntries(values) };
    return [
      name,
      new SwarmStack(name, { ...args, ...own, cluster: (ingress ?? cluster).access }).services,
    ] as const;
  });
  const urls = pulumi
    .all(made.map(([, services]) => services))
    .apply(all => all.flat().flatMap(service => service.urls));
  return { services: Object.fromEntries(made), ...(ingress && { ingressAddress: ingress.address, urls }) };
}

/**
 * Returns a function that marks config values under `stacks` as secret. A value that appears unencrypted in
 * Pulumi.STACK.yaml is not marked. The file must be read because Pulumi does not tell a program which parts of a
 * structured config value are secret.
 */
function secrecy(): (value: string, ...keys: string[]) => pulumi.Input<string> {
  const saved = savedValues();
  return (value, ...keys) =>
    saved.get(["stacks", ...keys].join("."))?.text === value ? value : pulumi.secret(value);
}
