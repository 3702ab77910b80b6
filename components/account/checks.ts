/**
 * Checks whether an account can create the droplets of a cluster. Both `pulumi up` and the `doctor` command use these
 * checks.
 */

/** The result of one check. */
export interface Check {
  /** The result of the check, worded as a clause without a full stop. */
  readonly what: string;
  /** How to fix the problem, as a sentence. Absent if the check passed. */
  readonly todo?: string;
  /** Whether the finding is only a warning, because the situation may be intended. */
  readonly isWarning?: boolean;
}

/** A droplet size that DigitalOcean offers. `disk` is in GiB. */
export interface Size {
  readonly slug: string;
  readonly regions: readonly string[];
  readonly available: boolean;
  readonly disk: number;
}

/** A public image or a private image of the account. `minDiskSize` is in GiB. */
export interface Image {
  readonly regions: readonly string[];
  readonly minDiskSize: number;
}

/** A droplet of the account. */
export interface AccountDroplet {
  readonly id: string;
  readonly name: string;
  /** `new`, `active`, `off` or `archive`. Absent if the droplet is known only from Pulumi's state. */
  readonly status?: string;
  /** The slug or the ID of the droplet's image. Absent like `status`. */
  readonly image?: string;
  readonly vpcId: string;
  readonly tags: readonly string[];
  readonly volumeIds: readonly string[];
}

/** Checks that a region offers these droplet sizes. Without a region, only checks that the sizes exist. */
export function checkSizes(
  offeredSizes: readonly Size[],
  region: string | undefined,
  sizes: readonly string[],
): Check[] {
  const regionsOf = (size: string) =>
    offeredSizes.find(({ slug, available }) => slug === size && available)?.regions ?? [];
  if (region === undefined)
    return sizes
      .filter(size => regionsOf(size).length === 0)
      .map(size => ({
        what: `there is no size "${size}"`,
        todo: "`doctl compute size list` lists the valid sizes",
      }));
  if (!offeredSizes.some(({ regions }) => regions.includes(region)))
    return [
      {
        what: `there is no region "${region}" that offers droplets`,
        todo: "`doctl compute region list` lists the valid regions",
      },
    ];

  return sizes.map(size => {
    const regions = regionsOf(size);
    if (regions.includes(region)) return { what: `${region} has droplets of the size ${size}` };

    return {
      what: `${region} has no droplets of the size ${size}`,
      todo:
        regions.length > 0
          ? `Choose another size. This size is available in ${regions.join(", ")}`
          : "`doctl compute size list` lists the valid sizes",
    };
  });
}

/**
 * Checks that an image exists in a region, and fits the disk of a size.
 *
 * @param image - `undefined` if the image is not available to the account.
 */
export function checkImage(name: string, image: Image | undefined, region?: string, size?: Size): Check {
  if (!image)
    return {
      what: `there is no image "${name}"`,
      todo: "`doctl compute image list --public` lists the public images",
    };
  if (region !== undefined && !image.regions.includes(region))
    return {
      what: `the image ${name} is not in ${region}`,
      todo: `Choose another image, or copy the image to the region: \`doctl compute image-action transfer ${name} --region ${region}\``,
    };
  if (size && size.disk < image.minDiskSize)
    return {
      what: `the image ${name} needs a disk of ${image.minDiskSize} GB, and the size ${size.slug} has ${size.disk} GB`,
      todo: "Choose a larger size",
    };

  return { what: `the image ${name} exists` };
}

/**
 * Checks that an account's limit allows `wanted` more resources. The result has advice (`todo`) only if the check
 * fails.
 *
 * @param what - The kind of resource, in the plural, such as "droplets".
 */
export function checkRoom(what: string, wanted: number, used: number, limit: number): Check {
  const usage = `${used} of ${limit} ${what} are in use, and the cluster needs ${wanted}`;
  return used + wanted <= limit
    ? { what: usage }
    : { what: usage, todo: "Ask for a higher limit in the control panel" };
}

/** Checks that a new cluster fits within the account's droplet limit, and otherwise suggests node counts that would fit. */
export function checkNewClusterFits(
  wanted: { readonly managers: number; readonly droplets: number },
  used: number,
  limit: number,
): Check {
  const check = checkRoom("droplets", wanted.droplets, used, limit);
  const free = limit - used;
  if (check.todo === undefined || free < 1) return check;

  // Keep one droplet spare, because replacing a node creates the new droplet before it deletes the old one.
  const nodes = Math.max(free - 1, 1);

  // Suggest the largest odd number of managers that fits, up to the requested number.
  const managers = Math.max(1, Math.min(wanted.managers, nodes % 2 === 0 ? nodes - 1 : nodes));
  const workers = Math.min(nodes - managers, wanted.droplets - wanted.managers);
  const spare = free > 1 ? "leaves room" : "leaves no room";

  return {
    ...check,
    todo: `${check.todo}, or start with a smaller cluster: a \`count\` of ${managers} for the managers and ${workers} for all workers fits, and ${spare} to replace a node`,
  };
}

/** Checks that the account is active, meaning that DigitalOcean has neither locked it nor issued a warning. */
export function checkStatus(status: string, message: string): Check[] {
  return status === "active"
    ? []
    : [
        {
          what: `the account is "${status}": ${message}`,
          todo: "Check the account's status in DigitalOcean's control panel",
        },
      ];
}

/**
 * Before a cluster's first droplets are created, warns if the account already has droplets of another cluster with the
 * same name.
 *
 * @param clusterTag - The cluster's tag, if an interrupted `pulumi up` has already created it.
 */
export function checkSameName(
  cluster: string,
  droplets: readonly AccountDroplet[],
  clusterTag?: string,
): Check[] {
  // Pulumi appends a hyphen and seven random hex digits to the names of the tag and the droplets.
  const isTagOfNamesake = (tag: string) =>
    tag !== clusterTag && tag.replace(/-[\da-f]{7}$/, " ") === `${cluster} `;
  const otherDroplets = droplets.filter(
    ({ name, tags }) => name.startsWith(`${cluster}-`) && tags.some(isTagOfNamesake),
  );
  if (otherDroplets.length === 0) return [];

  const names = otherDroplets.map(({ name }) => name).sort();
  const nameList = [...names.slice(0, 5), ...(names.length > 5 ? [`${names.length - 5} more`] : [])].join(
    ", ",
  );
  return [
    {
      what: `the account has droplets of a cluster named "${cluster}" that this stack does not know: ${nameList}. \`pulumi up\` will create a second cluster next to them`,
      todo: 'If the droplets belong to another stack, give this cluster another name to tell the clusters apart. If this stack has lost its state, see "The state is lost" in docs/recovery.md',
      isWarning: true,
    },
  ];
}

/** Returns the message for droplets from which the cluster's tag was removed. */
export function removedTagMessage(tag: string, names: readonly string[]): string {
  return `the tag ${tag} was removed from ${names.join(", ")}, and the firewall protects only droplets with that tag`;
}

/** Returns the problem and the fix for a node that is in a different VPC from the managers. */
export function otherVpcProblem(name: string): { readonly what: string; readonly todo: string } {
  return {
    what: `${name} is in a different VPC from the managers, so its containers cannot reach the containers on other nodes`,
    todo: `Replace the node: \`digitalocean-swarm replace ${name}\``,
  };
}
