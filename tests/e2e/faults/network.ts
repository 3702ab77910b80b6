import type { OutputNode, World } from "../runner/world";
import { type Heal, must } from "./fault";

/** The packets that are dropped, as nftables matches them: those that arrive at a node, and those that leave it. */
export interface Dropped {
  readonly arriving?: readonly string[];
  readonly leaving?: readonly string[];
}

const PORTS = "{ 2377, 4789, 7946 }";
const SWARM = ["tcp", "udp"].flatMap(protocol =>
  ["dport", "sport"].map(end => `${protocol} ${end} ${PORTS}`),
);
const VXLAN = ["udp dport 4789"];
const LOSS = ["iifname eth1 numgen random mod 100 < 20"];

/** The node and the other nodes cannot reach each other. SSH and its services stay reachable. */
export const CUT_OFF: Dropped = { arriving: SWARM, leaving: SWARM };
/** The other nodes cannot dial the node's manager port, but it can dial theirs. */
export const DEAF: Dropped = { arriving: ["tcp dport 2377"] };
/** The node cannot dial a manager, but keeps the connections that it has. */
export const NO_NEW_CONNECTIONS: Dropped = { leaving: ["tcp dport 2377 tcp flags & (syn | ack) == syn"] };
/** The node neither sends nor receives the traffic of overlay networks. */
export const NO_OVERLAY: Dropped = { arriving: VXLAN, leaving: VXLAN };
/** One packet in five that comes from the VPC is lost. */
export const LOSSY: Dropped = { arriving: LOSS };

/** Drops packets in a droplet, before its own firewall and the cloud firewall see them. */
export async function drop(world: World, node: OutputNode, dropped: Dropped): Promise<Heal> {
  const chain = (hook: string, lines: readonly string[] = []) =>
    `  chain ${hook} {\n    type filter hook ${hook} priority -350\n${lines.map(line => `    ${line} drop\n`).join("")}  }`;
  const table = `table inet fault {\n${chain("prerouting", dropped.arriving)}\n${chain("output", dropped.leaving)}\n}`;
  await must(world, node, `nft -f - <<'END'\n${table}\nEND`);
  return () => must(world, node, "nft delete table inet fault");
}
