/** Finds the reasons why a leftover must not be deleted yet. */
import { type Leftover, type LeftoverDroplet, swarmNodeOf } from "../../account/leftovers";
import { CommandFailed } from "../../common/process";
import type { EngineNode } from "../../inspect/engine-objects";
import { inspectSwarm } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import { clusterOf } from "../../pulumi/current-cluster";
import { clusterTags, type Stack } from "../../pulumi/state";
import { Ssh } from "../../remote/ssh";

export type Obstacle =
  | { readonly kind: "inSwarm" }
  | { readonly kind: "swarmUnasked"; readonly reason: string }
  | { readonly kind: "onlyProtection" };

type Members = { readonly cluster: Cluster; readonly nodes: readonly EngineNode[] } | undefined;

/** The Command that forms a swarm is named `CLUSTER-bootstrap`, or `CLUSTER-bootstrap-gN` in generation N. */
const BOOTSTRAP = /:Swarm\$command:remote:Command::.*-bootstrap(-g\d+)?$/;

/** Returns a function that finds a leftover's obstacle. That function asks each swarm at most once. */
export function obstacleFinder(stack: Stack): (leftover: Leftover) => Promise<Obstacle | undefined> {
  const swarms = new Map<string, Promise<Members>>();

  async function ofDroplet(droplet: LeftoverDroplet): Promise<Obstacle | undefined> {
    const request = swarms.get(droplet.tag) ?? askSwarm(stack, droplet.tag);
    swarms.set(droplet.tag, request);
    try {
      const members = await request;
      return members && swarmNodeOf(droplet, members.cluster, members.nodes)
        ? { kind: "inSwarm" }
        : undefined;
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
      return { kind: "swarmUnasked", reason: error.message };
    }
  }

  return async leftover => {
    if (leftover.kind === "droplet") return ofDroplet(leftover);
    return leftover.isOnlyProtection ? { kind: "onlyProtection" } : undefined;
  };
}

/**
 * Lists the nodes of the cluster with this tag, or returns `undefined` if no swarm has been formed.
 * @throws CommandFailed if the swarm cannot be asked.
 */
async function askSwarm(stack: Stack, tag: string): Promise<Members> {
  const { state, pending = [] } = stack;
  const outputs = state.find(
    resource => resource.type.endsWith(":SwarmCluster") && resource.outputs?.tag === tag,
  )?.outputs;
  if (!outputs && ![...state, ...pending].some(({ urn }) => BOOTSTRAP.test(urn))) return undefined;

  const isOnlyCluster = clusterTags(state).length === 1;
  if (!outputs && !(isOnlyCluster && Object.keys(stack.outputs).length > 0))
    throw new CommandFailed("the cluster's first deployment has not finished");

  const cluster = clusterOf(isOnlyCluster ? stack : { outputs: outputs ?? {}, state });
  const { nodes } = await Ssh.within(cluster, ssh => inspectSwarm(cluster, ssh, "services"));
  return { cluster, nodes };
}
