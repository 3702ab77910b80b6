/** The kinds of value that arguments take, for the tables that list the arguments. */

/** The kind of value that an argument takes. */
export interface Argument {
  readonly takes: "text" | "number" | "truth" | "word" | "list" | "names" | "keys" | "anything";
  /** For `word`: the valid words. */
  readonly words?: readonly string[];
  /** For `list` and `names`: what each of their values takes. */
  readonly each?: Argument;
  /** For `keys`: the arguments below it. */
  readonly keys?: Table;
  /** Turns text that people write in several ways into the form that the program uses. */
  readonly form?: (text: string) => string;
  /** For `text`: whether spaces at its ends count, as in a password. */
  readonly isExact?: boolean;
  /** Whether it may be an Output. If not, it decides which resources exist, and must be a plain value. */
  readonly isLate: boolean;
  /** Advice for the error if it is missing. `undefined` if it may be left out. */
  readonly needed?: string;
  /** Advice for the error if its value is of the wrong kind. @default "it takes ..." */
  readonly hint?: string;
}
/** Arguments by their names. */
export type Table = Readonly<Record<string, Argument>>;
/** A table that must have every key of an interface. */
export type Keys<Args> = Readonly<Record<keyof Args, Argument>>;

export const text: Argument = { takes: "text", isLate: true };
export const number: Argument = { takes: "number", isLate: true };
export const truth: Argument = { takes: "truth", isLate: true };
export const anything: Argument = { takes: "anything", isLate: true };
export const word = (words: object): Argument => ({
  takes: "word",
  words: Object.values(words),
  isLate: true,
});
export const list = (each: Argument): Argument => ({ takes: "list", each, isLate: true });
/** Returns the kind of a value that has a name of the user's choice for each of its parts. */
export const names = (each: Argument): Argument => ({ takes: "names", each, isLate: each.isLate });
export const keys = (table: Table): Argument => ({ takes: "keys", keys: table, isLate: false });
/** Returns the kind without Outputs. */
export const now = (argument: Argument): Argument => ({ ...argument, isLate: false });
export const needed = (argument: Argument, hint: string): Argument => ({ ...argument, needed: hint });
/** Returns a table of arguments that all take the same. */
export const all = <Key extends string>(argument: Argument, ...which: readonly Key[]) =>
  Object.fromEntries(which.map(key => [key, argument])) as Record<Key, Argument>;

/** Text that DigitalOcean writes in lower case: regions, sizes, images. */
export const slug: Argument = { ...text, form: written => written.toLowerCase() };
