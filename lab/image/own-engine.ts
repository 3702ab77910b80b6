/**
 * Supports `SWARM_LAB_ENGINE=DIRECTORY`, which replaces the Docker engine that is preinstalled in the default droplet image,
 * and the newest one in the package repository.
 */
import { access, constants } from "node:fs/promises";
import * as path from "node:path";

import { recipeHash } from "./recipe";

/** The binaries that the `SWARM_LAB_ENGINE` directory must contain. Other executables in it are copied too. */
const PROGRAMS = ["dockerd", "docker", "containerd", "containerd-shim-runc-v2", "runc"];

/** A directory with the binaries of a custom Docker engine. */
export interface OwnEngine {
  readonly directory: string;
  /** The hash of the directory's files. It is part of the image's name, so different programs give a different image. */
  readonly hash: string;
}

/**
 * Returns the directory that `SWARM_LAB_ENGINE` names, and a hash of its files.
 * @returns `undefined` if the variable is not set.
 * @throws If the directory lacks a required binary.
 */
export async function ownEngine(environment = process.env): Promise<OwnEngine | undefined> {
  const { SWARM_LAB_ENGINE: chosen } = environment;
  if (chosen === undefined || chosen === "") return undefined;
  const directory = path.resolve(chosen);
  for (const program of PROGRAMS) {
    await access(path.join(directory, program), constants.X_OK).catch(() => {
      throw new Error(`SWARM_LAB_ENGINE is ${chosen}, but that directory has no executable ${program}`);
    });
  }
  return { directory, hash: await recipeHash(directory) };
}
