/**
 * Checks during a preview that the ingress can serve a stack's URLs. nodes-program/src/deploy/plan/routes.py repeats the check during
 * deployment, which also covers clusters in other projects.
 */
import type * as pulumi from "@pulumi/pulumi";

import type { ValidationError } from "../../common/errors";
import { isPlugin, oncePerRun } from "../../common/run";
import { hadIngress } from "../../last-state/ingress";
import { waitInProgram } from "../../surroundings/program-end";
import { ingressOf, type ProgramIngress, whenIngressIsDeclared } from "./program-ingress";

/** Records which stack serves each URL. There is one map for each cluster. */
const owners = oncePerRun(() => new Map<pulumi.Resource, Map<string, string>>());

/**
 * Returns a validation error for each URL that the cluster's ingress cannot serve.
 * @param urls - Maps each URL, without its scheme, to the name of its service.
 */
export async function unservedUrlErrors(
  cluster: pulumi.Resource,
  stack: string,
  urls: Readonly<Record<string, string>>,
): Promise<ValidationError[]> {
  // A Pulumi program that is not written for Node.js, or that uses `await`, may construct its `SwarmIngress` after its
  // `SwarmStack`s. So wait for a running ingress: if the program has dropped it, the URLs would lose their proxy and records.
  const isRunning = await hadIngress();
  if (isRunning && Object.keys(urls).length > 0 && !ingressOf(cluster))
    await waitInProgram(
      whenIngressIsDeclared(cluster),
      `the stack ${stack} waits for the program to declare its ingress`,
    );
  const mayComeLater = isPlugin() && !isRunning;
  const ingress = ingressOf(cluster);
  const stackByUrl = owners().get(cluster) ?? new Map<string, string>();
  owners().set(cluster, stackByUrl);

  const errors = Object.entries(urls).map(async ([url, service]) => {
    const owner = stackByUrl.get(url) ?? stack;
    stackByUrl.set(url, owner);
    const reasons = [
      owner !== stack &&
        `the stack ${owner} also uses ${url}; give each stack its own host name, using a variable`,
      ingress && (await whyNotServed(url.replace(/\/.*/, ""), ingress)),
      !ingress &&
        !mayComeLater &&
        "the cluster has no ingress; add `ingress` to its configuration, or a SwarmIngress. To do without an ingress, remove `x-ports`",
    ];
    return reasons.flatMap(reason => (reason ? { path: `services.${service}.x-ports`, reason } : []));
  });
  return (await Promise.all(errors)).flat();
}

/** Returns why the ingress has no certificate for a host name, or `undefined` if no reason is known. */
async function whyNotServed(
  host: string,
  { hasBalancer, whyUncovered }: ProgramIngress,
): Promise<string | undefined> {
  if (host.startsWith("*") && !hasBalancer)
    return `${host} needs a wildcard certificate, which requires a load balancer; list each host name, or set \`loadBalancer: true\``;
  return whyUncovered(host);
}
