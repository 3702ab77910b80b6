/** Says what was observed on a node that is not a working member, and quotes its engine's error. */
import type { NodeOutput } from "../../../components/nodes/node";
import { type Fault, listingOf, rejoinedListing } from "../../inspect/membership";
import { damageOf } from "./engine-errors";
import type { Evidence } from "./evidence";

export function describeFault(evidence: Evidence, node: NodeOutput, fault: Fault): string {
  const { name, role, nodeId } = node;
  const { swarm } = evidence;
  const host = evidence.host(name);
  const error = (host?.engineUnit?.error ?? host?.engine?.Swarm?.Error ?? "").replace(/\.\s*$/, "");
  const withError = (what: string) => (error ? `${what}. Its Docker engine reports: ${error}` : what);

  switch (fault) {
    case "masked":
      return `Docker cannot start on ${name}, because somebody has masked its systemd unit`;
    case "crashed":
      return `Docker has failed on ${name}: ${error}`;
    case "stopped":
      return `Docker is not running on ${name}`;
    case "hanging":
      return `${name} has a Docker engine that does not respond`;
    case "slow":
      return role === "manager"
        ? `${name} is waiting for a leader: its Docker engine responds, but does not report the swarm's state`
        : `${name} has a Docker engine that responds, but does not report its state`;
    case "locked":
      return `${name} is locked because its Docker engine has restarted`;
    case "error":
      return damageOf(host) === "raftState"
        ? `the swarm's state on ${name} is damaged: ${error}`
        : `Docker cannot start the swarm on ${name}: ${error || "its engine gives no reason"}`;
    case "pending":
      return withError(`${name} has not connected to the swarm`);
    case "left":
      return `${name} has left the swarm`;
    case "noLeader":
      return `${name} is waiting for a leader`;
    case "rejoined":
      return `${name} has left the swarm and rejoined as a new node (ID ${rejoinedListing(node, swarm, host)?.id ?? ""}), which the stack's outputs do not have`;
    case "otherSwarm":
      return `${name} is in another swarm`;
    case "removed":
      return withError(`${name} is not in the swarm`);
    case "down": {
      const isReady = swarm?.nodes.find(({ ID }) => ID === nodeId)?.Status.State === "ready";
      const state = isReady ? "unreachable from the other managers" : "down in the swarm";
      return withError(`${name} is ${state}, but its host is up`);
    }
    case "defect":
      return `on ${name}, Docker ${host?.defect ?? ""}`;
    case "wrongRole":
      return `${name} is a ${listingOf(node, swarm)?.role ?? ""}, but the program wants a ${role}`;
  }
}
