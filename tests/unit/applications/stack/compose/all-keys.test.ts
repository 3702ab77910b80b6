/** Checks that each compose key that table.ts accepts and sends to a manager has an effect in the Python code. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { parse } from "yaml";

import type * as Shapes from "../../../../../components/applications/stack/compose/shapes";
import { FILE } from "../../../../../components/applications/stack/compose/table";
import { needing } from "../../../../needs";
import { read } from "../../../helpers/compose/folder";

/** A validator with the paths of the keys that it accepts, such as `.ports.*.target`. */
type Validator = Shapes.Shape<unknown> & { readonly paths?: readonly string[] };

// Validators are functions, so the table cannot be listed. These wrappers only add `paths` to the real validators.
jest.mock("../../../../../components/applications/stack/compose/shapes", () => {
  const actual = jest.requireActual<typeof Shapes>(
    "../../../../../components/applications/stack/compose/shapes",
  );
  const withPaths = (validator: Validator, paths: string[]) => Object.assign(validator, { paths });
  const prefixed = (prefix: string, { paths = [""] }: Validator) => paths.map(rest => prefix + rest);

  return {
    ...actual,
    dropped: withPaths(actual.dropped, []),
    refused: (...args: Parameters<typeof actual.refused>) => withPaths(actual.refused(...args), []),
    list: (item: Validator) => withPaths(actual.list(item), prefixed(".*", item)),
    items: (item: Shapes.Shape<object>) => withPaths(actual.items(item), prefixed(".*", item)),
    named: (item: Validator, what?: string) => withPaths(actual.named(item, what), prefixed(".*", item)),
    either: (single: Validator, many: Validator) =>
      withPaths(actual.either(single, many), prefixed("", many)),
    keys: (table: Record<string, Validator>, what?: string) =>
      withPaths(
        actual.keys(table, what),
        Object.entries(table).flatMap(([key, validator]) => prefixed(`.${key}`, validator)),
      ),
  };
});

const EXAMPLE = readFileSync(path.join(__dirname, "../../../helpers/compose/all-keys.yaml"), "utf8");

/** The keys of the table that no valid file can use. */
const UNUSABLE_KEYS = [
  // Only a secret can have a driver. tests/unit/applications/stack/compose/translate/labels.test.ts has the warning for the options.
  "configs.*.driver",
  "configs.*.driver_opts",
  // The mount type `image` is refused.
  "services.*.volumes.*.image.subpath",
];

/** Returns whether a value has a nested key. `*` stands for any name or index. */
function hasPath(value: unknown, [first, ...rest]: readonly string[]): boolean {
  if (first === undefined) return value !== null;
  if (typeof value !== "object" || value === null) return false;

  return Object.entries(value).some(([key, child]) => [key, "*"].includes(first) && hasPath(child, rest));
}

test("all-keys.yaml has an example of each key that the table accepts", () => {
  const { paths = [] }: Validator = FILE;
  const example: unknown = parse(EXAMPLE);

  const missing = paths.map(key => key.slice(1)).filter(key => !hasPath(example, key.split(".")));

  expect(missing.sort()).toEqual(UNUSABLE_KEYS);
});

needing("python")("the Python code ignores no compose key that a manager receives", () => {
  const { file, contents, errors } = read({ "compose.yaml": EXAMPLE, "values.txt": "NAME=value\n" });
  expect(errors).toEqual([]);

  const ignored = execFileSync(
    "python3",
    ["-B", path.join(__dirname, "../../../helpers/compose/ignored_keys.py")],
    {
      input: JSON.stringify({ name: "shop", owner: "shop", seconds: 60, compose: file, contents }),
      env: { ...process.env, PYTHONPATH: path.join(__dirname, "../../../../../nodes-program/src") },
      encoding: "utf8",
      timeout: 120_000,
    },
  );

  expect(JSON.parse(ignored)).toEqual([]);
});
