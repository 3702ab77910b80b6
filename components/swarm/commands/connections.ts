import type { types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { loginAddress, type SwarmNode } from "../../nodes/node";
import type { SshSettings } from "../../ssh/resolve";

/**
 * These constants convert a timeout to a number of connection attempts (dials). `@pulumi/command` waits 100 ms after
 * the first failed attempt, and 1.5 times as long after each further one, up to 5 s. The first ten waits take 11 s in
 * total. An attempt fails immediately if it is refused, and after 5 s if the host does not respond. So each later
 * attempt takes 5 to 10 s including its wait, which is counted as 7.5 s here.
 */
const FIRST_DIALS = 10;
const SECONDS_PER_DIAL = 7.5;

/** The SSH connection settings of a Command. */
export type Connection = pulumi.Unwrap<types.input.remote.ConnectionArgs>;
/** The connection settings that are identical for all hosts with the same host key. */
type Login = Pick<Connection, "port" | "user" | "privateKey" | "hostKey" | "proxy">;

/** Returns the dial settings that make a Command retry its connection for about the given number of seconds. */
export function dialLimitsFor(seconds: number): Pick<Connection, "perDialTimeout" | "dialErrorLimit"> {
  return { perDialTimeout: 5, dialErrorLimit: FIRST_DIALS + Math.ceil(seconds / SECONDS_PER_DIAL) };
}

/** Builds the SSH connection settings for a swarm's hosts. */
export class Connections {
  /** A cache of SSH logins, indexed by host key. All nodes of a pool have the same host key, so they share one Output. */
  private readonly logins = new Map<SwarmNode["hostKey"], pulumi.Output<Login>>();

  /** @param seconds - How long to try to reach a host, unless a connection has a limit of its own. */
  public constructor(
    private readonly ssh: SshSettings & { readonly privateKey: pulumi.Input<string> },
    private readonly seconds: number,
  ) {}

  /** Returns the connection to a node. */
  public toNode(
    { host, hostKey }: SwarmNode,
    seconds?: number | pulumi.Output<number>,
  ): pulumi.Output<Connection> {
    return this.to(host.apply(loginAddress), hostKey, seconds);
  }

  /** Returns the connection to an address, verified with the given host key. */
  public to(
    address: pulumi.Input<string>,
    hostKey: SwarmNode["hostKey"],
    seconds: number | pulumi.Output<number> = this.seconds,
  ): pulumi.Output<Connection> {
    if (typeof seconds !== "number") return seconds.apply(resolved => this.to(address, hostKey, resolved));

    const dialLimits = dialLimitsFor(seconds);
    return pulumi.all([address, this.login(hostKey)]).apply(([host, { proxy, ...login }]) => ({
      host,
      ...login,
      ...(proxy ? { proxy: { ...proxy, ...dialLimits } } : {}),
      ...dialLimits,
    }));
  }

  /** Returns the SSH settings that all hosts with this host key share, and caches them. */
  private login(hostKey: SwarmNode["hostKey"]): pulumi.Output<Login> {
    let login = this.logins.get(hostKey);
    if (!login) {
      const { port, user, privateKey, proxy } = this.ssh;
      login = pulumi.output({
        port,
        user,
        privateKey,
        ...(hostKey === undefined ? {} : { hostKey }),
        ...(proxy ? { proxy: { ...proxy, privateKey: proxy.privateKey ?? privateKey } } : {}),
      });
      this.logins.set(hostKey, login);
    }

    return login;
  }
}
