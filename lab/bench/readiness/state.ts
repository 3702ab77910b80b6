/** Gives hosts fresh engines before a run, and checks that they are one swarm after it. */
import { setTimeout as sleep } from "node:timers/promises";

import { POLL_MS } from "../../client";
import { waitFor } from "../../engine/wait";
import type { Lab } from "../../lab";
import type { BenchHosts } from "./hosts";

/**
 * Takes every host out of its swarm, and restarts its engine. Without a restart, Docker 26.1 creates no swarm network after the
 * sixth join, and hangs after the thirty-third.
 */
export async function makeFresh(lab: Lab, { hosts }: BenchHosts): Promise<void> {
  const script =
    "timeout 15 docker swarm leave --force; docker network rm docker_gwbridge; " +
    // systemd counts restarts, and refuses the third in a minute.
    "systemctl reset-failed docker.service docker.socket; systemctl restart docker; " +
    "[ $(docker info --format '{{.Swarm.LocalNodeState}}') = inactive ]";
  const freshened = hosts.map(async ({ name }) => {
    const { code, stdout } = await lab.exec(name, ["bash", "-c", script]);
    if (code !== 0) throw new Error(`${name} could not be made fresh: ${stdout}`);
  });
  await Promise.all(freshened);
  // The engines are still cleaning up, which must not count against the next contender.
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
    what: "the swarm to be what was asked for",
    timeoutMs: CHECK_MS,
    intervalMs: POLL_MS,
    advice: () => `It is:\n${found}`,
  };
  await waitFor(wait, async () => {
    const { stdout } = await lab.exec(first, ["bash", "-c", script]);
    found = stdout.trim().split("\n").sort().join("\n");
    return found === wanted || undefined;
  });
}
