/** The properties of a cluster that its ingress needs. */
import * as pulumi from "@pulumi/pulumi";

import { InvalidArgsError, raise } from "../common/errors";
import { type ClusterSite, withProgramCluster } from "../ssh/access";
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
] as const satisfies readonly (keyof ClusterSite)[];

/**
 * The cluster properties that an ingress needs, each as a separate Output. One unknown value therefore does not make the
 * others unknown in a preview, and each resource depends only on the properties that it uses.
 */
export type Site = { readonly [Key in keyof ClusterSite]: pulumi.Output<pulumi.Unwrap<ClusterSite[Key]>> };

/** Returns the cluster's region, tag, VPC and other DigitalOcean properties. Fails if no active node could run the proxy. */
export function siteOf(access: SwarmIngressArgs["cluster"], isBalanced: boolean, errorPrefix: string): Site {
  // Rejects a `cluster` argument that does not come from this program. The error is thrown inside `apply`, so that it is
  // skipped while `access` is still unknown, as in a preview of a program written in another language.
  const rejectCluster = () =>
    pulumi.output(access).apply((): never => {
      throw new InvalidArgsError(errorPrefix, [
        { path: "cluster", reason: "must be the `access` output of a `SwarmCluster` in the same program" },
      ]);
    });
  const entryOf = (key: keyof ClusterSite) =>
    [
      key,
      withProgramCluster<unknown>(access, cluster =>
        cluster ? pulumi.output(cluster.site[key]) : rejectCluster(),
      ),
    ] as const;

  const site = Object.fromEntries(SITE_KEYS.map(entryOf)) as Site;
  const checked = site.availabilities.apply(availabilities => {
    if (isBalanced ? availabilities.includes("active") : availabilities[0] === "active") return;
    const reason = `the proxy runs on ${isBalanced ? "the managers, but none is active" : "the first manager, which is not active"}; set \`managers.availability: active\`. To keep your services off the managers, give them the constraint \`node.role == worker\``;
    raise(errorPrefix, [{ path: "cluster", reason }]);
  });

  // Make the four Outputs below wait for the check that an active manager can run the proxy. Every resource of the ingress
  // depends on one of them, so no resource is created if the check fails.
  const afterCheck = <T>(value: pulumi.Output<T>) =>
    pulumi.all([value, checked]).apply(([resolved]) => resolved);
  return {
    ...site,
    tag: afterCheck(site.tag),
    firstManager: afterCheck(site.firstManager),
    firstManagerId: afterCheck(site.firstManagerId),
    vpcRange: afterCheck(site.vpcRange),
  };
}
