/**
 * Checks that `init` changes only what it shows: each service's values, mounts and ports must equal the original's,
 * except for the listed changes. Both sides are read by the deployment's own parser.
 */
import { hasErrorMarker } from "../../../../components/applications/stack/compose/error-markers";
import { linesIn, replaceLines } from "../../../../components/applications/stack/compose/load/env-lines";
import { isFile } from "../../../../components/applications/stack/compose/load/files";
import type { Mount } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { deployedName } from "../../../../components/applications/stack/compose/translate/service-names";
import { getOwnProperty } from "../../../../components/applications/stack/compose/tree";
import { displayPath, exactTextOf, textOf } from "../local-files";
import { refuse } from "../questions";
import type { Draft } from "./draft";
import { containerEnvFilesOf } from "./env-files";
import { allSettingsOf, argumentLabel, labelOf } from "./settings";
import { type Change, mountText, type NewValue, type Port, portText, type Suggestion } from "./suggestion";
import type { ServiceView } from "./view";

/** What a service gets. */
interface Effective {
  /** Its values, mounts and ports, by a label that may be shown. */
  readonly items: Map<string, string>;
  /** The texts of the env files in its container, by local path. */
  readonly files: Map<string, string>;
  /** Whether it gets another image, which may contain other files. */
  isRebuilt?: boolean;
}

export type Outcome = { readonly draft: Draft } | { readonly unlisted: readonly string[] };

/**
 * Returns the draft with a suggestion applied. If the suggestion would change more than it lists, returns
 * those side effects instead. Values that refer to a changed variable are added to the suggestion's list
 * first.
 */
export function tryToApply(draft: Draft, suggestion: Suggestion): Outcome {
  const changed = draft.with(suggestion);
  if (suggestion.isInput) return { draft: changed };

  const dependentValues = dependentValuesOf(suggestion, draft, changed);
  const labels = [...new Set(dependentValues.map(({ label }) => label))].join(", ");
  const withDependents = {
    ...suggestion,
    fix: `${suggestion.fix}. This also changes ${labels}`,
    values: [...dependentValues, ...(suggestion.values ?? [])],
  };

  const unlisted = describeSideEffects(draft, changed, [withDependents]);
  if (unlisted.length > 0) return { unlisted };
  return { draft: dependentValues.length > 0 ? draft.with(withDependents) : changed };
}

/**
 * Returns the draft with a suggestion applied.
 * @throws CommandFailed if the suggestion changes more than it lists.
 */
export function apply(draft: Draft, suggestion: Suggestion): Draft {
  const outcome = tryToApply(draft, suggestion);
  if ("draft" in outcome) return outcome.draft;
  return refuse(
    `this would also change ${outcome.unlisted.join(", ")}. Make the change in your compose file or env file instead (copy its sample if it is missing), and run \`init\` again`,
  );
}

/**
 * Compares the final draft with the user's files, which are read again.
 * @throws CommandFailed if the draft differs from the user's files in a way that was not shown.
 */
export function verify(draft: Draft): void {
  const listed = draft.applied.filter(({ isInput }) => !isInput);
  const unlisted = describeSideEffects(draft.original(), draft.with(), listed);
  if (unlisted.length > 0)
    refuse(
      `nothing was written, because production would differ from your files in ${unlisted.join(", ")}. If you have edited your files while \`init\` was running, run \`init\` again. Otherwise run \`init\` again in a terminal, and decline the changes that it suggests for the services named here`,
    );
}

/** Returns the values that a suggestion changes indirectly, because they refer to a variable that it sets. */
function dependentValuesOf(
  { changes = [], values = [] }: Suggestion,
  before: Draft,
  after: Draft,
): NewValue[] {
  const variables = changes.flatMap(change => ("name" in change ? change.name : []));
  if (variables.length === 0) return [];

  const actual = effectiveSettingsOf(after);

  return allSettingsOf(before)
    .filter(({ references }) => references.some(name => variables.includes(name)))
    .flatMap(setting => {
      const service = setting.service.name;
      const label = labelOf(setting);
      const value = actual.get(service)?.items.get(label) ?? setting.value;
      const isListed = values.some(listed => listed.service === service && listed.label === label);
      return isListed || value === setting.value ? [] : { service, label, value };
    });
}

/**
 * Returns the side effects of suggested edits, such as "DEBUG of web". Predicts each service's values, mounts
 * and ports from the stack `before` and the suggestions, and compares the prediction with the stack `after`.
 */
function describeSideEffects(before: Draft, after: Draft, suggestions: readonly Suggestion[]): string[] {
  const expected = effectiveSettingsOf(before);
  for (const { changes = [], values = [] } of suggestions) {
    for (const change of changes) predict(change, expected);
    for (const { service, label, value } of values) expected.get(service)?.items.set(label, value);
  }

  const actual = effectiveSettingsOf(after);
  return keysOf(expected, actual).flatMap(service =>
    describeDifferences(expected.get(service), actual.get(service)).map(label => `${label} of ${service}`),
  );
}

const keysOf = (...maps: ReadonlyMap<string, unknown>[]): string[] => [
  ...new Set(maps.flatMap(map => [...map.keys()])),
];

/** Names the values, mounts, ports and env files in which a service differs from what was expected. */
function describeDifferences(expected?: Effective, actual?: Effective): string[] {
  if (!expected || !actual) return ["the presence"];

  // A value with an unset variable is not known yet.
  const items = keysOf(expected.items, actual.items)
    .filter(label => expected.items.get(label) !== actual.items.get(label))
    .filter(label => !hasErrorMarker(expected.items.get(label) ?? ""));
  // A different image may add or drop env files, so only the files on both sides are compared then.
  const files = keysOf(expected.files, actual.files)
    .filter(file => expected.files.get(file) !== actual.files.get(file))
    .filter(file => !expected.isRebuilt || (expected.files.has(file) && actual.files.has(file)));
  return [...items, ...files.map(file => `the file ${displayPath(file)}`)];
}

const mountLabel = ({ target }: Mount): string => `the mount at ${target}`;
const mountValue = (mount: Mount): string => `${mount.type} ${mountText(mount)} ${mount.read_only ?? false}`;
const portLabel = (port: Port): string => `the port ${portText(port)}`;

/**
 * Updates `services` with the expected effect of a change, independently of how compose.swarm.yaml
 * expresses the change.
 */
function predict(change: Change, services: Map<string, Effective>): void {
  if (change.kind === "edit-line")
    for (const { files } of services.values()) {
      const text = files.get(change.file);
      const replace = (name: string) => (name === change.name ? change.text : undefined);
      if (text) files.set(change.file, replaceLines(text, replace));
    }

  // A change's key path looks like ["services", "web", "build", "args"].
  const [section = "", name = "", key, nestedKey] = "keys" in change ? change.keys : [];
  const service = ["services", "jobs"].includes(section) && services.get(deployedName(name));
  if (!service) return;

  if (change.kind === "remove" && !key) services.delete(deployedName(name));
  if (change.kind === "withhold-file") service.files.delete(change.file);
  if (key === "build" && nestedKey !== "args") service.isRebuilt = true;
  predictMountsAndPorts(change, service.items);
}

/** Updates a service's expected mounts and ports with the effect of a change. */
function predictMountsAndPorts(change: Change, items: Map<string, string>): void {
  if (change.kind === "add-mount") items.set(mountLabel(change.mount), mountValue(change.mount));
  if (change.kind === "remove-mount") items.delete(mountLabel(change.mount));
  if (change.kind === "add-port") items.set(portLabel(change.port), "");
  if (change.kind === "remove-port") items.delete(portLabel(change.port));
}

/** Returns the values, mounts, ports and env files that each service gets, by service name. */
function effectiveSettingsOf(draft: Draft): Map<string, Effective> {
  return new Map(
    draft.view.services.map(service => [
      service.name,
      { items: new Map(labeledSettingsOf(service, draft)), files: new Map(envFileTextsOf(service, draft)) },
    ]),
  );
}

/** Yields a label and a value for a service's image, and for each variable, build argument, mount and port. */
function* labeledSettingsOf(
  { name, environment, declared }: ServiceView,
  { view }: Draft,
): Generator<[string, string]> {
  yield ["the image", declared.image ?? ""];
  yield* Object.entries(environment);
  for (const [key, value] of Object.entries(getOwnProperty(view.compose.builds, name)?.args ?? {}))
    yield [argumentLabel(key), value];
  for (const mount of declared.volumes ?? []) yield [mountLabel(mount), mountValue(mount)];
  for (const port of declared.ports ?? []) yield [portLabel(port), ""];
}

/** Yields the local path and the text of each env file with variables in a service's container. */
function* envFileTextsOf(service: ServiceView, draft: Draft): Generator<[string, string]> {
  for (const { file, via } of containerEnvFilesOf(service, draft)) {
    // An image has the local file, even if the stack has its own copy.
    const text = via === "image" && isFile(file) ? (exactTextOf(file) ?? textOf(file)) : draft.textOf(file);
    if (linesIn(text).size > 0) yield [file, text];
  }
}
