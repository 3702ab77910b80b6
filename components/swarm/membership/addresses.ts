import type { SwarmSettings } from "../resolve";

/** Addresses that a node's engine gets when it initialises or joins the swarm. */
export interface EngineAddresses {
  /** The `ip:port` at which the other nodes reach this node. */
  readonly advertise: string;
  /** `ip:port` that a manager listens on. */
  readonly listen: string;
  /** The address for container traffic. An empty string means the advertised address. */
  readonly dataPath: string;
}

/** Returns a node's advertise, listen and data path addresses, as selected by the swarm's options. */
export function engineAddresses(
  node: { privateAddress: string; publicAddress: string },
  swarm: Pick<SwarmSettings, "ports" | "advertise" | "listen" | "dataPath">,
): EngineAddresses {
  const { listen: port } = swarm.ports;
  const addressOf = (kind: "private" | "public") =>
    kind === "private" ? node.privateAddress : node.publicAddress;

  return {
    advertise: `${addressOf(swarm.advertise)}:${port}`,
    listen: `${swarm.listen === "any" ? "0.0.0.0" : addressOf(swarm.listen)}:${port}`,
    dataPath: swarm.dataPath === undefined ? "" : addressOf(swarm.dataPath),
  };
}

/** Returns the address at which a node's tunnel for encrypted overlay networks ends: that of its container traffic. */
export function tunnelAddress(
  node: { privateAddress: string; publicAddress: string },
  { advertise, dataPath = advertise }: Pick<SwarmSettings, "advertise" | "dataPath">,
): string {
  return dataPath === "private" ? node.privateAddress : node.publicAddress;
}
