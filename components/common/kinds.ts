/** Building blocks for the tables (table.ts) that declare the type of every argument. */

/** Declares the type of one argument, and how the argument is normalized. */
export interface Argument {
  readonly kind: "string" | "number" | "boolean" | "enum" | "list" | "names" | "keys" | "anything";
  /** For an `enum`: the allowed values. */
  readonly values?: readonly string[];
  /** For a `list` or a map (`names`): the type of each element. */
  readonly each?: Argument;
  /** For an object (`keys`): its nested arguments. */
  readonly keys?: Table;
  /** Normalizes a string that can be written in several ways, for example by converting it to lower case. */
  readonly normalize?: (value: string) => string;
  /** For a `string`: whether leading and trailing whitespace is preserved, as a password requires. */
  readonly isExact?: boolean;
  /** Whether the argument accepts an Output. Arguments that decide which resources exist must be plain values. */
  readonly acceptsOutput: boolean;
  /** For a required argument, the advice to show when it is missing. `undefined` for an optional argument. */
  readonly required?: string;
  /** The advice to show when the value has the wrong type. @default "expected ..." */
  readonly hint?: string;
}
/** Maps each argument's name to its declaration. */
export type Table = Readonly<Record<string, Argument>>;
/** A table of arguments with one entry for every property of the interface `Args`, which the compiler enforces. */
export type Keys<Args> = Readonly<Record<keyof Args, Argument>>;

export const string: Argument = { kind: "string", acceptsOutput: true };
export const number: Argument = { kind: "number", acceptsOutput: true };
export const boolean: Argument = { kind: "boolean", acceptsOutput: true };
export const anything: Argument = { kind: "anything", acceptsOutput: true };
export const enumOf = (values: object): Argument => ({
  kind: "enum",
  values: Object.values(values),
  acceptsOutput: true,
});
export const list = (each: Argument): Argument => ({ kind: "list", each, acceptsOutput: true });
/** Declares a map whose keys the user chooses and whose values all have the type `each`. */
export const names = (each: Argument): Argument => ({
  kind: "names",
  each,
  acceptsOutput: each.acceptsOutput,
});
export const keys = (table: Table): Argument => ({ kind: "keys", keys: table, acceptsOutput: false });
/** Declares that an argument must be a plain value, not an Output. */
export const plain = (argument: Argument): Argument => ({ ...argument, acceptsOutput: false });
export const required = (argument: Argument, hint: string): Argument => ({ ...argument, required: hint });
/** Declares several arguments at once: returns a table that gives each name in `which` the type `argument`. */
export const all = <Key extends string>(argument: Argument, ...which: readonly Key[]) =>
  Object.fromEntries(which.map(key => [key, argument])) as Record<Key, Argument>;

/** A DigitalOcean slug (region, size or image), which is normalized to lower case. */
export const slug: Argument = { ...string, normalize: written => written.toLowerCase() };
