/**
 * Detects changes made in DigitalOcean's console by comparing the account with the stack's state.
 *
 * Only `status` can detect a deleted reserved IP. The provider cannot read the IP's assignment, so `pulumi up
 * --refresh` fails before it starts the program.
 */
import { otherVpcProblem, removedTagMessage } from "../../../components/account/checks";
import { outagesOf } from "../../../components/account/outages";
import { withNewToken } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import { clusterIn, type LastCluster } from "../../../components/last-state/cluster";
import { byUrn, LastState } from "../../../components/last-state/state";
import { reattachAdvice } from "../../../components/nodes/missing-volumes";
import { type Account, NoAccount, withAccount } from "../../account/cluster-account";
import type { Api, ApiLimits } from "../../common/api";
import { CommandFailed } from "../../common/process";
import type { Cluster } from "../../pulumi/cluster";
import type { Config } from "../../pulumi/config";
import { componentOf } from "../../pulumi/current-cluster";
import { DROPLET, type Stack, type StateResource } from "../../pulumi/state";
import type { AccountView } from "./account-view";
import type { Finding } from "./advice";
import { type DriftContext, REFRESH } from "./drift/difference";
import { type Drift, findDrift } from "./drift/drift";
import { findGrownVolumes } from "./grown-volumes";
import { checkLeftovers, type LeftoverReport } from "./leftovers";

const NEW_IP_ADVICE =
  "Run `pulumi refresh --target '**:ReservedIp::*'`, then `pulumi up`, which creates a new reserved IP. Point your DNS records to the new address";

const EXPIRED_IN_STATE: Problem = {
  about: "token",
  what: "Pulumi's state still has an API token that has expired or was revoked, so a refresh or a destroy fails",
  todo: "Deploy once, which stores the new token. Until then, a refresh needs the flag `--run-program`",
};

/** The report on the swarm waits for the account, and is needed most while DigitalOcean has an outage. */
const LIMITS: ApiLimits = { retries: 1, seconds: 12 };

/**
 * How often `status --watch` looks for drift and leftovers, in ms. Each look takes several of a token's 5,000 requests an
 * hour.
 */
const DRIFT_INTERVAL_MS = 60_000;

type DriftFinder = (context: DriftContext) => Promise<readonly [Drift, LeftoverReport]>;

/** Reads what `status` needs from Pulumi only in some cases. */
export interface PulumiReaders {
  readonly readConfig: () => Promise<Config>;
  readonly readStack: () => Promise<Stack>;
}

/**
 * Returns a function that compares the DigitalOcean account with Pulumi's state. Without a state, the function reports
 * no problems. If the account cannot be read in time, `unasked` in the result says why.
 */
export function accountChecker(
  cluster: Cluster,
  firstStack: Stack,
  readers: PulumiReaders,
): () => Promise<AccountView> {
  const tag = componentOf(cluster, firstStack.state)?.outputs?.tag as string | undefined;
  // `status --watch` calls the function repeatedly, and keeps what it has read.
  let stack = firstStack;
  let config: Promise<Config> | undefined;
  let last: { readonly found: Awaited<ReturnType<DriftFinder>>; readonly time: number } | undefined;
  const readConfig = () => (config ??= readers.readConfig());

  async function recentDrift(account: Account, context: DriftContext): ReturnType<DriftFinder> {
    if (last && Date.now() - last.time < DRIFT_INTERVAL_MS) return last.found;

    // Each check reads the state after its own requests, so the two checks cannot share a read.
    const readAgain = async () => (stack = await readers.readStack());
    const found = await Promise.all([
      findDrift(cluster, stack.state, async () => (await readAgain()).state, context),
      checkLeftovers(account, tag, stack, readAgain),
    ]);
    last = { found, time: Date.now() };
    return found;
  }

  async function inspect(account: Account): Promise<AccountView> {
    const view = await compareAccount(
      cluster,
      stack.state,
      context => recentDrift(account, context),
      account,
    );
    if (!account.hasNewToken) return view;

    const findings = view.findings.map(problem => ({ ...problem, todo: withNewToken(problem.todo) }));
    return { ...view, hasNewToken: true, findings: [...findings, EXPIRED_IN_STATE] };
  }

  return async () => {
    if (stack.state.length === 0) return { findings: [] };
    const query = { state: stack.state, tag, readConfig, limits: LIMITS };
    const view = await withAccount(query, inspect).catch(uncheckedAccount);
    return { ...view, deploying: [firstStack, stack].flatMap(dropletsOfDeployment) };
  };
}

function uncheckedAccount(error: unknown): AccountView {
  if (!(error instanceof CommandFailed)) throw error;
  if (!(error instanceof NoAccount)) return { findings: [], unasked: error.message };

  const { kind, what, todo } = error;
  return { findings: kind === "expired" ? [{ about: "token", what, todo }] : [], unasked: what };
}

/** Returns the names of the stack's droplets, including those being created, if a deployment has not ended. */
function dropletsOfDeployment({ state, pending = [] }: Stack): string[] {
  if (pending.length === 0) return [];
  return [...state, ...pending]
    .filter(({ type }) => type === DROPLET)
    .map(({ inputs, outputs }) => String(outputs?.name ?? inputs?.name));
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
  account: Account,
): Promise<AccountView> {
  const { api } = account;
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
    (await account.droplets()).filter(({ id }) => ids.has(id)).map(droplet => [droplet.id, droplet]),
  );
  const nodes = cluster.nodes.map(node => ({ ...node, droplet: droplets.get(node.dropletId ?? "") }));
  const outages = outagesOf(
    nodes,
    nodes.filter(({ role }) => role === "manager"),
    cluster.hasSwarmBackups,
  );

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
  const [[drift, { leftovers, notes, unchecked }], grown, ...others] = await Promise.all([
    driftIn({ api, deletedDroplets, sshPort: cluster.port }),
    findGrownVolumes(saved, resources, api),
    reservedIpProblems(saved, api, droplets),
    ...nodeProblems,
  ]);
  return {
    running: nodes.filter(({ droplet }) => droplet?.status === "active").map(node => node.name),
    findings: [...outages, ...(untagged.length > 0 ? [tagProblem] : []), ...drift.problems, ...others.flat()],
    blocked: drift.blocked,
    leftovers,
    notes: [...notes, ...grown.notes],
    unchecked: [...drift.unchecked, ...unchecked, ...grown.unchecked],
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
