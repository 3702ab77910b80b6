/** Runs a program several times under mocks, and keeps, updates, replaces or skips each resource as Pulumi's engine does. */
import { isDeepStrictEqual } from "node:util";

import {
  COMMAND,
  type Engine,
  type MockOptions,
  quiet,
  type Recorded,
  type Recording,
  startRecording,
} from "./mocks";
import { after } from "./next-up";
import { UNKNOWN } from "./unwrap";

type Operation = "create" | "same" | "update" | "replace" | "skip";

export interface Update extends Recording {
  /** What has happened to each custom resource, by its `keyOf`. */
  readonly operations: ReadonlyMap<string, Operation>;
}

interface UpdateOptions extends Pick<
  MockOptions,
  | "preview"
  | "engines"
  | "isOutside"
  | "moduleFailure"
  | "moduleResponse"
  | "survey"
  | "survivor"
  | "tokensInPreview"
> {
  readonly last?: Update;
  /** Whether `--target` or `--exclude` leaves a resource out. */
  readonly skips?: (resource: Recorded) => boolean;
}

export const keyOf = ({ type, name }: Recorded) => `${type}::${name}`;

export async function runUpdate(
  program: () => unknown,
  { last, preview, skips, ...managers }: UpdateOptions = {},
): Promise<Update> {
  const operations = new Map<string, Operation>();
  const engine: Engine = async (resource, create) => {
    const key = keyOf(resource);
    const former = [resource.name, ...resource.aliases]
      .map(name => last?.resources.find(other => other.type === resource.type && other.name === name))
      .find(Boolean);
    const operation = skips?.(resource) ? "skip" : operationOn(resource, former);
    operations.set(key, operation);

    const storedKey = keyOf(former ?? resource);
    const [, saved] = Object.entries(last?.state ?? {}).find(([urn]) => urn.endsWith(storedKey)) ?? [];
    const { id, ...state } = (saved?.outputs ?? {}) as { id?: string };
    if (operation === "same" || operation === "skip") return { id, state };
    if (operation === "update")
      return { id, state: resource.type === COMMAND ? (await create()).state : state };
    const created = await create();
    if (preview && resource.type.endsWith(":Command")) return { ...created, id: "invented by the provider" };
    return { ...created, id: created.id && operation === "replace" ? `${created.id}1` : created.id };
  };
  // The droplets of a later update get other IDs and addresses than the first droplets.
  const generations = new Proxy({}, { get: () => (last ? 1 : 0) });
  const recording = await startRecording(
    { ...managers, preview, generations, answers: last && after(last) },
    engine,
  );
  program();
  await quiet();
  return { ...recording, operations };
}

function operationOn(resource: Recorded, former?: Recorded): Operation {
  if (!former) return "create";
  const changed = Object.keys({ ...former.inputs, ...resource.inputs })
    .filter(input => !isIgnored(resource, input))
    .filter(input => !isDeepStrictEqual(former.inputs[input], resource.inputs[input]));
  const replacing = ["triggers", "dropletId", ...resource.replaceOnChanges];
  if (former.replacementTrigger !== resource.replacementTrigger) return "replace";
  if (changed.length === 0) return "same";
  return resource.type.startsWith("tls:") || changed.some(input => replacing.includes(input))
    ? "replace"
    : "update";
}

const isIgnored = ({ ignoreChanges }: Recorded, input: string) =>
  ignoreChanges.includes("*") || ignoreChanges.includes(input);

/**
 * Returns the reasons why `pulumi up --plan` would refuse an update, by the rules in
 * https://github.com/pulumi/pulumi/blob/v3.259.0/pkg/resource/deploy/plan.go
 */
export function planViolations(preview: Update, update: Update): string[] {
  const keys = new Set([...preview.resources, ...update.resources].map(keyOf));
  return [...keys].flatMap(key => {
    const planned = preview.resources.find(resource => keyOf(resource) === key);
    const actual = update.resources.find(resource => keyOf(resource) === key);
    if (!planned || !actual) return `${key} is only in the ${planned ? "preview" : "update"}`;

    const operation = update.operations.get(key);
    const plannedOperation = preview.operations.get(key);
    const isNeedlessUpdate = plannedOperation === "update" && operation === "same";
    const options = ["parent", "protect", "dependencies", "ignoreChanges", "deleteBeforeReplace"] as const;
    const comparisons = [
      ["operation", isNeedlessUpdate ? "same" : plannedOperation, operation] as const,
      ...options.map(option => [option, planned[option], actual[option]] as const),
      ...Object.keys(actual.inputs).flatMap(input => [
        [input, planned.inputs[input], actual.inputs[input]] as const,
        [
          `dependencies of ${input}`,
          planned.inputDependencies[input],
          actual.inputDependencies[input],
        ] as const,
      ]),
    ];
    const differences = comparisons
      .filter(([, expected, found]) => !matches(expected, found))
      .map(
        ([what, expected, found]) =>
          `${key}, ${what}: ${JSON.stringify(expected)} became ${JSON.stringify(found)}`,
      );
    return [...differences, ...unknownSecrets(planned).map(path => `${key}, ${path}: is planned as empty`)];
  });
}

/** Returns the inputs of a Command that are both secret and unknown, which its provider takes for empty values. */
function unknownSecrets({ type, inputs, secrets }: Recorded): string[] {
  const valueAt = (path: string) =>
    path.match(/[^.[\]]+/g)?.reduce<unknown>((value, key) => Reflect.get(value as object, key), inputs);
  return type.startsWith("command:") ? secrets.filter(path => valueAt(path) === UNKNOWN) : [];
}

/** Compares two values. An unknown part of the planned value matches anything. */
function matches(planned: unknown, actual: unknown): boolean {
  if (planned === UNKNOWN) return true;
  if (typeof planned !== "object" || typeof actual !== "object" || !planned || !actual)
    return planned === actual;
  return Object.keys({ ...planned, ...actual }).every(key =>
    matches(Reflect.get(planned, key), Reflect.get(actual, key)),
  );
}
