/** Asks a manager for the state of the swarm and the results of its checks: see nodes-program/src/cli/status.py. */
import { setTimeout as sleep } from "node:timers/promises";

import type { Problem } from "../../components/common/problem";
import type { PortRoute, Route } from "../../components/network/url-check";
import type { Role } from "../../components/nodes/node";
import type { ListedNode } from "../../components/swarm/membership/members";
import { CommandFailed, messageOf } from "../common/process";
import { type Cluster, managerNames } from "../pulumi/cluster";
import { Manager } from "../remote/manager";
import { inSession, type Session } from "../remote/session";
import { HostError, type Ssh } from "../remote/ssh";
import { CONTROL } from "../remote/ssh-files";
import type { DataView, OtherNode, WrittenFiles } from "./data";
import type { EngineNode, EngineService, EngineTask } from "./engine-objects";
import type { Release } from "./releases";

/** How long the control endpoint may take before the other managers are asked too. */
const HEAD_START_MS = 3000;

/** The reason why an inspection has failed. */
export interface Failure {
  readonly error: string;
  /** Missing if the reason is known only from a text of `ssh` or of the host. */
  readonly kind?: HostError["kind"];
}

/** The result of an inspection, or the reason why the inspection failed. */
export type Inspected<View> = { readonly view: View } | Failure;

/** The managers' Raft group. The swarm can only be changed while more than half of the voters are reachable. */
export interface Raft {
  readonly voters: number;
  readonly reachable: number;
  /** How many more managers can fail without losing the quorum. Negative if the quorum is already lost. */
  readonly mayFail: number;
}

/** A problem that the manager has found. */
export interface SwarmProblem extends Problem {
  /** The check that has failed: a value of `Rule` in nodes-program/src/checks/violation.py. */
  readonly rule?: string;
  /** The IDs of the containers that have failed. */
  readonly containers?: readonly string[];
  /** Set if the problem is that this node is unavailable. */
  readonly nodeId?: string;
  /** The IDs of the nodes that a service is waiting for, because they are down and no other node fits. */
  readonly awaitedNodes?: readonly string[];
}

/** A job of a compose file. Times are in ISO format, or empty if there is none. */
export interface JobStatus {
  readonly name: string;
  readonly isRunning: boolean;
  /** The start of the last run that has ended, and why it has failed, if it has. */
  readonly lastRun: string;
  readonly error: string;
  /** `unknown` if the job cannot be scheduled, and `waiting` while a late run waits for services. */
  readonly nextRun: string;
  /** The ID of the service of its newest run, while that service exists. */
  readonly service: string;
  /** The name of the config that has the log afterwards. */
  readonly log: string;
}

/** The services of the swarm, as one of its managers knows them. */
export interface ServiceList {
  /** The name of the manager that responded, or `CONTROL` if the query went through the control endpoint. */
  readonly from: string;
  readonly nodes: readonly EngineNode[];
  readonly services: readonly EngineService[];
  /** The tasks whose desired state is `running`. */
  readonly tasks: readonly EngineTask[];
}

export interface JobList {
  readonly jobs: readonly JobStatus[];
  /** The jobs that are no longer deployed, but still have a run or its log. */
  readonly removedJobs?: readonly Pick<JobStatus, "name" | "service" | "log">[];
}

/** A page whose scripts and styles fail, or could not be checked. */
export interface AssetProblem {
  readonly url: string;
  readonly mostlyFail: boolean;
  readonly what: string;
  readonly todo: string;
}

/** The state of the swarm, and the results of its checks. */
export interface SwarmView extends ServiceList, JobList, Partial<WrittenFiles> {
  readonly clusterId: string;
  /** The facts from which `swarm.reconcile` decides whether to repair a node. */
  readonly members: readonly ListedNode[];
  /** The SHA-256 of each role's current join token. */
  readonly tokenHashes?: Partial<Record<Role, string>>;
  readonly data: DataView;
  /** If there are other nodes, containers.ts adds the written files, and the violations of single tasks. */
  readonly otherNodes?: readonly OtherNode[];
  /** The URLs of the services that should have a task. */
  readonly routes: readonly Route[];
  /** Their published ports, if the swarm has no ingress. */
  readonly ports?: readonly PortRoute[];
  /** Missing unless the request has `checks_assets`. */
  readonly assets?: readonly AssetProblem[];
  /** Whether `volumeBackups` and `backup` are set. */
  readonly backsUp?: { readonly volumes: boolean; readonly swarm: boolean };
  /** Whether every node should have the tunnel of `swarm.encryptedOverlays`. */
  readonly hasTunnel?: boolean;
  /** The live release of each stack. */
  readonly releases?: readonly Release[];
  /** The stacks whose maintenance page is on. */
  readonly maintenancePages?: readonly string[];
  /** The secret that gets a check past a maintenance page. No report may contain it. */
  readonly pagePass?: string;
  readonly raft: Raft;
  readonly violations: readonly SwarmProblem[];
  /** Warnings of services whose replicas all run on one node. */
  readonly placement?: readonly Problem[];
  /**
   * The test of the overlay networks, which runs only if the request has `node_ids`. A problem's `nodeId` is the node that
   * the manager cannot reach. It is empty if the manager reaches no node.
   */
  readonly overlay?: { readonly problems: readonly SwarmProblem[]; readonly unchecked: readonly string[] };
}

interface Views {
  readonly status: SwarmView;
  readonly services: ServiceList;
  readonly releases: { readonly from: string; readonly releases: readonly Release[] };
}

/**
 * Requests a view of the swarm from a manager, and runs `act` over the same SSH connection. `act` also gets
 * `control`, the SSH alias of the manager behind the control endpoint.
 */
export function withView<Action extends keyof Views, T>(
  cluster: Cluster,
  action: Action,
  act: (session: Session, view: Views[Action], control: string) => Promise<T>,
): Promise<T> {
  // Address a single manager by its name, so that `exec` can use the login too.
  const [firstManager = CONTROL, secondManager] = managerNames(cluster);
  const host = secondManager ? CONTROL : firstManager;
  return inSession(cluster, async session => {
    session.ssh.share(host);
    return act(session, await inspectSwarm(cluster, session.ssh, action, host), host);
  });
}

/** Returns the first response of any manager. @throws CommandFailed if none responds. */
export async function inspectSwarm<Action extends keyof Views>(
  cluster: Cluster,
  ssh: Ssh,
  action: Action,
  preferred = CONTROL,
): Promise<Views[Action]> {
  const done = new AbortController();
  const swarm = await querySwarm(
    { cluster, ssh: ssh.until(done.signal) },
    { action },
    preferred,
  ).first.finally(() => done.abort());
  if ("error" in swarm) throw new CommandFailed(`no manager could report the swarm's state: ${swarm.error}`);
  return swarm.view;
}

/** A request for a view of the swarm. */
export interface ViewRequest<Action extends keyof Views> {
  readonly action: Action;
  readonly checks_assets?: boolean;
  readonly node_ids?: Readonly<Record<string, string>>;
}

/** A session whose progress is not shown. */
type SilentSession = Omit<Session, "report">;

/** Sends a request to one manager. */
export async function queryManager<Action extends keyof Views>(
  silent: SilentSession,
  request: ViewRequest<Action>,
  from: string,
): Promise<Views[Action]> {
  const session = { ...silent, report: () => undefined };
  return { ...(await Manager.request<Views[Action]>(session, request, from)), from };
}

/**
 * Sends a request to the preferred manager, and also to all other managers if the preferred manager fails or
 * is slow. The caller closes the connections that remain.
 * @returns Two promises. `control` is the preferred manager's response or error. `first` is the first
 * successful response of any manager, or the preferred manager's error if all fail.
 */
export function querySwarm<Action extends keyof Views>(
  session: SilentSession,
  request: ViewRequest<Action>,
  preferred = CONTROL,
): Record<"control" | "first", Promise<Inspected<Views[Action]>>> {
  const query = (from: string) => queryManager(session, request, from);

  const fallbacks = [CONTROL, ...managerNames(session.cluster)].filter(host => host !== preferred);
  const preferredResponse = query(preferred);
  const control = inspected(preferredResponse);
  const headStart = Promise.resolve(session.ready).then(() => sleep(HEAD_START_MS, {}, { ref: false }));
  const fallbackResponse = Promise.race([control, headStart]).then(result =>
    "view" in result ? preferredResponse : Promise.any(fallbacks.map(query)),
  );

  return {
    control,
    first: Promise.any([preferredResponse, fallbackResponse]).then(
      view => ({ view }),
      () => control,
    ),
  };
}

/** Waits for an inspection, and returns either its result or its failure. */
export async function inspected<View>(view: Promise<View>): Promise<Inspected<View>> {
  try {
    return { view: await view };
  } catch (error) {
    return failureOf(error);
  }
}

/** Returns the last line of an error, with the error's kind. */
export function failureOf(error: unknown): Failure {
  return {
    error: messageOf(error).replace(/^[^]*\n/, ""),
    ...(error instanceof HostError && { kind: error.kind }),
  };
}
