/** Adds what only the other nodes know of their containers to a manager's view: see components/scripts/cli/containers.py. */
import { eachOf } from "../common/process";
import { Manager } from "../remote/manager";
import type { Request } from "../remote/requests";
import { type Session } from "../remote/session";
import { type FilesView, type OtherNode } from "./data";
import { inspected, type Inspected, type SwarmView, type Violation } from "./swarm";

const AT_A_TIME = 24;
/** The time limit for one node, including its login. */
const SECONDS = 30;

interface Answer {
  readonly files: FilesView;
  /** Its sockets and its replicas' statuses, which only the manager reads. */
  readonly report?: string;
}

export async function withOtherNodes(session: Session, swarm: SwarmView): Promise<SwarmView> {
  const { otherNodes = [] } = swarm;
  if (otherNodes.length === 0) return swarm;

  const answers = await eachOf(otherNodes, AT_A_TIME, async node => ({
    ...(await answerOf(session, node)),
    id: node.id,
  }));
  const reports = Object.fromEntries(
    answers.flatMap(({ id, report }) => (typeof report === "string" ? [[id, report]] : [])),
  );
  const tasks = await inTime<{ violations: Violation[]; unchecked: string[] }>(
    session,
    { action: "check-tasks", reports },
    swarm.from,
  );
  const { violations, unchecked } =
    "view" in tasks
      ? tasks.view
      : { violations: [], unchecked: [`the tasks' ports were not checked: ${tasks.error}`] };

  const views = [swarm.files ?? [], answers.map(({ files }) => files)].flat();
  // Replicas on several nodes give the same warning.
  const warnings = new Map(
    views.flatMap(view => view.warnings).map(found => [found.about + found.todo, found]),
  );
  return {
    ...swarm,
    violations: [...swarm.violations, ...violations],
    files: {
      warnings: [...warnings.values()],
      unchecked: [...views.flatMap(view => view.unchecked), ...unchecked],
    },
  };
}

async function answerOf(session: Session, { id, name, subjects, probes }: OtherNode): Promise<Answer> {
  const node = session.cluster.nodes.find(({ nodeId }) => nodeId === id);
  const result = node
    ? await inTime<Answer>(session, { action: "containers", subjects, probes }, node.name)
    : { error: "it is no node of this Pulumi stack" };
  if ("view" in result) return result.view;
  return {
    files: {
      warnings: [],
      unchecked: [`ports and files outside volumes were not checked on ${name}: ${result.error}`],
    },
  };
}

async function inTime<T>(session: Session, request: Request, host: string): Promise<Inspected<T>> {
  const timeout = AbortSignal.timeout(SECONDS * 1000);
  const result = await inspected(
    Manager.request<T>({ ...session, ssh: session.ssh.until(timeout) }, request, host),
  );
  return "error" in result && timeout.aborted ? { error: `it did not respond within ${SECONDS} s` } : result;
}
