/** Inspects the swarm and all hosts at once, without waiting long for a few hosts that hang. */
import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import { eachOf } from "../common/process";
import type { Cluster } from "../pulumi/cluster";
import { type Ssh, TOO_SLOW } from "../remote/ssh";
import { addContainerChecks } from "./containers";
import { type HostView, inspectHost } from "./host";
import { type Inspected, inspected, querySwarm, type SwarmView } from "./swarm";

/** The number of hosts that are inspected in parallel. */
const AT_A_TIME = 24;
/**
 * Once the swarm and one host have responded, any other host gets this long. If the first host was slow too, the cause
 * may be this machine or its network, so the others get `SLOWER` times as long as that host took.
 */
const SLOW_HOST_TIMEOUT_MS = 15_000;
const SLOWER = 3;

/** The results of inspecting a cluster's swarm and hosts. */
export interface ClusterView {
  readonly swarm: Inspected<SwarmView>;
  /** Why the control endpoint did not respond. Missing if it responded. */
  readonly controlError?: string;
  /** The inspection result of each host, keyed by node name. */
  readonly hosts: ReadonlyMap<string, Inspected<HostView>>;
}

interface InspectOptions {
  /** Whether the manager also requests each page, with its scripts and styles. */
  readonly checksAssets?: boolean;
  /** Gets the state of the swarm as soon as it is known. */
  readonly onSwarm?: (swarm: SwarmView) => void;
}

/**
 * Inspects the swarm and every host in parallel. A host that fails, or that is much slower than the first
 * host to respond, has an error in the result.
 */
export async function inspectCluster(
  cluster: Cluster,
  access: Ssh,
  { checksAssets, onSwarm }: InspectOptions = {},
): Promise<ClusterView> {
  const done = new AbortController();
  const startedAt = Date.now();
  setMaxListeners(0, done.signal);
  const ssh = access.until(done.signal);
  // Query the managers. If none responds, `swarmResponded` stays pending, so the timeout below never starts.
  const { control, first: firstResponse } = querySwarm(cluster, ssh, {
    action: "status",
    checks_assets: checksAssets,
    node_ids: nodeIdsByAddress(cluster),
  });
  const swarmResponded = firstResponse.then(result =>
    "view" in result ? onSwarm?.(result.view) : new Promise(() => undefined),
  );
  const session = { cluster, ssh, report: () => undefined };
  const completeSwarm = firstResponse.then(async result =>
    "view" in result ? { view: await addContainerChecks(session, result.view) } : result,
  );
  // The timeout for slow hosts grows with the time that the fastest host needed.
  let resolveFirstHostMs: (ms: number) => void;
  const firstHostMs = new Promise<number>(resolve => (resolveFirstHostMs = resolve));
  const errorAfterTimeout = async (attemptStartedAt: number, error: string) => {
    const [ms] = await Promise.all([firstHostMs, swarmResponded]);
    const remainingMs = attemptStartedAt + Math.max(SLOW_HOST_TIMEOUT_MS, SLOWER * ms) - Date.now();
    return sleep(Math.max(remainingMs, ms), { error }, { ref: false });
  };

  const endpoint = Promise.race([control, errorAfterTimeout(startedAt, "it did not respond in time")]);
  try {
    // Inspect the hosts, and then collect the managers' results.
    const hosts = await eachOf(cluster.nodes, AT_A_TIME, async ({ name }) => {
      const host = await Promise.race([
        inspected(inspectHost(ssh, name)),
        errorAfterTimeout(Date.now(), TOO_SLOW),
      ]);
      if ("view" in host) resolveFirstHostMs(Date.now() - startedAt);
      return [name, host] as const;
    });
    const failed = hosts.flatMap(([, host]) => ("error" in host ? host : []));
    // If no host responds, do not wait for the longer timeout of the managers' connections.
    const outage = failed.length === hosts.length ? failed.map(host => Promise.resolve(host)) : [];
    const [swarm, endpointResult] = await Promise.all([
      Promise.race([completeSwarm, ...outage]),
      Promise.race([endpoint, ...outage]),
    ]);
    return {
      swarm,
      hosts: new Map(hosts),
      ...("error" in endpointResult && { controlError: endpointResult.error }),
    };
  } finally {
    done.abort();
  }
}

/** Returns the nodes' IDs by their public and private addresses. The overlay networks may use either address. */
function nodeIdsByAddress({ nodes }: Cluster): Record<string, string> {
  return Object.fromEntries(
    nodes.flatMap(({ nodeId, publicAddress, privateAddress }) =>
      [publicAddress, privateAddress].filter(Boolean).map(address => [address, nodeId]),
    ),
  );
}
