import type { Recording } from "./mocks";

type Words = Readonly<Record<string, string | undefined>>;

/** The values that a Command sends to its script, by their names in `Inputs`; numbers and lists as texts. */
export const sentTo = (world: Recording, name: string): Words =>
  valuesOf(String(world.get(name).inputs.stdin));

/** Returns the values of a script. */
export function valuesOf(stdin: string): Words {
  const entries = Object.entries(JSON.parse(stdin) as object).map(([key, value]) => [
    key.toUpperCase(),
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  return Object.fromEntries(entries) as Words;
}

/** The managers that a node may join through, in order of preference. */
export const peersOf = (world: Recording, join: string) => (sentTo(world, join).MANAGERS ?? "").split(" ");

/** The token that a node joins with. */
export const tokenOf = (world: Recording, join: string) => sentTo(world, join).TOKEN;
