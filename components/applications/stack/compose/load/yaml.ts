/**
 * Parses the YAML of compose files. js-yaml is used because it is as lenient about indentation and comments as Docker's
 * parser, whereas the `yaml` package is stricter.
 */
import { FAILSAFE_SCHEMA, loadAll, Type, YAMLException } from "js-yaml";

import { HAS_NO_BREAK_SPACE, NO_BREAK_SPACE } from "../lookalikes";
import type { AddError } from "../tree";

/**
 * Represents a YAML value tagged `!override` or `!reset`. Both tags discard the value that earlier files set for the
 * same key. `!override` supplies a new value, and `!reset` supplies none.
 */
export class Replacing {
  public constructor(public readonly value?: unknown) {}
}

/** Matches a no-break space where YAML needs a space: in a line's indentation, or after a dash or a key's colon. */
const STRUCTURAL_NO_BREAK_SPACE = new RegExp(`^[ -]*([\\w.-]+: *)?${NO_BREAK_SPACE.source}`);

const KINDS = ["scalar", "sequence", "mapping"] as const;
/** Defines a standard YAML scalar type that applies only to text that matches `pattern`. */
const standard = (name: string, pattern: RegExp, construct: (text: string) => unknown) =>
  new Type(`tag:yaml.org,2002:${name}`, {
    kind: "scalar",
    resolve: (text: string | null) => pattern.test(text ?? ""),
    construct,
  });

/** Only plain integers are parsed as numbers. `1.10` and `0440` stay strings, so that no digits are lost. */
const SCHEMA = FAILSAFE_SCHEMA.extend({
  implicit: [
    standard("null", /^(~|null|Null|NULL|)$/, () => null),
    standard("merge", /^<<$/, String),
    standard("int", /^[1-9]\d{0,14}$/, Number),
  ],
  explicit: [
    ...["bool", "float"].map(name => standard(name, /./, String)),
    ...KINDS.map(kind => new Type("!reset", { kind, construct: () => new Replacing() })),
    ...KINDS.map(
      kind => new Type("!override", { kind, construct: (value: unknown) => new Replacing(value) }),
    ),
  ],
});

/** Returns the YAML documents in `text`. For invalid YAML, reports the error and returns an empty list. */
export function parseYaml(text: string, addError: AddError): unknown[] {
  try {
    const options = { schema: SCHEMA, maxTotalMergeKeys: 500_000 };
    return loadAll(text, null, options);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    addError(...describeSyntaxError(text, error));
    return [];
  }
}

/** Returns the line of a syntax error, and its cause. */
function describeSyntaxError(text: string, { reason, mark }: YAMLException): [at: string, reason: string] {
  const lines = text.split("\n");
  // The parser may notice such a space only in the next line.
  const spacedLine = [mark.line, mark.line - 1].find(i => STRUCTURAL_NO_BREAK_SPACE.test(lines[i] ?? ""));
  if (spacedLine !== undefined) return [`line ${spacedLine + 1}`, HAS_NO_BREAK_SPACE];

  const invalid = (cause: string): [string, string] => [
    `line ${mark.line + 1}`,
    `is not valid YAML: ${cause}`,
  ];
  if (lines[mark.line]?.[mark.column] === "@") return invalid('put a value that begins with "@" in quotes');
  // Do not quote the name of an unknown alias or tag: it may be an unquoted password that starts with "*" or "!".
  if (/alias|tag/.test(reason))
    return invalid('it has an unknown alias or tag; put a value that begins with "*" or "!" in quotes');
  return invalid(reason);
}
