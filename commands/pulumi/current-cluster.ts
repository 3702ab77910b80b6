/**
 * Completes a cluster from the stack's state. A failed `pulumi up` leaves the stack's outputs outdated: they may list a
 * droplet that was replaced, and lack its successor.
 */
import { valuesIn } from "../../components/last-state/commands";
import { formatIn, STATE_FORMAT } from "../../components/last-state/format";
import type { NodeOutput } from "../../components/nodes/node";
import { CommandFailed } from "../common/process";
import type { Source } from "./cli";
import { type Cluster, readCluster } from "./cluster";
import { DROPLET, readStack, type Stack, type StateResource } from "./state";

const isCluster = ({ type }: StateResource): boolean => type.endsWith(":SwarmCluster");

export async function currentCluster(source: Source): Promise<Cluster> {
  return clusterOf(await readStack(source));
}

/** Reads the cluster for a command that changes its services or data. */
export async function clusterToChange(source: Source): Promise<Cluster> {
  const stack = await readStack(source);
  refuseNewerFormat(stack);
  return clusterOf(stack);
}

/**
 * Checks that this version of the package supports the format of the Pulumi stack's state.
 * @throws CommandFailed if a newer version has written a later format.
 */
export function refuseNewerFormat({ outputs, state }: Stack): void {
  const format = formatIn([outputs, ...state.filter(isCluster).map(cluster => cluster.outputs ?? {})]);
  if (format > STATE_FORMAT)
    throw new CommandFailed(
      `a newer version of digitalocean-swarm has changed this cluster: its state has format ${format}, and this command supports only format ${STATE_FORMAT}. Nothing was changed. Update this command, or run the project's copy: node_modules/.bin/digitalocean-swarm`,
    );
}

/**
 * Reads the cluster from a Pulumi stack's outputs, and updates its nodes from the state.
 * @throws CommandFailed if the stack has no cluster.
 */
export function clusterOf({ outputs, state }: Stack): Cluster {
  // A stack has no outputs until its first `pulumi up` succeeds, which may wait for data that a command must restore.
  const componentOutputs = state
    .filter(isCluster)
    .flatMap(cluster => (cluster.outputs?.managers ? cluster.outputs : []));
  const hasOutputs = Object.keys(outputs).length > 0;
  if (!hasOutputs && componentOutputs.length === 0)
    throw new CommandFailed(
      'this Pulumi stack has no cluster yet: deploy to create the cluster. If the cluster exists already, check `pulumi stack ls` and `pulumi whoami --verbose` first, or see "The state is lost" in docs/recovery.md',
    );

  const cluster = withUnlistedDroplets(
    withCurrentNodes(readCluster(hasOutputs ? outputs : { componentOutputs }), state),
    state,
  );
  return state.some(resource => schedulesBackups(resource, cluster))
    ? { ...cluster, hasSwarmBackups: true }
    : cluster;
}

/** Returns whether a resource is a Command that has turned on the backups of a cluster's swarm. */
function schedulesBackups({ urn, outputs }: StateResource, { clusterId }: Cluster): boolean {
  if (!/:Swarm\$command:remote:Command::.*-backup$/.test(urn)) return false;

  const { wanted, settings } = valuesIn(outputs?.stdin);
  return wanted === "on" && valuesIn(settings).cluster === clusterId;
}

/** Returns the cluster with the outputs of its `SwarmCluster`, which Pulumi saves even if a deployment fails afterwards. */
function withCurrentNodes(cluster: Cluster, state: readonly StateResource[]): Cluster {
  const component = componentOf(cluster, state);
  const { managers, workers, clusterId, workerToken, managerToken } = component?.outputs ?? {};
  if (!Array.isArray(managers) || !Array.isArray(workers) || typeof clusterId !== "string") return cluster;

  const hasTokens = typeof workerToken === "string" && typeof managerToken === "string";
  const joinTokens = hasTokens ? { worker: workerToken, manager: managerToken } : cluster.joinTokens;
  return { ...cluster, clusterId, joinTokens, nodes: [managers, workers].flat() as NodeOutput[] };
}

/** Returns the `SwarmCluster` resource of a cluster. */
export function componentOf(
  { controlEndpoint }: Cluster,
  state: readonly StateResource[],
): StateResource | undefined {
  return state.find(resource => isCluster(resource) && resource.outputs?.controlEndpoint === controlEndpoint);
}

/**
 * Returns the cluster with `unlisted` set to the droplets that are in the state but not in the outputs. Such a droplet is
 * named after its node, or after its hostname if another droplet has taken that name.
 */
export function withUnlistedDroplets(cluster: Cluster, state: readonly StateResource[]): Cluster {
  const parents = new Map(state.map(({ urn, parent }) => [urn, parent]));
  const droplets = state.filter(({ type }) => type === DROPLET);
  const isListed = ({ id }: StateResource) => cluster.nodes.some(({ dropletId }) => dropletId === id);
  // A droplet's parent is its pool, and the pool's parent is the cluster.
  const clusterUrn = parents.get(droplets.find(isListed)?.parent ?? "") ?? componentOf(cluster, state)?.urn;
  if (clusterUrn === undefined) return cluster;

  // Turns a URN that ends in `::CLUSTER-web-1` into `web-1`.
  const nameWithoutCluster = (urn = "") =>
    urn.slice(urn.lastIndexOf("::") + 2 + (clusterUrn.split("::").at(-1) ?? "").length + 1);
  const unlisted = droplets
    .filter(droplet => !isListed(droplet) && parents.get(droplet.parent ?? "") === clusterUrn)
    .map(({ urn, id, parent, delete: isReplaced, outputs = {} }): NodeOutput => {
      const name = nameWithoutCluster(urn);
      const hostname = String(outputs.name);
      const pool = nameWithoutCluster(parent);

      return {
        name: cluster.nodes.some(node => node.name === name) || isReplaced ? hostname : name,
        hostname,
        role: pool === "manager" ? "manager" : "worker",
        pool,
        nodeId: "",
        dropletId: id,
        publicAddress: (outputs.ipv4Address as string | undefined) ?? "",
        privateAddress: (outputs.ipv4AddressPrivate as string | undefined) ?? "",
        sshHostKey: hostKeyOf(parent, state),
      };
    });
  return { ...cluster, unlisted };
}

/** A rename moves a pool's key to the new pool. A droplet that is replaced in the same edit stays in the former pool. */
function hostKeyOf(poolUrn: string | undefined, state: readonly StateResource[]): string | undefined {
  const key = state.find(({ parent, type }) => parent === poolUrn && type.endsWith(":PrivateKey"));
  const pool = state.find(({ urn }) => urn === poolUrn);
  return ((key?.outputs?.publicKeyOpenssh ?? pool?.outputs?.hostKey) as string | undefined)?.trim();
}
