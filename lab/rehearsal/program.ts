import { createRequire } from "node:module";
import { setImmediate as nextTurn } from "node:timers/promises";

import * as pulumi from "@pulumi/pulumi";
import {
  type RegisterResourceRequest,
  RegisterResourceResponse,
  Result,
} from "@pulumi/pulumi/proto/resource_pb";

import { messageOf } from "../engine/errors";
import type { Props } from "./entry";
import type { StackOutputs } from "./journal";
import type { Registration } from "./registration";
import type { Stack } from "./stack";

/** The program to run, and its settings. */
export interface ProgramOptions {
  /** The file whose exports are the stack's outputs. */
  readonly file: string;
  readonly project: string;
  readonly stack: string;
  /** The values as the Pulumi CLI passes them on: strings as they are, anything else as JSON. */
  readonly config: Readonly<Record<string, string>>;
  readonly preview: boolean;
}

type Callback = (error: unknown, response?: RegisterResourceResponse) => void;
/** The part of Pulumi's mock monitor that is intercepted here, because mocks are not told a resource's options. */
interface Monitor {
  newUrn(parent: string, type: string, name: string): string;
  registerResource(request: RegisterResourceRequest, callback: Callback): Promise<void>;
}

/**
 * Runs the program on Pulumi's mocks. A process can do this only once. The stack creates or changes each resource when
 * its turn comes. If a resource fails, its outputs are unknown to the program from then on, and the stack has the
 * error.
 */
export async function runProgram(stack: Stack, options: ProgramOptions): Promise<StackOutputs> {
  const requests = new Map<string, Omit<Registration, "inputs">>();
  await pulumi.runtime.setMocks(
    {
      call: ({ token, inputs }) =>
        stack.call(token, inputs as Props).catch((error: unknown) => {
          // The SDK looks in `details` for the engine's message.
          throw Object.assign(new Error(messageOf(error)), { details: messageOf(error) });
        }),
      newResource: async ({ type, name, inputs, custom }) => {
        const request = requests.get(`${type}::${name}`);
        if (!custom || !request) return { id: undefined, state: inputs as Props };
        const { id, state, secrets } = await stack.register(await withInputs(request, inputs as Props));
        return { id, state: marked(state, secrets) };
      },
    },
    options.project,
    options.stack,
    options.preview,
    "organization",
  );
  pulumi.runtime.setAllConfig({ ...options.config });
  listen(pulumi.runtime.getMonitor() as unknown as Monitor, stack, requests);

  let exported: Props = {};
  const run = pulumi.runtime.runInPulumiStack(async () => {
    const program = createRequire(__filename)(options.file) as Props | (() => Promise<Props>);
    exported = typeof program === "function" ? await program() : program;
    return exported;
  });
  const values: Props | undefined = await run.finally(() => pulumi.runtime.disconnect());
  // Node reports errors that nobody caught in the program only in the next turn of the event loop.
  await nextTurn();
  const secrets: string[] = [];
  for (const [key, value] of Object.entries(exported))
    if (await pulumi.isSecret(pulumi.output(value))) secrets.push(key);
  return { values: values ?? {}, secrets };
}

/** Keeps the options of each request. Answers requests that fail or cannot be run. */
function listen(monitor: Monitor, stack: Stack, requests: Map<string, Omit<Registration, "inputs">>): void {
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, callback) => {
    const [type, name] = [request.getType(), request.getName()];
    const urn = monitor.newUrn(request.getParent(), type, name);
    if (!request.getCustom()) return register(request, callback);
    const dependencies = request.getDependenciesList();
    if (stack.isBlocked(urn, dependencies)) {
      callback(undefined, notDone(urn, Result.SKIP));
      return Promise.resolve();
    }
    if (requests.has(`${type}::${name}`))
      stack.fail(urn, type, name, new Error("the program has two of this type and name"));
    requests.set(`${type}::${name}`, {
      urn,
      type,
      name,
      dependencies,
      secrets: request.getAdditionalsecretoutputsList(),
      deletedWith: request.getDeletedwith() || undefined,
      ignoreChanges: request.getIgnorechangesList(),
      deleteBeforeReplace: request.getDeletebeforereplace(),
      // The provider's SDK adds paths such as `triggers[*]` for its own resources. They are left out.
      replaceOnChanges: request.getReplaceonchangesList().filter(key => /^\w+$/.test(key)),
      replacementTrigger: request.getReplacementTrigger()?.toJavaScript() as string | undefined,
      origins: Object.fromEntries(
        [...request.getPropertydependenciesMap().entries()].map(([key, from]) => [key, from.getUrnsList()]),
      ),
    });
    return register(request, (error, response) => {
      if (error) stack.fail(urn, type, name, error);
      callback(undefined, error ? notDone(urn, Result.FAIL) : response);
    });
  };
}

/** Tells the SDK that the outputs are unknown, like an engine that continues after an error. */
function notDone(urn: string, result: Result): RegisterResourceResponse {
  return new RegisterResourceResponse().setUrn(urn).setResult(result);
}

async function withInputs(request: Omit<Registration, "inputs">, raw: Props): Promise<Registration> {
  const secret = Object.keys(raw).filter(key => pulumi.runtime.isRpcSecret(raw[key]));
  const inputs = await Promise.all(
    Object.entries(raw).map(async ([key, value]) => {
      // The journal stores a file as its path.
      if (value instanceof pulumi.asset.FileAsset) return [key, await value.path];
      return [key, pulumi.runtime.unwrapRpcSecret(value) as unknown];
    }),
  );
  return {
    ...request,
    inputs: Object.fromEntries(inputs) as Props,
    secrets: [...request.secrets, ...secret],
  };
}

function marked(state: Props, secrets: readonly string[]): Props {
  return Object.fromEntries(
    Object.entries(state).map(([key, value]) => [key, secrets.includes(key) ? pulumi.secret(value) : value]),
  );
}
