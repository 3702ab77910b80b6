/** Creates the ingress and the Docker stacks that the Pulumi stack's configuration declares. */
import * as pulumi from "@pulumi/pulumi";

import { SwarmIngress } from "../applications/ingress/swarm-ingress";
import type { ServiceOutput } from "../applications/stack/deployment-result";
import { configuredStacks } from "../applications/stack/setting-names";
import { SwarmStack } from "../applications/stack/swarm-stack";
import { describesChanges, log } from "../common/log";
import { orLastValue } from "../common/skipped";
import { lastOutput } from "../last-state/outputs";
import { hasUrl, urlAt } from "../network/ports";
import type { SwarmCluster } from "../swarm-cluster";
import type { ClusterConfig } from "./config";
import { savedValues } from "./saved-config";
import type * as SharedEnvFiles from "./shared-env-files";

/**
 * Creates the configured `SwarmIngress` and `SwarmStack`s on the cluster, and returns the stack outputs that describe
 * them.
 */
export function createApplications(
  cluster: SwarmCluster,
  { ingress: ingressArgs, stacks = {} }: Pick<ClusterConfig, "ingress" | "stacks">,
): Record<string, unknown> {
  const ingress = ingressArgs && new SwarmIngress("ingress", { ...ingressArgs, cluster: cluster.access });
  const entries = Object.entries(stacks);
  if (entries.length === 0) return ingress ? { ingressAddress: ingress.address } : {};

  if (describesChanges()) warnOfSharedEnvFiles();
  const secretUnlessPlain = secretMarker();
  const servicesByStack = entries.map(([name, { compose, variables = {}, ...args }]) => {
    configuredStacks().add(name);
    const values = Object.entries(variables).map(
      ([key, value]) => [key, secretUnlessPlain(value, name, "variables", key)] as const,
    );
    const secretArgs = {
      compose: secretUnlessPlain(compose, name, "compose"),
      variables: Object.fromEntries(values),
    };
    const { services } = new SwarmStack(name, {
      ...args,
      ...secretArgs,
      cluster: (ingress ?? cluster).access,
    });

    // A new stack that Pulumi skips has no services, and must not hide the URLs of the other stacks.
    const lastServices = lastOutput("SwarmStack", name, "services").then(last => last ?? []);
    return [name, orLastValue(services, lastServices)] as const;
  });

  const allServices = pulumi
    .all(servicesByStack.map(([, services]) => services))
    .apply(lists => lists.flat());
  const urls = ingress
    ? allServices.apply(services => services.flatMap(service => service.urls))
    : urlsOfPorts(cluster, allServices);

  return {
    services: Object.fromEntries(servicesByStack),
    ...(ingress && { ingressAddress: ingress.address }),
    urls,
  };
}

/** Warns if another Pulumi stack of this project reads the same uncommitted env file. */
function warnOfSharedEnvFiles(): void {
  // Like `SwarmStack`, load the compose parser only if there is a stack.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { sharedEnvFileWarnings } = require("./shared-env-files") as typeof SharedEnvFiles;
  for (const warning of sharedEnvFileWarnings()) void log.warn(warning);
}

/** Returns a URL at the control endpoint for each published port that is open to everyone. */
function urlsOfPorts(
  cluster: SwarmCluster,
  allServices: pulumi.Output<ServiceOutput[]>,
): pulumi.Output<string[]> {
  return pulumi
    .all([allServices, cluster.controlEndpoint, cluster.openPorts])
    .apply(([services, address, open]) =>
      services
        .flatMap(({ ports }) => ports.filter(port => port.endsWith("/tcp")).map(port => parseInt(port)))
        .filter(port => hasUrl(port, open))
        .map(port => urlAt(address, port)),
    );
}

/**
 * Returns a function that marks config values under `stacks` as secret. A value that appears unencrypted in
 * Pulumi.STACK.yaml is not marked. The file must be read because Pulumi does not tell a program which parts of a
 * structured config value are secret.
 */
function secretMarker(): (value: string, ...keys: string[]) => pulumi.Input<string> {
  const saved = savedValues();
  return (value, ...keys) =>
    saved.get(["stacks", ...keys].join("."))?.text === value ? value : pulumi.secret(value);
}
