/** Makes the ingress and the stacks that a stack's configuration asks for. */
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { parseDocument } from "yaml";

import type { ClusterConfig } from "./config";
import { SwarmIngress } from "./ingress/swarm-ingress";
import { SwarmStack } from "./stack/swarm-stack";
import type { SwarmCluster } from "./swarm-cluster";

/** Returns their outputs. */
export function applicationsOn(
  cluster: SwarmCluster,
  { ingress: wanted, stacks = {} }: ClusterConfig,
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
    .apply(all => all.flat().flatMap(one => one.urls));
  return { services: Object.fromEntries(made), ...(ingress && { ingressAddress: ingress.address, urls }) };
}

/**
 * Returns a function that makes a secret of a value below `stacks`, unless the stack's file has it in plain text. Pulumi does not
 * tell a program which parts of a key are secret.
 */
function secrecy(): (value: string, ...keys: string[]) => pulumi.Input<string> {
  const file = path.join(pulumi.getRootDirectory() || ".", `Pulumi.${pulumi.getStack()}.yaml`);
  const saved = parseDocument(existsSync(file) ? readFileSync(file, "utf8") : "");
  return (value, ...keys) => {
    const plain = [`${pulumi.getProject()}:stacks`, "stacks"].map(key =>
      saved.getIn(["config", key, ...keys]),
    );
    return plain.some(one => ["string", "number", "boolean"].includes(typeof one) && String(one) === value)
      ? value
      : pulumi.secret(value);
  };
}
