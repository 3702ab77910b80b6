import * as pulumi from "@pulumi/pulumi";

import { type ProgramOptions, swarmFromConfig } from "../../../components/program/from-config";
import { CLUSTER } from "./cluster";
import { quiet, type Recording, startRecording } from "./mocks";

const CONFIG = {
  "digitalocean-swarm:region": "fra1",
  "digitalocean-swarm:managers": JSON.stringify(CLUSTER.managers),
  "digitalocean-swarm:workers": JSON.stringify(CLUSTER.workers),
  "digitalocean-swarm:firewall": JSON.stringify(CLUSTER.firewall),
};

/** Runs the program as `pulumi up` or a preview does, and returns its recording and its outputs. */
export async function runProgram(
  preview: boolean,
  more: Readonly<Record<string, string>> = {},
  options?: ProgramOptions,
): Promise<{ world: Recording; outputs: Record<string, Out> }> {
  const outputs: Record<string, Out> = {};
  const world = await startRecording({ preview });
  pulumi.runtime.setAllConfig({ ...CONFIG, ...more });
  const run = jest.requireActual<() => Promise<Record<string, pulumi.Output<unknown>>>>("../../../index");
  const program = await (options ? swarmFromConfig(options) : run());
  await quiet();
  // Pulumi leaves out outputs that are `undefined`.
  for (const key of Object.keys(program).filter(key => program[key] !== undefined))
    outputs[key] = await lookInto(program[key]);
  return { world, outputs };
}

/** An output of the stack. */
export interface Out {
  readonly value: unknown;
  readonly secret: boolean;
  readonly known: boolean;
}

/** Returns an output's value, and whether it is secret and known. */
export async function lookInto(output: unknown): Promise<Out> {
  const inside = pulumi.output(output) as unknown as {
    promise(): Promise<unknown>;
    isSecret: Promise<boolean>;
    isKnown: Promise<boolean>;
  };
  return { value: await inside.promise(), secret: await inside.isSecret, known: await inside.isKnown };
}
