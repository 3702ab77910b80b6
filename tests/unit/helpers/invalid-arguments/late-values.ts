/**
 * Prints the faults of each wrong value twice: as a plain value, and as an Output. It runs in a process of its own,
 * because everything that waits for a refused Output fails, too.
 */
import * as pulumi from "@pulumi/pulumi";

import { InvalidArgsError, type SwarmClusterArgs } from "../../../../components";
import { resolve } from "../../../../components/cluster/resolve";
import { CLUSTER, faultsOf } from "../cluster";
import { ACCESS_CASES } from "./access-cases";
import { NODE_CASES } from "./cases";
import { HOST_CASES } from "./host-cases";
import { NETWORK_CASES } from "./network-cases";

/** The arguments that take an Output. */
const LATE = [
  ...["region", "dockerVersion", "dockerMirror", "project", "cloudInit", "tags", "vpc.range"],
  ...["daemon.registryMirrors", "daemon.labels", "swarm.addressPools", "swarm.externalCas"],
  ...["firewall.sshFrom", "firewall.publish", "firewall.dockerApiFrom"],
  ...["ssh.user", "ssh.proxy.host", "ssh.proxy.user", "ssh.proxy.privateKey", "ssh.proxy.hostKey"],
  ...["workers.web.volumes.data.size", "workers.web.labels", "workers.web.availability"],
  ...["managers.tags", "workers.web.tags"],
];

/** Returns a copy of the arguments with an Output at the end of these keys. */
function withOutput(args: object, [key = "", ...rest]: readonly string[]): object {
  const value = (args as Record<string, object | undefined>)[key];
  if (value === undefined) return args;
  if (rest.length > 0) return { ...args, [key]: withOutput(value, rest) };
  // The length of this list decides which resources there are, so only its items may be Outputs.
  if (key === "dockerApiFrom") return { ...args, [key]: (value as string[]).map(one => pulumi.output(one)) };
  return { ...args, [key]: pulumi.output(value) };
}

const below = (path: string) => path.replace(/(\[\d+\]|\.[ab])$/, "");

process.on("unhandledRejection", () => undefined);

/** Returns the faults that are found when everything is known. */
async function lateFaults(args: SwarmClusterArgs): Promise<unknown> {
  const { region, tags, poolTags, project, network, swarm, ssh, software, nodes } = resolve("demo", args);
  const values = [
    ...[region, tags, project, network.firewall, network.vpc?.range, swarm.addressPools, swarm.externalCas],
    ...[ssh.user, ...Object.values<pulumi.Input<unknown>>({ ...ssh.proxy })],
    ...Object.values<unknown>({ ...software }),
    ...Object.values(poolTags),
    ...nodes.flatMap(({ labels, availability, volumes }) => [labels, availability, volumes]),
  ];
  for (const value of values) {
    const output = pulumi.output(value) as unknown as { promise(): Promise<unknown> };
    const error: unknown = await output.promise().then(
      () => undefined,
      (reason: unknown) => reason,
    );
    if (error instanceof InvalidArgsError) return error.faults;
    if (error !== undefined) throw new Error("it was refused in another way", { cause: error });
  }
  return [];
}

async function main(): Promise<void> {
  const results: object[] = [];
  for (const [title, more, path] of Object.values({
    ...NODE_CASES,
    ...HOST_CASES,
    ...NETWORK_CASES,
    ...ACCESS_CASES,
  }).flat()) {
    if (!LATE.includes(below(path))) continue;
    const plain = { ...CLUSTER, ...more };
    const given = withOutput(plain, below(path).split(".")) as SwarmClusterArgs;
    // Some faults are found before the value is known.
    const early = faultsOf("demo", given);
    const found = early.length > 0 ? early : await lateFaults(given);
    results.push({ title, path: below(path), plain: faultsOf("demo", plain), late: found });
  }
  process.stdout.write(JSON.stringify({ paths: LATE, results }));
}

void main();
