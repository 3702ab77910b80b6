import type * as pulumi from "@pulumi/pulumi";

import { type Fault, InvalidArgsError, SwarmCluster, type SwarmClusterArgs } from "../../../components";
import { resolve } from "../../../components/cluster/resolve";
import type { Lenient } from "../../../components/common/lenient";
import { type MockOptions, quiet, type Recording, startRecording } from "./mocks";

/** Returns all validation errors in the arguments of a cluster. */
export function faultsOf(name: string, args: Lenient<SwarmClusterArgs>): Fault[] {
  try {
    resolve(name, args as SwarmClusterArgs);
    return [];
  } catch (error) {
    if (error instanceof InvalidArgsError) return [...error.faults];
    throw error;
  }
}

/** Three managers and two workers. */
export const CLUSTER: SwarmClusterArgs = {
  region: "fra1",
  managers: { count: 3 },
  workers: { web: { count: 2, labels: { tier: "web" } } },
  firewall: { sshFrom: ["192.0.2.7/32"] },
};

/** The smallest cluster, which takes the least time to make. */
export const ONE_NODE = { managers: { count: 1 }, workers: {} };

/** Makes a cluster named `demo` in a new recording, and waits until all its resources are registered. */
export async function makeCluster(
  args: Partial<SwarmClusterArgs> = {},
  options: MockOptions = {},
  opts?: pulumi.ComponentResourceOptions,
): Promise<Recording & { cluster: SwarmCluster }> {
  const world = await startRecording(options);
  const cluster = new SwarmCluster("demo", { ...CLUSTER, ...args }, opts);
  await quiet();
  return { ...world, cluster };
}

const shared = new Map<string, ReturnType<typeof makeCluster>>();

/** Makes a cluster once for all tests of a file that ask for the same arguments, which must be plain values. */
export function sharedCluster(args: Partial<SwarmClusterArgs> = {}): ReturnType<typeof makeCluster> {
  const key = JSON.stringify(args);
  const world = shared.get(key) ?? makeCluster(args);
  shared.set(key, world);
  return world;
}

/** Passes a number in place of text, as YAML and Python may do. */
export const asText = (number: number) => number as unknown as string;
