/** Helps to run programs/with-stacks.ts, which has a cluster and its stacks. */
import * as path from "node:path";

/** The program's file. */
export const WITH_STACKS = path.join(__dirname, "programs/with-stacks.ts");

/** The arguments of a stack, with the compose file as an object. */
export type StackArgs = { readonly compose: object } & Readonly<Record<string, unknown>>;

/** Returns the part of a configuration that asks for these stacks. */
export function stacks(byName: Readonly<Record<string, StackArgs>>): { "app:stacks": string } {
  const entries = Object.entries(byName).map(([name, { compose, ...args }]) => [
    name,
    { compose: JSON.stringify(compose), ...args },
  ]);
  return { "app:stacks": JSON.stringify(Object.fromEntries(entries)) };
}

/** Returns a configuration with the project's name before each key that has no such prefix. */
export function inProject(keys: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(keys).map(([key, value]) => [
      key.includes(":") ? key : `digitalocean-swarm:${key}`,
      value,
    ]),
  );
}
