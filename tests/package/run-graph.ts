/**
 * `node package/run-graph.js PROGRAM` runs a Pulumi program under mocks, and prints its resources and outputs as JSON. This file
 * is compiled into a user's folder, and runs there.
 */
import * as path from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { pathToFileURL } from "node:url";

import * as pulumi from "@pulumi/pulumi";

import { accountMocks } from "../unit/helpers/mock-cloud";
import { unwrap } from "../unit/helpers/unwrap";

/** A resource as the program registered it, with its secrets unwrapped. */
export interface Asked {
  readonly type: string;
  readonly name: string;
  readonly inputs: unknown;
}

/** The resources and outputs of a program. */
export interface Graph {
  readonly resources: Asked[];
  readonly outputs: Record<string, unknown>;
}

async function main(program: string): Promise<Graph> {
  delete process.env.SSH_AUTH_SOCK;
  // Without an engine, Pulumi logs to stdout, which is for the result.
  console.log = console.error;
  const resources: Asked[] = [];
  const mocks = accountMocks();
  await pulumi.runtime.setMocks(
    {
      ...mocks,
      newResource: args => {
        resources.push({ type: args.type, name: args.name, inputs: unwrap(args.inputs, "", []) });
        return mocks.newResource(args);
      },
    },
    "consumer",
    "test",
  );
  const exported = (await import(pathToFileURL(path.resolve(program)).href)) as Record<string, unknown>;
  const { default: own = exported } = exported;
  const returned = (typeof own === "function" ? await (own as () => unknown)() : own) as object;
  for (let round = 0; round < 3; round++) {
    await pulumi.runtime.disconnect();
    await nextTurn();
  }
  const values: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(returned))
    if (pulumi.Output.isInstance(value))
      values[key] = await (value as unknown as { promise(): Promise<unknown> }).promise();
  return { resources, outputs: values };
}

void main(process.argv[2] ?? "").then(graph => process.stdout.write(JSON.stringify(graph)));
