/** Checks that the account can create this update's new droplets, before any droplet is created or deleted. */
import {
  type Check,
  checkImage,
  checkNewClusterFits,
  checkRoom,
  checkSizes,
  checkStatus,
} from "../account/checks";
import type { ExistingCluster } from "../account/existing-cluster";
import { UserError } from "../common/errors";
import { known } from "../common/run";
import { defaultImageOf } from "../nodes/default-image";
import { isReplacementRequested, lookUpNode, type WantedNode } from "../nodes/node";
import { volumeNames } from "../nodes/volumes";
import type { Wanted } from "./wanted";

/** A droplet that this update may create. During a preview, its size and image may be unknown. */
interface NewDroplet {
  readonly node: WantedNode;
  readonly size?: string;
  readonly image?: string;
  /** The ID of the existing droplet that the new droplet replaces. */
  readonly replaces?: string;
}

/** The result of a check, and the new droplets that the result applies to. */
type DropletCheck = Check & { readonly of?: readonly NewDroplet[] };

/** @throws UserError that lists every reason why DigitalOcean would refuse to create the new droplets. */
export async function checkNewDroplets(wanted: Wanted, existingCluster: ExistingCluster): Promise<void> {
  if (!existingCluster.last.isKnown) return;

  const droplets = (
    await Promise.all(wanted.nodes.map(node => dropletToCreate(node, wanted, existingCluster)))
  ).flat();
  if (droplets.length === 0) return;

  const results = await Promise.all([
    checkSizesAndImages(droplets, await known(wanted.region), existingCluster),
    checkLimits(droplets, wanted.nodes.length, existingCluster),
    checkAdditionalKeys(wanted, existingCluster),
    ...droplets.map(droplet => checkAttachedVolumes(droplet, existingCluster)),
  ]);

  // Only a failed check has advice (`todo`). `of` lists the droplets that the check applies to.
  const lines = results.flat().flatMap(({ what, todo, of = [] }) => {
    const nodes = of.map(({ node }) => node.name).join(", ");
    return todo === undefined ? [] : `  - ${nodes && `${nodes}: `}${what}. ${todo}`;
  });
  if (lines.length > 0)
    throw new UserError(
      [
        `${wanted.errorPrefix}: DigitalOcean would refuse a new droplet, so nothing was changed`,
        ...lines,
      ].join("\n"),
    );
}

/**
 * Returns the droplet that this update may create for a node, or an empty list. For a node with volumes, any change of size,
 * image or `revision` is assumed to replace the droplet. This is a precaution: a program cannot detect `pulumi up --replace`,
 * which deletes such a node's old droplet before it creates the new one.
 */
async function dropletToCreate(
  node: WantedNode,
  wanted: Wanted,
  found: ExistingCluster,
): Promise<NewDroplet[]> {
  const { cluster, last } = found;
  const savedDroplet = lookUpNode(last.droplets, cluster, node);
  const isReplaced = isReplacementRequested(savedDroplet?.id);
  if (savedDroplet && !isReplaced && !node.volumes) return [];

  const nodes = wanted.nodes.filter(other => other.pool === node.pool);
  const pool = { name: node.pool, formerName: node.formerPool, nodes };
  const [size, image] = await Promise.all([
    known(node.droplet.size),
    known(node.droplet.image ?? defaultImageOf(pool, found)),
  ]);
  const { revision = "" } = lookUpNode(last.savedNodes, cluster, node) ?? {};
  const keepsDroplet =
    savedDroplet &&
    !isReplaced &&
    revision === node.revision &&
    size === savedDroplet.size &&
    image === savedDroplet.image;
  return keepsDroplet ? [] : [{ node, size, image, replaces: savedDroplet?.id }];
}

/**
 * Checks that the region offers each new droplet's size and image. Droplets with the same result share one
 * entry.
 */
async function checkSizesAndImages(
  droplets: readonly NewDroplet[],
  region: string | undefined,
  { account }: ExistingCluster,
): Promise<DropletCheck[]> {
  const names = [...new Set(droplets.flatMap(({ image }) => image ?? []))];
  const [sizes, images] = await Promise.all([
    account.sizes(),
    Promise.all(names.map(name => account.image(name))),
  ]);

  const results = new Map<string, Check & { of: NewDroplet[] }>();
  for (const droplet of droplets) {
    const { size, image } = droplet;
    const matches = image === undefined ? undefined : images[names.indexOf(image)];
    const offeredSize = sizes?.find(({ slug }) => slug === size);
    const checks = [
      ...(sizes && size ? checkSizes(sizes, region, [size]) : []),
      ...(matches && image ? [checkImage(image, matches[0], region, offeredSize)] : []),
    ];
    for (const check of checks) {
      if (!results.has(check.what)) results.set(check.what, { ...check, of: [] });
      results.get(check.what)?.of.push(droplet);
    }
  }

  return [...results.values()];
}

/**
 * Checks that the account is not locked, and that its droplet limit allows the new droplets.
 *
 * @param nodeCount - The number of nodes that the cluster will have after the update.
 */
async function checkLimits(
  droplets: readonly NewDroplet[],
  nodeCount: number,
  { account, all: accountDroplets, last }: ExistingCluster,
): Promise<DropletCheck[]> {
  const limits = await account.limits();
  if (!limits) return [];

  // A replacement needs a spare droplet, except for a node with volumes, whose old droplet is deleted first.
  const additionalDroplets = droplets.filter(({ node, replaces }) => !(node.volumes && replaces)).length;
  const status = limits.status === "locked" ? checkStatus(limits.status, limits.statusMessage) : [];
  if (!accountDroplets || additionalDroplets === 0 || !limits.dropletLimit) return status;

  // A new cluster gets a check that suggests smaller node counts.
  if (last.droplets.size === 0) {
    const managers = droplets.filter(({ node }) => node.role === "manager").length;
    return [
      ...status,
      checkNewClusterFits(
        { managers, droplets: additionalDroplets },
        accountDroplets.length,
        limits.dropletLimit,
      ),
    ];
  }

  // For an existing cluster, the advice depends on whether nodes are replaced or added.
  const { what, todo } = checkRoom(
    "droplets",
    additionalDroplets,
    accountDroplets.length,
    limits.dropletLimit,
  );
  if (todo === undefined) return status;

  const replaceAdvice =
    "New droplets are created before old ones are deleted, so use `digitalocean-swarm replace`, which replaces one node at a time";
  const free = limits.dropletLimit - accountDroplets.length;
  const scaleAdvice = free > 0 ? `, or add only ${free}` : "";
  const isReplacing =
    last.droplets.size + additionalDroplets > nodeCount || droplets.some(({ replaces }) => replaces);
  return [
    ...status,
    { what: `${what} more`, todo: isReplacing ? `${todo}. ${replaceAdvice}` : todo + scaleAdvice },
  ];
}

/** Returns a failed check for each entry of `ssh.additionalKeys` that is not an SSH key of the account. */
async function checkAdditionalKeys({ args }: Wanted, { account }: ExistingCluster): Promise<DropletCheck[]> {
  const configuredKeys = (await known(args.ssh?.additionalKeys)) ?? [];
  const keys = configuredKeys.length > 0 ? await account.keys() : undefined;
  return configuredKeys
    .filter(key => keys?.includes(key.toLowerCase()) === false)
    .map(key => ({
      what: `the account has no key ${key}, which \`ssh.additionalKeys\` names`,
      todo: "`doctl compute ssh-key list` lists the account's keys",
    }));
}

/** Returns a failed check for each block volume of a new droplet that is attached to an unrelated droplet. */
async function checkAttachedVolumes(
  droplet: NewDroplet,
  { cluster, last, all: accountDroplets = [] }: ExistingCluster,
): Promise<DropletCheck[]> {
  const { node, replaces } = droplet;
  const results = Object.entries(node.volumes ?? {}).map(async ([key, { existing }]) => {
    const savedIds = volumeNames(cluster, node, key).map(name => last.volumes.get(name)?.id);
    const id = (existing === undefined ? savedIds.find(Boolean) : await known(existing)) ?? "";
    return accountDroplets
      .filter(otherDroplet => otherDroplet.id !== replaces && otherDroplet.volumeIds.includes(id))
      .map(otherDroplet => ({
        of: [droplet],
        what: `its volume \`${key}\` is attached to the droplet ${otherDroplet.name}`,
        todo: `Unmount the volume on that droplet, then detach it: \`doctl compute volume-action detach ${id} ${otherDroplet.id}\`. If a killed \`pulumi up\` left that droplet behind, \`digitalocean-swarm orphans\` lists the droplet`,
      }));
  });

  return (await Promise.all(results)).flat();
}
