/** Detects changes made in DigitalOcean's console by comparing the account with the stack's state. */
import { otherVpcProblem, removedTagMessage } from "../../../components/account/checks";
import { outagesOf } from "../../../components/account/outages";
import type { Problem } from "../../../components/common/problem";
import { clusterIn, type LastCluster } from "../../../components/last-state/cluster";
import { byUrn, LastState } from "../../../components/last-state/state";
import { reattachAdvice } from "../../../components/nodes/missing-volumes";
import { Api } from "../../common/api";
import { CommandFailed } from "../../common/process";
import type { Cluster } from "../../pulumi/cluster";
import type { Config } from "../../pulumi/config";
import type { StateResource } from "../../pulumi/state";
import { parseSettings, type Wanted } from "../../pulumi/wanted";

/** The problems found in the account, or the reason why the account was not checked. */
export interface AccountView {
  readonly findings: readonly Problem[];
  readonly unasked?: string;
  /** The names of the nodes whose droplets are known to be running. */
  readonly running?: readonly string[];
}

const REFRESH = "Run `pulumi up --refresh`";
const NEW_IP_ADVICE =
  "Run `pulumi refresh --target '**:ReservedIp::*'`, then `pulumi up`, which creates a new reserved IP. Point your DNS records to the new address";

/**
 * Returns an API client with the token of the DigitalOcean providers in Pulumi's state, if all of them have the same
 * token and endpoint. A cluster has a second provider for its reserved IPs.
 */
function apiWithStoredToken(state: readonly StateResource[]): Api | undefined {
  const [first, ...others] = state
    .filter(({ type }) => type === "pulumi:providers:digitalocean")
    .map(({ inputs = {} }) => {
      const config = Object.entries(inputs).map(
        ([key, value]) => [`digitalocean:${key}`, { value, secret: true }] as const,
      );
      return parseSettings(Object.fromEntries(config));
    });
  if (!first?.token) return undefined;

  const isOneAccount = others.every(
    ({ token, endpoint }) => token === first.token && endpoint === first.endpoint,
  );
  return isOneAccount ? new Api(first.token, first.endpoint) : undefined;
}

/**
 * Returns a function that compares the DigitalOcean account with Pulumi's state. The function tries the API
 * token in the state first, and then the token in the configuration. If neither works, `unasked` in its
 * result says why. Without a state, the function reports no problems.
 */
export function accountChecker(
  cluster: Cluster,
  state: readonly StateResource[],
  readConfig: () => Promise<Config>,
): () => Promise<AccountView> {
  let settings: Promise<Wanted> | undefined;
  return async () => {
    if (state.length === 0) return { findings: [] };
    // The configuration would have to be decrypted too, so it is read only if the last update's token does not work.
    const apiFromState = settings ? undefined : apiWithStoredToken(state);
    try {
      if (apiFromState) return await compareAccount(cluster, state, apiFromState);
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
    }

    try {
      const { token, endpoint } = await (settings ??= readConfig().then(parseSettings));
      if (!token)
        return { findings: [], unasked: "there is no API token in the configuration or the environment" };
      return await compareAccount(cluster, state, new Api(token, endpoint));
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
      return { findings: [], unasked: error.message };
    }
  };
}

/**
 * Finds the droplets, block volumes, firewall and reserved IPs that differ between the DigitalOcean account
 * and Pulumi's state.
 * @throws CommandFailed if DigitalOcean refuses a request.
 */
async function compareAccount(
  cluster: Cluster,
  resources: readonly StateResource[],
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
  const nodeProblems = nodes.map(async ({ name: node, dropletId = "", droplet }): Promise<Problem[]> => {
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
          ? problem(`${volume} was detached from ${node}`, reattachAdvice(id, dropletId))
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

  const others = await Promise.all([
    firewallProblems(saved, api),
    reservedIpProblems(saved, api, droplets),
    ...nodeProblems,
  ]);
  return {
    running: nodes.filter(({ droplet }) => droplet?.status === "active").map(node => node.name),
    findings: [...outages, ...(untagged.length > 0 ? [tagProblem] : []), ...others.flat()],
  };
}

/** Returns a problem if the cluster's firewall was deleted, or no longer applies to the cluster's tag. */
async function firewallProblems({ firewallId, tag }: LastCluster, api: Api): Promise<Problem[]> {
  if (firewallId === undefined || tag === undefined) return [];
  const firewall = await api.find<{ tags: readonly string[] }>(`firewalls/${firewallId}`, "firewall");
  if (firewall?.tags.includes(tag)) return [];
  const what = firewall ? `no longer applies to the tag ${tag}` : "was deleted";
  return [
    { about: "firewall", what: `the firewall ${what}, so all ports of the nodes are open`, todo: REFRESH },
  ];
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
