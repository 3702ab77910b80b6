/** Runs a program on a host with the system's `ssh`, for work that a Command cannot do. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { Socket } from "node:net";
import { createInterface, type Interface } from "node:readline";
import type { Writable } from "node:stream";

import { atExit } from "./at-exit";
import { writeClientFiles } from "./client-files";
import { PrivateFolder } from "./private-folder";

/** The exit status of ssh if it could not connect or lost the connection. */
export const NO_CONNECTION = 255;
const ALIAS = "manager";

interface Endpoint {
  readonly host: string;
  readonly port?: number;
  readonly user?: string;
  readonly privateKey?: string;
  readonly hostKey?: string;
}

/** The connection of a Command. As in a Command, a host or bastion without `hostKey` is not verified. */
export interface Login extends Endpoint {
  readonly proxy?: Endpoint;
}

export class RemoteError extends Error {
  public constructor(
    message: string,
    /** The exit status, or `null` after a timeout. */
    public readonly code: number | null,
  ) {
    super(message);
  }
}

/** A running program that responds with one line of JSON at a time. */
export class RemoteProgram {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly reader: Interface;
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly exit: Promise<RemoteError>;
  private readonly folder = new PrivateFolder();

  /**
   * Writes the login's keys to a temporary folder, and starts a command on the host with `ssh`.
   * @param command - A line for the login shell.
   * @param onProgress - Gets each line of the command's stderr.
   */
  public constructor({ proxy, ...login }: Login, command: string, onProgress?: (line: string) => void) {
    atExit.add(this.close);
    const host = { alias: ALIAS, address: login.host, hostKeys: login.hostKey ? [login.hostKey] : [] };
    const config = writeClientFiles(
      this.folder.path,
      { ...withDefaults(login), bastion: proxy && withDefaults(proxy), trustsUnknownHosts: true },
      [host],
    );
    this.child = spawn("ssh", ["-F", config, ALIAS, command], { env: process.env });

    // Only a wait for a response, or a write, keeps this process alive. A Pulumi program that has failed elsewhere ends
    // when it has nothing left to do, and may never close this connection.
    this.child.unref();
    for (const stream of this.child.stdio) if (stream instanceof Socket) stream.unref();

    // The exit status says why a write has failed.
    this.child.stdin.on("error", () => undefined);
    this.reader = createInterface({ input: this.child.stdout });
    this.lines = this.reader[Symbol.asyncIterator]();

    // The keys are not needed after the login.
    this.child.stdout.once("data", this.folder.remove);

    if (onProgress) createInterface({ input: this.child.stderr }).on("line", onProgress);
    let stderr = "";
    this.child.stderr.on("data", (chunk: Buffer) => (stderr = (stderr + chunk.toString()).slice(-2000)));
    this.exit = new Promise(resolve => {
      this.child.on("error", error => resolve(new RemoteError(error.message, NO_CONNECTION)));
      this.child.on("close", code =>
        resolve(new RemoteError(stderr.trim() || "the connection was lost", code)),
      );
    });
  }

  public get stdin(): Writable {
    return this.child.stdin;
  }

  /**
   * Waits for the program's next line of JSON, and parses it.
   * @throws RemoteError if the program exits, or does not respond within `seconds`.
   */
  public async response<Response>(seconds: number): Promise<Response> {
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_, reject) => {
      const giveUp = () => reject(new RemoteError(`it did not respond within ${seconds} s`, null));
      // First read a response that has arrived while this process was busy.
      timer = setTimeout(() => setImmediate(giveUp), seconds * 1000);
    });
    const line = await Promise.race([this.nextLine(), timeout]).finally(() => clearTimeout(timer));

    return JSON.parse(line) as Response;
  }

  public readonly close = (): void => {
    atExit.delete(this.close);
    this.folder.remove();
    this.child.kill();
    // This ends a wait for a response, whose timer would keep the process alive.
    this.reader.close();
    // The connection to a bastion may hold these open.
    for (const stream of this.child.stdio) stream?.destroy();
  };

  /** Returns the next line of JSON. Skips other output, such as what the host's ~/.bashrc prints. */
  private async nextLine(): Promise<string> {
    const { value } = await this.lines.next();
    if (value === undefined) throw await this.exit;
    return /\{["}].*/.exec(value)?.[0] ?? this.nextLine();
  }
}

function withDefaults({ host, port = 22, user = "root", privateKey = "", hostKey }: Endpoint) {
  return { host, port, user, privateKey, hostKey };
}
