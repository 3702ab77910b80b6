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
  /** The configuration, encoded as the Pulumi CLI encodes it: strings unchanged, and all other values as JSON. */
  readonly config: Readonly<Record<string, string>>;
  readonly preview: boolean;
}

type Callback = (error: unknown, response?: RegisterResourceResponse) => void;
/** The methods of Pulumi's mock resource monitor. They give access to resource options, which `setMocks` does not expose. */
interface Monitor {
  newUrn(parent: string, type: string, name: string): string;
  registerResource(request: RegisterResourceRequest, callback: Callback): Promise<void>;
}

/**
 * Runs the Pulumi program against the SDK's mock engine (`setMocks`). Call it only once per process. Each resource that the
 * program registers is passed to `stack`, which creates or updates it. If that fails, the error is added to `stack.errors`,
 * and the program sees the resource's outputs as unknown.
 */
export async function runProgram(stack: Stack, options: ProgramOptions): Promise<StackOutputs> {
  const requests = new Map<string, Omit<Registration, "inputs">>();
  await pulumi.runtime.setMocks(
    {
      // Without this, the components would take the rehearsal for a unit test.
      ...{ simulatesAccount: true },
      call: ({ token, inputs }) =>
        stack.call(token, inputs as Props).catch((error: unknown) => {
          // Pulumi's SDK reads the error message from the `details` property.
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
  // Node.js reports unhandled rejections on the next turn of the event loop. Wait for it, so that no error is missed.
  await nextTurn();
  const secrets: string[] = [];
  for (const [key, value] of Object.entries(exported))
    if (await pulumi.isSecret(pulumi.output(value))) secrets.push(key);
  return { values: values ?? {}, secrets };
}

/**
 * Intercepts resource registrations to record each resource's options in `requests`. Also reports a resource to the SDK as
 * failed if its operation fails, or if one of its dependencies has failed.
 */
function listen(monitor: Monitor, stack: Stack, requests: Map<string, Omit<Registration, "inputs">>): void {
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, callback) => {
    const [type, name] = [request.getType(), request.getName()];
    const urn = monitor.newUrn(request.getParent(), type, name);
    if (!request.getCustom()) return register(request, callback);
    const dependencies = request.getDependenciesList();
    if (stack.isBlocked(urn, dependencies)) {
      callback(undefined, notDone(urn));
      return Promise.resolve();
    }
    if (requests.has(`${type}::${name}`))
      stack.fail(urn, type, name, new Error("the program declares two resources with this type and name"));
    requests.set(`${type}::${name}`, {
      urn,
      type,
      name,
      dependencies,
      secrets: request.getAdditionalsecretoutputsList(),
      deletedWith: request.getDeletedwith() || undefined,
      ignoreChanges: request.getIgnorechangesList(),
      deleteBeforeReplace: request.getDeletebeforereplace(),
      // Keep only top-level input names. The command provider's SDK adds paths such as `triggers[*]`, which are ignored.
      replaceOnChanges: request.getReplaceonchangesList().filter(key => /^\w+$/.test(key)),
      replacementTrigger: request.getReplacementTrigger()?.toJavaScript() as string | undefined,
      origins: Object.fromEntries(
        [...request.getPropertydependenciesMap().entries()].map(([key, from]) => [key, from.getUrnsList()]),
      ),
    });
    return register(request, (error, response) => {
      if (error) stack.fail(urn, type, name, error);
      callback(undefined, error ? notDone(urn) : response);
    });
  };
}

/** Returns the response for a failed or skipped resource, whose outputs are unknown, as with `--continue-on-error`. */
function notDone(urn: string): RegisterResourceResponse {
  return new RegisterResourceResponse().setUrn(urn).setResult(Result.FAIL);
}

async function withInputs(request: Omit<Registration, "inputs">, raw: Props): Promise<Registration> {
  const secret = Object.keys(raw).filter(key => pulumi.runtime.isRpcSecret(raw[key]));
  const inputs = await Promise.all(
    Object.entries(raw).map(async ([key, value]) => {
      // A file asset is recorded in the state as its path, not its content.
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
