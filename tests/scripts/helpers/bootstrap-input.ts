import { input, type Inputs } from "../../../components/swarm/commands/script";

/** The input of report-swarm.py. */
export const REPORT: Inputs["report-swarm"] = {
  HOST: "manager-0-a",
  ADVERTISE: "10.110.0.10:2377",
  DATA_PATH_PORT: 4789,
  WORKER_ROTATION: 3,
  MANAGER_ROTATION: 0,
  CA_ROTATION: 2,
  UNLOCK_ROTATION: 1,
  DAEMON: "",
  MAINTENANCE: "spring",
};
/** The input of bootstrap.sh. Each test changes the values that it is about. */
export const BOOTSTRAP: Inputs["bootstrap"] = {
  ADVERTISE: REPORT.ADVERTISE,
  LISTEN: "0.0.0.0:2377",
  DATA_PATH: "",
  DATA_PATH_PORT: 4789,
  POOLS: "10.192.0.0/11 10.64.0.0/12",
  POOL_SIZE: 24,
  INGRESS_SIZE: 20,
  BOOT_SECONDS: 1,
  GENERATION: 0,
  CLUSTER: "the-cluster",
  IS_FORMER_MEMBER: "true",
  AVAILABILITY: "active",
  OTHERS: "",
  RESTORE: "",
  REPORT: input(REPORT),
};
/** The labels of a swarm that was initialised with this input. */
export const LABELS = {
  "digitalocean-swarm.worker-token": "3",
  "digitalocean-swarm.manager-token": "0",
  "digitalocean-swarm.root-ca": "2",
  "digitalocean-swarm.unlock-key": "1",
  "digitalocean-swarm.maintenance": "spring",
};
