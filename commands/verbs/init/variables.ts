/** Collects the stack's `variables`, and tells the secret ones from the plain ones. */
import { randomBytes } from "node:crypto";

import type { Fault } from "../../../components/common/errors";
import type { Compose } from "../../../components/stack/compose/compose";
import { isOptional, plainValues } from "../../../components/stack/compose/load/variables";
import type { Draft, ServiceView, View } from "./draft";
import { BUILD_VARIABLE, OWN_SECRET, SIGNING_KEY } from "./guesses";
import { type Questions, say } from "./questions";

export const randomKey = (): string => randomBytes(32).toString("hex");

/** Returns whether a value ends up in the history of an image. */
export const isInBuild = (value: string, { builds }: Compose): boolean =>
  value !== "" &&
  Object.values(builds).some(({ args, labels }) =>
    [args, labels].flatMap(values => Object.values(values)).some(text => text.includes(value)),
  );

/** Returns whether a value is for the browser, or shows no sign of a password or a token. */
export const isPublic = (name: string, value: string): boolean =>
  BUILD_VARIABLE.test(name) || (isOptional(name) && !/:\/\/.*@|[a-zA-Z\d]{16}|-[\da-f]{12}/.test(value));

/** Returns the names of the variables to encrypt. */
export function secretNames({ variables }: Draft, compose: Compose): string[] {
  const plain = ["", ...plainValues([...variables])];
  const isPlain = ([name, value]: [string, string]) =>
    plain.includes(value) ||
    name === "COMPOSE_PROFILES" ||
    (isInBuild(value, compose) && isPublic(name, value));
  return [...variables].filter(entry => !isPlain(entry)).map(([name]) => name);
}

export const ownVariable = (service: string, name: string): string =>
  `${service}__${name}`.replaceAll(/^\d|\W/g, "_").toUpperCase();

/** Gives a service a value through a variable. If the name has another value, the variable gets the service's name too. */
export function passVariable(
  service: ServiceView,
  name: string,
  value: string,
  view: View,
  draft: Draft,
): void {
  if (name === "COMPOSE_PROFILES") return;
  const isTaken = draft.variables.has(name) || view.used.has(name);
  const fits =
    /^[a-z_]\w*$/i.test(name) && (!isTaken || (draft.variables.get(name) ?? view.lookUp(name)) === value);
  const variable = fits ? name : ownVariable(service.name, name);
  if (!fits || !isTaken) draft.variables.set(variable, value);
  draft.override.set(
    [...service.keys, "environment", name],
    `\${${variable}}`,
    "From the stack's `variables`.",
  );
}

export const unsetVariableIn = ({ reason }: Fault): string | undefined =>
  /^the variable (\w+) has no value/.exec(reason)?.[1];

/** Asks for the variables that the compose files need, and that have no value. */
export async function askVariables(questions: Questions, draft: Draft): Promise<void> {
  for (;;) {
    const [name] = draft.read().compose.faults.flatMap(fault => unsetVariableIn(fault) ?? []);
    if (!name || !questions.isInteractive) return;
    if (draft.variables.has(name)) say(`  ${name} must not be empty`);
    const isSecret = !isOptional(name);
    const isRandom = SIGNING_KEY.test(name) || OWN_SECRET.test(name);
    const value = await questions.ask({
      text: `Production's value of ${name} (Enter for ${isRandom ? "a random one" : "an empty one"})`,
      isSecret,
      byDefault: "",
    });
    draft.variables.set(name, value || (isRandom ? randomKey() : ""));
  }
}

/** Removes the variables that the changes have made needless. */
export function dropUnusedVariables(draft: Draft): void {
  const { used } = draft.read();
  for (const name of draft.variables.keys()) if (!used.has(name)) draft.variables.delete(name);
}
