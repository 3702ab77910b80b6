/** Finds what is wrong with a cluster. For this it compares what the program wants with what was found. */
import type { NodeOutput } from "../../components/nodes/node";
import type { Cluster } from "../cluster";
import type { HostView, Look, Seen, SwarmView } from "../look/look";
import { copiesOf, ofAnonymous, ofBlockVolumes, ofData } from "./data";
import { backupOf, hostnameOf, ingressOf, isShort, percentUsed, removedVoters, span } from "./facts";
import type { Finding } from "./finding";
import { ofChecks, ofStacks } from "./services";

/** The least part that must be free, or for a certificate, the least part of its lifetime that must be left. */
const LEAST = { disk: 0.1, memory: 0.05, certificate: 0.1, ingress: 0.2 } as const;

/**
 * Returns all that is wrong. Problems of the swarm as a whole come first.
 *
 * @param ofAccount - What was changed in the console. Its effects on a node or an address are not named again.
 */
export function diagnose(
  cluster: Cluster,
  look: Look,
  now = new Date(),
  ofAccount: readonly Finding[] = [],
): Finding[] {
  const explained = new Set(ofAccount.map(({ about }) => about));
  const swarm = "view" in look.swarm ? look.swarm.view : undefined;
  const silent = [...look.hosts].flatMap(([name, host]) =>
    "fault" in host ? [`${name}: ${host.fault}`] : [],
  );
  if (silent[0] !== undefined && silent.length === look.hosts.size)
    return [
      ...ofAccount,
      {
        about: "swarm",
        what: `this machine gets into no host (${silent[0]})`,
        todo: "`digitalocean-swarm doctor` says whether `firewall.sshFrom` has your address. If it has, look whether the droplets are on",
      },
    ];
  return [
    ...ofAccount,
    ...ofSwarm(cluster, explained.has(cluster.controlEndpoint) ? { ...look, controlFault: undefined } : look),
    ...(swarm
      ? [...ofBackups(swarm, "backup", now), ...ofBackups(swarm, "snapshots", now), ...ofIngress(swarm)]
      : []),
    ...cluster.nodes
      .filter(({ name }) => !explained.has(name))
      .flatMap(node => {
        const host = look.hosts.get(node.name) ?? { fault: "nobody asked it" };
        const findings =
          "fault" in host
            ? []
            : [...ofHost(node.name, host.view, now), ...ofBlockVolumes(node.name, host.view)];
        return [...ofNode(node, swarm, host), ...findings];
      }),
    ...(swarm
      ? [
          ...mixedUp(cluster, swarm),
          ...ofRemovedVoters(cluster, swarm, look),
          ...foreign(cluster, swarm),
          ...ofData(swarm),
          ...ofChecks(swarm),
          ...ofAnonymous(cluster, look),
          ...ofStacks(swarm),
        ]
      : []),
  ];
}

function ofSwarm(
  { clusterId, controlEndpoint, nodes }: Cluster,
  { swarm, controlFault, hosts }: Look,
): Finding[] {
  const about = "swarm";
  if ("fault" in swarm)
    return [
      {
        about,
        what: `no manager could tell about the swarm: ${swarm.fault}`,
        todo: [...hosts.values()].some(isLocked)
          ? "Unlock the managers: `digitalocean-swarm unlock`"
          : "More than half of the managers must be up and reach each other: see what is said of them here. If they are gone for good, raise `swarm.generation` by one",
      },
    ];
  const { view } = swarm;
  if (clusterId !== undefined && view.clusterId !== clusterId)
    return [
      {
        about,
        what: `the managers are in swarm ${view.clusterId}, and the program has ${clusterId}`,
        todo: "If you have raised `swarm.generation`, run `pulumi up` to its end. Otherwise somebody has made a new swarm by hand: to go on with that one, raise `swarm.generation` by one",
      },
    ];
  if (controlFault === undefined) return [];
  const first = hosts.get(nodes[0]?.name ?? "");
  const isSound = first !== undefined && "view" in first && first.view.engine?.Swarm?.ControlAvailable;
  return [
    {
      about,
      what: `the control endpoint, ${controlEndpoint}, does not lead to a manager that works: ${controlFault}`,
      todo: isSound
        ? 'The first manager works, so the reserved IP was moved or deleted: see "Changes in the console" in docs/troubleshooting.md'
        : "`pulumi up` needs it. Do what is said of the first manager here",
    },
  ];
}

const MISSED = {
  backup: "two turns of the backups' schedule went by without a backup",
  snapshots: "two turns of the snapshots' schedule went by without a snapshot of each volume",
};

function ofBackups(swarm: SwarmView, kind: keyof typeof MISSED, now: Date): Finding[] {
  const due = swarm[`${kind}Due`];
  if (!due || now <= due) return [];
  const last = backupOf(swarm, kind);
  const state = last ? `the last one is ${span(now.getTime() - last.getTime())} old` : "none is known";
  return [
    {
      about: "swarm",
      what: `${MISSED[kind]}: ${state}`,
      todo: `\`journalctl -u digitalocean-swarm-${kind}\` on the managers names the reason`,
    },
  ];
}

/** Checks the ingress network, because Docker does not report a full one: new tasks just wait. */
function ofIngress(swarm: SwarmView): Finding[] {
  if (swarm.ingress === undefined) return [];
  const share = ingressOf(swarm);
  if (!isShort(share, LEAST.ingress)) return [];
  return [
    {
      about: "swarm",
      what: `the ingress network, ${swarm.ingress}, is ${percentUsed(share)} full`,
      todo: "Make a larger one before published services need more tasks: docs/networking.md says how",
    },
  ];
}

function ofNode(
  { name, role, nodeId }: NodeOutput,
  swarm: SwarmView | undefined,
  host: Seen<HostView>,
): Finding[] {
  const finding = (what: string, todo: string): Finding[] => [{ about: name, what: `${name} ${what}`, todo }];
  const seen = swarm?.nodes.find(({ ID }) => ID === nodeId);
  if (isLocked(host))
    return finding("is locked since its engine was started", "Unlock it: `digitalocean-swarm unlock`");
  if (swarm && !seen)
    return finding(
      `is not in the swarm${"fault" in host ? `, and its host does not answer: ${host.fault}` : ""}`,
      "Set `swarm.reconcile` to another value and run `pulumi up`: a host that is there joins again. Where the host is gone, run `pulumi up --refresh`",
    );
  const isDown = seen !== undefined && seen.Status.State !== "ready";
  const hasData = swarm && copiesOf(swarm).some(copy => copy.nodeId === nodeId && copy.holdsNode);
  if ("fault" in host)
    return isDown || !swarm
      ? finding(
          `is down: its host does not answer (${host.fault})`,
          !swarm
            ? "Switch its droplet on: no node can be replaced while no manager answers"
            : hasData
              ? "Switch its droplet on: it has data that no other node has"
              : `Switch its droplet on, or replace it: \`digitalocean-swarm replace ${name}\``,
        )
      : finding(
          `does not answer SSH (${host.fault}), and is ready in the swarm`,
          "Look whether `firewall.sshFrom` has your address, and at sshd on the host",
        );
  if (!host.view.engine)
    return finding("has a Docker engine that does not answer", "Run `systemctl restart docker` on it");
  const { LocalNodeState: state, NodeID: own } = host.view.engine.Swarm ?? {};
  const rejoin = "`swarm.reconcile` to another value and run `pulumi up`: it joins again";
  if (isDown && state === "inactive") return finding("has left the swarm", `Set ${rejoin}`);
  if (isDown && state === "active" && own && !swarm?.nodes.some(({ ID }) => ID === own))
    return finding("is in another swarm", `If nothing of that one is needed, set ${rejoin}`);
  if (isDown)
    return finding(
      `is ${seen.Status.State} in the swarm, and its host is up`,
      "Look at `journalctl -u docker` on it: the managers and the node must reach each other",
    );
  if (seen && seen.Spec.Role !== role)
    return finding(
      `is a ${seen.Spec.Role}, and the program wants a ${role}`,
      "Set `swarm.reconcile` to another value and run `pulumi up`",
    );
  if (seen?.ManagerStatus && seen.ManagerStatus.Reachability !== "reachable")
    return finding(
      "is not reached by the other managers",
      "Look whether its 2377/tcp is open to them, and at `journalctl -u docker` on it",
    );
  return [];
}

/** Returns whether a host has a manager that waits for its unlock key, as after each start of its engine. */
function isLocked(host: Seen<HostView>): boolean {
  return "view" in host && host.view.engine?.Swarm?.LocalNodeState === "locked";
}

function ofHost(about: string, { disk, memory, certificate, lacking }: HostView, now: Date): Finding[] {
  const findings: Finding[] = [];
  const note = (what: string, todo: string) => findings.push({ about, what, todo });
  if (lacking !== "")
    note(
      `${about} ${lacking}`,
      "Set `swarm.reconcile` to another value and run `pulumi up`: what is missing is done, or the error says why not",
    );
  if (isShort(disk, LEAST.disk))
    note(
      `the disk of ${about} is ${percentUsed(disk)} full`,
      "Make room: `docker system df` on it shows what takes it, and `docker image prune` removes images without a name",
    );
  if (isShort(memory, LEAST.memory))
    note(
      `the memory of ${about} is ${percentUsed(memory)} full`,
      "Give services limits, or the pool a larger `size` and another `revision`",
    );
  if (certificate) {
    const [from, to] = [certificate.from.getTime(), certificate.to.getTime()];
    // Docker normally renews a certificate long before this.
    if (to - now.getTime() < LEAST.certificate * (to - from))
      note(
        `the certificate of ${about} ${to < now.getTime() ? "has ended" : "is about to end"} and was not renewed`,
        "Run `systemctl restart docker` on it; if that does not help, replace it",
      );
  }
  return findings;
}

/** Finds managers that the swarm describes as another node: https://github.com/moby/moby/issues/46167. */
function mixedUp({ nodes }: Cluster, swarm: SwarmView): Finding[] {
  return nodes.flatMap(({ name, role, nodeId, hostname }) => {
    const shown = swarm.nodes.find(({ ID }) => ID === nodeId)?.Description.Hostname;
    const other = nodes.find(node => node.hostname === shown);
    if (role !== "manager" || shown === hostname || !other) return [];
    return {
      about: name,
      what: `${name} has the hostname, resources and engine labels of ${other.name} in the swarm: Docker mixed them up when the leader changed`,
      todo: `Run \`systemctl restart docker\` on ${name} while all other managers are reachable`,
    };
  });
}

function ofRemovedVoters(cluster: Cluster, swarm: SwarmView, look: Look): Finding[] {
  return removedVoters(cluster, swarm, look).map(({ address, leader }) => ({
    about: "swarm",
    what: `a manager that was removed, at ${address}, still counts for the quorum`,
    todo: `Run \`systemctl restart docker\` on ${leader} while all other managers are reachable. Its tasks restart, and with autolock it then needs \`digitalocean-swarm unlock\``,
  }));
}

/** Finds nodes that are in the swarm, but not in the program. */
function foreign({ nodes }: Cluster, swarm: SwarmView): Finding[] {
  const wanted = new Set(nodes.map(({ nodeId }) => nodeId));
  return swarm.nodes
    .filter(({ ID }) => !wanted.has(ID))
    .map(node => {
      const about = hostnameOf(node);
      const held = copiesOf(swarm)
        .filter(copy => copy.nodeId === node.ID && copy.holdsNode)
        .map(({ name }) => name);
      if (held[0] !== undefined)
        return {
          about,
          what: `${about} is no longer in the program, and has data: ${held.join(", ")}`,
          todo: `Move it, as in \`digitalocean-swarm volumes move ${held[0]} NODE\`, then run \`pulumi up\``,
        };
      if (node.Spec.Labels?.["digitalocean-swarm.node"] !== undefined)
        return {
          about,
          what: `${about} is in the swarm (${node.Status.State}), and not in the outputs: a \`pulumi up\` has not ended`,
          todo: "Run `pulumi up`: it goes on, or says why it cannot. If the node is still there then, set `swarm.reconcile` to another value",
        };
      const remove = `docker node rm --force ${node.ID}`;
      return {
        about,
        what: `${about} is in the swarm (${node.Status.State}, ID ${node.ID}), and not in the program`,
        todo: `If nobody needs it or its volumes, remove it: \`${node.Spec.Role === "manager" ? `docker node demote ${node.ID} && ${remove}` : remove}\` on a manager`,
      };
    });
}
