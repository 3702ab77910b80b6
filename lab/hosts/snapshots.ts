/**
 * Droplet snapshots. Each consists of a Docker image of the droplet's container, and a tar archive of its /var/lib/docker.
 */
import { createReadStream, createWriteStream } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import * as path from "node:path";
import { pipeline } from "node:stream/promises";

import type Docker from "dockerode";

import { ignoreStatus } from "../engine/errors";

const REPOSITORY = "digitalocean-swarm-lab/snapshot";
/** This directory is a Docker volume, so `docker commit` does not include it and it must be archived separately. */
const DOCKER_ROOT = "/var/lib/docker";

/**
 * The droplet snapshots of one lab. Their images inherit the lab's Docker label, so they are removed together with the lab.
 */
export class Snapshots {
  /** @param directory - The lab's own directory. */
  public constructor(
    private readonly docker: Docker,
    private readonly lab: string,
    private readonly directory: string,
  ) {}

  public async take(container: Docker.Container, name: string): Promise<void> {
    await mkdir(path.dirname(this.archive(name)), { recursive: true, mode: 0o700 });
    await pipeline(
      await container.getArchive({ path: DOCKER_ROOT }),
      createWriteStream(this.archive(name), { mode: 0o600 }),
    );
    await container.commit({ repo: REPOSITORY, tag: this.tag(name) });
  }

  /** Returns the image of a snapshot, or `undefined` if no snapshot has this name. */
  public async find(name: string): Promise<string | undefined> {
    const image = `${REPOSITORY}:${this.tag(name)}`;
    const found = await this.docker.listImages({ filters: { reference: [image] } });
    return found.length > 0 ? image : undefined;
  }

  /** Restores the snapshot's /var/lib/docker into a container that was created from the snapshot and has not started yet. */
  public async complete(container: Docker.Container, name: string): Promise<void> {
    await container.putArchive(createReadStream(this.archive(name)), { path: path.dirname(DOCKER_ROOT) });
  }

  public async remove(name: string): Promise<void> {
    const image = this.docker.getImage(`${REPOSITORY}:${this.tag(name)}`);
    // Ignore a 409, which means that droplets still use the image. Such an image stays until the whole lab is removed.
    await ignoreStatus(404, ignoreStatus(409, image.remove()));
    await rm(this.archive(name), { force: true });
  }

  private tag(name: string): string {
    return `${this.lab}-${name}`;
  }

  private archive(name: string): string {
    return path.join(this.directory, "snapshots", `${name}.tar`);
  }
}
