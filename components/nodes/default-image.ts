/** Chooses the image of the nodes that have no `image`. */
import type { ExistingCluster } from "../account/existing-cluster";
import { DEFAULT_IMAGE } from "./args";
import type { WantedNode } from "./node";

/** LEGACY: the default image up to 0.12.0, whose pools have no output `defaultImage`. */
const FORMER_DEFAULT_IMAGE = "ubuntu-24-04-x64";

interface Pool {
  readonly name: string;
  readonly formerName?: string;
  readonly nodes: readonly WantedNode[];
}

/**
 * Returns the image for a pool's nodes that have no `image`. A pool keeps the default that it runs, so that it never
 * mixes two systems unasked. Its droplets decide before its stored default, because the pool may have had an `image`.
 */
export function defaultImageOf({ name: pool, formerName, nodes }: Pool, found: ExistingCluster): string {
  const names = [pool, formerName ?? []].flat().map(name => `${found.cluster}-${name}`);
  const running = runningImages(names, nodes, found);
  const [image, otherImage] = [DEFAULT_IMAGE, FORMER_DEFAULT_IMAGE].filter(slug => running.includes(slug));
  if (image && !otherImage) return image;

  const saved = names.map(name => found.last.pools.get(name)).find(Boolean);
  if (saved?.defaultImage) return saved.defaultImage;
  // A pool has no outputs at all if the update that created it stopped early.
  return image || saved?.hostKey ? FORMER_DEFAULT_IMAGE : DEFAULT_IMAGE;
}

/**
 * Returns the images of a pool's droplets, except for the nodes that have an image of their own. If the state cannot be
 * read, the account's droplets are recognized by their names.
 */
function runningImages(
  poolNames: readonly string[],
  nodes: readonly WantedNode[],
  { last, all = [] }: ExistingCluster,
): (string | undefined)[] {
  const droplets = last.isKnown ? [...last.droplets].map(([name, { image }]) => ({ name, image })) : all;
  const exceptions = nodes.filter(node => node.hasOwnImage).map(node => node.index);
  const pattern = new RegExp(`^(?:${poolNames.join("|")})-(\\d+)(?:-|$)`);
  // The droplets of the pool `web-1` also begin with `web-1-`.
  const longerNames = [...last.pools.keys()].filter(name => pattern.test(name));

  return droplets
    .filter(({ name }) => !longerNames.some(other => new RegExp(`^${other}-\\d`).test(name)))
    .filter(({ name }) => {
      const [, index] = pattern.exec(name) ?? [];
      return index !== undefined && !exceptions.includes(Number(index));
    })
    .map(({ image }) => image);
}
