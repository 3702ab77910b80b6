/** Asks a manager for the state of the swarm and the results of its checks: see components/scripts/volumes/status.py. */
import { setTimeout as sleep } from "node:timers/promises";

import type { PortRoute, Route } from "../../components/network/url-check";
import type { Cluster } from "../cluster";
import { messageOf } from "../process";
import type { Ssh } from "../ssh";
import { CONTROL } from "../ssh-files";
import type { Finding } from "../status/finding";
import { Manager } from "../volumes/manager";
import type { DataView } from "../volumes/view";
import type { EngineNode, EngineService, EngineTask } from "./engine-objects";

/** How long the control endpoint may take before the other managers are asked too. */
const HEAD_START_MS = 3000;

/** The result of an inspection, or the reason why the inspection failed. */
export type Inspected<View> = { readonly view: View } | { readonly error: string };

/** The managers' Raft group. The swarm can only be changed while more than half of the voters are reachable. */
export interface Raft {
  readonly voters: number;
  readonly reachable: number;
  /** How many more managers can fail without losing the quorum. Negative if the quorum is already lost. */
  readonly mayFail: number;
}

/** A problem that the manager has found. */
export interface Violation extends Finding {
  /** The IDs of the containers that have failed. */
  readonly containers?: readonly string[];
  /** Set if the problem is that this node is unavailable. */
  readonly nodeId?: string;
}

/** A job of a compose file. Times are in ISO format, or empty if there is none. */
export interface JobStatus {
  readonly name: string;
  readonly isRunning: boolean;
  /** The start of the last run that has ended, and why it has failed, if it has. */
  readonly lastRun: string;
  readonly error: string;
  readonly nextRun: string;
  /** The ID of the service of its newest run, while that service exists. */
  readonly service: string;
  /** The name of the config that has the log afterwards. */
  readonly log: string;
}

/** The state of the swarm, as one of its managers knows it. */
export interface SwarmView {
  /** The name of the manager that responded, or `CONTROL` if the query went through the control endpoint. */
  readonly from: string;
  readonly clusterId: string;
  readonly nodes: readonly EngineNode[];
  readonly services: readonly EngineService[];
  /** The tasks whose desired state is `running`. */
  readonly tasks: readonly EngineTask[];
  readonly data: DataView;
  /** The URLs of the services that should have a task. */
  readonly routes: readonly Route[];
  /** Their published ports, if the swarm has no ingress. */
  readonly ports?: readonly PortRoute[];
  readonly jobs: readonly JobStatus[];
  /** The jobs that are no longer deployed, but still have a run or its log. */
  readonly removedJobs?: readonly Pick<JobStatus, "name" | "service" | "log">[];
  /** Whether `volumeBackups` and `backup` are set. */
  readonly backsUp?: { readonly volumes: boolean; readonly swarm: boolean };
  readonly raft: Raft;
  readonly violations: readonly Violation[];
}

/** Returns the first response of any manager. */
export async function inspectSwarm(cluster: Cluster, ssh: Ssh): Promise<Inspected<SwarmView>> {
  const done = new AbortController();
  return querySwarm(cluster, ssh.until(done.signal)).first.finally(() => done.abort());
}

/**
 * Queries the control endpoint, and all managers if that fails or is slow. The caller closes the connections that remain.
 * @returns The control endpoint's result, and the first view of any manager.
 */
export function querySwarm(
  cluster: Cluster,
  ssh: Ssh,
): Record<"control" | "first", Promise<Inspected<SwarmView>>> {
  const query = async (from: string): Promise<SwarmView> => {
    const session = { cluster, ssh, report: () => undefined };
    return {
      ...(await Manager.request<SwarmView>(session, { action: "status" }, from)),
      from,
    };
  };
  const direct = query(CONTROL);
  const control = inspected(direct);
  const others = Promise.race([control, sleep(HEAD_START_MS, {}, { ref: false })]).then(result =>
    "view" in result
      ? direct
      : Promise.any(cluster.nodes.filter(({ role }) => role === "manager").map(({ name }) => query(name))),
  );
  return {
    control,
    first: Promise.any([direct, others]).then(
      view => ({ view }),
      () => control,
    ),
  };
}

/** Turns a failure into a result with the last line of its message. */
export async function inspected<View>(view: Promise<View>): Promise<Inspected<View>> {
  try {
    return { view: await view };
  } catch (error) {
    return { error: messageOf(error).replace(/^[^]*\n/, "") };
  }
}
