/** Probes the connections from the nodes that do not work to the managers. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { eachOf } from "../common/process";
import type { Cluster } from "../pulumi/cluster";
import type { Ssh } from "../remote/ssh";
import type { HostView } from "./host";
import { faultOf, runsAsManager, viewOf, workingManagers } from "./membership";
import { type Inspected, inspected, type SwarmView } from "./swarm";

/** Prints each of its arguments that the host reaches. */
const SCRIPT = `${readFileSync(path.join(__dirname, "../../nodes-program/src/shared/reach.sh"), "utf8")}
for address; do { reaches "$address" </dev/null && echo "$address"; } & done
wait
`;
const SECONDS = 30;
const AT_A_TIME = 24;

/** A manager's swarm port. */
export interface Target {
  readonly name: string;
  /** `ip:port`. */
  readonly address: string;
}

/** Which of the other managers a node can connect to without losing packets. */
export interface Probe {
  readonly reached: readonly Target[];
  readonly unreached: readonly Target[];
}

type Hosts = ReadonlyMap<string, Inspected<HostView>>;

/**
 * Probes the nodes that are not working members, and the nodes that the overlay networks do not reach. A node whose
 * probe could not run is missing from the result.
 */
export async function probeNetwork(
  cluster: Cluster,
  ssh: Ssh,
  swarm: SwarmView | undefined,
  hosts: Hosts,
): Promise<ReadonlyMap<string, Probe>> {
  const managers = swarm ? listedTargets(cluster, swarm) : runningTargets(hosts);
  const suspects = cluster.nodes.filter(node => {
    const host = viewOf(hosts.get(node.name));
    if (!host) return false;
    // Without a leader, only the paths between the managers matter.
    if (!swarm) return runsAsManager(host);
    return faultOf(node, swarm, host) ?? swarm.overlay?.problems.some(({ about }) => about === node.name);
  });

  const probes = await eachOf(suspects, AT_A_TIME, async node => {
    const targets = managers.filter(({ name }) => name !== node.name);
    if (targets.length === 0) return [];

    const addresses = targets.map(({ address }) => address);
    const result = viewOf(await inspected(ssh.bash(node.name, SCRIPT, addresses, { seconds: SECONDS })));
    if (result?.code !== 0) return [];

    const isReached = (address: string) => result.stdout.trim().split("\n").includes(address);
    const probe = {
      reached: targets.filter(({ address }) => isReached(address)),
      unreached: targets.filter(({ address }) => !isReached(address)),
    };
    return [[node.name, probe] as const];
  });
  return new Map(probes.flat());
}

function listedTargets({ nodes }: Cluster, swarm: SwarmView): Target[] {
  return workingManagers(swarm).map(({ id, name, hostname, address }) => ({
    name: nodes.find(node => node.nodeId === id || node.hostname === hostname)?.name ?? (name || hostname),
    address,
  }));
}

/** Returns the hosts whose engine runs as a manager, each with the address that its engine reports. */
function runningTargets(hosts: Hosts): Target[] {
  return [...hosts].flatMap(([name, result]) => {
    const host = viewOf(result);
    const { NodeID, RemoteManagers } = host?.engine?.Swarm ?? {};
    const address = RemoteManagers?.find(manager => manager.NodeID === NodeID)?.Addr;
    return runsAsManager(host) && address ? { name, address } : [];
  });
}
