/** Finds the problems with a node's reachability, Docker engine, swarm membership and role. */
import { ALLOW_ACCESS, printable } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import type { NodeOutput } from "../../../components/nodes/node";
import type { EngineNode } from "../../inspect/engine-objects";
import type { HostView } from "../../inspect/host";
import type { Inspected, SwarmView } from "../../inspect/swarm";
import { TOO_SLOW } from "../../remote/ssh";

/**
 * Returns the first problem of a node.
 * @param isRunning - Whether the account lists the node's droplet as running.
 */
export function nodeProblems(
  node: NodeOutput,
  swarm: SwarmView | undefined,
  host: Inspected<HostView>,
  isRunning = false,
): Problem[] {
  const { name, role, nodeId } = node;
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

  const rejoined = rejoinedNode(node, swarm, host);
  if (rejoined)
    return problem(
      `has left the swarm and rejoined as a new node (ID ${rejoined.ID}), which the stack's outputs do not have`,
      "Unless a deployment is still running, set `swarm.reconcile` to another value and deploy. That restores the node's labels, keeps its volumes, and removes its old entry",
    );
  if (swarm && !swarmNode)
    return problem(
      `is not in the swarm${"error" in host ? `, and its host does not respond: ${host.error}` : ""}`,
      "Set `swarm.reconcile` to another value and deploy: if the host still exists, it rejoins the swarm. If the host was deleted, run `pulumi up --refresh`",
    );

  const isDown = swarmNode !== undefined && swarmNode.Status.State !== "ready";
  if ("error" in host)
    return isDown || !swarm
      ? problem(
          `is down: its host does not respond (${host.error})${isRunning ? ", although DigitalOcean lists its droplet as running" : ""}`,
          adviceForSilentHost(node, swarm, isRunning),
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

  const { LocalNodeState: state, NodeID: engineNodeId, Error: error } = host.view.engine.Swarm ?? {};
  const rejoin = "`swarm.reconcile` to another value and deploy, which makes the node rejoin";
  if (isDown && state === "inactive") return problem("has left the swarm", `Set ${rejoin}`);
  if (isDown && state === "active" && engineNodeId && !swarm?.nodes.some(({ ID }) => ID === engineNodeId))
    return problem("is in another swarm", `If you need nothing from the other swarm, set ${rejoin}`);

  const unavailable = swarm?.violations.find(violation => violation.nodeId === nodeId);
  const evidence = error ? `. Its Docker engine reports: ${printable(error)}` : "";
  if (unavailable)
    return [
      { about: name, what: `${unavailable.what}, but its host is up${evidence}`, todo: unavailable.todo },
    ];
  if (swarmNode && swarmNode.Spec.Role !== role)
    return problem(
      `is a ${swarmNode.Spec.Role}, but the program wants a ${role}`,
      "Set `swarm.reconcile` to another value and deploy",
    );
  return [];
}

/** Returns the advice for a host that responds neither to SSH nor to the managers. */
function adviceForSilentHost(
  { name, nodeId, dropletId }: NodeOutput,
  swarm: SwarmView | undefined,
  isRunning: boolean,
): string {
  const start = isRunning
    ? `Restart its droplet with \`doctl compute droplet-action power-cycle ${dropletId}\``
    : "Power on its droplet";
  if (!swarm) return `${start}: no node can be replaced while no manager responds`;

  const hasData = swarm.data.copies.some(copy => copy.nodeId === nodeId && copy.holdsNode);
  return hasData
    ? `${start}, because this node has data that no other node has`
    : `${start}, or replace the node: \`digitalocean-swarm replace ${name}\``;
}

/** Returns the swarm's entry for a node's host, if that entry is not the node in the stack's outputs. */
export function rejoinedNode(
  { nodeId }: NodeOutput,
  swarm: SwarmView | undefined,
  host: Inspected<HostView> | undefined,
): EngineNode | undefined {
  const engineNodeId = host && "view" in host ? host.view.engine?.Swarm?.NodeID : undefined;
  return swarm?.nodes.find(({ ID }) => ID === engineNodeId && ID !== nodeId);
}

/** Returns whether a host is a locked manager. With autolock, a manager needs the unlock key after each start of Docker. */
export function isLocked(host: Inspected<HostView>): boolean {
  return "view" in host && host.view.engine?.Swarm?.LocalNodeState === "locked";
}
