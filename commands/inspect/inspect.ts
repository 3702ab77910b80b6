/** Inspects the swarm and all hosts at once, without waiting long for a few hosts that hang. */
import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import { eachOf } from "../common/process";
import type { Cluster } from "../pulumi/cluster";
import { type Ssh, tooSlow } from "../remote/ssh";
import { addContainerChecks } from "./containers";
import { type HostView, inspectHost } from "./host";
import { hasLeader, viewOf, workingManagers } from "./membership";
import { type Probe, probeNetwork } from "./network";
import { failureOf, type Inspected, inspected, queryManager, querySwarm, type SwarmView } from "./swarm";

/** The number of hosts that are inspected in parallel. */
const AT_A_TIME = 24;
/**
 * Once the swarm and one host have responded, any other host gets this long. If the first host was slow too, the cause
 * may be this machine or its network, so the others get `SLOWER` times as long as that host took.
 */
const SLOW_HOST_TIMEOUT_MS = 15_000;
const SLOWER = 3;
/** A host that runs a command within this time is not overloaded. */
const LOGIN_SECONDS = 5;
/**
 * The manager's checks send requests to the services, which the hosts would measure as the services' CPU load. So those
 * checks wait for the hosts, but at most this long, because a host may be down.
 */
const WAIT_FOR_HOSTS_MS = 3000;

/** The results of inspecting a cluster's swarm and hosts. */
export interface ClusterView {
  readonly swarm: Inspected<SwarmView>;
  /** Why the control endpoint did not respond. Missing if it responded. */
  readonly controlError?: string;
  /** The inspection result of each host, keyed by node name. */
  readonly hosts: ReadonlyMap<string, Inspected<HostView>>;
  /** Which managers each node reaches, by node name. Only the nodes that do not work are probed. */
  readonly probes?: ReadonlyMap<string, Probe>;
}

interface InspectOptions {
  /** Whether the manager also requests each page, with its scripts and styles. */
  readonly checksAssets?: boolean;
}

/**
 * Inspects the swarm and every host in parallel. A host that fails, or that is much slower than the first
 * host to respond, has an error in the result.
 */
export async function inspectCluster(
  cluster: Cluster,
  access: Ssh,
  { checksAssets }: InspectOptions = {},
): Promise<ClusterView> {
  const done = new AbortController();
  const startedAt = Date.now();
  setMaxListeners(0, done.signal);
  const ssh = access.until(done.signal);
  let resolveHostsInspected!: () => void;
  const hostsInspected = new Promise<void>(resolve => (resolveHostsInspected = resolve));
  const ready = Promise.race([hostsInspected, sleep(WAIT_FOR_HOSTS_MS, undefined, { ref: false })]);
  const session = { cluster, ssh, ready, report: () => undefined };

  // Query the managers. If none responds, `swarmResponded` stays pending, so the timeout below never starts.
  const request = {
    action: "status",
    checks_assets: checksAssets,
    node_ids: nodeIdsByAddress(cluster),
  } as const;
  const { control, first: firstResponse } = querySwarm(session, request);
  const swarmResponded = firstResponse.then(result =>
    "view" in result ? undefined : new Promise(() => undefined),
  );
  const completeSwarm = firstResponse.then(async result =>
    "view" in result ? { view: await addContainerChecks(session, result.view) } : result,
  );
  // The timeout for slow hosts grows with the time that the fastest host needed.
  let resolveFirstHostMs: (ms: number) => void;
  const firstHostMs = new Promise<number>(resolve => (resolveFirstHostMs = resolve));
  const timeoutFrom = async (attemptStartedAt: number) => {
    const [ms] = await Promise.all([firstHostMs, swarmResponded]);
    const remainingMs = attemptStartedAt + Math.max(SLOW_HOST_TIMEOUT_MS, SLOWER * ms) - Date.now();
    return sleep(Math.max(remainingMs, ms), undefined, { ref: false });
  };

  const endpoint = Promise.race([
    control,
    timeoutFrom(startedAt).then(() => ({ error: "it did not respond in time" })),
  ]);
  try {
    // Inspect the hosts, and then collect the managers' results.
    const results = await eachOf(cluster.nodes, AT_A_TIME, async ({ name }) => {
      const host = await inspectUnlessOverloaded(ssh, name, timeoutFrom(Date.now()));
      if ("view" in host) resolveFirstHostMs(Date.now() - startedAt);
      return [name, host] as const;
    });
    resolveHostsInspected();
    const hosts = new Map(results);
    const failed = results.flatMap(([, host]) => ("error" in host ? host : []));
    // If no host responds, do not wait for the longer timeout of the managers' connections.
    const outage = failed.length === hosts.size ? failed.map(host => Promise.resolve(host)) : [];
    const [firstView, endpointResult] = await Promise.all([
      Promise.race([completeSwarm, ...outage]),
      Promise.race([endpoint, ...outage]),
    ]);

    let swarm = firstView;
    const betterView = await findBetterView(cluster, viewOf(firstView), hosts, manager =>
      queryManager(session, request, manager),
    );
    if (betterView) swarm = { view: await addContainerChecks(session, betterView) };

    return {
      swarm,
      hosts,
      probes: await probeNetwork(cluster, ssh, viewOf(swarm), hosts),
      ...("error" in endpointResult && { controlError: endpointResult.error }),
    };
  } finally {
    done.abort();
  }
}

/**
 * Inspects a host, and gives up at `timeout` if the host is overloaded. If a new login shows that only its engine is
 * slow, as on a manager without a leader, the inspection goes on.
 */
async function inspectUnlessOverloaded(
  ssh: Ssh,
  name: string,
  timeout: Promise<unknown>,
): Promise<Inspected<HostView>> {
  const inspection = inspected(inspectHost(ssh, name));
  const timelyResult = await Promise.race([inspection, timeout.then(() => undefined)]);
  if (timelyResult) return timelyResult;

  const overloaded = failureOf(tooSlow());
  const login = inspected(ssh.bash(name, "true\n", [], { seconds: LOGIN_SECONDS }));
  const result = await Promise.race([
    inspection,
    login.then(outcome => ("view" in outcome ? inspection : overloaded)),
  ]);
  return "view" in result ? result : overloaded;
}

/**
 * Asks the managers that have a leader, although `view` does not list them as working. Managers disagree if somebody has
 * made one of them a swarm of its own. As in a deployment, the view of the stack's swarm with the most working managers
 * counts.
 * @param view - Missing if no manager has responded, for example because an election had not ended.
 * @returns `undefined` if no manager has a better view.
 */
async function findBetterView(
  { nodes, clusterId }: Cluster,
  view: SwarmView | undefined,
  hosts: ClusterView["hosts"],
  query: (manager: string) => Promise<SwarmView>,
): Promise<SwarmView | undefined> {
  const working = view ? workingManagers(view) : [];
  const dissenters = nodes.filter(({ name, role }) => {
    const host = viewOf(hosts.get(name));
    return (
      role === "manager" && hasLeader(host) && !working.some(({ id }) => id === host?.engine?.Swarm?.NodeID)
    );
  });
  const responses = await Promise.all(dissenters.map(({ name }) => inspected(query(name))));

  const isOurs = (candidate: SwarmView) => Number(candidate.clusterId === clusterId);
  const [best] = [view, ...responses.map(viewOf)]
    .filter(candidate => candidate !== undefined)
    .sort((a, b) => isOurs(b) - isOurs(a) || workingManagers(b).length - workingManagers(a).length);
  return best === view ? undefined : best;
}

/** Returns the nodes' IDs by their public and private addresses. The overlay networks may use either address. */
function nodeIdsByAddress({ nodes }: Cluster): Record<string, string> {
  return Object.fromEntries(
    nodes.flatMap(({ nodeId, publicAddress, privateAddress }) =>
      [publicAddress, privateAddress].filter(Boolean).map(address => [address, nodeId]),
    ),
  );
}
