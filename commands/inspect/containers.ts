/** Adds what only the other nodes know of their containers to a manager's view: see components/scripts/cli/containers.py. */
import { eachOf } from "../common/process";
import { Manager } from "../remote/manager";
import type { Request } from "../remote/requests";
import { type Session, untrusted } from "../remote/session";
import type { FilesView, OtherNode } from "./data";
import { type Inspected, inspected, type SwarmView, type SwarmProblem } from "./swarm";

const AT_A_TIME = 24;
/** The time limit for one node, including its login. */
const SECONDS = 30;
const LONGEST_REPORT = 2 ** 20;

export async function withOtherNodes(session: Session, swarm: SwarmView): Promise<SwarmView> {
  const { otherNodes = [] } = swarm;
  if (otherNodes.length === 0) return swarm;

  const reports = await eachOf(
    otherNodes,
    AT_A_TIME,
    async node => [node.id, await reportOf(session, node)] as const,
  );
  const checked = await inTime<{ violations: SwarmProblem[]; files: FilesView }>(
    session,
    { action: "check-tasks", reports: Object.fromEntries(reports) },
    swarm.from,
  );
  if ("error" in checked) {
    const unchecked = [`ports and files outside volumes were not checked: ${checked.error}`];
    return { ...swarm, files: { warnings: [], unchecked } };
  }
  const { violations, files } = checked.view;
  return { ...swarm, violations: [...swarm.violations, ...violations], files };
}

/** Returns a message of components/scripts/nodes/messages.py. A worker is not trusted, so only the manager reads it. */
async function reportOf(session: Session, { id, subjects, probes }: OtherNode): Promise<string> {
  const node = session.cluster.nodes.find(({ nodeId }) => nodeId === id);
  if (!node) return JSON.stringify({ error: "it is no node of this Pulumi stack" });

  const result = await inTime<{ report: unknown }>(
    untrusted(session, node),
    { action: "containers", subjects, probes },
    node.name,
  );
  if ("error" in result) return JSON.stringify({ error: result.error.slice(0, LONGEST_REPORT) });
  return typeof result.view.report === "string" ? result.view.report.slice(0, LONGEST_REPORT) : "";
}

async function inTime<T>(session: Session, request: Request, host: string): Promise<Inspected<T>> {
  const timeout = AbortSignal.timeout(SECONDS * 1000);
  const result = await inspected(
    Manager.request<T>({ ...session, ssh: session.ssh.until(timeout) }, request, host),
  );
  return "error" in result && timeout.aborted ? { error: `it did not respond within ${SECONDS} s` } : result;
}
