import type * as pulumi from "@pulumi/pulumi";

import type { DockerApiOutput as Outputs } from "../../../components/swarm/docker-api/docker-api";
import type { World } from "../runner/world";

type DockerApiOutput = pulumi.Unwrap<Outputs>;

/** A secret's name, and the place that has it. */
export type Finding = string;

/** Commands that print the places on a node that a secret could leak into, except cloud-init's own folders with the user data. */
const LOOK = [
  "ps -ef ww",
  "tr '\\0' '\\n' </proc/self/environ; cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null | tr '\\0' '\\n'",
  "journalctl --no-pager",
  "cat /root/.*history /home/*/.*history 2>/dev/null",
  "find /var/log /tmp /var/tmp /dev/shm /root /etc/systemd /var/lib/digitalocean-swarm -type f -exec cat {} + 2>/dev/null",
  "find /run -xdev -type f -size -1M -not -path '/run/cloud-init/*' -not -path '/run/docker/*' -not -path '/run/containerd/*' -exec cat {} + 2>/dev/null",
].join("; ");
const USER_DATA = "find /var/lib/cloud /run/cloud-init -type f -exec cat {} + 2>/dev/null";

/**
 * Looks for every secret value of the stack wherever it must not be: in the logs of the driver, the stored state, the
 * lab's log, and on each node in the process list, environments, the journal, logs, shell histories, temporary files and
 * the user data. Only the host keys may be in the user data.
 *
 * @param logs - The texts that the user was shown, each under a name for the findings.
 */
export async function findSecrets(
  world: World,
  logs: Readonly<Record<string, string>>,
  more: Readonly<Record<string, string>> = {},
): Promise<Finding[]> {
  const hostKeys: Record<string, string> = {};
  for (const node of world.nodes)
    hostKeys[`${node.name}'s host key`] = needle(
      (await world.inside(node, "cat /etc/ssh/ssh_host_ed25519_key")).stdout,
    );
  const secrets = { ...outputSecrets(world), ...hostKeys, ...more };
  const found = [
    ...Object.entries(logs).flatMap(([place, text]) => search(secrets, place, text)),
    ...search(secrets, "the stored state", await world.driver.storedState()),
    ...search(secrets, "the lab's log", await world.lab.log()),
  ];
  for (const node of world.nodes) {
    const { stdout } = await world.inside(node, LOOK);
    found.push(
      ...search(secrets, `${node.name}: processes, journal, logs, history, temporary files`, stdout),
    );
    const userData = (await world.inside(node, USER_DATA)).stdout;
    found.push(...search(outputSecrets(world), `${node.name}: user data`, userData));
  }
  return found;
}

/** Returns a recognisable part of each secret output, by name. */
export function outputSecrets(world: World): Record<string, string> {
  const { unlockKey, dockerApi } = world.outputs;
  return Object.fromEntries(
    Object.entries({
      workerToken: world.output("workerToken"),
      managerToken: world.output("managerToken"),
      sshPrivateKey: world.output("sshPrivateKey"),
      unlockKey: unlockKey as string | undefined,
      "dockerApi.key": (dockerApi as DockerApiOutput | undefined)?.key,
    }).flatMap(([name, value]) => (value === undefined ? [] : [[name, needle(value)]])),
  );
}

function search(secrets: Readonly<Record<string, string>>, place: string, text: string): Finding[] {
  return Object.entries(secrets)
    .filter(([, value]) => text.includes(value))
    .map(([name]) => `${name} in ${place}`);
}

/** Returns the part of a secret to search for: its middle line, because a whole key may be stored with other line breaks. */
function needle(secret: string): string {
  const lines = secret.trim().split("\n");
  const line = lines[Math.floor(lines.length / 2)] ?? "";
  // An empty text would be found everywhere.
  if (line.length < 16) throw new Error("a secret is too short to look for");
  return line;
}
