import type { Availability } from "../../../components";
import type { Inputs } from "../../../components/swarm/commands/script";
import { rosterOf } from "../../../components/swarm/membership/reconcile-pool";

/** Returns the roster of reconcile-pool.py for these nodes, which are named `node-0`, `node-1` and so on. */
export const roster = (
  ...nodes: { nodeId: string; labels?: Record<string, string>; availability?: Availability }[]
) =>
  rosterOf(
    nodes.map(({ nodeId: id, labels = {}, availability = "active" }, i) => ({
      id,
      name: `node-${i}`,
      availability,
      labels,
    })),
  );

/** Matches the output of reconcile-pool.py. */
export const ROLE_REPORT = expect.stringMatching(/^\{"roles": \{.*\}\}\n$/) as string;

/** Returns the input of reconcile-pool.py. */
export const variables = (role: "manager" | "worker", nodes = roster()): Inputs["reconcile-pool"] => ({
  CLUSTER: "the-cluster",
  ROLE: role,
  READY_SECONDS: 1,
  LISTEN_PORT: 2377,
  DATA_PATH_PORT: 0,
  RECONCILE: "",
  ROSTER: nodes,
  ...(role === "manager" ? { CERT_HOURS: 2160, AUTOLOCK: "false", EXTERNAL_CAS: "" } : {}),
});
