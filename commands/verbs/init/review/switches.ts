/** Turns off the debug switches and development modes whose meaning is known. */
import { assign } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { groupByNameAndValue, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { DEBUG_SWITCHES, MODES, ON } from "../guesses";
import { whyDevelopment } from "./commands";

/** A switch keeps its spelling, because an application may accept no other. */
const OFF: Readonly<Record<string, string>> = { 1: "0", True: "False", TRUE: "FALSE", yes: "no", on: "off" };

/** Suggests production values for variables such as `DEBUG` and `NODE_ENV`. */
export function* switches(draft: Draft): Generator<Suggestion> {
  for (const group of groupByNameAndValue(settingsOf(draft).filter(({ place }) => place !== "argument"))) {
    const [{ name, value }] = group;
    const replacement = productionValue(group);
    if (replacement === undefined) continue;

    yield {
      where: namesOf(servicesOf(group)),
      what: `${name} is ${value}`,
      fix: `Set it to ${replacement}`,
      ...assign(group, { value: replacement, isSecret: false }, draft),
    };
  }
}

/**
 * Returns the production value of a debug switch or a framework's mode, or `undefined` to leave the
 * variable unchanged.
 * @param group - The services' settings with the same name and value.
 */
function productionValue(group: readonly [Setting, ...Setting[]]): string | undefined {
  const [{ name, value }] = group;

  // Some switches need a fixed value, because their application reads even "false" as on.
  const offValue = DEBUG_SWITCHES.get(name);
  if (offValue && /^false$/i.test(value)) return offValue;
  if (DEBUG_SWITCHES.has(name) && ON.test(value)) return offValue ?? OFF[value] ?? "false";

  // Each row of MODES has a name pattern, a pattern for development values, and the production value.
  const mode = MODES.find(([names, values]) => names.test(name) && values.test(value))?.[2];
  // A development server, or an image that was built for development, may not start in another mode.
  return mode && !group.some(({ service, place }) => place === "image" || whyDevelopment(service))
    ? mode
    : undefined;
}
