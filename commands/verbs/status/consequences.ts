/** Keeps the consequences of a known cause from being reported as further problems. */
import type { Problem } from "../../../components/common/problem";
import type { SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";

/**
 * Returns the failures of the overlay networks that have no known cause.
 * @param causes - The problems of the nodes that have failed.
 */
export function overlayProblems(
  { nodes }: Cluster,
  { overlay }: SwarmView,
  causes: readonly Problem[],
): Problem[] {
  const hasCause = (subject: string) => causes.some(({ about }) => about === subject);

  // The managers need some seconds to notice that a node has failed. Until then, they test its paths.
  const haveAllOthersFailed = (subject: string) =>
    nodes.every(({ name }) => name === subject || hasCause(name));
  return (overlay?.problems ?? [])
    .filter(({ about, nodeId }) => (nodeId ? !hasCause(about) : !haveAllOthersFailed(about)))
    .map(({ about, what, todo }) => ({ about, what, todo }));
}

/**
 * Merges the problem of each service that only waits for failed nodes into the problem of the first of those nodes.
 * @param causes - The members of `problems` that may describe a failed node.
 */
export function withConsequences(
  problems: readonly Problem[],
  { nodes }: Cluster,
  { violations }: SwarmView,
  causes: readonly Problem[],
): Problem[] {
  const causeOf = (id: string) => {
    const name = nodes.find(({ nodeId }) => nodeId === id)?.name;
    return causes.find(({ about }) => about === name);
  };
  const waiting = violations.flatMap(({ about, what, awaitedNodes = [] }) => {
    const nodeCauses = awaitedNodes.map(causeOf);
    return nodeCauses[0] && nodeCauses.every(Boolean) ? { service: about, what, cause: nodeCauses[0] } : [];
  });

  return problems
    .filter(problem => !waiting.some(({ what }) => problem.what.startsWith(what)))
    .map(problem => {
      const services = waiting.filter(({ cause }) => cause === problem).map(({ service }) => service);
      if (services.length === 0) return problem;

      const subject = services.length === 1 ? "The service" : "The services";
      return {
        ...problem,
        what: `${problem.what}. ${subject} ${services.join(", ")} cannot run without that node`,
      };
    });
}
