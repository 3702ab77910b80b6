/**
 * Sets or removes a value where it takes effect, for some services and for no others.
 *
 * The deployments' own parser finds that place. A second definition would silently outrank the first definition.
 */
import { isDeepStrictEqual } from "node:util";

import { isEnvFile } from "../../components/applications/stack/compose/load/env-file";
import type { Place } from "../../components/applications/stack/variable-sources";
import { CommandFailed } from "../common/process";
import { isMounted, isParsed, whyFileCannotStore, withValueAt } from "./places";
import type { Entry, Values } from "./values";

/** The variable to change. Without `services`, the change applies to every service that has the variable. */
export interface Target {
  readonly name: string;
  readonly services?: readonly string[];
}

/** Returns the entries of the target's variable that no service outside the target uses. */
export function entriesOf(values: Values, { name, services }: Target): Entry[] {
  return values.named(name).filter(entry => {
    if (!services) return true;
    const users = values.servicesOf(entry);
    // An entry that no service uses matches only an empty list of services.
    return users.length > 0 ? users.every(user => services.includes(user)) : services.length === 0;
  });
}

/**
 * Returns the stack's values with a variable set for the target's services, and for no other service. The
 * value is written where the variable is already defined if possible, and otherwise into each service's
 * `environment`.
 * @throws CommandFailed if the services would not get exactly this value.
 */
export function setValue(start: Values, target: Target, value: string): Values {
  const { name, services = [] } = target;
  if (/[\0\ufffd\p{Surrogate}]/u.test(value))
    throw new CommandFailed(
      `the value of ${name} is not UTF-8 text, or has a NUL character. Save it as UTF-8, or encode it in base64`,
    );

  // Find the services that must receive the value.
  const entries = entriesOf(start, target);
  const servicesWithEntry = entries.flatMap(entry => start.servicesOf(entry));
  const receivers = [
    ...entries.flatMap(({ service }) => service ?? []),
    ...services.filter(service => !servicesWithEntry.includes(service)),
  ];
  const receiversWithoutValue = (values: Values) =>
    receivers.filter(service => values.find({ name, service })?.value !== value);

  const keepsOtherServices = (values: Values) => isUnchangedExceptFor(start, values, name, receivers);

  // Edit the existing definitions, where that affects no other service or variable.
  let values = start;
  for (const place of placesToEdit(start, entries)) {
    const changed = withValueAt(values, place, value);
    // In `DB_PASS: ${PASSWORD}`, the variable may have further uses.
    if (keepsOtherServices(changed) && (place.name === name || values.isEquivalent(changed, name)))
      values = changed;
  }

  // A new name goes into a stored env file that exactly its services read.
  for (const file of start.named(name).length === 0 ? storedEnvFiles(start) : []) {
    const changed = whyFileCannotStore(value, file, values)
      ? values
      : withValueAt(values, { kind: "line", file, name }, value);
    if (keepsOtherServices(changed) && receiversWithoutValue(changed).length === 0) return changed;
  }

  // The remaining services get the value in their `environment`.
  for (const service of receiversWithoutValue(values))
    values = withValueAt(values, { kind: "environment", service, name }, value);

  const hasOldValueLeft = entries.some(entry => (values.find(entry)?.value ?? value) !== value);
  if (hasOldValueLeft)
    throw new CommandFailed(
      `\${${name}} cannot change unless ${name} also changes for other services. Name those services too`,
    );
  refuseSharedVariable(start, values, target);
  return receivers.length > 0 ? withoutStaleDefinitions(values, name, entries, value) : values;
}

/**
 * Throws if a change of `${NAME}` would affect services outside the target. `${NAME}` has a single value in
 * all compose files.
 */
function refuseSharedVariable(start: Values, changed: Values, { name, services }: Target): void {
  const variable = start.find({ name });
  if (!variable || !services) return;

  const users = start.servicesOf(variable);
  const otherServices = users.filter(user => !services.includes(user));
  const isVariableTargeted = services.some(
    service => users.includes(service) && !start.find({ name, service }),
  );
  const hasValueChanged = () => changed.merged.lookUp(name) !== start.merged.lookUp(name);
  if (otherServices.length > 0 && (isVariableTargeted || hasValueChanged()))
    throw new CommandFailed(
      `\${${name}} is also used by ${otherServices.join(", ")}, and has one value for all services. Name those services too`,
    );
}

/**
 * Removes the unused definitions of a variable, and the stored lines that still have its replaced value,
 * which may have leaked. A definition stays if its removal would affect a service.
 */
function withoutStaleDefinitions(
  start: Values,
  name: string,
  replaced: readonly Entry[],
  value: string,
): Values {
  const oldValues = replaced.flatMap(entry => entry.value ?? []).filter(other => other !== value);
  const places: Place[] = [
    ...start
      .named(name)
      .filter(entry => start.isUnused(entry))
      .flatMap(({ source }) => source.place ?? []),
    ...storedEnvFiles(start)
      .filter(
        file =>
          !isMounted(file, start) &&
          oldValues.some(text => text === start.merged.disk.storedEntries(file).get(name)),
      )
      .map(file => ({ kind: "line", file, name }) as const),
  ];

  return places.reduce(
    (values, place) => values.replaceIfEquivalent(withValueAt(values, place, undefined)),
    start,
  );
}

/**
 * Returns a copy of the stack's values in which the target's variable is removed from the target's services.
 * Removes each definition that `env` can edit. Another service that shared a removed definition gets its
 * former value in its `environment`.
 * @param start - The values before the change.
 * @throws CommandFailed if the target lacks the variable, if no definition can be removed, or if the change
 * affects a `${NAME}` that other services use.
 */
export function unsetValue(start: Values, target: Target): Values {
  const { name } = target;
  const entries = entriesOf(start, target);
  const [first] = entries;
  if (!first)
    throw new CommandFailed(
      `${target.services?.join(", ") ?? "the stack"} has no ${name}: see \`digitalocean-swarm env list\``,
    );

  // Removing a definition (a "place") may reveal a definition that it overrode, so repeat until all are tried.
  let values = start;
  const triedPlaces: Place[] = [];

  for (;;) {
    const current = entries.flatMap(entry => values.find(entry) ?? []);
    const [place] = current
      .flatMap(({ source }) => source.place ?? [])
      .filter(candidate => !triedPlaces.some(old => isDeepStrictEqual(old, candidate)));
    if (!place) break;
    triedPlaces.push(place);

    const changed = withValueAt(values, place, undefined);
    // In `DB_PASS: ${PASSWORD}`, remove PASSWORD only if nothing else depends on it.
    if (place.name === name || values.changedServices(changed, name).length === 0) values = changed;
  }

  if (values === start)
    throw new CommandFailed(
      `${name} is written in ${first.source.file ? first.source.name : "a compose file"}, which \`env\` does not edit. Remove the variable from that file`,
    );
  refuseSharedVariable(start, values, target);

  // Restore the value of each other service that shared a removed definition.
  for (const { service, value } of start.named(name).filter(entry => !entries.includes(entry)))
    if (service !== undefined && values.find({ name, service })?.value !== value)
      values = withValueAt(values, { kind: "environment", service, name }, value);
  return values;
}

/** Returns whether a variable is unchanged for all services that are not in `except`. */
const isUnchangedExceptFor = (
  before: Values,
  after: Values,
  name: string,
  except: readonly string[],
): boolean =>
  before.services.every(
    service =>
      except.includes(service) ||
      before.find({ name, service })?.value === after.find({ name, service })?.value,
  );

const storedEnvFiles = (values: Values): string[] =>
  Object.keys(values.sources.storedFiles ?? {}).filter(
    file => isParsed(file, values) || (isMounted(file, values) && isEnvFile(file)),
  );

/**
 * Returns the places to edit in order to change these entries. The places include lines of mounted env
 * files, because an application may prefer such a file to its environment.
 */
function placesToEdit(values: Values, entries: readonly Entry[]): Place[] {
  const places = entries.flatMap(({ name, service = "", source, variable }): Place[] => [
    ...(source.place ? [source.place] : variable ? [{ kind: "variable" as const, name: variable }] : []),
    ...values
      .mountedLines(service)
      .filter(line => line.name === name)
      .flatMap(line => line.source.place ?? []),
  ]);
  return [...new Map(places.map(place => [JSON.stringify(place), place])).values()];
}
