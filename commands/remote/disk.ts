/** Runs scripts/disk.sh on a host. */
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";

import { CommandFailed, waitForExit } from "../common/process";
import { nodeOf } from "../pulumi/cluster";
import { type Inventory, parseInventory } from "./inventory";
import type { Session } from "./session";

const SCRIPT = ["scripts/inventory.sh", "scripts/disk.sh"]
  .map(file => readFileSync(path.join(__dirname, file), "utf8"))
  .join("");
/** The script's exit status if a file has changed while tar read it. */
const EXIT_CHANGED = 75;
/** The timeout for measuring the size of one volume. After a timeout, the move continues without knowing the size. */
const MEASURE_SECONDS = 120;

/** Thrown if files changed while tar read them. The archive is complete, but may be inconsistent. */
export class FilesChanged extends CommandFailed {}

/** The state of a volume or path on a host, in the format that nodes-program/src/volumes/disks.py expects. */
export interface OnDisk {
  readonly content: string;
  readonly size?: number;
  readonly fileSystem: string;
  readonly free: number;
  readonly containers: { readonly name: string; readonly service: string; readonly writes: boolean }[];
}

/** A handle for a disk.sh function that is running on a host over SSH. */
export interface Running {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Rejects with a CommandFailed if the function fails. */
  readonly done: Promise<void>;
  kill(): void;
}

/**
 * Reads and writes the volumes and host paths of one node over SSH. The operations need no timeout, because ssh closes the
 * connection if the host stops responding.
 */
export class Disk {
  /** The node's name. During a replacement, the old and the new droplet share that name, so one uses its hostname instead. */
  public readonly name: string;

  public constructor(
    private readonly session: Session,
    public readonly hostname: string,
  ) {
    this.name = nodeOf(session.cluster, hostname).name;
  }

  /** Starts a function of disk.sh on the host. The first argument is the function's name. */
  public start(...args: readonly string[]): Running {
    const child = this.session.ssh.start(this.name, ["bash", "--norc", "-c", SCRIPT, "disk", ...args]);
    const done = waitForExit(child).then(({ code, stderr }) => {
      if (code === EXIT_CHANGED)
        throw new FilesChanged(`${this.name}: files have changed while they were read`);
      if (code !== 0) throw new CommandFailed(`${this.name}: ${stderr || "the connection was lost"}`);
    });
    return { stdin: child.stdin, stdout: child.stdout, done, kill: () => void child.kill() };
  }

  /** Runs a function of disk.sh to completion, and returns its output. */
  public async run(...args: readonly string[]): Promise<string> {
    const { stdin, stdout, done } = this.start(...args);
    stdin.end();
    const [printed] = await Promise.all([text(stdout), done]);
    return printed.trim();
  }

  public async inventory(): Promise<Inventory> {
    return parseInventory(await this.run("volume_inventory"));
  }

  /**
   * Returns the kind of content, the free space and the running containers of each volume or path.
   * @param measure - Whether to also measure the disk usage of each volume or path.
   */
  public async inspect(names: readonly string[], measure: boolean): Promise<Record<string, OnDisk>> {
    const printed = await this.run("inspect", String(measure ? MEASURE_SECONDS : 0), ...names);
    const entries: [string, OnDisk][] = [];
    // Each `data` line describes a volume or path, and is followed by a `container` line for each of its users.
    for (const [kind, name = "", ...fields] of printed.split("\n").map(line => line.split("\t"))) {
      if (kind === "data") {
        const [content = "", size = "", space = ""] = fields;
        const [, free, fileSystem = ""] = /(\d+) +(.*)/.exec(space) ?? [];
        const measured = /^\d+$/.test(size) ? { size: Number(size) } : {};
        entries.push([name, { content, ...measured, fileSystem, free: Number(free), containers: [] }]);
      } else if (kind === "container") {
        const [writes, container = "", service = ""] = fields;
        entries.at(-1)?.[1].containers.push({ name: container.slice(1), service, writes: writes === "true" });
      }
    }
    return Object.fromEntries(entries);
  }
}
