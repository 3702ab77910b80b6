import type { Entry, Values } from "../../values/values";
import { groupsOf } from "./groups";

/** Yields a sentence for each variable that was set or removed. No sentence contains a value. */
export function* describeChanges(before: Values, after: Values): Generator<string> {
  const oldValue = (entry: Entry) =>
    entry.service === undefined ? before.merged.lookUp(entry.name) : before.find(entry)?.value;
  const changed = after.entries.filter(entry => entry.value !== undefined && oldValue(entry) !== entry.value);
  for (const { name, value, services, sources } of groupsOf(after, changed))
    yield `${name} ${value ? "has a new value" : "is now empty"} for ${services.join(", ") || "no service"} (${sources.join("; ")}).`;

  // An entry without a service is a stack variable, which is removed only if `${NAME}` has no value left.
  const removed = before.entries.filter(
    entry =>
      entry.value !== undefined &&
      after.find(entry)?.value === undefined &&
      (entry.service ?? after.merged.lookUp(entry.name) === undefined),
  );
  for (const { name, services } of groupsOf(before, removed))
    yield services.length > 0
      ? `${name} is removed from ${services.join(", ")}.`
      : `An unused value of ${name} is removed.`;
}
