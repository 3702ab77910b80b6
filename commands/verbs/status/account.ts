/**
 * Detects changes made in DigitalOcean's console by comparing the account with the stack's state.
 *
 * Only `status` can detect a deleted reserved IP. The provider cannot read the IP's assignment, so `pulumi up
 * --refresh` fails before it starts the program.
 */
import { otherVpcProblem, removedTagMessage } from "../../../components/account/checks";
import { outagesOf } from "../../../components/account/outages";
import type { Problem } from "../../../components/common/problem";
import { clusterIn, type LastCluster } from "../../../components/last-state/cluster";
import { byUrn, LastState } from "../../../components/last-state/state";
import { reattachAdvice } from "../../../components/nodes/missing-volumes";
import type { Api } from "../../common/api";
import type { Cluster } from "../../pulumi/cluster";
import type { Config } from "../../pulumi/config";
import type { StateResource } from "../../pulumi/state";
import type { AccountView } from "./account-view";
import type { Finding } from "./advice";
import { REFRESH, type Surroundings } from "./drift/difference";
import { type Drift, findDrift } from "./drift/drift";
import { withWorkingToken } from "./tokens";

const NEW_IP_ADVICE =
  "Run `pulumi refresh --target '**:ReservedIp::*'`, then `pulumi up`, which creates a new reserved IP. Point your DNS records to the new address";

/** How often `status --watch` looks for drift, in ms. Each look takes several of a token's 5,000 requests an hour. */
const DRIFT_INTERVAL_MS = 60_000;

type DriftFinder = (surroundings: Surroundings) => Promise<Drift>;

/** Reads what `status` needs from Pulumi only in some cases. */
export interface PulumiReaders {
  readonly readConfig: () => Promise<Config>;
  readonly readState: () => Promise<readonly StateResource[]>;
}

/**
 * Returns a function that compares the DigitalOcean account with Pulumi's state. Without a state, the function reports
 * no problems.
 */
export function accountChecker(
  cluster: Cluster,
  firstState: readonly StateResource[],
  { readConfig, readState }: PulumiReaders,
): () => Promise<AccountView> {
  // `status --watch` calls the function repeatedly, and keeps what it has read.
  let state = firstState;
  let config: Promise<Config> | undefined;
  let last: { readonly drift: Drift; readonly time: number } | undefined;

  const recentDrift: DriftFinder = async surroundings => {
    if (last && Date.now() - last.time < DRIFT_INTERVAL_MS) return last.drift;
    const drift = await findDrift(cluster, state, async () => (state = await readState()), surroundings);
    last = { drift, time: Date.now() };
    return drift;
  };
  const inspect = (api: Api) => compareAccount(cluster, state, recentDrift, api);
  return async () =>
    state.length === 0 ? { findings: [] } : withWorkingToken(state, () => (config ??= readConfig()), inspect);
}

/**
 * Finds the droplets, block volumes, reserved IPs, firewalls and parts of the ingress that differ between the
 * DigitalOcean account and Pulumi's state.
 * @throws CommandFailed if DigitalOcean refuses a request.
 */
async function compareAccount(
  cluster: Cluster,
  resources: readonly StateResource[],
  driftIn: DriftFinder,
  api: Api,
): Promise<AccountView> {
  const state = new LastState(byUrn(resources));
  // Find the cluster in the state, and its droplets in the account.
  const [name] =
    [...state.byName<Cluster>("SwarmCluster")].find(
      ([, candidate]) => candidate.controlEndpoint === cluster.controlEndpoint,
    ) ?? [];
  if (name === undefined) return { findings: [] };

  const saved = clusterIn(state, name);
  const ids = new Set(cluster.nodes.map(({ dropletId }) => dropletId));
  const droplets = new Map(
    (await api.droplets()).filter(({ id }) => ids.has(id)).map(droplet => [droplet.id, droplet]),
  );
  const nodes = cluster.nodes.map(node => ({ ...node, droplet: droplets.get(node.dropletId ?? "") }));
  const outages = outagesOf(
    nodes,
    nodes.filter(({ role }) => role === "manager"),
  );
  // The token may belong to another account, in which all other resources would seem deleted too.
  if (droplets.size === 0) return { findings: outages, running: [] };

  // Check each droplet's VPC and block volumes.
  const [clusterVpcId] = cluster.nodes.flatMap(({ dropletId = "" }) => droplets.get(dropletId)?.vpcId ?? []);
  const nodeProblems = nodes.map(async ({ name: node, dropletId = "", droplet }): Promise<Finding[]> => {
    const problem = (what: string, todo: string) => ({ about: node, what, todo });
    if (!droplet) return [];
    if (droplet.vpcId !== clusterVpcId) return [{ about: node, ...otherVpcProblem(node) }];

    const missingVolumes = saved.savedNodes
      .get(`${name}-${node}`)
      ?.volumes.filter(({ id }) => !droplet.volumeIds.includes(id));

    return Promise.all(
      (missingVolumes ?? []).map(async ({ id, resource }) => {
        const volume = `the block volume ${resource.slice(name.length + 1)}`;
        return (await api.find(`volumes/${id}`, "volume"))
          ? {
              ...problem(`${volume} was detached from ${node}`, reattachAdvice(id, dropletId)),
              restarts: node,
            }
          : problem(`${volume} of ${node} was deleted`, `${REFRESH}, which explains how to get a new volume`);
      }),
    );
  });

  // The firewall protects only the droplets that have the cluster's tag.
  const untagged = cluster.nodes
    .filter(({ dropletId = "" }) => saved.tag && droplets.get(dropletId)?.tags.includes(saved.tag) === false)
    .map(node => node.name);
  const tagProblem = {
    about: "firewall",
    what: removedTagMessage(String(saved.tag), untagged),
    todo: REFRESH,
  };

  const deletedDroplets = nodes.flatMap(({ droplet, dropletId = "" }) => (droplet ? [] : dropletId));
  const [drift, ...others] = await Promise.all([
    driftIn({ api, deletedDroplets, sshPort: cluster.port }),
    reservedIpProblems(saved, api, droplets),
    ...nodeProblems,
  ]);
  return {
    running: nodes.filter(({ droplet }) => droplet?.status === "active").map(node => node.name),
    findings: [...outages, ...(untagged.length > 0 ? [tagProblem] : []), ...drift.problems, ...others.flat()],
    blocked: drift.blocked,
    unchecked: drift.unchecked,
  };
}

/**
 * Finds the reserved IPs that were deleted, or are no longer assigned to their droplet.
 * @param droplets - The cluster's existing droplets, by ID.
 */
async function reservedIpProblems(
  { addresses }: LastCluster,
  api: Api,
  droplets: ReadonlyMap<string, unknown>,
): Promise<Problem[]> {
  const problems = addresses.map(async ({ ip, node, dropletId = "" }): Promise<Problem[]> => {
    const reservedIp = await api.find<{ droplet: { id: number; name: string } | null }>(
      `reserved_ips/${ip}`,
      "reserved_ip",
    );
    if (!reservedIp)
      return [{ about: ip, what: `the reserved IP ${ip} of ${node} was deleted`, todo: NEW_IP_ADVICE }];
    const isStillAssigned = String(reservedIp.droplet?.id) === dropletId;
    // A deleted droplet is reported separately.
    if (isStillAssigned || !droplets.has(dropletId)) return [];

    const what = `the reserved IP ${ip} of ${node} leads to ${reservedIp.droplet?.name ?? "no droplet"}`;
    return [{ about: ip, what, todo: `${REFRESH} to assign the address back to ${node}` }];
  });
  return (await Promise.all(problems)).flat();
}
