/** A variable reaches the compose file as it was written, or is refused. */
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";

import { InvalidArgsError } from "../../../../components";
import { variablesAsText } from "../../../../components/applications/stack/variables";
import { readConfig } from "../../../../components/program/config";
import { inFolder } from "../../helpers/compose/folder";
import { configure, GOOD } from "../../helpers/stack-config";

const settings = jest.requireActual<{ getRootDirectory(): string }>("@pulumi/pulumi/runtime/settings");

/** Reads a configuration whose file spells the variable TAG in one way, while Pulumi passes `passed`. */
async function tagOf(spelling: string, passed: unknown = parse(spelling)): Promise<unknown> {
  await configure({ ...GOOD, stacks: { shop: { compose: "compose.yaml", variables: { TAG: passed } } } });
  const text = `config:\n  ${pulumi.getProject()}:stacks:\n    shop:\n      variables:\n        TAG: ${spelling}\n`;
  return inFolder({ [`Pulumi.${pulumi.getStack()}.yaml`]: text }, folder => {
    jest.spyOn(settings, "getRootDirectory").mockReturnValue(folder);
    try {
      return (readConfig().stacks?.shop?.variables as Record<string, unknown>).TAG;
    } catch (error) {
      if (!(error instanceof InvalidArgsError)) throw error;
      return error.faults.map(({ path, reason }) => `${path}: ${reason}`);
    }
  });
}

test.each(["8080", "-1", "0", "1.5", "true", '"8.0"', "'012345'", "8.0.1", "v1.10"])(
  "the value %s keeps its text",
  async spelling => expect(await tagOf(spelling)).toBe(spelling.replaceAll(/['"]/g, "")),
);

test.each([
  ["8.0", 8],
  ["1.10", 1.1],
  ["012345", 5349],
  ["0x1F", 31],
  ["1e3", 1000],
  ["1_000", 1000],
  ["+1", 1],
  ["True", true],
])("the value %s is refused, with both quoted spellings", async (spelling, passed) => {
  expect(await tagOf(spelling, passed)).toEqual([
    `stacks.shop.variables.TAG: is written as ${spelling}, which YAML reads as ${passed}. Put it in quotes: "${spelling}" for what you wrote, or "${passed}" to keep what earlier deployments have used`,
  ]);
});

test.each([
  [undefined, "is an Output without a value"],
  [null, "is an Output without a value"],
  [{ password: "a" }, "must be a string"],
  [["a"], "must be a string"],
  [NaN, "must be a string"],
])("a program's variable %j is refused", (PASSWORD, reason) => {
  expect(() => variablesAsText("shop", { PASSWORD, PORT: 80 })).toThrow(`variables.PASSWORD: ${reason}`);
});

test("the program reads files that are stored by name, and the stack's `environment`", async () => {
  const storedFiles = { "a.env": { A_URL: "A_URL=db://${KEY}", KEY: "KEY=012" }, "b.env": "B=1\n" };
  const environment = { web: { PIN: "PIN=PIN= 012\n", EMPTY: "EMPTY=", BY_HAND: "plain" } };
  await configure({ ...GOOD, stacks: { shop: { compose: "compose.yaml", storedFiles, environment } } });
  expect(readConfig().stacks?.shop).toMatchObject({
    storedFiles: { "a.env": "KEY=012\nA_URL=db://${KEY}\n", "b.env": "B=1\n" },
    environment: { web: { PIN: "PIN= 012\n", EMPTY: "", BY_HAND: "plain" } },
  });
});
