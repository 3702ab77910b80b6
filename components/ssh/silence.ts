import { connect } from "node:net";
import { networkInterfaces } from "node:os";

import * as pulumi from "@pulumi/pulumi";
import * as ipaddr from "ipaddr.js";

import { isIn } from "../network/cidr";

/** How long a host may take to boot before its silence is a sign of a problem, in ms. */
const PATIENCE = 45_000;
/** Time limit of one check, in ms. If the first packet is lost, it is sent again after 1, 3 and 7 seconds. */
const LOOK = 10_000;

/** An SSH server that the program waits for, and who may reach it. */
export interface SshAddress {
  readonly host: string;
  readonly port: number;
  /** Value of `firewall.sshFrom`, if the host is behind that firewall. */
  readonly sshFrom?: readonly string[];
}

/**
 * Watches hosts that the program waits for. If a firewall drops the packets, the provider says only `i/o timeout`, after
 * minutes. This warns earlier, and once, and says what to check.
 */
export class SilenceWatch {
  private said = false;

  /**
   * @param resource - The resource that the warning is about.
   * @param isSilent - Returns whether a host gives no answer at all.
   */
  public constructor(
    private readonly resource: pulumi.Resource,
    private readonly patience = PATIENCE,
    private readonly isSilent = dropsPackets,
  ) {}

  /** Starts to watch a host. Call the function that it returns when the host has answered. */
  public begin(sshAddress: SshAddress): () => void {
    const timer = setTimeout(() => void this.look(sshAddress), this.patience);
    // The timer does not keep the program running.
    timer.unref();
    return () => {
      clearTimeout(timer);
    };
  }

  private async look(sshAddress: SshAddress): Promise<void> {
    if (!this.said && (await this.isSilent(sshAddress.host, sshAddress.port)))
      this.warn(adviceOn(sshAddress, publicAddresses()));
  }

  private warn(message: string): void {
    if (this.said) return;
    this.said = true;
    void pulumi.log.warn(message, this.resource);
  }
}

/**
 * Returns a warning about a silent host, with what to check.
 *
 * @param own - This machine's public addresses. Most machines have none, as they are behind a router.
 */
export function adviceOn({ host, port, sshFrom }: SshAddress, own: readonly string[]): string {
  const silent = `nobody answers SSH at ${host}:${port}, not even to refuse: the host is off, or a firewall drops what this machine sends`;
  if (!sshFrom) return `${silent}. Let this machine in there`;
  const shut = own.filter(address => !isIn(address, sshFrom));
  const allowed = `firewall.sshFrom lets in ${sshFrom.join(", ")}`;
  if (own.length > 0 && shut.length === own.length)
    return `${silent}. ${allowed}; this machine's address is ${shut.join(" or ")}`;
  return `${silent}. ${allowed}: is the address by which this machine reaches the internet among them? \`curl https://api.ipify.org\` shows it`;
}

/** Returns this machine's public addresses. */
export function publicAddresses(interfaces = networkInterfaces()): string[] {
  return Object.values(interfaces)
    .flatMap(addresses => addresses ?? [])
    .map(({ address }) => address)
    .filter(address => ipaddr.isValid(address) && ipaddr.parse(address).range() === "unicast");
}

/** Returns whether a host gives no answer at all, not even that the port is closed. */
export async function dropsPackets(host: string, port: number, milliseconds = LOOK): Promise<boolean> {
  return (await knock(host, port, milliseconds)) === "timeout";
}

/** Returns whether a port is open. */
export async function answers(host: string, port: number): Promise<boolean> {
  return (await knock(host, port, LOOK)) === "connect";
}

function knock(host: string, port: number, timeout: number): Promise<"timeout" | "connect" | "error"> {
  return new Promise(resolve => {
    const socket = connect({ host, port, timeout });
    for (const event of ["timeout", "connect", "error"] as const)
      socket.once(event, () => {
        socket.destroy();
        resolve(event);
      });
  });
}
