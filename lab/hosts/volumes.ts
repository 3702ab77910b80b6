/**
 * The block storage volumes of one lab. Each is a sparse file, which the attached droplet sees as a loop device. The file
 * `volumes` in a droplet's directory has one line per attached volume: the device number, the id, the name, and the file
 * system to mount, or `-`. The program `lab-volumes` in the droplet reads that file and creates the device nodes.
 */
import { chmod, mkdir, open, readFile, rename, rm, truncate, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { messageOf } from "../engine/errors";
import { detachLoop, growLoop, makeLoop } from "../engine/loop";
import { ensurePrerequisites, NEEDS, type Report, searchPath } from "../engine/prerequisites";
import type { HostVolume, HostVolumeSpec } from "./hosts";

const GIB = 2 ** 30;
const FORMAT_MS = 10 * 60_000;

/** The commands that make a file system. Both leave the file sparse. */
const FORMATS = {
  ext4: ["mkfs.ext4", "-q", "-F"],
  xfs: ["mkfs.xfs", "-q", "-f"],
} as const;

/** Manages the volumes' backing files, and each droplet's list of attached volumes. */
export class Volumes {
  /** @param directory - The lab's own directory. */
  public constructor(private readonly directory: string) {}

  /** Creates a volume. @throws If creating the backing file or its file system fails. The file is then removed. */
  public async create(
    { id, size, filesystem, label, copyOf }: HostVolumeSpec,
    report: Report,
  ): Promise<void> {
    const file = this.fileOf(id);
    await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
    await chmod(path.dirname(file), 0o700);
    try {
      await (await open(file, "w", 0o600)).close();
      if (copyOf) await execa("cp", ["--sparse=always", this.fileOf(copyOf), file], { timeout: FORMAT_MS });
      await truncate(file, size * GIB);
      if (filesystem !== undefined && !copyOf) {
        await ensurePrerequisites(NEEDS[filesystem], report);
        const [tool, ...options] = FORMATS[filesystem];
        const labelled = label === "" ? options : [...options, "-L", label];
        await execa(tool, [...labelled, file], { env: { PATH: searchPath() }, timeout: FORMAT_MS });
      }
    } catch (error) {
      await rm(file, { force: true });
      throw new Error(`the volume ${id} of ${size} GiB could not be created: ${messageOf(error)}`, {
        cause: error,
      });
    }
  }

  public async remove(id: string): Promise<void> {
    await detachLoop(this.fileOf(id));
    await rm(this.fileOf(id), { force: true });
  }

  public async resize(id: string, size: number): Promise<void> {
    await truncate(this.fileOf(id), size * GIB);
    await growLoop(this.fileOf(id));
  }

  /**
   * Creates the loop devices for a droplet's volumes, and writes the list of volumes to the droplet's directory.
   * @returns A function that detaches the loop devices of volumes that are no longer listed. Call it after the droplet has
   * released them.
   */
  public async attach(directory: string, volumes: readonly HostVolume[]): Promise<() => Promise<void>> {
    const before = await listed(directory);
    if (volumes.length === 0 && !(await this.known(directory))) return () => Promise.resolve();
    if (volumes.length > 0) await ensurePrerequisites(NEEDS.volumes, () => undefined);
    const lines: string[] = [];
    for (const { id, name, mount = "-" } of volumes) {
      lines.push(`${await makeLoop(this.fileOf(id))} ${id} ${name} ${mount}\n`);
    }
    // The file is written under another name and then renamed, so that a droplet that starts at this moment reads
    // either the old list or the new one.
    const file = listOf(directory);
    await writeFile(`${file}.new`, lines.join(""), { mode: 0o600 });
    await rename(`${file}.new`, file);
    const kept = new Set(volumes.map(({ id }) => id));
    return () => this.detach(before.filter(id => !kept.has(id)));
  }

  /** Returns whether a droplet has ever had volumes, even if it has none now. */
  public async known(directory: string): Promise<boolean> {
    return (await read(directory)) !== undefined;
  }

  /** Detaches all volumes of a stopped or deleted droplet, so that they can be attached to another droplet. */
  public async release(directory: string): Promise<void> {
    const detach = await this.attach(directory, []);
    await detach();
  }

  private async detach(ids: readonly string[]): Promise<void> {
    for (const id of ids) await detachLoop(this.fileOf(id));
  }

  private fileOf(id: string): string {
    return path.join(this.directory, "volumes", `${id}.img`);
  }
}

function listOf(directory: string): string {
  return path.join(directory, "volumes");
}

async function read(directory: string): Promise<string | undefined> {
  return readFile(listOf(directory), "utf8").catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  });
}

/** Returns the ids of the volumes in a droplet's list. */
async function listed(directory: string): Promise<string[]> {
  const text = (await read(directory)) ?? "";
  return text.split("\n").flatMap(line => line.split(" ")[1] ?? []);
}
