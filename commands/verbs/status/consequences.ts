/** Keeps the consequences of a known cause from being reported as further problems. */
import type { UrlStatus } from "../../../components/network/url-check";
import { listingOf } from "../../inspect/membership";
import type { SwarmProblem, SwarmView } from "../../inspect/swarm";
import { type Finding, restartDocker } from "./advice";
import type { Evidence } from "./evidence";

const GATEWAY_TIMEOUT = 504;

/**
 * Returns the failures of the overlay networks that have no known cause.
 * @param causes - The problems of the nodes that have failed.
 */
export function overlayProblems(
  { cluster: { nodes }, swarm }: Evidence,
  causes: readonly Finding[],
): Finding[] {
  const hasCause = (subject: string) => causes.some(({ about }) => about === subject);

  // The managers need some seconds to notice that a node has failed. Until then, they test its paths.
  const haveAllOthersFailed = (subject: string) =>
    nodes.every(({ name }) => name === subject || hasCause(name));
  return (swarm?.overlay?.problems ?? [])
    .filter(({ about, nodeId }) => (nodeId ? !hasCause(about) : !haveAllOthersFailed(about)))
    .map(({ about, what, todo }) => ({
      kind: "overlay",
      about,
      what,
      // A restart rebuilds the networks. The subject may also be an address that belongs to no known node.
      ...(nodes.some(({ name }) => name === about) ? restartDocker(about, todo) : { todo }),
    }));
}

/** Leaves out the URLs whose service the proxy does not reach, if `problems` has a failure of the overlay networks. */
export function unexplainedUrls(
  urls: readonly UrlStatus[],
  problems: readonly Finding[],
): readonly UrlStatus[] {
  const hasOverlayFailed = problems.some(({ kind }) => kind === "overlay");
  return hasOverlayFailed ? urls.filter(({ status }) => status !== GATEWAY_TIMEOUT) : urls;
}

/** A problem that the manager has found, and that ends when a failed node is back. */
export interface Consequence {
  readonly violation: SwarmProblem;
  /** The name of the failed node. */
  readonly node: string;
  /** The services that wait for that node. */
  readonly services: readonly string[];
  /** The volume or path that the swarm misses, because the node that may have it is no longer in the swarm. */
  readonly data?: { readonly name: string; readonly isFound: boolean };
}

/**
 * Finds the services that only wait for failed nodes, and the data that is only missing because its node was removed.
 * @param failures - The problems of the nodes that have failed.
 */
export function consequencesOf(
  evidence: Evidence,
  swarm: SwarmView,
  failures: readonly Finding[],
): Consequence[] {
  const failedNodes = evidence.cluster.nodes.filter(({ name }) =>
    failures.some(({ about }) => about === name),
  );
  const removedNodes = failedNodes.filter(node => !listingOf(node, swarm)).map(({ name }) => name);
  const strandedData = swarm.data.missed.flatMap(({ name, services }) => {
    const holder = holderOf(evidence, removedNodes, name);
    return holder ? { node: holder.node, services, data: { name, isFound: holder.isFound } } : [];
  });

  return swarm.violations.flatMap((violation): Consequence[] => {
    const { rule, about, awaitedNodes = [] } = violation;
    const stranded = strandedData.find(({ data, services }) =>
      rule === "data" ? data.name === about : rule === "running" && services.includes(about),
    );
    if (stranded) return [{ violation, ...stranded }];

    const awaited = awaitedNodes.map(id => failedNodes.find(({ nodeId }) => nodeId === id));
    return awaited[0] && awaited.every(Boolean)
      ? [{ violation, node: awaited[0].name, services: [about] }]
      : [];
  });
}

/** Returns the one of `nodes` whose host has a volume, or else one whose host may have that volume or path. */
function holderOf(
  evidence: Evidence,
  nodes: readonly string[],
  name: string,
): { node: string; isFound: boolean } | undefined {
  const found = nodes.find(node => evidence.host(node)?.inventory.volumes.includes(name));
  if (found) return { node: found, isFound: true };

  // A host lists neither its paths, nor the template from which a volume has its name.
  const isListable = !name.startsWith("/") && !name.includes("{{");
  const possible = nodes.find(node => {
    const host = evidence.host(node);
    return host && !(isListable && host.hasListedVolumes);
  });
  return possible === undefined ? undefined : { node: possible, isFound: false };
}

/** Adds the waiting services and the stranded data to the problem of a failed node. */
export function withConsequences(failure: Finding, consequences: readonly Consequence[]): Finding {
  const ofNode = consequences.filter(({ node }) => node === failure.about);
  const unique = (names: readonly string[]) => [...new Set(names)];
  const dataNames = (isFound: boolean) =>
    unique(ofNode.flatMap(({ data }) => (data?.isFound === isFound ? data.name : []))).join(", ");
  const services = unique(ofNode.flatMap(consequence => consequence.services));

  const sentences = [
    failure.what,
    dataNames(true) && `Its host still has ${dataNames(true)}`,
    dataNames(false) && `Its host may still have ${dataNames(false)}`,
    services.length > 0 &&
      `${services.length === 1 ? "The service" : "The services"} ${services.join(", ")} cannot run without that node`,
  ];
  return { ...failure, what: sentences.filter(Boolean).join(". ") };
}
