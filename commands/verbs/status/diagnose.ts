/** Finds a cluster's problems by comparing the stack's outputs with the inspected swarm and hosts. */
import type { ClusterView } from "../../inspect/inspect";
import { partialRollbackProblems } from "../../inspect/releases";
import type { SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import type { AccountView } from "./account-view";
import { type Finding, fixFirst, restartDocker, WAIT } from "./advice";
import { clockProblems } from "./clocks";
import { consequencesOf, overlayProblems, withConsequences } from "./consequences";
import { Evidence } from "./evidence";
import { diskProblems, hostProblems, refusalOf } from "./hosts";
import { outdatedTokenNotes } from "./join-tokens";
import { killedProcessProblems } from "./memory";
import { nodeProblem } from "./nodes";
import { sshOutageProblems } from "./outages";
import { outageProblem, withSafeRestarts } from "./quorum";
import { failedCheckProblems, missingStackProblems } from "./services";
import { leftoverProblems, undeclaredNodeNotes, undeclaredNodeProblems } from "./undeclared-nodes";

/** The problems of a cluster, and the notes that do not make the cluster unhealthy. */
export interface Diagnosis {
  /** The account's problems come first, then those of the swarm as a whole, of the nodes and of the services. Leftovers come last. */
  readonly problems: readonly Finding[];
  readonly notes: readonly Finding[];
}

/**
 * Finds all problems of the cluster.
 *
 * @param account - The problems already found in the DigitalOcean account, such as a deleted droplet. Their consequences,
 * such as that droplet's node being down, are not reported as separate problems.
 */
export function diagnoseCluster(
  cluster: Cluster,
  inspection: ClusterView,
  now = new Date(),
  account: AccountView = { findings: [] },
): Diagnosis {
  const evidence = new Evidence(cluster, inspection, account);
  const unreachable = sshOutageProblems(evidence);
  const leftovers = leftoverProblems(evidence);
  const accountNotes = account.notes ?? [];
  if (unreachable)
    return {
      problems: [...withSafeRestarts([...account.findings, ...unreachable], evidence), ...leftovers],
      notes: accountNotes,
    };

  // Find the one problem of each failed node first. Its symptoms need no report.
  const { swarm } = evidence;
  const nodeFailures = cluster.nodes
    .filter(({ name }) => !account.findings.some(({ about }) => about === name))
    .flatMap(node => nodeProblem(evidence, node) ?? []);
  const failures: readonly Finding[] = [...account.findings, ...nodeFailures];
  const consequences = swarm ? consequencesOf(evidence, swarm, failures) : [];
  const violations = swarm?.violations.filter(
    found => !consequences.some(({ violation }) => violation === found),
  );

  const problems = [
    ...account.findings,
    ...swarmProblems(evidence, failures),
    ...cluster.nodes.flatMap(({ name }) => {
      const failure = nodeFailures.find(({ about }) => about === name);
      return [...(failure ? [failure] : []), ...furtherProblems(evidence, name, failure, now)];
    }),
    ...(swarm ? checkedProblems(evidence, { ...swarm, violations: violations ?? [] }, failures, now) : []),
  ].map(problem => {
    const isFirstFailure = failures.find(({ about }) => about === problem.about) === problem;
    return isFirstFailure ? withConsequences(problem, consequences) : problem;
  });

  const withOrder = (finding: Finding) => withObstacles(finding, evidence, failures);
  const swarmNotes = swarm
    ? [...outdatedTokenNotes(cluster, swarm), ...undeclaredNodeNotes(evidence, swarm)]
    : [];
  return {
    problems: [...withSafeRestarts(problems, evidence).map(withOrder), ...leftovers],
    notes: [...swarmNotes.map(withOrder), ...accountNotes],
  };
}

/** Returns the problems of `diagnoseCluster`, without the notes. */
export const diagnose = (...args: Parameters<typeof diagnoseCluster>): readonly Finding[] =>
  diagnoseCluster(...args).problems;

/**
 * A reconcile needs a leader, and fails at each node that it cannot repair. So a reconcile that only completes something
 * waits for those nodes. The repair of another node does not have to wait.
 */
function withObstacles(
  finding: Finding,
  { swarm, cluster }: Evidence,
  failures: readonly Finding[],
): Finding {
  if (!finding.reconciles) return finding;
  if (!swarm) return { ...finding, todo: fixFirst(["the managers and the swarm"]) };

  const failureOf = (name: string) => failures.find(({ about }) => about === name);
  // The restart of a manager may have to wait for this very repair.
  const isObstacle = (failure: Finding | undefined) =>
    failure && !failure.reconciles && !(failure.restarts && failureOf(finding.about)?.reconciles);
  const obstacles = cluster.nodes.map(({ name }) => name).filter(name => isObstacle(failureOf(name)));
  if (obstacles.length === 0) return finding;
  if (!failureOf(finding.about)?.reconciles) return { ...finding, todo: fixFirst(obstacles) };
  return {
    ...finding,
    todo: `${finding.todo}. That deployment also needs ${obstacles.join(" and ")}, so first fix what is reported there`,
  };
}

/** Returns a problem if no manager responds, the managers are in a different swarm, or the control endpoint fails. */
function swarmProblems(evidence: Evidence, failures: readonly Finding[]): Finding[] {
  const { managers, account, cluster } = evidence;
  const { swarm, controlError } = evidence.inspection;
  const { clusterId, controlEndpoint } = cluster;
  const hasFailed = (subject: string | undefined) => failures.some(({ about }) => about === subject);

  if ("error" in swarm) {
    const hasCause = (name: string) =>
      account.findings.some(({ about }) => about === name) || refusalOf(evidence.hostFailure(name));
    const isExplained = managers.every(({ name }) =>
      managers.length === 1 ? hasFailed(name) : hasCause(name),
    );
    return isExplained ? [] : [outageProblem(evidence, swarm.error)];
  }

  const about = "swarm";
  if (clusterId !== undefined && swarm.view.clusterId !== clusterId)
    return [
      {
        about,
        what: `the managers are in swarm ${swarm.view.clusterId}, but the stack's outputs have swarm ${clusterId}`,
        todo: "If you have raised `swarm.generation`, deploy until a deployment succeeds. Otherwise somebody has created a new swarm by hand: to keep using that swarm, raise `swarm.generation` by one",
      },
    ];

  // The control endpoint leads to the first manager.
  if (controlError === undefined || hasFailed(controlEndpoint) || hasFailed(managers[0]?.name)) return [];
  return [
    {
      about,
      what: `the control endpoint, ${controlEndpoint}, does not lead to a manager that works: ${controlError}`,
      todo: `${WAIT}. If the problem remains, check in DigitalOcean's control panel that this address leads to the first manager: see "Changes in the console" in docs/troubleshooting.md`,
    },
  ];
}

/** Returns the problems of a node's host, except the cause that the node's `failure` already names. */
function furtherProblems(
  evidence: Evidence,
  name: string,
  failure: Finding | undefined,
  now: Date,
): Finding[] {
  const host = evidence.host(name);
  if (!host) return [];

  const causes = [
    ...diskProblems(name, host),
    ...clockProblems(evidence).filter(({ about }) => about === name),
  ];
  const named = causes.find(({ kind }) => kind !== undefined && kind === failure?.kind);
  return [...causes.filter(cause => cause !== named), ...hostProblems(evidence, name, host, now)];
}

/** Returns the problems of the swarm's list of nodes, its networks, services, data and releases. */
function checkedProblems(
  evidence: Evidence,
  swarm: SwarmView,
  failures: readonly Finding[],
  now: Date,
): Finding[] {
  const { cluster, inspection, account } = evidence;
  const leaderId = swarm.nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.ID;
  const leader = cluster.nodes.find(({ nodeId }) => nodeId === leaderId)?.name;

  return [
    ...wrongHostnameProblems(cluster, swarm),
    ...undeclaredNodeProblems(evidence, swarm),
    // A rule that the cloud firewall lacks may be what blocks the packets.
    ...(account.blocked?.includes("overlay") ? [] : overlayProblems(evidence, failures)),
    // Only a new leader drops a removed manager from the Raft group.
    ...swarm.violations
      .filter(({ rule }) => rule === "quorum")
      .map(({ about, what }) => ({
        about,
        what,
        ...(leader ? restartDocker(leader) : { todo: fixFirst(["the managers"]) }),
      })),
    ...failedCheckProblems(
      swarm.violations.filter(({ rule }) => rule !== "quorum"),
      inspection,
      now,
    ),
    ...killedProcessProblems(swarm, inspection),
    ...(swarm.anonymous?.problems ?? []),
    ...missingStackProblems(cluster, swarm),
    ...(swarm.releases ?? []).flatMap(release =>
      partialRollbackProblems(release.stack, release).map(problem => ({ about: release.stack, ...problem })),
    ),
  ];
}

/** Finds managers that the swarm lists with another node's hostname: https://github.com/moby/moby/issues/46167. */
function wrongHostnameProblems({ nodes }: Cluster, swarm: SwarmView): Finding[] {
  return nodes.flatMap(({ name, role, nodeId, hostname }) => {
    const listedHostname = swarm.nodes.find(({ ID }) => ID === nodeId)?.Description.Hostname;
    const other = nodes.find(node => node.hostname === listedHostname);
    if (role !== "manager" || listedHostname === hostname || !other) return [];

    return {
      about: name,
      what: `${name} has the hostname, resources and engine labels of ${other.name} in the swarm: Docker mixed them up when the leader changed`,
      ...restartDocker(name),
    };
  });
}
