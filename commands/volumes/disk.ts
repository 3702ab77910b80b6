/** Runs scripts/disk.sh on a host. */
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";

import { type Cluster, nodeOf } from "../cluster";
import { CommandFailed, ended } from "../process";
import type { Ssh } from "../ssh";

const SCRIPT = readFileSync(path.join(__dirname, "scripts/disk.sh"), "utf8");

/** A cluster, the way to its hosts, and a place for progress. */
export interface Session {
  readonly cluster: Cluster;
  readonly ssh: Ssh;
  /** Shows a line of progress. */
  readonly report: (line: string) => void;
}

/** A function of the script that runs. */
export interface Running {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Rejects with a CommandFailed if the function fails. */
  readonly done: Promise<void>;
  kill(): void;
}

/** The volumes and paths of one host. ssh ends a connection on which the host no longer answers. */
export class Disk {
  /** The node's name, or its hostname while two nodes have that name. */
  public readonly name: string;

  public constructor(
    private readonly session: Session,
    public readonly hostname: string,
  ) {
    this.name = nodeOf(session.cluster, hostname).name;
  }

  public start(...args: readonly string[]): Running {
    const child = this.session.ssh.start(this.name, ["bash", "--norc", "-c", SCRIPT, "disk", ...args]);
    const done = ended(child).then(({ code, stderr }) => {
      if (code !== 0) throw new CommandFailed(`${this.name}: ${stderr || "the connection was lost"}`);
    });
    return { stdin: child.stdin, stdout: child.stdout, done, kill: () => void child.kill() };
  }

  /** Runs a function to its end, and returns what it prints. */
  public async run(...args: readonly string[]): Promise<string> {
    const { stdin, stdout, done } = this.start(...args);
    stdin.end();
    const [printed] = await Promise.all([text(stdout), done]);
    return printed.trim();
  }
}
