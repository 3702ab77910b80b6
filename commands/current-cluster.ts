/**
 * Completes a cluster from the stack's state. A failed `pulumi up` leaves the stack's outputs outdated: they may list a
 * droplet that was replaced, and lack its successor.
 */
import { byUrn, LastState } from "../components/last-state/read";
import { stacksIn } from "../components/last-state/stacks";
import type { NodeOutput } from "../components/nodes/node";
import { type Cluster, readCluster } from "./cluster";
import { readOutputs, type Source } from "./outputs";
import { DROPLET, readOutputsOf, readState, type StateResource } from "./state";

/** Reads the cluster and the stack's state. With `--outputs` there is no state, so the cluster is that of the outputs. */
export async function currentCluster(
  source: Source,
  outputs = readOutputs(source),
): Promise<{ cluster: Cluster; state: readonly StateResource[] }> {
  const resources = source.outputs === undefined ? readState(source) : Promise.resolve([]);
  // If both fail, always report the error about the outputs.
  await Promise.allSettled([outputs, resources]);
  const [exported, state] = [await outputs, await resources];
  // A stack has no outputs until its first `pulumi up` succeeds, which may wait for data that a command must restore.
  const [only, ...others] = state.filter(
    resource => resource.type.endsWith(":SwarmCluster") && resource.outputs?.managers,
  );
  const isUnfinished = only && others.length === 0 && Object.keys(exported).length === 0;
  const cluster = readCluster(isUnfinished ? await readOutputsOf(source, only) : exported);
  return { cluster: withUnlisted(upToDate(cluster, state), state), state };
}

/** Returns the cluster with the outputs of its `SwarmCluster`, which Pulumi saves even if a deployment fails afterwards. */
export function upToDate(cluster: Cluster, state: readonly StateResource[]): Cluster {
  const component = componentOf(cluster, state);
  const { managers, workers, clusterId } = component?.outputs ?? {};
  if (!Array.isArray(managers) || !Array.isArray(workers) || typeof clusterId !== "string") return cluster;
  const own = state.filter(({ deletedWith }) => deletedWith === component?.urn);
  const stacks = stacksIn(new LastState(byUrn(own))).map(({ name }) => name);
  return { ...cluster, clusterId, stacks, nodes: [managers, workers].flat() as NodeOutput[] };
}

function componentOf(
  { controlEndpoint }: Cluster,
  state: readonly StateResource[],
): StateResource | undefined {
  return state.find(
    ({ type, outputs }) => type.endsWith(":SwarmCluster") && outputs?.controlEndpoint === controlEndpoint,
  );
}

/**
 * Returns the cluster with `unlisted` set to the droplets that are in the state but not in the outputs. Such a droplet is
 * named after its node, or after its hostname if another droplet has taken that name.
 */
export function withUnlisted(cluster: Cluster, state: readonly StateResource[]): Cluster {
  const parents = new Map(state.map(({ urn, parent }) => [urn, parent]));
  const droplets = state.filter(({ type }) => type === DROPLET);
  const isListed = ({ id }: StateResource) => cluster.nodes.some(({ dropletId }) => dropletId === id);
  const own = parents.get(droplets.find(isListed)?.parent ?? "") ?? componentOf(cluster, state)?.urn;
  if (own === undefined) return cluster;
  const nameIn = (urn = "") =>
    urn.slice(urn.lastIndexOf("::") + 2 + (own.split("::").at(-1) ?? "").length + 1);
  const unlisted = droplets
    .filter(droplet => !isListed(droplet) && parents.get(droplet.parent ?? "") === own)
    .map(({ urn, id, parent, delete: isReplaced, outputs = {} }): NodeOutput => {
      const key = state.find(resource => resource.parent === parent && resource.type.endsWith(":PrivateKey"));
      const [name, hostname, pool] = [nameIn(urn), String(outputs.name), nameIn(parent)];
      return {
        name: cluster.nodes.some(node => node.name === name) || isReplaced ? hostname : name,
        hostname,
        role: pool === "manager" ? "manager" : "worker",
        pool,
        nodeId: "",
        dropletId: id,
        publicAddress: String(outputs.ipv4Address),
        privateAddress: String(outputs.ipv4AddressPrivate),
        sshHostKey: (key?.outputs?.publicKeyOpenssh as string | undefined)?.trim(),
      };
    });
  return { ...cluster, unlisted };
}
