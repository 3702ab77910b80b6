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
import { withMemoryCause } from "./memory";

/** Returns the problems that the manager has found, except unavailable nodes. */
export function failedCheckProblems(
  violations: readonly SwarmProblem[],
  inspection: ClusterView,
  now: Date,
): Problem[] {
  return violations.filter(({ nodeId }) => !nodeId).map(problem => withMemoryCause(problem, inspection, now));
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
