import { connect } from "node:net";
import { networkInterfaces } from "node:os";

import type * as pulumi from "@pulumi/pulumi";
import * as ipaddr from "ipaddr.js";

import { ALLOW_ACCESS } from "../common/advice";
import { log } from "../common/log";
import { isIn } from "../network/cidr";

/** How long a booting host may be unreachable before the program checks for a firewall problem, in ms. */
const UNREACHABLE_TIMEOUT_MS = 45_000;
/**
 * Timeout of one connection attempt, in ms. It leaves time for TCP to resend a lost first packet after 1, 3 and 7
 * seconds.
 */
const CONNECT_TIMEOUT_MS = 10_000;

/** The address of an SSH server that the program waits for, and the IP ranges that its firewall allows. */
export interface SshAddress {
  readonly host: string;
  readonly port: number;
  /** Value of `firewall.sshFrom`, if the host is behind that firewall. */
  readonly sshFrom?: readonly string[];
}

/**
 * Warns early, and only once, if an SSH host that the program waits for does not respond at all. When a firewall drops
 * the packets, the command provider only reports `i/o timeout`, and only after minutes.
 */
export class SilenceWatch {
  private hasWarned = false;

  /**
   * @param resource - The resource that the warning is about.
   * @param isSilent - Returns whether a connection attempt to a host gets no response at all.
   */
  public constructor(
    private readonly resource?: pulumi.Resource,
    private readonly timeoutMs = UNREACHABLE_TIMEOUT_MS,
    private readonly isSilent = dropsPackets,
  ) {}

  /** Starts watching a host. Call the returned function once the host has responded. */
  public begin(sshAddress: SshAddress): () => void {
    const timer = setTimeout(() => void this.check(sshAddress), this.timeoutMs);
    // `unref` keeps the timer from delaying the program's exit.
    timer.unref();
    return () => {
      clearTimeout(timer);
    };
  }

  private async check(sshAddress: SshAddress): Promise<void> {
    if (!this.hasWarned && (await this.isSilent(sshAddress.host, sshAddress.port)))
      this.warn(adviceOn(sshAddress, publicAddresses()));
  }

  private warn(message: string): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    void log.warn(message, this.resource);
  }
}

/**
 * Returns the warning for a host that does not respond to SSH, with advice on what to check.
 * @param machineAddresses - This machine's public addresses. Most machines have none, because they are
 * behind NAT.
 */
export function adviceOn({ host, port, sshFrom }: SshAddress, machineAddresses: readonly string[]): string {
  const silent = `no response to SSH at ${host}:${port}, not even a refused connection: the host is off, or a firewall drops this machine's packets`;
  if (!sshFrom)
    return `${silent}. Allow this machine in the host's firewall: for the nodes of a cluster, with \`access allow\` in its project, or in its firewall.sshFrom`;

  const blocked = machineAddresses.filter(address => !isIn(address, sshFrom));
  const allowed = `${ALLOW_ACCESS}. firewall.sshFrom allows ${sshFrom.join(", ")}`;
  if (machineAddresses.length > 0 && blocked.length === machineAddresses.length)
    return `${silent}. ${allowed}; this machine's address is ${blocked.join(" or ")}`;
  return `${silent}. ${allowed}: check that this includes this machine's public address, which \`curl https://api.ipify.org\` shows`;
}

/** Returns this machine's public addresses. */
export function publicAddresses(interfaces = networkInterfaces()): string[] {
  return Object.values(interfaces)
    .flatMap(addresses => addresses ?? [])
    .map(({ address }) => address)
    .filter(address => ipaddr.isValid(address) && ipaddr.parse(address).range() === "unicast");
}

/** Returns whether a connection attempt times out, rather than being accepted or refused. */
export async function dropsPackets(
  host: string,
  port: number,
  milliseconds = CONNECT_TIMEOUT_MS,
): Promise<boolean> {
  return (await tryConnect(host, port, milliseconds)) === "timeout";
}

/** Returns whether a port is open. */
export async function isPortOpen(host: string, port: number): Promise<boolean> {
  return (await tryConnect(host, port, CONNECT_TIMEOUT_MS)) === "connect";
}

/**
 * Opens and closes a TCP connection, and returns how the attempt has ended. `timeout` is in milliseconds.
 */
function tryConnect(host: string, port: number, timeout: number): Promise<"timeout" | "connect" | "error"> {
  return new Promise(resolve => {
    const socket = connect({ host, port, timeout });
    for (const event of ["timeout", "connect", "error"] as const)
      socket.once(event, () => {
        socket.destroy();
        resolve(event);
      });
  });
}
