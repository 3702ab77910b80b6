/**
 * What a reconcile does with one node of a cluster that has three managers and a leader. shared/repair.sh decides that, and
 * `status` must advise a reconcile only where the script repairs. The tests of both run these cases.
 */
import type { ListedNode } from "../components/swarm/membership/members";

export type EngineState = "active" | "noLeader" | "pending" | "error" | "left" | "locked" | "hanging";

type Obstacle =
  | "another manager is down"
  | "the only listed manager is a minority"
  | "the node cannot reach a manager"
  | "the node's port is silent"
  | "the node's port is closed"
  | "the node's clock is wrong"
  | "the node's disk is full";

type Row = readonly [
  role: ListedNode["role"],
  engine: EngineState,
  listing: "working" | "down" | "missing",
  decision: "ignores" | "repairs" | "refuses",
  obstacle?: Obstacle,
];

const ROWS: readonly Row[] = [
  ["worker", "active", "working", "ignores"],
  ["worker", "active", "down", "repairs"],
  ["worker", "active", "missing", "repairs"],
  ["worker", "pending", "down", "repairs"],
  ["worker", "error", "down", "repairs"],
  ["worker", "left", "down", "repairs"],
  ["worker", "left", "missing", "repairs"],
  ["worker", "hanging", "down", "repairs"],
  ["worker", "error", "down", "repairs", "another manager is down"],
  ["worker", "error", "down", "refuses", "the node cannot reach a manager"],
  ["worker", "error", "down", "refuses", "the node's clock is wrong"],
  ["worker", "error", "down", "refuses", "the node's disk is full"],

  ["manager", "active", "working", "ignores"],
  ["manager", "noLeader", "working", "ignores"],
  ["manager", "hanging", "working", "refuses"],
  ["manager", "hanging", "down", "repairs"],
  ["manager", "error", "down", "repairs"],
  ["manager", "error", "working", "repairs"],
  ["manager", "left", "down", "repairs"],
  ["manager", "noLeader", "missing", "repairs"],
  ["manager", "locked", "down", "refuses"],
  ["manager", "error", "working", "refuses", "another manager is down"],
  ["manager", "noLeader", "missing", "refuses", "the only listed manager is a minority"],
  ["manager", "left", "missing", "repairs", "the only listed manager is a minority"],
  ["manager", "error", "down", "refuses", "the node cannot reach a manager"],
  ["manager", "left", "down", "refuses", "the node's port is silent"],
  ["manager", "left", "down", "repairs", "the node's port is closed"],
  ["manager", "noLeader", "down", "refuses", "the node's port is closed"],
  ["manager", "error", "down", "refuses", "the node's clock is wrong"],
];

export const REPAIR_CASES = ROWS.map(row => {
  const [role, engine, listing, decision, obstacle] = row;
  const name = role === "manager" ? "manager-2" : "web-0";
  const title = `a reconcile ${decision} a ${role} that is ${engine}, and ${listing} in the list${obstacle ? `, if ${obstacle}` : ""}`;
  return { title, name, role, engine, decision, obstacle, members: membersFor(name, row) };
});

/** Returns what the managers report. */
function membersFor(subject: string, [, , listing, , obstacle]: Row): ListedNode[] {
  const missing = [
    ...(listing === "missing" ? [subject] : []),
    ...(obstacle === "the only listed manager is a minority" ? ["manager-1"] : []),
  ];
  const down = [
    ...(listing === "down" ? [subject] : []),
    ...(obstacle === "another manager is down" ? ["manager-1"] : []),
  ];
  const names = ["manager-0", "manager-1", "manager-2", "web-0", "web-1"].filter(
    name => !missing.includes(name),
  );
  const managers = names.filter(name => name.startsWith("manager"));
  const port =
    obstacle === "the node's port is silent"
      ? "silent"
      : obstacle === "the node's port is closed"
        ? "closed"
        : "open";

  return names.map(name => {
    const isManager = managers.includes(name);
    const others = managers.filter(other => other !== name && !down.includes(other));
    return {
      id: `id-of-${name}`,
      name,
      hostname: name,
      role: isManager ? "manager" : "worker",
      works: !down.includes(name),
      isSpare: 2 * others.length > managers.length,
      address: isManager ? `10.110.0.1${name.slice(-1)}:2377` : "",
      port: isManager && down.includes(name) ? port : "unchecked",
    };
  });
}
