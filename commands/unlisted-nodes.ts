/**
 * Finds droplets that are in the stack's state but not in its outputs. For example, if `pulumi up` fails while replacing a
 * node, the state has both the old and the new droplet, but the outputs list only one of them.
 */
import type { NodeOutput } from "../components/nodes/node";
import type { Cluster } from "./cluster";
import { DROPLET, type StateResource } from "./state";

/**
 * Returns the cluster with `unlisted` set to the droplets that are in the state but not in the outputs. Such a droplet is
 * named after its node, or after its hostname if a node in the outputs already has that name.
 */
export function withUnlisted(cluster: Cluster, state: readonly StateResource[]): Cluster {
  const parents = new Map(state.map(({ urn, parent }) => [urn, parent]));
  const droplets = state.filter(({ type }) => type === DROPLET);
  const isListed = ({ id }: StateResource) => cluster.nodes.some(({ dropletId }) => dropletId === id);
  const own = parents.get(droplets.find(isListed)?.parent ?? "");
  if (own === undefined) return cluster;
  const nameIn = (urn = "") =>
    urn.slice(urn.lastIndexOf("::") + 2 + (own.split("::").at(-1) ?? "").length + 1);
  const unlisted = droplets
    .filter(droplet => !isListed(droplet) && parents.get(droplet.parent ?? "") === own)
    .map(({ urn, id, parent, outputs = {} }): NodeOutput => {
      const key = state.find(resource => resource.parent === parent && resource.type.endsWith(":PrivateKey"));
      const [name, hostname, pool] = [nameIn(urn), String(outputs.name), nameIn(parent)];
      return {
        name: cluster.nodes.some(node => node.name === name) ? hostname : name,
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
