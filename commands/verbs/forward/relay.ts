/** Runs nodes-program/src/cli/relay.py on a task's node. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";

import { IMPORTER, packModules } from "../../../components/ssh/python-modules";
import { CommandFailed, type ExitStatus, waitForExit } from "../../common/process";
import type { Ssh } from "../../remote/ssh";

const LOADER = `${IMPORTER}
from cli.relay import main
main(*sys.argv[1:])`;
const GREETING = "digitalocean-swarm: connected";
const CONNECT_SECONDS = 60;

export interface Container {
  readonly node: string;
  readonly id: string;
}

/** One TCP connection to a container. */
export class Relay {
  private readonly exit: Promise<ExitStatus>;

  private constructor(private readonly child: ChildProcessWithoutNullStreams) {
    this.exit = waitForExit(child);
  }

  /**
   * Starts the relay on a container's node, and waits until it has connected to the port.
   * @throws CommandFailed with the reason, if the port accepts no connection.
   */
  public static async open(ssh: Ssh, { node, id }: Container, port: number): Promise<Relay> {
    const child = ssh.start(node, ["python3", "-BIS", "-c", LOADER, id, String(port), GREETING]);
    const relay = new Relay(child);
    child.stdin.write(`${packModules("cli.relay")}\n`);

    const timer = setTimeout(() => relay.close(), CONNECT_SECONDS * 1000);
    const failure = await Promise.race([skipGreeting(child.stdout), relay.exit]);
    clearTimeout(timer);
    if (!failure) return relay;
    throw new CommandFailed(
      child.killed ? `${node} did not respond within ${CONNECT_SECONDS} s` : sshErrorText(failure),
    );
  }

  /** Copies data in both directions until the connection ends. @throws CommandFailed if it breaks at the far end. */
  public async serve(client: Socket): Promise<void> {
    if (client.destroyed) {
      this.close();
      return;
    }
    client.once("error", () => this.close());
    client.pipe(this.child.stdin);
    this.child.stdout.pipe(client);

    const status = await this.exit;
    if (status.code !== 0 && !this.child.killed) throw new CommandFailed(sshErrorText(status));
  }

  /** Ends the SSH process of this connection, and closes its pipes. */
  public close(): void {
    this.child.kill();
    // A multiplexed SSH connection would otherwise keep the pipes open.
    for (const pipe of [this.child.stdin, this.child.stdout, this.child.stderr]) pipe.destroy();
  }
}

/**
 * Discards output up to and including the line with which the relay confirms its connection. Later bytes stay
 * in the stream.
 */
function skipGreeting(output: Readable): Promise<undefined> {
  const line = `${GREETING}\n`;
  let received = Buffer.alloc(0);
  return new Promise(resolve => {
    output.on("data", function search(chunk: Buffer) {
      received = Buffer.concat([received, chunk]);
      const start = received.indexOf(line);
      if (start < 0) return;

      output.pause().off("data", search);
      output.unshift(received.subarray(start + line.length));
      resolve(undefined);
    });
  });
}

/** Returns the last line of ssh's stderr, ignoring the harmless messages about a full multiplexed connection. */
function sshErrorText({ stderr }: ExitStatus): string {
  const reason = stderr
    .split(/[\r\n]+/)
    .findLast(line => line !== "" && !/^(mux_client|ControlSocket)/.test(line));
  return reason ?? "the SSH connection was lost";
}
