/** Logs in to a host by SSH and runs commands there. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";

import { Client, type ClientChannel } from "ssh2";

import { messageOf } from "./engine/errors";

/** The address of a host, and how to log in there. */
export interface SshTarget {
  readonly host: string;
  /** @default 22 */
  readonly port?: number;
  readonly user: string;
  /** OpenSSH private key. */
  readonly privateKey?: string;
  readonly password?: string;
  /** The host's expected OpenSSH public key. A host with another key is rejected. If omitted, any host key is accepted. */
  readonly hostKey?: string;
  /** A jump host to connect through. */
  readonly proxy?: SshTarget;
}

/** The result of a remote command. */
export interface SshResult {
  /** The exit status, or `null` if the host reported none. */
  readonly code: number | null;
  /** The signal that terminated the command, if any. */
  readonly signal?: string;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * The idle time before TCP keepalive probes start, in ms. The kernel then sends ten probes, one per second, so the
 * connection to a dead host fails after 150 s. This matches Go's SSH library, which Pulumi uses. As long as the host's
 * kernel responds, the connection never times out.
 */
const KEEPALIVE_IDLE_MS = 140_000;

/** Receives a command's output while the command is running. */
export type OnData = (stream: "stdout" | "stderr", chunk: Buffer) => void;

/**
 * Logs in, runs one command and logs out.
 * @param seconds - The time limit of the command.
 */
export async function ssh(target: SshTarget, command: string, stdin = "", seconds = 60): Promise<SshResult> {
  try {
    const client = await login(target);
    return await new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new Error(`"${command}" took longer than ${seconds} s`));
        client.destroy();
      }, seconds * 1000);
      void execute(client, command, stdin)
        .then(resolve, reject)
        .finally(() => {
          clearTimeout(timer);
          client.end();
        });
    });
  } catch (error) {
    throw new Error(`${target.host}: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Opens an SSH session. The error messages imitate those of Go's SSH library, which Pulumi uses.
 * @param dialMs - The timeout for opening the TCP connection, in ms.
 */
export async function login(target: SshTarget, dialMs = 10_000): Promise<Client> {
  const { host, port = 22, user, password, privateKey, hostKey, proxy } = target;
  const sock = proxy ? await through(await login(proxy, dialMs), host, port) : await dial(host, port, dialMs);
  const client = new Client();
  return new Promise((resolve, reject) => {
    client.once("ready", () => resolve(client));
    client.on("error", error => {
      sock.destroy();
      const what =
        error.level === "client-authentication"
          ? "ssh: unable to authenticate, attempted methods [none publickey], no supported methods remain"
          : error.message.includes("verification failed")
            ? "ssh: host key mismatch"
            : error.message;
      reject(new Error(`ssh: handshake failed: ${what}`));
    });
    client.once("close", () => reject(new Error("ssh: handshake failed: EOF")));
    client.connect({
      sock,
      username: user,
      password,
      privateKey,
      readyTimeout: 60_000,
      ...(hostKey === undefined ? {} : hostKeyOptions(hostKey)),
    });
  });
}

function hostKeyOptions(hostKey: string) {
  const [type = "", key = ""] = hostKey.trim().split(/\s+/);
  return {
    hostVerifier: (offered: Buffer) => offered.equals(Buffer.from(key, "base64")),
    ...(type === "ssh-ed25519" ? { algorithms: { serverHostKey: ["ssh-ed25519" as const] } } : {}),
  };
}

async function dial(host: string, port: number, timeoutMs: number): Promise<Socket> {
  const socket = connect({
    host,
    port,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEPALIVE_IDLE_MS,
  });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(timeoutMs) });
    return socket;
  } catch (error) {
    socket.destroy();
    const { code, name, message } = error as NodeJS.ErrnoException;
    const refused = code === "ECONNREFUSED" ? "connect: connection refused" : message;
    const why = name === "AbortError" ? "i/o timeout" : refused;
    throw new Error(`dial tcp ${host}:${port}: ${why}`, { cause: error });
  }
}

/**
 * Opens a connection to `host` through a jump host. The session with the jump host is closed together with that connection.
 */
async function through(proxy: Client, host: string, port: number): Promise<ClientChannel> {
  return new Promise((resolve, reject) => {
    proxy.on("error", reject);
    proxy.forwardOut("127.0.0.1", 0, host, port, (error, stream) => {
      if (error) {
        proxy.end();
        reject(new Error(`ssh: rejected: ${messageOf(error)}`, { cause: error }));
        return;
      }
      stream.on("close", () => proxy.end());
      resolve(stream);
    });
  });
}

/** The error message of Go's SSH library for a command that finished without an exit status or signal. */
export const NO_STATUS = "wait: remote command exited without exit status or exit signal";

/** Runs a command over SSH. A non-zero exit status is returned, not thrown. @throws Error If the connection is lost. */
export function execute(
  client: Client,
  command: string,
  stdin: string,
  onData: OnData = () => undefined,
): Promise<SshResult> {
  return new Promise((resolve, reject) => {
    const lose = () => reject(new Error(`${NO_STATUS}: running ${JSON.stringify(command)}`));
    client.on("error", lose).once("close", lose);
    client.exec(command, (error, stream) => {
      if (error) {
        reject(error);
        return;
      }
      const got = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
      const collect = (of: "stdout" | "stderr") => (chunk: Buffer) => {
        got[of].push(chunk);
        onData(of, chunk);
      };
      stream.on("data", collect("stdout"));
      stream.stderr.on("data", collect("stderr"));
      let end: Pick<SshResult, "code" | "signal"> = { code: null };
      stream.on("exit", (code: number | null, signal?: string) => {
        end = { code, signal };
      });
      stream.on("close", () => resolve({ ...end, stdout: joined(got.stdout), stderr: joined(got.stderr) }));
      // Ignore write errors, because the command may exit without reading all of its input.
      stream.on("error", () => undefined);
      stream.end(stdin);
    });
  });
}

function joined(chunks: readonly Buffer[]): string {
  return Buffer.concat(chunks).toString();
}
