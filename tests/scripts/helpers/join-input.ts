import type { Inputs } from "../../../components/swarm/commands/script";

export const TOKEN = "SWMTKN-1-very-secret";
/** The input of join.sh. Each test changes the values that it is about. */
export const JOIN: Inputs["join"] = {
  CLUSTER: "the-cluster",
  IS_FORMER_MEMBER: "true",
  ROLE: "worker",
  AVAILABILITY: "active",
  MANAGERS: "",
  TOKEN,
  ADVERTISE: "127.0.0.60:2377",
  DATA_PATH: "",
  LISTEN: "0.0.0.0:2377",
  DATA_PATH_PORT: 4789,
  BOOT_SECONDS: 1,
  JOIN_SECONDS: 15,
  GENERATION: 0,
  RECONCILE: "",
  IS_FIRST: "",
};

/** Returns what join.sh prints on a host without data. */
export const joinedAs = (nodeId: string) => `disk: report complete\nadvertises: 127.0.0.60\n${nodeId}\n`;
