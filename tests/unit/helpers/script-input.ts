import type { Recording } from "./mocks";

type Words = Readonly<Record<string, string | undefined>>;

/** Returns the values that a Command sends to its script, by their names in `Inputs`. Numbers and lists are JSON text. */
export const sentTo = (world: Recording, name: string): Words =>
  valuesOf(String(world.get(name).inputs.stdin));

/** Returns the values in a script's stdin, in the same form as `sentTo`. */
export function valuesOf(stdin: string): Words {
  const entries = Object.entries(JSON.parse(stdin) as object).map(([key, value]) => [
    key.toUpperCase(),
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  return Object.fromEntries(entries) as Words;
}

/** Returns the managers that a node may join through, in order of preference. */
export const peersOf = (world: Recording, join: string) => (sentTo(world, join).MANAGERS ?? "").split(" ");

/** Returns the token that a node joins with. */
export const tokenOf = (world: Recording, join: string) => sentTo(world, join).TOKEN;
