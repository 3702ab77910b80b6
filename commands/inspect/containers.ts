/** Adds what only the other nodes know of their containers to a manager's view: see nodes-program/src/cli/containers.py. */
import { eachOf } from "../common/process";
import { Manager } from "../remote/manager";
import type { Request } from "../remote/requests";
import { type Session, untrusted } from "../remote/session";
import type { OtherNode, WrittenFiles } from "./data";
import { type Inspected, inspected, type SwarmProblem, type SwarmView } from "./swarm";

const AT_A_TIME = 24;
/** The time limit for one node, including its login. */
const SECONDS = 30;
const MAX_REPORT_LENGTH = 2 ** 20;

/**
 * Has the other nodes scan their containers, and adds the problems with their ports and files to a manager's
 * view.
 */
export async function addContainerChecks(session: Session, swarm: SwarmView): Promise<SwarmView> {
  const { otherNodes = [] } = swarm;
  if (otherNodes.length === 0) return swarm;

  const checked = await requestWithTimeout<{ violations: SwarmProblem[] } & WrittenFiles>(
    session,
    { action: "check-tasks", reports: await fetchContainerReports(session, otherNodes) },
    swarm.from,
  );
  if ("error" in checked) {
    const unchecked = [`ports and files outside volumes were not checked: ${checked.error}`];
    return { ...swarm, files: { warnings: [], unchecked } };
  }
  const { violations, files, anonymous } = checked.view;
  return { ...swarm, violations: [...swarm.violations, ...violations], files, anonymous };
}

/** Has all nodes scan their containers for files outside named volumes, as they do for `status`. */
export async function findWrittenFiles(session: Session): Promise<WrittenFiles> {
  const { otherNodes } = await Manager.request<{ otherNodes: OtherNode[] }>(session, {
    action: "nodes-to-scan",
  });
  const reports = await fetchContainerReports(session, otherNodes);
  return Manager.request(session, { action: "check-files", reports });
}

/** Returns the report of each node, by the node's ID. */
async function fetchContainerReports(
  session: Session,
  nodes: readonly OtherNode[],
): Promise<Record<string, string>> {
  const reports = await eachOf(
    nodes,
    AT_A_TIME,
    async node => [node.id, await fetchContainerReport(session, node)] as const,
  );
  return Object.fromEntries(reports);
}

/**
 * Has a node check its containers, and returns the node's report or error as JSON text. `subjects` and
 * `probes` are the manager's instructions on which files and ports to check. A worker is not trusted, so the
 * report is truncated, and only the manager parses it.
 */
async function fetchContainerReport(session: Session, { id, subjects, probes }: OtherNode): Promise<string> {
  const node = session.cluster.nodes.find(({ nodeId }) => nodeId === id);
  if (!node) return JSON.stringify({ error: "the node does not belong to this Pulumi stack" });

  const result = await requestWithTimeout<{ report: unknown }>(
    untrusted(session, node),
    { action: "containers", subjects, probes },
    node.name,
  );
  if ("error" in result) return JSON.stringify({ error: result.error.slice(0, MAX_REPORT_LENGTH) });
  return typeof result.view.report === "string" ? result.view.report.slice(0, MAX_REPORT_LENGTH) : "";
}

/** Sends a request to a host, and returns its response or the reason for its failure. */
async function requestWithTimeout<T>(
  session: Session,
  request: Request,
  host: string,
): Promise<Inspected<T>> {
  const timeout = AbortSignal.timeout(SECONDS * 1000);
  const result = await inspected(
    Manager.request<T>({ ...session, ssh: session.ssh.until(timeout) }, request, host),
  );
  return "error" in result && timeout.aborted ? { error: `it did not respond within ${SECONDS} s` } : result;
}
