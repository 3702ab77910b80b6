/** Lets a `SwarmStack` look up its cluster's `SwarmIngress`, if both are defined in the same Pulumi program. */
import type * as pulumi from "@pulumi/pulumi";

import { deferred, oncePerRun } from "../../common/run";
import type { Snapshot } from "../../last-state/stacks";

/** The properties of a `SwarmIngress` that the `SwarmStack`s in the same program need. */
export interface ProgramIngress {
  readonly address: pulumi.Output<string>;
  readonly hasBalancer: boolean;
  /** Returns why the load balancer's certificate rules out a host name, if it does. */
  readonly whyUncovered: (host: string) => Promise<string | undefined> | undefined;
}

/**
 * Says in a preview what an update does to the proxy.
 * @param before - The proxy's last successful deployment, unless Pulumi's state lacks it.
 * @param after - The next deployment, unless an input is not known yet.
 */
export type ProxyPreview = (before?: Snapshot, after?: Snapshot) => Promise<void>;

/** The stacks that run an ingress's proxy, by their Pulumi names. */
export const proxyStacks = oncePerRun(() => new Map<string, ProxyPreview>());

const byCluster = oncePerRun(() => new Map<pulumi.Resource, ProgramIngress>());

export function registerIngress(cluster: pulumi.Resource, ingress: ProgramIngress): void {
  byCluster().set(cluster, ingress);
  const [, setDeclared] = declarationOn(cluster);
  setDeclared(undefined);
}

const declarations = oncePerRun(() => new Map<pulumi.Resource, ReturnType<typeof deferred<undefined>>>());

function declarationOn(cluster: pulumi.Resource): ReturnType<typeof deferred<undefined>> {
  const declaration = declarations().get(cluster) ?? deferred<undefined>();
  declarations().set(cluster, declaration);
  return declaration;
}

/** Never resolves if the program declares no ingress on the cluster. */
export const whenIngressIsDeclared = (cluster: pulumi.Resource): Promise<undefined> =>
  declarationOn(cluster)[0];

export const ingressOf = (cluster: pulumi.Resource): ProgramIngress | undefined => byCluster().get(cluster);
