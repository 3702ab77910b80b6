/** Describes each image of droplets, by DigitalOcean's slug or a snapshot's name. */

/** The Debian releases that a droplet can run. */
export type Release = "bookworm" | "trixie";

/** One of the images that droplets are made from. */
export interface Kind {
  /** Part of the image's name on this machine. */
  readonly name: string;
  readonly release: Release;
  /**
   * The source of the image's engine. `none` means no engine, as in DigitalOcean's own images. `distribution` is the release's
   * package `docker.io`. A version such as `28.5` comes from the lab's package repository. `haproxy` is for load balancers,
   * which have HAProxy instead of an engine.
   */
  readonly engine: "none" | "haproxy" | "distribution" | `${number}.${number}`;
  /** Whether the programs in the directory `SWARM_LAB_ENGINE` replace those of the engine. */
  readonly takesOwnEngine: boolean;
}

const FAST: Kind = { name: "trixie", release: "trixie", engine: "distribution", takesOwnEngine: true };

const KINDS: Readonly<Record<string, Kind>> = {
  "debian-12-x64": { name: "bookworm-stock", release: "bookworm", engine: "none", takesOwnEngine: false },
  "debian-13-x64": { name: "trixie-stock", release: "trixie", engine: "none", takesOwnEngine: false },
  "lab-docker-20-10": {
    name: "bookworm",
    release: "bookworm",
    engine: "distribution",
    takesOwnEngine: false,
  },
  "lab-docker-26-1": { ...FAST, takesOwnEngine: false },
  "load-balancer": { name: "load-balancer", release: "trixie", engine: "haproxy", takesOwnEngine: false },
  "lab-docker-28-5": { name: "trixie-28.5", release: "trixie", engine: "28.5", takesOwnEngine: false },
};

/** Returns whether the engine comes from the lab's package repository. */
export function isFromRepository(engine: Kind["engine"]): engine is `${number}.${number}` {
  return /^\d/.test(engine);
}

/** Returns the kind of an image. An image that is not listed here is a fast one: trixie with Debian's `docker.io`. */
export function kindOf(image: string): Kind {
  return KINDS[image] ?? FAST;
}
