/** Builds the report of `status`, and formats it as text. */
import { withNewToken } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import { pageIsOn } from "../../../components/network/maintenance-page";
import type { UrlStatus } from "../../../components/network/url-check";
import type { NodeOutput } from "../../../components/nodes/node";
import { bytesText, table } from "../../common/table";
import type { AnonymousVolume, Copy, FilesView } from "../../inspect/data";
import { lastBackupTime, liveTasks, percentUsed, span, stackOf, taskCounts } from "../../inspect/facts";
import type { ClusterView } from "../../inspect/inspect";
import { type Release, releaseLines } from "../../inspect/releases";
import type { JobStatus, Raft, SwarmView } from "../../inspect/swarm";
import { totalUsage, type Usage } from "../../inspect/usage";
import type { Cluster } from "../../pulumi/cluster";
import { expandNameTemplates } from "../../remote/inventory";
import { anonymousTable, dataTable } from "../volumes/list";
import type { AccountView } from "./account-view";
import { unexplainedUrls } from "./consequences";
import { diskUsageOf, inventoriesOf } from "./data";
import { diagnoseCluster } from "./diagnose";
import { killedContainerWarnings } from "./memory";
import type { PortStatus, ReachabilityProblem } from "./ports";
import { urlProblems, urlTable } from "./urls";

/** A node of the stack, with its observed state. A field is missing if its value could not be determined. */
export interface NodeStatus extends Pick<NodeOutput, "name" | "role" | "pool" | "hostname" | "nodeId"> {
  /** The node's state in the swarm (`ready`, `down` ...), `locked`, or `missing` if it is not in the swarm. */
  readonly state?: string;
  readonly leader: boolean;
  /** `active`, `pause` or `drain`. */
  readonly availability?: string;
  /** The version of the Docker engine. */
  readonly engine?: string;
  /** The commit from which the engine's containerd was built. Empty for a Linux distribution's build. */
  readonly containerd?: string;
  /** Whether the host responds to SSH. */
  readonly answers: boolean;
  /** The disk usage, such as `12 %`. */
  readonly disk?: string;
  readonly memory?: string;
  /** The expiry time of the node's certificate, in ISO format. */
  readonly certificateEnds?: string;
}

/** A service, with its running and desired task counts, and what its running tasks use together. */
export interface ServiceStatus extends Usage {
  readonly name: string;
  /** Missing if the service belongs to no stack. */
  readonly stack?: string;
  readonly running: number;
  readonly desired: number;
}

/** The report of `status`, which `--json` prints. */
export interface StatusReport {
  /** Whether nothing is wrong. */
  readonly healthy: boolean;
  /** Whether at least one host responded. */
  readonly looked: boolean;
  readonly nodes: readonly NodeStatus[];
  readonly services: readonly ServiceStatus[];
  readonly jobs: readonly JobStatus[];
  /** The live release of each stack. Missing if no manager responded. */
  readonly releases?: readonly Release[];
  /** The stacks whose maintenance page is on. They do not affect `healthy`. Missing if no manager responded. */
  readonly maintenancePages?: readonly string[];
  readonly ports: readonly PortStatus[];
  readonly urls: readonly UrlStatus[];
  /** The volumes and paths with data. `disk` is the usage of the file system that holds each, such as `12 %`. */
  readonly data: readonly (Copy & { readonly disk: string })[];
  /** The anonymous volumes in which tasks have written files. */
  readonly anonymous: readonly AnonymousVolume[];
  /** Data files outside volumes. They do not affect `healthy`. */
  readonly files: FilesView;
  /** Services whose replicas all run on one node, although another node has room. They do not affect `healthy`. */
  readonly placement: readonly Problem[];
  /** Containers that have recently ended after they ran out of memory. They do not affect `healthy`. */
  readonly killedContainers: readonly Problem[];
  /** One line for each signing key that others know. They do not affect `healthy`. */
  readonly sampleKeys: readonly string[];
  readonly raft?: Raft;
  /** ISO time of the last backup of the swarm's state. */
  readonly backup?: string;
  /** ISO time of the last run that took a snapshot of every block volume. */
  readonly snapshots?: string;
  readonly backsUp?: SwarmView["backsUp"];
  readonly findings: readonly Problem[];
  /** Outdated outputs of the stack, rules of `access allow`, and what a deployment is working on. They do not affect `healthy`. */
  readonly notes: readonly Problem[];
  /** The checks of the nodes' networks and of single resources that could not run, and why. They do not affect `healthy`. */
  readonly unchecked: readonly string[];
  /** Why the account was not checked for changes made in DigitalOcean's console. */
  readonly unasked?: string;
}

/** Combines the results of all inspections and probes into the report of `status`. */
export function buildReport(
  cluster: Cluster,
  inspection: ClusterView,
  now = new Date(),
  account?: AccountView,
  ports: readonly PortStatus[] = [],
  urls: readonly UrlStatus[] = [],
): StatusReport {
  const swarm = "view" in inspection.swarm ? inspection.swarm.view : undefined;
  const nodes = cluster.nodes.map(node => nodeStatus(node, swarm, inspection));
  const { problems, notes } = diagnoseCluster(cluster, inspection, now, account);
  const failedRequests = reachabilityProblems({
    ports: ports.filter(({ port }) => !account?.blocked?.includes(`port ${port}`)),
    urls: account?.blocked?.includes("urls") ? [] : unexplainedUrls(urls, problems),
  });
  const findings = [
    ...problems.map(toProblem),
    ...failedRequests.filter(({ mayBeMeant }) => !mayBeMeant),
  ].map(problem => (account?.hasNewToken ? { ...problem, todo: withNewToken(problem.todo) } : problem));

  return {
    healthy: findings.length === 0,
    looked: swarm !== undefined || nodes.some(({ answers }) => answers),
    nodes,
    services: swarm ? serviceStatuses(swarm, inspection) : [],
    jobs: swarm?.jobs ?? [],
    ports,
    urls,
    data: expandNameTemplates(swarm?.data.copies ?? [], inventoriesOf(cluster, inspection)).map(copy => ({
      ...copy,
      disk: diskUsageOf(copy, nodes.find(({ nodeId }) => nodeId === copy.nodeId)?.name, inspection),
    })),
    anonymous: swarm?.anonymous?.volumes ?? [],
    files: swarm?.files ?? { warnings: [], unchecked: [] },
    placement: swarm?.placement ?? [],
    killedContainers: killedContainerWarnings(inspection, now),
    sampleKeys: cluster.sampleKeys ?? [],
    ...(swarm
      ? {
          releases: swarm.releases,
          maintenancePages: swarm.maintenancePages,
          raft: swarm.raft,
          backsUp: swarm.backsUp,
          backup: lastBackupTime(swarm, "backup")?.toISOString(),
          snapshots: lastBackupTime(swarm, "snapshots")?.toISOString(),
        }
      : {}),
    findings,
    notes: notes.map(toProblem),
    unchecked: [
      ...(swarm?.overlay?.unchecked ?? []),
      ...uncheckedRules(inspection),
      ...uncheckedCertificates(inspection),
      ...(account?.unchecked ?? []),
    ],
    ...(account?.unasked ? { unasked: account.unasked } : {}),
  };
}

const toProblem = ({ about, what, todo }: Problem): Problem => ({ about, what, todo });

function uncheckedCertificates({ hosts }: ClusterView): string[] {
  return [...hosts]
    .filter(([, host]) => "view" in host && host.view.isCertificateDamaged)
    .map(([name]) => `the certificate of ${name} is unchecked: its file, swarm-node.crt, is damaged`);
}

function uncheckedRules({ hosts }: ClusterView): string[] {
  return [...hosts].flatMap(([name, host]) => {
    const reason = "view" in host && host.view.uncheckedRules;
    return reason ? `Docker's NAT rules on ${name} are unchecked: ${reason}` : [];
  });
}

function reachabilityProblems({ ports, urls }: Pick<StatusReport, "ports" | "urls">): ReachabilityProblem[] {
  return [...ports.flatMap(({ causes }) => causes), ...urlProblems(urls)];
}

/** Returns the task counts and the CPU and memory usage of each service that is not a job. */
function serviceStatuses(swarm: SwarmView, { hosts }: ClusterView): ServiceStatus[] {
  const usage = new Map([...hosts.values()].flatMap(host => ("view" in host ? [...host.view.usage] : [])));
  return swarm.services
    .filter(({ Spec }) => !swarm.jobs.some(({ name }) => name === Spec.Name))
    .map(service => ({
      name: service.Spec.Name,
      stack: stackOf(service),
      ...taskCounts(service, swarm),
      ...totalUsage(
        liveTasks(service, swarm).map(({ Status }) => usage.get(Status.ContainerStatus?.ContainerID ?? "")),
      ),
    }))
    .sort((first, second) => first.name.localeCompare(second.name));
}

/** Combines what the swarm and the host itself report about a node. */
function nodeStatus(
  { name, role, pool, hostname, nodeId }: NodeOutput,
  swarm: SwarmView | undefined,
  { hosts }: ClusterView,
): NodeStatus {
  const swarmNode = swarm?.nodes.find(({ ID }) => ID === nodeId);
  const host = hosts.get(name);
  const view = host && "view" in host ? host.view : undefined;

  return {
    name,
    role,
    pool,
    hostname,
    nodeId,
    state:
      view?.engine?.Swarm?.LocalNodeState === "locked"
        ? "locked"
        : (swarmNode?.Status.State ?? (swarm && "missing")),
    leader: swarmNode?.ManagerStatus?.Leader ?? false,
    availability: swarmNode?.Spec.Availability,
    engine: swarmNode?.Description.Engine?.EngineVersion ?? view?.engine?.ServerVersion,
    containerd: view?.engine?.ContainerdCommit?.ID,
    answers: host !== undefined && ("view" in host || host.kind === "commandRefused"),
    ...(view ? { disk: percentUsed(view.disk), memory: percentUsed(view.memory) } : {}),
    certificateEnds: view?.certificate?.to.toISOString(),
  };
}

/** Formats the report as text: a summary, tables of the nodes and the services, and each problem with its fix. */
export function formatReport(report: StatusReport, now = new Date()): string {
  const { nodes, findings, files, placement, killedContainers, sampleKeys, maintenancePages = [] } = report;
  const engines = [...new Set(nodes.flatMap(({ engine }) => engine ?? []))].sort();
  const runtimes = new Set(nodes.flatMap(({ containerd }) => (containerd ? [containerd] : [])));
  const rows = nodes.map(node => [
    node.name,
    node.leader ? "leader" : node.role,
    node.state ?? "unknown",
    node.availability ?? "",
    node.engine ?? "",
    node.disk ?? "",
    node.memory ?? "",
    node.certificateEnds ? span(Date.parse(node.certificateEnds) - now.getTime()) : "",
  ]);

  const notes = reachabilityProblems(report).filter(({ mayBeMeant }) => mayBeMeant);
  const hasWarnings = [notes, files.warnings, placement, killedContainers, sampleKeys, maintenancePages].some(
    list => list.length > 0,
  );
  const nothingIsWrong = `Nothing ${hasWarnings ? "else " : ""}is wrong`;
  const head = ["NODE", "ROLE", "STATE", "AVAILABILITY", "ENGINE", "DISK", "MEMORY", "CERTIFICATE"];
  return [
    summaryLine(report, now),
    "",
    table(head, rows),
    "",
    ...(report.services.length > 0 ? [serviceTable(report), ""] : []),
    ...releaseLines(report.releases),
    ...(report.jobs.length > 0 ? [jobTable(report), ""] : []),
    ...(report.ports.length > 0 ? [portTable(report), ""] : []),
    ...(report.urls.length > 0 ? [urlTable(report.urls, now), ""] : []),
    ...(report.data.length > 0
      ? [dataTable(nodes, { copies: report.data, missed: [] }, ["DISK", ({ disk }) => disk]), ""]
      : []),
    ...(report.anonymous.length > 0 ? [anonymousTable(nodes, report.anonymous), ""] : []),
    ...(engines.length > 1 ? [`The nodes run different engines: ${engines.join(", ")}.`, ""] : []),
    ...(runtimes.size > 1
      ? [
          "The nodes run different builds of containerd. To update all nodes to the newest build, change the value of `maintenance`.",
          "",
        ]
      : []),
    ...(report.unasked
      ? [`Could not check for changes made in DigitalOcean's console: ${report.unasked}.`, ""]
      : []),
    ...[...report.unchecked, ...files.unchecked].flatMap(line => [`Note: ${line}.`, ""]),
    ...report.notes.flatMap(({ what, todo }) => [`Note: ${what}. ${todo}.`, ""]),
    ...sampleKeys.flatMap(line => [`Warning: ${line}.`, ""]),
    ...(files.warnings.length > 0
      ? ["Warning: files can be lost.", ...files.warnings.map(paragraphOf), ""]
      : []),
    ...(placement.length > 0 ? ["Warning: replicas share a node.", ...placement.map(paragraphOf), ""] : []),
    ...(killedContainers.length > 0
      ? ["Warning: memory has run out.", ...killedContainers.map(paragraphOf), ""]
      : []),
    ...(notes.length > 0 ? ["If a site does not answer:", ...notes.map(paragraphOf), ""] : []),
    ...maintenancePages.flatMap(stack => [`Warning: ${pageIsOn(stack)}.`, ""]),
    ...(findings.length === 0
      ? [
          report.unasked
            ? `${nothingIsWrong} in the swarm, but the account is unchecked.`
            : `${nothingIsWrong}.`,
        ]
      : [
          findings.length === 1 ? "One thing is wrong:" : `${findings.length} things are wrong:`,
          ...findings.map(paragraphOf),
        ]),
    "",
  ].join("\n");
}

const paragraphOf = ({ what, todo }: Problem): string => `\n  ${what}.\n    ${todo}.`;

/** Formats the services as a table, with their task counts and their CPU and memory usage. */
function serviceTable({ services }: StatusReport): string {
  const rows = services.map(({ name, stack = "", running, desired, cpuPercent, memoryBytes }) => {
    const unknown = running > 0 ? "unknown" : "";
    return [
      name,
      stack,
      `${running}/${desired}`,
      cpuPercent === undefined ? unknown : `${Math.round(cpuPercent)} %`,
      memoryBytes === undefined ? unknown : bytesText(memoryBytes),
    ];
  });
  return table(["SERVICE", "STACK", "TASKS", "CPU", "MEMORY"], rows);
}

/** Formats the jobs as a table, with the result of each job's last run and the time of its next run. */
function jobTable({ jobs }: StatusReport): string {
  const rows = jobs.map(({ name, isRunning, lastRun, error, nextRun }) => [
    name,
    lastRun || "never",
    lastRun && (error ? "failed" : "succeeded"),
    nextRun || "manual",
    isRunning ? "running" : "",
  ]);
  return table(["JOB", "LAST RUN", "RESULT", "NEXT RUN", "NOW"], rows);
}

/** Formats the published ports as a table, with the nodes on which each port accepts connections. */
function portTable({ ports, nodes }: StatusReport): string {
  const where = (names?: readonly string[]) =>
    !names ? "not probed" : names.length === nodes.length ? "all nodes" : names.join(", ") || "no node";
  const rows = ports.map(({ port, service, answersOn }) => [port, service, where(answersOn)]);
  return table(["PORT", "SERVICE", "REACHABLE ON"], rows);
}

/** Formats the first line of the report: the numbers of nodes, the quorum, and the age of the backups. */
function summaryLine({ nodes, raft, backup, snapshots, backsUp, data }: StatusReport, now: Date): string {
  const count = (role: string) => nodes.filter(node => node.role === role).length;
  const plural = (number: number, what: string) => `${number} ${what}${number === 1 ? "" : "s"}`;
  const ago = (time: string) => `${span(now.getTime() - Date.parse(time))} ago`;
  const members = `${plural(count("manager"), "manager")} and ${plural(count("worker"), "worker")}.`;
  if (!raft) return members;

  const stateBackup = backup
    ? `The swarm's state was backed up ${ago(backup)}.`
    : "No backup of the swarm's state is known.";
  const times = data.flatMap(copy => (copy.backup?.last ? [copy.backup.last] : [])).sort();
  const volumeBackups = times[0]
    ? `Volume backups cover ${times.length} of ${plural(data.length, "volume")}; the oldest was taken ${ago(times[0])}.`
    : "Volume backups are on, but none is known yet.";

  return [
    ...(backsUp?.volumes ? [volumeBackups] : []),
    members,
    describeQuorum(raft),
    ...(backsUp?.volumes && !backsUp.swarm ? [] : [stateBackup]),
    ...(snapshots ? [`The last snapshots of the block volumes were taken ${ago(snapshots)}.`] : []),
  ].join(" ");
}

/** Says how many managers are reachable, and how many more may fail. */
function describeQuorum({ voters, reachable, mayFail }: Raft): string {
  const margin =
    mayFail < 0
      ? "that is not a majority"
      : mayFail === 0
        ? "one more failure loses the quorum"
        : `the swarm tolerates the loss of ${mayFail}`;
  return reachable === voters && voters === 1
    ? "With a single manager, the swarm tolerates no manager failure."
    : `${reachable} of ${voters} managers are reachable; ${margin}.`;
}
