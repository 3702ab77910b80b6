/** Describes how the lab builds each droplet image, by DigitalOcean slug or snapshot name. */

/** The Debian releases that a droplet can run. */
export type Release = "bookworm" | "trixie";

/** The build settings of a droplet image. */
export interface Kind {
  /** Part of the image's name on this machine. */
  readonly name: string;
  readonly release: Release;
  /**
   * Where the image's Docker engine comes from. `none` means no engine, as in DigitalOcean's own images. `distribution` is
   * the Debian release's package `docker.io`. `newest` is the newest in the lab's package repository. `haproxy` is
   * for load balancers, which have HAProxy instead of Docker.
   */
  readonly engine: "none" | "haproxy" | "distribution" | "newest";
  /** Whether the binaries in the directory `SWARM_LAB_ENGINE` replace the image's Docker engine. */
  readonly acceptsOwnEngine: boolean;
}

const QUICK: Kind = { name: "trixie-newest", release: "trixie", engine: "newest", acceptsOwnEngine: true };

const KINDS: Readonly<Record<string, Kind>> = {
  "debian-12-x64": { name: "bookworm-stock", release: "bookworm", engine: "none", acceptsOwnEngine: false },
  "debian-13-x64": { name: "trixie-stock", release: "trixie", engine: "none", acceptsOwnEngine: false },
  "lab-docker-20-10": {
    name: "bookworm",
    release: "bookworm",
    engine: "distribution",
    acceptsOwnEngine: false,
  },
  "lab-docker-26-1": { name: "trixie", release: "trixie", engine: "distribution", acceptsOwnEngine: false },
  "load-balancer": { name: "load-balancer", release: "trixie", engine: "haproxy", acceptsOwnEngine: false },
  "lab-docker-newest": QUICK,
};

/** Returns an image's build settings. Images not listed in `KINDS` are Debian 13 with the newest Docker engine. */
export function kindOf(image: string): Kind {
  return KINDS[image] ?? QUICK;
}
