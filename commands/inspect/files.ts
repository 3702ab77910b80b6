/** Asks nodes what their containers have written outside volumes: see components/scripts/files. */
import { eachOf } from "../common/process";
import { Manager } from "../remote/manager";
import type { Session } from "../remote/session";
import type { FilesView, Subject } from "./data";
import { inspected } from "./swarm";

const AT_A_TIME = 24;
/** The time limit for one node, including its login. */
const SECONDS = 20;

/** @param isThorough - Whether to search for longer, and in anonymous volumes too. */
export async function inspectFiles(
  session: Session,
  subjects: readonly Subject[],
  isThorough = false,
): Promise<FilesView> {
  const nodeIds = [...new Set(subjects.map(subject => subject.node_id))];
  const views = await eachOf(nodeIds, AT_A_TIME, async (nodeId): Promise<FilesView> => {
    const onNode = subjects.filter(subject => subject.node_id === nodeId);
    const node = session.cluster.nodes.find(candidate => candidate.nodeId === nodeId);
    if (!node) return uncheckedOn(onNode, "it is no node of this Pulumi stack");

    const timeout = AbortSignal.timeout(SECONDS * 1000);
    const request = { action: "files", subjects: onNode, is_thorough: isThorough } as const;
    const result = await inspected(
      Manager.request<FilesView>({ ...session, ssh: session.ssh.until(timeout) }, request, node.name),
    );
    if ("view" in result) return result.view;
    return uncheckedOn(onNode, timeout.aborted ? `it did not respond within ${SECONDS} s` : result.error);
  });
  return mergeFiles(views);
}

export function mergeFiles(views: readonly (FilesView | undefined)[]): FilesView {
  // Replicas on several nodes give the same warning.
  const warnings = new Map(
    views.flatMap(view => view?.warnings ?? []).map(found => [found.about + found.todo, found]),
  );
  return { warnings: [...warnings.values()], unchecked: views.flatMap(view => view?.unchecked ?? []) };
}

function uncheckedOn([subject]: readonly Subject[], reason: string): FilesView {
  return {
    warnings: [],
    unchecked: [`files outside volumes were not checked on ${subject?.node}: ${reason}`],
  };
}
