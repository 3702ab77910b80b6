import * as fc from "fast-check";
import { parse, stringify } from "yaml";

import { withSortedSecrets } from "../../../commands/pulumi/config-layout";
import { sampling } from "../../sampling";

const secret = (key: string) => `  ${key}:\n    secure: v1:x\n`;

test("secrets are sorted with their comments, and a map with a plain value keeps its order", () => {
  const commented = `  # About N\n${secret('"N"')}`;
  const mixed = `mixed:\n${secret("B")}${secret("A")}  C: plain\n`;
  expect(withSortedSecrets(`all:\n${secret("A1")}${commented}${secret("A")}${mixed}`)).toBe(
    `all:\n${secret("A")}${secret("A1")}${commented}${mixed}`,
  );
});

test("secrets on one line get separate lines", () => {
  expect(withSortedSecrets("all: {B: {secure: v1:x}, A: {secure: v1:x}}\n")).toBe(
    `all:\n${secret("A")}${secret("B")}`,
  );
});

test("sorting changes no value of any configuration", async () => {
  const { tree } = fc.letrec(tie => ({
    tree: fc.oneof(
      { maxDepth: 4 },
      fc.record({ secure: fc.nat().map(number => `v1:${number}`) }),
      fc.constant("plain"),
      fc.array(tie("tree"), { maxLength: 3 }),
      {
        weight: 3,
        arbitrary: fc.dictionary(fc.constantFrom("b", "a", "../.env", "shop:c"), tie("tree"), { maxKeys: 3 }),
      },
    ),
  }));
  await fc.assert(
    fc.property(tree, config => {
      expect(parse(withSortedSecrets(stringify({ config })))).toEqual({ config });
    }),
    sampling(500),
  );
});

const SETTINGS = "app:\n  smtp:\n    secure: true\n\n  cookie:\n    secure: false\n";

test.each([
  ["a multi-line value", stringify({ config: { text: SETTINGS, next: "plain" } })],
  ["a multi-line value in a list", stringify({ config: [SETTINGS.trim(), { text: SETTINGS }] })],
  ["nested settings", "app:\n  smtp:\n    secure: true\n    cookie:\n      secure: false\n"],
])("keys named `secure` in %s stay in place, and the secrets below are sorted", (_, text) => {
  expect(withSortedSecrets(`${text}all:\n${secret("B")}${secret("A")}`)).toBe(
    `${text}all:\n${secret("A")}${secret("B")}`,
  );
});
