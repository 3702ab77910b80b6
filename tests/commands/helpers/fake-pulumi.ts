/**
 * Gives each test a fake `pulumi config`, which reads and edits the stacks' files. The program passes each call to the test's
 * process, because Bash cannot edit YAML, and Node.js is slow to start. tests/commands/verbs/env/pulumi.slow.test.ts uses the real Pulumi CLI.
 */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { parseArgs } from "node:util";

import { type Document, parseDocument } from "yaml";

import { isTree, mapValues } from "../../../components/applications/stack/compose/tree";
import { FakePrograms } from "./fake-programs";

const scriptFor = (port: number) => `IFS= read -rd '' input
printf '%s\\0' "$input" "$PULUMI_OPTION_SECRET" "$@" >"$DIR/request"
{ read -r status; cat >&$((status ? 2 : 1)); exit "$status"; } </dev/tcp/127.0.0.1/${port}`;

const FLAG = { type: "boolean" } as const;
const TEXT = { type: "string" } as const;
const OPTIONS = {
  "config-file": TEXT,
  json: FLAG,
  "non-interactive": FLAG,
  path: FLAG,
  plaintext: FLAG,
  secret: FLAG,
  "show-name": FLAG,
  "show-secrets": FLAG,
  stack: TEXT,
  type: TEXT,
};

export let fake: FakePrograms;
let failingVerbs: readonly string[];

/** Makes these verbs of `pulumi config` fail for the rest of the test. */
export const failAt = (...verbs: readonly string[]): void => void (failingVerbs = verbs);

export const encrypted = (text: string) => ({ secure: Buffer.from(text).toString("hex") });

function decrypted(value: unknown): unknown {
  if (!isTree(value)) return value;
  return typeof value.secure === "string"
    ? Buffer.from(value.secure, "hex").toString()
    : mapValues(value, decrypted);
}

/** Returns where a path such as `stacks.shop.storedFiles["app.env"]` is in the file. */
function keysOf(path: string): string[] {
  const [first, ...below] = [...path.matchAll(/\["(.*?)"]|[^.[]+/g)].map(([all, quoted]) => quoted ?? all);
  return ["config", `shop:${first}`, ...below];
}

/** Yields the paths and values of `--secret`, which are CSV fields. */
function* secretsIn(option: string): Generator<[path: string, value: string]> {
  for (const [, field = ""] of option.matchAll(/"((?:[^"]|"")*)"/g)) {
    const [path = "", ...value] = field.replaceAll('""', '"').split("=");
    yield [path, value.join("=")];
  }
}

function printed(document: Document): string {
  const { config } = document.toJS() as { config: Record<string, unknown> };
  return JSON.stringify(
    mapValues(mapValues(config, decrypted), value => ({
      [typeof value === "string" ? "value" : "objectValue"]: value,
      secret: true,
    })),
  );
}

function pulumi(args: string[], input: string, secretOption: string): string {
  const { values: flags, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
  if (flags["show-name"]) return "prod\n";

  const [, verb, ...paths] = positionals;
  const file = flags["config-file"] ?? fake.at(`Pulumi.${flags.stack ?? "prod"}.yaml`);
  const document = parseDocument(readFileSync(file, "utf8"));
  const set = (path: string, value: unknown) => document.setIn(keysOf(path), document.createNode(value));
  if (verb === undefined) return printed(document);
  if (failingVerbs.includes(verb)) throw new Error("the backend is not available");

  if (verb === "set") {
    // The real CLI also removes one line break from its input.
    const [path = "", value = input.replace(/\n$/, "")] = paths;
    set(path, flags.secret ? encrypted(value) : value);
  } else if (verb === "set-all") {
    for (const [path, value] of secretsIn(secretOption)) set(path, encrypted(value));
  } else if (verb === "rm-all") {
    for (const path of paths) document.deleteIn(keysOf(path));
  } else throw new Error(`the fake has no \`pulumi config ${verb}\``);

  writeFileSync(file, document.toString());
  return "";
}

const server = createServer(connection => {
  const [input = "", secretOption = "", ...args] = fake.read("request").split("\0").slice(0, -1);
  try {
    connection.end(`0\n${pulumi(args, input, secretOption)}`);
  } catch (error) {
    connection.end(`255\n${String(error)}\n`);
  }
});

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => once(server.close(), "close"));

beforeEach(() => {
  failingVerbs = [];
  fake = new FakePrograms({ pulumi: scriptFor((server.address() as AddressInfo).port) });
  fake.write("Pulumi.yaml", "name: shop\nruntime: nodejs\n");
});
afterEach(() => fake.remove());
