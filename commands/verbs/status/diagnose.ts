/** Finds a cluster's problems by comparing the stack's outputs with the inspected swarm and hosts. */
import type { Problem } from "../../../components/common/problem";
import { hasLessFreeThan, hostnameOf, percentUsed } from "../../inspect/facts";
import type { HostView } from "../../inspect/host";
import type { ClusterView } from "../../inspect/inspect";
import { partialRollbackProblems } from "../../inspect/releases";
import type { SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import type { AccountView } from "./account-view";
import { overlayProblems, withConsequences } from "./consequences";
import { anonymousVolumeProblems } from "./data";
import { lostRulesProblem, missingTunnelProblem, unusableHostProblems } from "./hosts";
import { isLocked, nodeProblems, rejoinedNode } from "./nodes";
import { damagedStateProblems, fullDiskProblems, sshOutageProblems } from "./outages";
import { failedCheckProblems, killedProcessProblems, missingStackProblems } from "./services";

/**
 * The thresholds for reporting a problem: the minimum free fraction of each resource, and the minimum remaining fraction of
 * a certificate's lifetime.
 */
const MIN_FRACTION = { memory: 0.05, certificate: 0.1 } as const;
/** How components/scripts/shared/whole.sh begins to describe a host that has lost this package's own firewall rules. */
const UNGUARDED = "does not keep its containers from";

/**
 * Returns all problems of the cluster. Problems of the swarm as a whole come first.
 *
 * @param account - The problems already found in the DigitalOcean account, such as a deleted droplet. Their consequences,
 * such as that droplet's node being down, are not reported as separate problems.
 */
export function diagnose(
  cluster: Cluster,
  inspection: ClusterView,
  now = new Date(),
  account: AccountView = { findings: [] },
): Problem[] {
  const unreachable = sshOutageProblems(inspection, account);
  if (unreachable) return [...account.findings, ...unreachable];

  const swarm = "view" in inspection.swarm ? inspection.swarm.view : undefined;
  // Find the root causes first. `explained` has the nodes and addresses whose symptoms need no report.
  const knownCauses = [
    ...account.findings,
    ...fullDiskProblems(inspection),
    ...damagedStateProblems(inspection),
  ];
  const unusableHosts = unusableHostProblems(inspection).filter(
    problem => !knownCauses.some(({ about }) => about === problem.about),
  );
  const causes = [...knownCauses, ...unusableHosts];
  const explained = new Set(causes.map(({ about }) => about));
  const isOutageExplained =
    !swarm && cluster.nodes.every(({ name, role }) => role !== "manager" || explained.has(name));
  const isControlExplained =
    explained.has(cluster.controlEndpoint) ||
    unusableHosts.some(({ about }) => about === cluster.nodes[0]?.name);

  const hostOf = (name: string) => inspection.hosts.get(name) ?? { error: "the host was not inspected" };
  const nodeFailures = cluster.nodes
    .filter(({ name }) => !explained.has(name))
    .flatMap(node => nodeProblems(node, swarm, hostOf(node.name), account.running?.includes(node.name)));
  const failures = [...causes, ...nodeFailures];

  const problems = [
    ...causes,
    ...(isOutageExplained
      ? []
      : swarmProblems(cluster, isControlExplained ? { ...inspection, controlError: undefined } : inspection)),
    ...cluster.nodes.flatMap(({ name }) => {
      const host = hostOf(name);
      return [
        ...nodeFailures.filter(({ about }) => about === name),
        ...("error" in host ? [] : hostProblems(name, host.view, now)).filter(
          problem => !causes.includes(problem),
        ),
        ...(swarm?.hasTunnel && "view" in host && !host.view.hasTunnel ? [missingTunnelProblem(name)] : []),
      ];
    }),
    ...(swarm
      ? [
          ...wrongHostnameProblems(cluster, swarm),
          ...undeclaredNodeProblems(cluster, swarm, inspection),
          // A rule that the cloud firewall lacks may be what blocks the packets.
          ...(account.blocked?.includes("overlay") ? [] : overlayProblems(cluster, swarm, failures)),
          ...failedCheckProblems(swarm, inspection),
          ...killedProcessProblems(swarm, inspection),
          ...anonymousVolumeProblems(cluster, inspection),
          ...missingStackProblems(cluster, swarm),
          ...(swarm.releases ?? []).flatMap(release =>
            partialRollbackProblems(release.stack, release).map(problem => ({
              about: release.stack,
              ...problem,
            })),
          ),
        ]
      : []),
  ];
  return swarm ? withConsequences(problems, cluster, swarm, failures) : problems;
}

/**
 * Returns a problem if no manager responds, the managers are in a different swarm, or the control endpoint
 * fails.
 */
function swarmProblems(
  { clusterId, controlEndpoint, nodes }: Cluster,
  { swarm, controlError, hosts }: ClusterView,
): Problem[] {
  const about = "swarm";
  if ("error" in swarm)
    return [
      {
        about,
        what: `no manager could report the swarm's state: ${swarm.error}`,
        todo: [...hosts.values()].some(isLocked)
          ? "Unlock the managers: `digitalocean-swarm unlock`"
          : "More than half of the managers must be up and reach each other: fix the problems reported for each manager. If the managers are permanently lost, raise `swarm.generation` by one",
      },
    ];

  const { view } = swarm;
  if (clusterId !== undefined && view.clusterId !== clusterId)
    return [
      {
        about,
        what: `the managers are in swarm ${view.clusterId}, but the stack's outputs have swarm ${clusterId}`,
        todo: "If you have raised `swarm.generation`, deploy until a deployment succeeds. Otherwise somebody has created a new swarm by hand: to keep using that swarm, raise `swarm.generation` by one",
      },
    ];
  if (controlError === undefined) return [];

  const firstManager = hosts.get(nodes[0]?.name ?? "");
  const isWorkingManager =
    firstManager !== undefined && "view" in firstManager && firstManager.view.engine?.Swarm?.ControlAvailable;

  return [
    {
      about,
      what: `the control endpoint, ${controlEndpoint}, does not lead to a manager that works: ${controlError}`,
      todo: isWorkingManager
        ? 'The first manager works, so the reserved IP was moved or deleted: see "Changes in the console" in docs/troubleshooting.md'
        : "A deployment needs the control endpoint. Fix the problem reported for the first manager",
    },
  ];
}

/** Returns the problems with a host's disks, backups, firewall rules, provisioning, memory and certificate. */
function hostProblems(
  nodeName: string,
  { problems, memory, certificate, lacking: setupProblem, lostRules }: HostView,
  now: Date,
): Problem[] {
  const allProblems = [...problems];
  const addProblem = (what: string, todo: string) => allProblems.push({ about: nodeName, what, todo });
  const isUnguardedToo = lostRules !== undefined && setupProblem.startsWith(UNGUARDED);
  if (lostRules) allProblems.push(lostRulesProblem(nodeName, lostRules, isUnguardedToo));
  if (setupProblem !== "" && !isUnguardedToo)
    addProblem(
      `${nodeName} ${setupProblem}`,
      "Set `swarm.reconcile` to another value and deploy, which completes the node's setup or reports why it cannot",
    );

  if (hasLessFreeThan(memory, MIN_FRACTION.memory))
    addProblem(
      `the memory of ${nodeName} is ${percentUsed(memory)} full`,
      `Set memory limits on the services, or raise the pool's \`size\` and run \`digitalocean-swarm replace ${nodeName}\``,
    );

  if (certificate) {
    const from = certificate.from.getTime();
    const to = certificate.to.getTime();
    // Report a node certificate that is close to expiry, because Docker should have renewed it long before.
    if (to - now.getTime() < MIN_FRACTION.certificate * (to - from))
      addProblem(
        `the certificate of ${nodeName} ${to < now.getTime() ? "has expired" : "is about to expire"} and was not renewed`,
        "Run `systemctl restart docker` on that node; if that does not help, replace the node",
      );
  }
  return allProblems;
}

/** Finds managers that the swarm lists with another node's hostname: https://github.com/moby/moby/issues/46167. */
function wrongHostnameProblems({ nodes }: Cluster, swarm: SwarmView): Problem[] {
  return nodes.flatMap(({ name, role, nodeId, hostname }) => {
    const listedHostname = swarm.nodes.find(({ ID }) => ID === nodeId)?.Description.Hostname;
    const other = nodes.find(node => node.hostname === listedHostname);
    if (role !== "manager" || listedHostname === hostname || !other) return [];

    return {
      about: name,
      what: `${name} has the hostname, resources and engine labels of ${other.name} in the swarm: Docker mixed them up when the leader changed`,
      todo: `Run \`systemctl restart docker\` on ${name} while all other managers are reachable`,
    };
  });
}

/** Finds swarm nodes that the Pulumi program does not declare, except the entries of hosts that have rejoined. */
function undeclaredNodeProblems({ nodes }: Cluster, swarm: SwarmView, { hosts }: ClusterView): Problem[] {
  const declaredIds = new Set(nodes.map(({ nodeId }) => nodeId));
  // A host leaves an entry behind each time that it rejoins.
  const rejoined = new Set(
    nodes.flatMap(node => rejoinedNode(node, swarm, hosts.get(node.name)) ?? []).map(hostnameOf),
  );
  return swarm.nodes
    .filter(node => !declaredIds.has(node.ID) && !rejoined.has(hostnameOf(node)))
    .map(node => {
      const about = hostnameOf(node);
      // `holdsNode` marks the data that would be lost with the node.
      const dataNames = swarm.data.copies
        .filter(copy => copy.nodeId === node.ID && copy.holdsNode)
        .map(({ name }) => name);
      if (dataNames[0] !== undefined)
        return {
          about,
          what: `${about} is no longer in the program, and has data: ${dataNames.join(", ")}`,
          todo: `Move the data, as in \`digitalocean-swarm volumes move ${dataNames[0]} NODE\`, then deploy`,
        };
      const wasAddedByDeployment = node.Spec.Labels?.["digitalocean-swarm.node"] !== undefined;
      if (wasAddedByDeployment)
        return {
          about,
          what: `${about} is in the swarm (${node.Status.State}), but not in the stack's outputs: a deployment has not finished`,
          todo: "Deploy again to finish that deployment. If the node is still reported afterwards, set `swarm.reconcile` to another value",
        };

      const remove = `docker node rm --force ${node.ID}`;
      return {
        about,
        what: `${about} is in the swarm (${node.Status.State}, ID ${node.ID}), but not in the program`,
        todo: `If nobody needs this node or its volumes, remove the node: \`${node.Spec.Role === "manager" ? `docker node demote ${node.ID} && ${remove}` : remove}\` on a manager`,
      };
    });
}
