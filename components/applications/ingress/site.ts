/** The properties of a cluster that its ingress needs. */
import * as pulumi from "@pulumi/pulumi";

import { InvalidArgsError, raise } from "../../common/errors";
import { type ClusterInfrastructure, withProgramCluster } from "../../ssh/access";
import type { SwarmIngressArgs } from "./args";

const SITE_KEYS = [
  "region",
  "tag",
  "vpcId",
  "vpcRange",
  "controlAddress",
  "firstManager",
  "firstManagerId",
  "availabilities",
  "maintenance",
  "updatesManagers",
] as const satisfies readonly (keyof ClusterInfrastructure)[];

/**
 * The cluster properties that an ingress needs, each as a separate Output. One unknown value therefore does not make the
 * others unknown in a preview, and each resource depends only on the properties that it uses.
 */
export type Site = {
  readonly [Key in keyof ClusterInfrastructure]: pulumi.Output<pulumi.Unwrap<ClusterInfrastructure[Key]>>;
};

/**
 * Returns the cluster properties that an ingress needs (`SITE_KEYS`: region, tag, VPC and so on), each as an Output.
 * The update fails if the cluster is not defined in this program, or if no active manager can run the proxy.
 * @param access - The cluster's `access` output, by which `withProgramCluster` finds the cluster.
 * @param hasBalancer - With a load balancer, the proxy runs on every manager. Otherwise it runs only on the first.
 */
export function checkedSiteOf(
  access: SwarmIngressArgs["cluster"],
  hasBalancer: boolean,
  errorPrefix: string,
): Site {
  // Rejects a `cluster` argument that does not come from this program. The error is thrown inside `apply`, so that it is
  // skipped while `access` is still unknown, as in a preview of a program written in another language.
  const failingOutput = () =>
    pulumi.output(access).apply((): never => {
      throw new InvalidArgsError(errorPrefix, [
        { path: "cluster", reason: "must be the `access` output of a `SwarmCluster` in the same program" },
      ]);
    });
  const keyAndOutput = (key: keyof ClusterInfrastructure) =>
    [
      key,
      withProgramCluster<unknown>(access, cluster =>
        cluster ? pulumi.output(cluster.infrastructure[key]) : failingOutput(),
      ),
    ] as const;

  const site = Object.fromEntries(SITE_KEYS.map(keyAndOutput)) as Site;
  const managerCheck = site.availabilities.apply(availabilities => {
    const canRunProxy = hasBalancer ? availabilities.includes("active") : availabilities[0] === "active";
    if (canRunProxy) return;
    const reason = `the proxy runs on ${hasBalancer ? "the managers, but none is active" : "the first manager, which is not active"}; set \`managers.availability: active\`. To keep your services off the managers, give them the constraint \`node.role == worker\``;
    raise(errorPrefix, [{ path: "cluster", reason }]);
  });

  // Make the four Outputs below wait for the check that an active manager can run the proxy. Every resource of the ingress
  // depends on one of them, so no resource is created if the check fails.
  const afterCheck = <T>(value: pulumi.Output<T>) =>
    pulumi.all([value, managerCheck]).apply(([resolved]) => resolved);
  return {
    ...site,
    tag: afterCheck(site.tag),
    firstManager: afterCheck(site.firstManager),
    firstManagerId: afterCheck(site.firstManagerId),
    vpcRange: afterCheck(site.vpcRange),
  };
}
