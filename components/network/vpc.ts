import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { raise, type ValidationError } from "../common/errors";
import { known } from "../common/run";
import { SLOW_DELETES } from "../common/slow-deletes";
import { advise } from "../last-state/advice";
import { reportVpcOverlaps } from "./address-pools";
import type { VpcOptions } from "./args";

/** The ID and CIDR range of a VPC. */
export interface FoundVpc {
  readonly id: string;
  readonly range: string;
}

/** Arguments of {@link vpcFor}. */
export interface WantedVpc extends VpcOptions {
  /** Names the component in error messages, such as `SwarmCluster "prod"`. */
  readonly errorPrefix: string;
  readonly region: pulumi.Input<string>;
  /** Ranges from which overlay networks get their addresses. They must not overlap the VPC. */
  readonly addressPools: pulumi.Input<readonly string[]>;
  readonly found: Promise<ExistingCluster>;
}

/**
 * Creates or looks up the configured VPC. The Output fails if the VPC is in another region or overlaps the overlay
 * address pools, so the droplets that depend on the VPC are not created.
 */
export function vpcFor(wanted: WantedVpc, parent: pulumi.Resource): pulumi.Output<FoundVpc> {
  const configuredVpc =
    wanted.id === undefined ? pulumi.output(createVpc(wanted, parent)) : existingVpc(wanted);
  return pulumi.all([configuredVpc, wanted.addressPools]).apply(([vpc, pools]) => {
    const errors: ValidationError[] = [];
    reportVpcOverlaps(pools, vpc.range, (reason, subpath = "") => {
      errors.push({ path: `swarm.addressPools${subpath}`, reason });
    });
    raise(wanted.errorPrefix, errors);
    return vpc;
  });
}

/** Looks up a VPC by its id. */
export function vpcOf(
  id: pulumi.Input<string> | undefined,
  existingCluster: Promise<ExistingCluster>,
): pulumi.Output<FoundVpc> {
  return pulumi.output(id).apply(async vpcId => {
    const { id, ipRange } = await (await existingCluster).account.vpc(vpcId);
    return { id, range: ipRange };
  });
}

/**
 * Prevents the deletion of a VPC that the cluster created, if the `vpc` argument no longer asks for it but the cluster
 * still has a droplet in it. LEGACY: this applies to clusters from version 0.1.0, which always created a VPC.
 *
 * @returns A list with the VPC, or an empty list.
 */
export async function keepManagedVpc(
  existingCluster: ExistingCluster,
  parent: pulumi.Resource,
): Promise<digitalocean.Vpc[]> {
  const id = existingCluster.last.managedVpc?.id;
  if (!existingCluster.droplets().some(({ vpcId }) => vpcId === id)) return [];
  const { region, ipRange, default: isDefault } = await existingCluster.account.vpc(id);
  return [registerVpc(existingCluster.cluster, { region, ipRange }, isDefault, parent)];
}

/** Looks up the VPC that `vpc.id` names. The Output fails if that VPC is in another region. */
function existingVpc({
  errorPrefix,
  id,
  region,
  found: existingCluster,
}: WantedVpc): pulumi.Output<FoundVpc> {
  return pulumi.all([id, region]).apply(async ([vpcId, wantedRegion]) => {
    const vpc = await (await existingCluster).account.vpcIn(wantedRegion, vpcId);
    if (!vpc.isInRegion)
      raise(errorPrefix, [
        {
          path: "vpc.id",
          reason: `is a VPC in ${vpc.region}, not in ${wantedRegion}: choose a VPC in the cluster's region`,
        },
      ]);
    return { id: vpc.id, range: vpc.ipRange };
  });
}

/**
 * Creates the cluster's VPC. Refuses to create a region's first VPC, which DigitalOcean would never delete. For that reason,
 * and because each further VPC needs a free IP range, a cluster uses the region's default VPC unless `vpc` is set.
 */
async function createVpc(
  { errorPrefix, region, range, found: existingCluster }: WantedVpc,
  parent: pulumi.Resource,
): Promise<Record<keyof FoundVpc, pulumi.Output<string>>> {
  const [{ cluster, account, last }, regionSlug] = await Promise.all([existingCluster, known(region)]);

  // A preview may not know the region. The empty object then skips the check.
  const defaultVpc = regionSlug === undefined ? {} : await account.defaultVpc(regionSlug);
  if (!defaultVpc) raise(errorPrefix, [{ path: "vpc", reason: firstVpcMessage(String(regionSlug)) }]);

  const isDefault = last.managedVpc !== undefined && last.managedVpc.id === defaultVpc?.id;
  const vpc = registerVpc(
    cluster,
    { region, ...(range === undefined ? {} : { ipRange: range }) },
    isDefault,
    parent,
  );

  return { id: vpc.id, range: vpc.ipRange };
}

/**
 * Registers the VPC that the cluster owns. DigitalOcean cannot delete a region's default VPC, so `pulumi destroy` skips
 * the VPC if it is the default.
 */
function registerVpc(
  name: string,
  args: digitalocean.VpcArgs,
  isDefault: boolean,
  parent: pulumi.Resource,
): digitalocean.Vpc {
  const skipDeletion = isDefault ? { deletedWith: parent } : {};
  const vpc = new digitalocean.Vpc(name, args, { parent, customTimeouts: SLOW_DELETES, ...skipDeletion });
  if (isDefault)
    vpc.region.apply(region =>
      advise(parent, "warn", [
        `this VPC has become the default VPC of ${region}. DigitalOcean never deletes a default VPC, so \`destroy\` will leave the VPC in your account. To avoid that, make another VPC the default (\`doctl vpcs update ID --default\`) and run \`pulumi up\` before you destroy the stack`,
      ]),
    );

  return vpc;
}

const firstVpcMessage = (region: string) =>
  `${region} has no VPC yet: the first one becomes the region's default, which DigitalOcean never deletes. Omit \`vpc\`, or create the default VPC first: \`doctl vpcs create --name default-${region} --region ${region}\``;
