/** Finds a cluster's problems by comparing the stack's outputs with the inspected swarm and hosts. */
import { ALLOW_ACCESS } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import type { NodeOutput } from "../../../components/nodes/node";
import { hasLessFreeThan, hostnameOf, percentUsed } from "../../inspect/facts";
import type { HostView } from "../../inspect/host";
import type { ClusterView } from "../../inspect/inspect";
import { partialRollbackProblems } from "../../inspect/releases";
import type { Inspected, SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import { TOO_SLOW } from "../../remote/ssh";
import type { AccountView } from "./account";
import { anonymousVolumeProblems } from "./data";
import { damagedStateProblems, fullDiskProblems, sshOutageProblems } from "./outages";
import { failedCheckProblems, killedProcessProblems, missingStackProblems } from "./services";

/**
 * The thresholds for reporting a problem: the minimum free fraction of each resource, and the minimum remaining fraction of
 * a certificate's lifetime.
 */
const MIN_FRACTION = { memory: 0.05, certificate: 0.1 } as const;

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
  const causes = [...account.findings, ...fullDiskProblems(inspection), ...damagedStateProblems(inspection)];
  const explained = new Set(causes.map(({ about }) => about));
  const isOutageExplained =
    !swarm && cluster.nodes.every(({ name, role }) => role !== "manager" || explained.has(name));

  return [
    ...causes,
    ...(isOutageExplained
      ? []
      : swarmProblems(
          cluster,
          explained.has(cluster.controlEndpoint) ? { ...inspection, controlError: undefined } : inspection,
        )),
    ...cluster.nodes.flatMap(node => {
      const host = inspection.hosts.get(node.name) ?? { error: "the host was not inspected" };
      const problems =
        "error" in host
          ? []
          : hostProblems(node.name, host.view, now).filter(problem => !causes.includes(problem));
      return [...(explained.has(node.name) ? [] : nodeProblems(node, swarm, host)), ...problems];
    }),
    ...(swarm
      ? [
          ...wrongHostnameProblems(cluster, swarm),
          ...undeclaredNodeProblems(cluster, swarm),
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

/** Returns the first problem with a node's reachability, Docker engine, swarm membership or role. */
function nodeProblems(
  { name, role, nodeId }: NodeOutput,
  swarm: SwarmView | undefined,
  host: Inspected<HostView>,
): Problem[] {
  const problem = (what: string, todo: string): Problem[] => [{ about: name, what: `${name} ${what}`, todo }];
  const swarmNode = swarm?.nodes.find(({ ID }) => ID === nodeId);
  if (isLocked(host))
    return problem(
      "is locked because its Docker engine has restarted",
      "Unlock the manager: `digitalocean-swarm unlock`",
    );
  if ("error" in host && host.error === TOO_SLOW)
    return problem(
      `may be overloaded: ${host.error}`,
      "Check its CPU and memory graphs in DigitalOcean's control panel, and run `digitalocean-swarm status` again. If the node stays unresponsive, reboot its droplet",
    );
  if (swarm && !swarmNode)
    return problem(
      `is not in the swarm${"error" in host ? `, and its host does not respond: ${host.error}` : ""}`,
      "Set `swarm.reconcile` to another value and deploy: if the host still exists, it rejoins the swarm. If the host was deleted, run `pulumi up --refresh`",
    );

  const isDown = swarmNode !== undefined && swarmNode.Status.State !== "ready";
  const hasData = swarm?.data.copies.some(copy => copy.nodeId === nodeId && copy.holdsNode);
  if ("error" in host)
    return isDown || !swarm
      ? problem(
          `is down: its host does not respond (${host.error})`,
          !swarm
            ? "Power on its droplet: no node can be replaced while no manager responds"
            : hasData
              ? "Power on its droplet, because this node has data that no other node has"
              : `Power on its droplet, or replace the node: \`digitalocean-swarm replace ${name}\``,
        )
      : problem(
          `does not respond to SSH (${host.error}), but is ready in the swarm`,
          `${ALLOW_ACCESS}. Otherwise check that sshd runs on the host`,
        );
  // The host responds to SSH, so check its Docker engine and its membership.
  if (!host.view.engine)
    return problem(
      "has a Docker engine that does not respond",
      "Run `systemctl restart docker` on that node",
    );

  const { LocalNodeState: state, NodeID: engineNodeId } = host.view.engine.Swarm ?? {};
  const rejoin = "`swarm.reconcile` to another value and deploy, which makes the node rejoin";
  if (isDown && state === "inactive") return problem("has left the swarm", `Set ${rejoin}`);
  if (isDown && state === "active" && engineNodeId && !swarm?.nodes.some(({ ID }) => ID === engineNodeId))
    return problem("is in another swarm", `If you need nothing from the other swarm, set ${rejoin}`);

  const unavailable = swarm?.violations.find(violation => violation.nodeId === nodeId);
  if (unavailable)
    return [{ about: name, what: `${unavailable.what}, but its host is up`, todo: unavailable.todo }];
  if (swarmNode && swarmNode.Spec.Role !== role)
    return problem(
      `is a ${swarmNode.Spec.Role}, but the program wants a ${role}`,
      "Set `swarm.reconcile` to another value and deploy",
    );
  return [];
}

/** Returns whether a host is a locked manager. With autolock, a manager needs the unlock key after each start of Docker. */
function isLocked(host: Inspected<HostView>): boolean {
  return "view" in host && host.view.engine?.Swarm?.LocalNodeState === "locked";
}

/** Returns the problems with a host's disks, backups, provisioning, memory and certificate. */
function hostProblems(
  nodeName: string,
  { problems, memory, certificate, lacking: setupProblem }: HostView,
  now: Date,
): Problem[] {
  const allProblems = [...problems];
  const addProblem = (what: string, todo: string) => allProblems.push({ about: nodeName, what, todo });
  if (setupProblem !== "")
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

/** Finds swarm nodes that the Pulumi program does not declare. */
function undeclaredNodeProblems({ nodes }: Cluster, swarm: SwarmView): Problem[] {
  const declaredIds = new Set(nodes.map(({ nodeId }) => nodeId));
  return swarm.nodes
    .filter(({ ID }) => !declaredIds.has(ID))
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
