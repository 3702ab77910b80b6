import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { lastOutputs } from "../common/last-state";
import { SLOW_DELETES } from "../common/slow-deletes";
import { sayThatItStays, VPC } from "./vpc";

/** The range of the VPC that 6a7ebbe made for each cluster, unless `vpc` said otherwise. */
const FORMER_VPC_RANGE = "10.110.0.0/20";

/**
 * Returns the id of the VPC for new droplets if `vpc` is left out: the VPC that the cluster's droplets are in. The Output
 * has no value for a new cluster, whose droplets go to the region's default VPC.
 *
 * If 6a7ebbe made that VPC for the cluster, it stays one of the stack's resources: otherwise Pulumi would delete it.
 *
 * @param tag - The cluster's tag.
 */
export function vpcOfDroplets(
  name: string,
  tag: pulumi.Output<string>,
  isNew: pulumi.Output<boolean>,
  opts: { parent: pulumi.Resource },
): pulumi.Output<string> {
  const found = pulumi.all([tag, isNew]).apply(async ([ownTag, hasNoDroplet]) => {
    if (hasNoDroplet) return undefined;
    const filters = [{ key: "tags", values: [ownTag] }];
    const [droplet] = (await digitalocean.getDroplets({ filters }, opts)).droplets;
    if (!droplet) return undefined;
    const { id, region, ipRange, ...vpc } = await digitalocean.getVpc({ id: droplet.vpcUuid }, opts);
    if (ipRange !== FORMER_VPC_RANGE || !(await lastOutputs(VPC, name))) return id;
    const stays = vpc.default ? { deletedWith: opts.parent } : {};
    const made = new digitalocean.Vpc(
      name,
      { region, ipRange },
      { ...opts, customTimeouts: SLOW_DELETES, ...stays },
    );
    if (vpc.default) sayThatItStays(made, region);
    return made.id;
  });
  // A droplet treats an Output of `undefined` like a property that is left out, which Pulumi's types do not allow.
  return found as pulumi.Output<string>;
}
