/** Finds problems with the services of a swarm. */
import type { Problem } from "../../../components/common/problem";
import { stacksIn } from "../../../components/last-state/commands";
import { byUrn, LastState } from "../../../components/last-state/state";
import { stackOf } from "../../inspect/facts";
import type { ClusterView } from "../../inspect/inspect";
import type { SwarmProblem, SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import { clusterOf, componentOf } from "../../pulumi/current-cluster";
import type { Stack } from "../../pulumi/state";

const MEMORY_ADVICE = "Raise the service's memory limit or the node's `size`, or look for a leak";

/**
 * Returns the problems that the manager has found, except unavailable nodes. If a failed container ran out of
 * memory, adds that cause.
 */
export function failedCheckProblems(violations: readonly SwarmProblem[], { hosts }: ClusterView): Problem[] {
  return violations
    .filter(({ nodeId }) => !nodeId)
    .map(({ about, what, todo, containers = [] }) => {
      const [node] =
        [...hosts].find(
          ([, host]) => "view" in host && host.view.outOfMemory.some(id => containers.includes(id)),
        ) ?? [];
      if (node === undefined) return { about, what, todo };

      return {
        about,
        what: `${what}. A container ran out of memory on ${node}`,
        todo: `${MEMORY_ADVICE}. ${todo}`,
      };
    });
}

/** Finds the running tasks that have lost a process, such as a worker of gunicorn, for lack of memory. */
export function killedProcessProblems({ services, tasks }: SwarmView, { hosts }: ClusterView): Problem[] {
  return [...hosts].flatMap(([node, host]) => {
    const containers = "view" in host ? host.view.outOfMemory : [];
    const affected = tasks
      .filter(({ Status }) => Status.State === "running")
      .filter(({ Status }) => containers.includes(Status.ContainerStatus?.ContainerID ?? ""));

    return services
      .filter(({ ID }) => affected.some(({ ServiceID }) => ServiceID === ID))
      .map(({ Spec: { Name } }) => ({
        about: Name,
        what: `the service ${Name} runs, but one of its processes ran out of memory on ${node} and was killed`,
        todo: `${MEMORY_ADVICE}. \`digitalocean-swarm restart ${Name}\` replaces its tasks, which clears this problem`,
      }));
  });
}

/** Reads the cluster from a Pulumi stack, and adds the Docker stacks that are deployed to it. */
export function clusterWithStacks(stack: Stack): Cluster {
  const cluster = clusterOf(stack);
  const component = componentOf(cluster, stack.state);
  // A Docker stack's resources refer to their cluster through Pulumi's `deletedWith` option.
  const clusterResources = stack.state.filter(
    ({ deletedWith }) => component && deletedWith === component.urn,
  );
  const stacks = stacksIn(new LastState(byUrn(clusterResources)));

  const outputs = new LastState(byUrn(stack.state)).byName<{ sampleKeys: string[] }>("SwarmStack");
  const sampleKeys = stacks.flatMap(({ name, namePrefix }) =>
    (outputs.get(namePrefix)?.sampleKeys ?? []).map(warning => `stack ${name}: ${warning}`),
  );
  return { ...cluster, stacks: stacks.map(({ name }) => name), sampleKeys };
}

/** Finds the stacks that Pulumi's state has and the swarm lacks. */
export function missingStackProblems(
  { stacks = [] }: Cluster,
  { services, violations }: SwarmView,
): Problem[] {
  const isAlreadyReported = (stack: string) => violations.some(({ about }) => about === stack);
  const hasService = (stack: string) => services.some(service => stackOf(service) === stack);

  return stacks
    .filter(stack => !isAlreadyReported(stack) && !hasService(stack))
    .map(stack => ({
      about: stack,
      what: `the stack ${stack} is in Pulumi's state, but has no service in the swarm`,
      todo: `Deploy again, which starts the stack or names the data that the stack is waiting for. If that changes nothing, change \`${stack === "ingress" ? "" : "stacks."}${stack}.redeploy\``,
    }));
}
