import * as pulumi from "@pulumi/pulumi";

import { outputsOf } from "../cluster/outputs";
import { settingsOwnerOf } from "../cluster/restore";
import { CLUSTER_REPOSITORY } from "../common/image-store";
import { skipUnusedTraces } from "../common/stack-traces";
import { refuseRenameInConfig } from "../guards/renamed-cluster";
import { refuseNewerState } from "../guards/state-format";
import { STATE_FORMAT } from "../last-state/format";
import { refuseIgnoredSettings } from "../last-state/ignored-settings";
import { hadImageStore } from "../last-state/image-store";
import { pendingCommands } from "../last-state/read";
import { surroundings } from "../surroundings/surroundings";
import { SwarmCluster } from "../swarm-cluster";
import { createApplications } from "./applications";
import { type ClusterConfig, CONFIG_PREFIX, readConfig } from "./config";

/** The outputs that neither the commands nor another stack's `access` need. */
const UNNEEDED_OUTPUTS = [
  "dockerHost",
  "firewallId",
  "managerToken",
  "services",
  "tag",
  "tags",
  "vpcId",
  "vpcRange",
  "workerToken",
];
/** The needed outputs that would fill the screen. Pulumi prints a secret in one line, and has no other way to shorten an output. */
const LONG_OUTPUTS = ["dockerApi", "managers", "openPorts", "sshHostKey", "sshProxy", "workers"];

/** Options of `swarmFromConfig`. */
export interface ProgramOptions {
  /**
   * Keeps the outputs short, so that the result of `pulumi up` fits on one screen. Omits the outputs that neither the commands
   * nor another stack's `access` need: `dockerHost`, `firewallId`, `managerToken`, `services`, `tag`, `tags`, `vpcId`,
   * `vpcRange` and `workerToken`. Marks long outputs as secret, because Pulumi prints a secret in one line.
   * @default false
   */
  readonly briefOutputs?: boolean;
}

/**
 * Runs a whole Pulumi program: creates the cluster, the ingress and the stacks that Pulumi.STACK.yaml describes, and returns
 * the program's outputs.
 *
 * @example
 * module.exports = () => swarmFromConfig();
 */
export async function swarmFromConfig(options: ProgramOptions = {}): Promise<Record<string, unknown>> {
  skipUnusedTraces();
  // In a unit test, this call completes the mocks before the last state is read.
  surroundings();
  // Check the state's format before reading the configuration, which may have keys that only a newer version knows.
  await refuseNewerState();
  // The preflight checks need this, and it takes a child process, which can run while the resources are constructed.
  void pendingCommands();

  const config = readConfig();
  await refuseIgnoredSettings(settingsOwnerOf(config.name, config.args, CONFIG_PREFIX), config.ignored);
  await refuseRenameInConfig(config.name);
  const cluster = new SwarmCluster(config.name, {
    ...((await needsImageStore(config)) && { imageStore: true }),
    ...config.args,
  });

  const outputs = {
    ...outputsOf(cluster),
    ...createApplications(cluster, config),
    stateFormat: STATE_FORMAT,
  };
  return options.briefOutputs ? shortenOutputs(outputs) : outputs;
}

/**
 * Returns whether a stack keeps its built images on the cluster, or the image store was already on. The
 * store stays on when its last stack moves to a registry, because that deployment may fail and be rolled
 * back.
 */
async function needsImageStore({ name, stacks = {} }: ClusterConfig): Promise<boolean> {
  return (
    Object.values(stacks).some(({ build }) => build?.repository === CLUSTER_REPOSITORY) || hadImageStore(name)
  );
}

/** Implements `briefOutputs`: omits the outputs that nothing needs, and shortens the long outputs. */
function shortenOutputs(outputs: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(outputs)
      .filter(([name]) => !UNNEEDED_OUTPUTS.includes(name))
      .map(([name, value]) => [name, LONG_OUTPUTS.includes(name) ? secretUnlessEmpty(value) : value]),
  );
}

/** Marks an output as secret, so that Pulumi prints it in one line. */
function secretUnlessEmpty(output: unknown): pulumi.Output<unknown> {
  // Pulumi does not print an empty list at all.
  return pulumi
    .output(output as object)
    .apply(value => (Array.isArray(value) && value.length === 0 ? value : pulumi.secret(value)));
}
