/** Hosts and helpers for the tests that start a later generation of the swarm. */
import { BOOTSTRAP, LABELS } from "./bootstrap-input";
import { FakeHost } from "./fake-host";

/** The command that makes a host its swarm's only manager. */
export const FORCED =
  "init --force-new-cluster --advertise-addr 10.110.0.10:2377 --listen-addr 0.0.0.0:2377 --data-path-port 4789 --default-addr-pool-mask-length 24 --default-addr-pool 10.192.0.0/11 --default-addr-pool 10.64.0.0/12";
export const STATE = "root/swarm/docker-state.json";
export const bootstrap = (host: FakeHost, more: Partial<typeof BOOTSTRAP> = {}, WAIT_SECONDS = 60) =>
  host.run(
    "bootstrap",
    { ...BOOTSTRAP, GENERATION: 2, ...more },
    { bounds: { WAIT_SECONDS }, node: "manager-0" },
  );
export const clusterIn = (stdout: string) => (JSON.parse(stdout) as { clusterId: string }).clusterId;
/** Returns the first two words of each change. */
export const steps = (host: FakeHost) =>
  host.engine.changes.map(change => change.split(" ").slice(0, 2).join(" "));

/** Makes a manager of a swarm that an earlier run has initialised. */
function initialised(): FakeHost {
  const host = new FakeHost().manager("the-cluster");
  host.engine.swarm.Spec.Labels = LABELS;
  return host;
}
/** Makes a manager whose swarm has lost its quorum. */
export const stranded = () => initialised().is({ hasLeader: false });
/** Gives a host a state file. After a restart without that file, the host's engine is in no swarm. */
export function withState(host: FakeHost, state = "{}"): FakeHost {
  let hasLeft = false;
  host.write(STATE, state).engine.when(/^HEAD|^docker info/, () => {
    if (hasLeft || host.read(STATE) || !host.calls().includes("systemctl restart docker.service")) return;
    hasLeft = true;
    host.is({ state: "inactive", error: "" });
  });
  return host;
}
/** Makes a host whose engine does not start its swarm. */
export const broken = (error: string) => withState(stranded().is({ state: "error", manager: false, error }));
export const EXPIRED =
  "error while loading TLS certificate: certificate (1 - me) not valid after Thu, 01 Jan 2026";
/** Makes a worker of a swarm whose managers are gone. */
export const worker = () =>
  withState(new FakeHost().is({ state: "active", manager: false, nodeId: "a-worker" }));
