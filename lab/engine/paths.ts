/** The directories of this machine's labs, and the label of their objects in the Docker engine. */
import { createHash } from "node:crypto";
import { homedir } from "node:os";
import * as path from "node:path";

/** The Docker label on all containers, networks and volumes of a lab. Its value is the lab's name. */
export const LAB_LABEL = "digitalocean-swarm.lab";

const NAME = /^[a-z0-9](?:[a-z0-9-]{0,22}[a-z0-9])?$/;

/** Returns the directory of all labs: `SWARM_LAB_HOME`, or a default. */
export function labHome(): string {
  const chosen = process.env.SWARM_LAB_HOME;
  if (chosen !== undefined && chosen !== "") return chosen;
  return process.getuid?.() === 0
    ? "/var/lib/digitalocean-swarm-lab"
    : path.join(homedir(), ".local/state/digitalocean-swarm-lab");
}

/**
 * Returns the directory of one lab.
 * @throws If the name cannot be part of a host name.
 */
export function labDirectory(name: string): string {
  if (!NAME.test(name)) {
    throw new Error(
      `"${name}" is not a valid name for a lab: use up to 24 lower case letters, digits and inner hyphens`,
    );
  }
  return path.join(labHome(), name);
}

/**
 * Returns the paths of the lab's private Docker engine. Its directory, `_engine`, is next to the directories that are named
 * after each lab. The names cannot collide, because a lab's name cannot begin with `_`.
 */
export function enginePaths(): {
  readonly directory: string;
  readonly dataRoot: string;
  readonly log: string;
  readonly run: string;
  readonly socket: string;
  readonly pidFile: string;
} {
  const home = labHome();
  const directory = path.join(home, "_engine");
  // The socket is in /run rather than in the lab's directory, because socket paths are limited to about 100 characters.
  const suffix = createHash("sha256").update(home).digest("hex").slice(0, 8);
  const run = `/run/digitalocean-swarm-lab-${suffix}`;
  return {
    directory,
    dataRoot: path.join(directory, "data"),
    log: path.join(directory, "dockerd.log"),
    run,
    socket: path.join(run, "docker.sock"),
    pidFile: path.join(run, "docker.pid"),
  };
}
