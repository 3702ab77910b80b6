import { readFileSync } from "node:fs";
import * as path from "node:path";

import { reference } from "../../tools/describe-types";

/** The page that the present docstrings give. */
let page = "";
beforeAll(() => {
  page = reference();
});

test("docs/reference.md matches the docstrings: `npm run reference` regenerates it", () => {
  expect(readFileSync(path.join(__dirname, "../../docs/reference.md"), "utf8")).toBe(page);
});

test("the page has the main arguments and outputs, and every entry has a description", () => {
  const entries = page.split("\n").filter(line => line.startsWith("| `"));
  for (const name of [
    "region",
    "sshFrom",
    "revision",
    "generation",
    "proxy",
    "vpcRange",
    "nodeId",
    "deletedWith",
  ])
    expect(entries.filter(line => line.startsWith(`| \`${name}\` |`)).length).toBeGreaterThan(0);
  expect(entries.filter(line => line.endsWith("|  |"))).toEqual([]);
});

test("no two of its headings have the same anchor", () => {
  const headings = [...page.matchAll(/^### (\w+)$/gm)].map(([, name = ""]) => name.toLowerCase());
  expect(new Set(headings).size).toBe(headings.length);
});

test("choices and defaults are spelt out, and `Input` types and inherited properties are marked", () => {
  expect(page).toContain(
    '| `availability` | `Input<"active" \\| "pause" \\| "drain">` | `"active"` | applied | ',
  );
  expect(page).toContain("| `sshFrom` | `Input<string[]>` | **required** | applied | CIDR ranges");
  expect(page).toContain("It extends [PoolOptions](#pooloptions) with:");
});

test("no chapter is empty, and a default that is wrapped in its docstring stays in its column", () => {
  expect(page.match(/^## .*\n\n(?!### )/gm)).toBeNull();
  expect(page).toContain("| the key for the nodes |");
  expect(
    page.split("\n").filter(line => /^\| `\w+` \|/.test(line) && !/([.)]|https:\S+) \|$/.test(line)),
  ).toEqual([]);
});
