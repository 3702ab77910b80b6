/** Resets the hosts' Docker engines between benchmark runs, and checks that a run has joined the hosts into one swarm. */
import { setTimeout as sleep } from "node:timers/promises";

import { POLL_MS } from "../../client";
import { waitFor } from "../../engine/wait";
import type { Lab } from "../../lab";
import type { BenchHosts } from "./hosts";

/**
 * Makes every host leave its swarm, and restarts Docker. Without the restart, Docker 26.1 stops creating swarm networks once a
 * host has joined a swarm 6 times, and hangs after 33 times.
 */
export async function resetHosts(lab: Lab, { hosts }: BenchHosts): Promise<void> {
  const script =
    "timeout 15 docker swarm leave --force; docker network rm docker_gwbridge; " +
    // Reset systemd's restart counter, because systemd refuses a third restart of Docker within a minute.
    "systemctl reset-failed docker.service docker.socket; systemctl restart docker; " +
    "[ $(docker info --format '{{.Swarm.LocalNodeState}}') = inactive ]";
  const resets = hosts.map(async ({ name }) => {
    const { code, stdout } = await lab.exec(name, ["bash", "-c", script]);
    if (code !== 0) throw new Error(`could not remove ${name} from its swarm and restart Docker: ${stdout}`);
  });
  await Promise.all(resets);
  // Let the Docker engines finish cleaning up, so that the cleanup does not slow down the next measurement.
  await sleep(2000);
}

const CHECK_MS = 30_000;

/**
 * Waits until the hosts form one swarm. That can take a while after a leader election, because the nodes have to report to the
 * new leader.
 * @throws If the nodes do not have the expected roles, states and labels within 30 s.
 */
export async function checkSwarm(lab: Lab, { hosts }: BenchHosts): Promise<void> {
  const format =
    "{{.Description.Hostname}} {{.Spec.Role}} {{.Status.State}} {{with .ManagerStatus}}{{.Reachability}}{{end}}" +
    '{{index .Spec.Labels "tier"}}';
  const first = hosts[0]?.name ?? "";
  const script = `docker node inspect --format '${format}' $(docker node ls -q)`;
  const wanted = hosts
    .map(({ name, role }) => `${name} ${role} ready ${role === "manager" ? "reachable" : "web"}`)
    .sort()
    .join("\n");
  let found = "";
  const wait = {
    what: "all nodes to be ready and to have the expected roles and labels",
    timeoutMs: CHECK_MS,
    intervalMs: POLL_MS,
    advice: () => `The nodes are currently:\n${found}`,
  };
  await waitFor(wait, async () => {
    const { stdout } = await lab.exec(first, ["bash", "-c", script]);
    found = stdout.trim().split("\n").sort().join("\n");
    return found === wanted || undefined;
  });
}
