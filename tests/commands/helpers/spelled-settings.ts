/** Makes up settings of the right types for a table, each in one of the spellings that users may write. */
import * as fc from "fast-check";

import { mapValues, type Tree } from "../../../components/applications/stack/compose/tree";
import type { Argument, Table } from "../../../components/common/kinds";

interface Spelled<Value = unknown> {
  readonly written: Value;
  readonly meant: Value;
}

const WORDS = fc.constantFrom("web", "db-1", "shop.example", "eu_west");

const spelledAs = (meant: unknown, ...spellings: unknown[]): fc.Arbitrary<Spelled> =>
  fc.constantFrom(meant, ...spellings).map(written => ({ written, meant }));

const joined = (parts: Readonly<Record<string, Spelled>>): Spelled<Tree> => ({
  written: mapValues(parts, ({ written }) => written),
  meant: mapValues(parts, ({ meant }) => meant),
});

/** Returns the settings of a configuration. A structured setting is sometimes written as JSON text. */
export function spelledSettings(table: Table): fc.Arbitrary<Spelled<Tree>> {
  return objectOf(table, argument =>
    fc.tuple(valueOf(argument), fc.boolean()).map(([{ written, meant }, isText]) => ({
      written: isText && typeof written === "object" ? JSON.stringify(written) : written,
      meant,
    })),
  );
}

function objectOf(table: Table, spell: typeof valueOf): fc.Arbitrary<Spelled<Tree>> {
  const requiredKeys = Object.keys(table).filter(key => table[key]?.required !== undefined);
  return fc.record(mapValues(table, spell), { requiredKeys }).map(parts => joined(parts));
}

function valueOf(argument: Argument): fc.Arbitrary<Spelled> {
  const { kind, each = argument, keys = {}, values = [] } = argument;
  switch (kind) {
    case "anything":
      return spelledAs({ any: ["Thing "] });
    case "string":
      return stringOf(argument);
    case "number":
      return fc.nat(70_000).chain(number => spelledAs(number, `${number}`, ` ${number} `));
    case "boolean":
      return fc.oneof(spelledAs(true, "true", "yes", "On"), spelledAs(false, "False", "NO", "off"));
    case "enum":
      return fc.constantFrom(...values).chain(word => {
        const booleans = [true, false].filter(isOn => word === (isOn ? "on" : "off"));
        return spelledAs(word, word.toLowerCase(), word.toUpperCase(), ...booleans);
      });
    case "list":
      return listOf(each);
    case "names":
      return fc.dictionary(WORDS, valueOf(each), { maxKeys: 2 }).map(joined);
    case "keys":
      return objectOf(keys, valueOf);
  }
}

function stringOf({ isExact, normalize }: Argument): fc.Arbitrary<Spelled> {
  const words = WORDS.chain(word => {
    if (isExact) return spelledAs(` ${word} `);
    const ignoresCase = normalize?.("A") === "a";
    return spelledAs(word, ` ${word}\t`, ...(ignoresCase ? [word.toUpperCase()] : []));
  });
  // YAML reads these texts as a number and a boolean, unless they are quoted.
  return fc.oneof(words, spelledAs("12", 12), spelledAs("true", true));
}

/** A list of scalars may also be written with commas, and a single scalar may stand alone. */
function listOf(each: Argument): fc.Arbitrary<Spelled> {
  return fc.array(valueOf(each), { minLength: 1, maxLength: 3 }).chain(items => {
    const written = items.map(item => item.written);
    const shortForms = each.kind === "keys" ? [] : [items.length === 1 ? written[0] : written.join(", ")];
    return fc
      .constantFrom<unknown>(written, ...shortForms)
      .map(form => ({ written: form, meant: items.map(item => item.meant) }));
  });
}
