import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";

import type { Tree } from "../../../components/applications/stack/compose/tree";
import { stackFiles } from "../../../components/common/pulumi-stacks";
import { readConfig } from "../../../components/program/config";
import { swarmFromConfig } from "../../../components/program/from-config";
import { findIgnoredSettings } from "../../../components/program/ignored-settings";
import { waitForProgram } from "../../../components/testing";
import { save } from "../helpers/compose/folder";
import { type Recording, startRecording } from "../helpers/mocks";
import { after, withoutIgnoredSettings } from "../helpers/next-up";

const START = process.cwd();
const BASE = `config:
  blog:region: fra1
  blog:managers: { count: 1 }
  blog:firewall: { sshFrom: [203.0.113.7] }
`;
const PROTECTION =
  "`blog:deletionProtection: true` instead, indented below `config:` in Pulumi.prod.yaml, or remove the key";

let dir = "";
let warnings: string[] = [];
beforeEach(() => {
  dir = realpathSync(mkdtempSync(path.join(tmpdir(), "ignored-")));
  process.chdir(save(dir, { "Pulumi.yaml": "name: blog\nruntime: nodejs\n" }));
});
afterEach(() => {
  process.chdir(START);
  rmSync(dir, { recursive: true });
});

/** Saves a Pulumi stack's file, and passes its `config` to the program as Pulumi does. */
async function configureFrom(text: string, project = "blog", file = "Pulumi.prod.yaml"): Promise<void> {
  save(dir, { [file]: text });
  ({ warnings } = await startRecording());
  await pulumi.runtime.setMocks(
    { call: () => ({}), newResource: () => ({ id: "", state: {} }) },
    project,
    "prod",
  );
  passConfig(text, project);
}

function passConfig(text: string, project: string): void {
  const { config } = parse(text) as { config: Tree };
  const entries = Object.entries(config).map(
    ([key, value]) =>
      [
        key.includes(":") ? key : `${project}:${key}`,
        typeof value === "string" ? value : JSON.stringify(value),
      ] as const,
  );
  pulumi.runtime.setAllConfig(Object.fromEntries(entries));
}

/** Returns the messages about the ignored settings, whether they are refused or not. */
function messages(): string[] {
  const refused = readConfig().ignored.map(({ path: key, reason }) => `${key}: ${reason}`);
  return [...warnings.map(warning => warning.replace("Stack configuration: ", "")), ...refused];
}

async function warningsOf(lines: string): Promise<string[]> {
  await configureFrom(`${BASE}${lines}\n`);
  return messages();
}

test.each([
  ["  shop:deletionProtection: true", "this project is named blog"],
  ["  prod:deletionProtection: true", "this project is named blog"],
  ["  db:deletionProtection: true", "this project is named blog"],
  ["  blgo:deletionProtection: true", "this project is named blog"],
  ["blog:deletionProtection: true", "it stands outside `config` in Pulumi.prod.yaml"],
  ["deletionProtection: true", "it stands outside `config` in Pulumi.prod.yaml"],
  [
    "digitalocean-swarm:deletionProtection: true",
    "it stands outside `config` in Pulumi.prod.yaml, and because this project is named blog",
  ],
  [
    "\u00a0\u00a0blog:deletionProtection: true",
    "its line has a no-break space, which YAML reads as a part of the key",
  ],
  [
    "  \u00a0blog:deletionProtection: true",
    "its line has a no-break space, which YAML reads as a part of the key",
  ],
])("%j is reported, and its corrected line takes effect", async (line, cause) => {
  const key = line.replace(": true", "").trim();
  const [warning = "", ...others] = await warningsOf(line);
  expect([warning, others]).toEqual([`${key}: is ignored, because ${cause}. Write ${PROTECTION}`, []]);
  expect(readConfig().args.deletionProtection).toBeUndefined();

  expect(await warningsOf(`  ${/Write `(.*?)`/.exec(warning)?.[1]}`)).toEqual([]);
  expect(readConfig().args.deletionProtection).toBe(true);
});

test("each ignored setting gets its own warning, which shows no text of the value", async () => {
  const lines = `  shop:logRetention: { days: 14 }
  shop:tags: [hunter2]
  old:volumeBackups: { password: hunter2 }
  old:project: hunter2
blog:cloudInit: |
  #cloud-config
  password: hunter2`;
  expect((await warningsOf(lines)).map(warning => /Write (.*) instead/.exec(warning)?.[1])).toEqual([
    "`blog:logRetention: { days: 14 }`",
    "`blog:tags:` with its value",
    "`blog:volumeBackups:` with its value",
    "`blog:project:` with its value",
    "`blog:cloudInit:` with its value",
  ]);
});

test("the advice does not lead to a duplicate key", async () => {
  expect(await warningsOf("  shop:managers: { count: 3 }")).toEqual([
    expect.stringContaining("The configuration also has blog:managers. Put the value that you want there"),
  ]);
});

test("the warnings explain the missing keys of a renamed project", async () => {
  await configureFrom(BASE, "journal");
  expect(readConfig).toThrow("region: is missing");
  expect(warnings.map(warning => warning.split(": ")[1])).toEqual([
    "blog:region",
    "blog:managers",
    "blog:firewall",
  ]);
});

test("a setting outside `config` is found in Pulumi.yaml, and in the folder `stackConfigDir`", async () => {
  save(dir, { "Pulumi.yaml": "name: blog\nstackConfigDir: stacks\nblog:imageStore: true\n" });
  await configureFrom(`${BASE}deletionProtection: true\n`, "blog", "stacks/Pulumi.prod.yaml");
  expect(messages()).toEqual([
    expect.stringMatching(/^deletionProtection: .* outside `config` in Pulumi.prod.yaml/),
    expect.stringMatching(/^blog:imageStore: .* outside `config` in Pulumi.yaml/),
  ]);
});

test.each([
  ["providers", "  aws:region: us-east-1\n  gcp:project: a\n  gcp:region: b\n  civo:region: FRA1"],
  ["a provider's object", "  proxmoxve:ssh: { agent: true }\n  pulumi:tags: { team: web }"],
  ["a misplaced key of a provider", "aws:region: us-east-1"],
  ["another type of value", "  queue:workers: 4\n  db:backup: true\n  chat:alerts: { channel: ops }"],
  [
    "another namespace's value beside the real setting",
    "  db:deletionProtection: true\n  blog:deletionProtection: false",
  ],
  ["a provider's value", "  digitalocean:deletionProtection: true"],
  ["common words", "  site:name: Blog\n  site:maintenance: true"],
  ["keys that are not ours", "  shop:colour: red\nblog:colour: red\n  \nconstructor: 1"],
  ["Pulumi's own top-level keys", "encryptionsalt: v1:x\nsecretsprovider: passphrase\nenvironment: [shared]"],
  ["an anchor", "workers:\n  small: &small { count: 1 }"],
])("no warning is given for %s", async (_, lines) => {
  expect(await warningsOf(lines)).toEqual([]);
});

describe("a program that reads the configuration", () => {
  const PROJECT = "digitalocean-swarm";
  const STACKS = `${PROJECT}:stacks: { shop: { compose: '{ "services": { "web": { "image": "i" } } }' } }`;
  const PROTECTED = `${PROJECT}:deletionProtection: true`;

  async function up(lines: string, last?: Recording): Promise<Recording> {
    const text = `${BASE.replaceAll("blog", PROJECT)}${lines}\n`;
    save(dir, { "Pulumi.test.yaml": text });
    const world = await startRecording({ answers: last && after(last) });
    passConfig(text, PROJECT);
    await waitForProgram(swarmFromConfig);
    return world;
  }

  test.each([STACKS, PROTECTED, `${PROJECT}:deletionProtecton: true`, `${PROJECT}:protect: true`])(
    "refuses %s outside `config`",
    async line => {
      await expect(up(line)).rejects.toThrow(/is ignored, because it stands outside `config`/);
      await expect(up(line, await up(""))).rejects.toThrow(/is ignored/);
    },
  );

  test("only warns of a setting that 0.12.0 has ignored too", async () => {
    const first = await up(PROTECTED, withoutIgnoredSettings(await up("")));
    for (const world of [first, await up(PROTECTED, first)])
      expect(world.warnings).toEqual([expect.stringContaining("deletionProtection: is ignored")]);
  });

  test.each([STACKS, PROTECTED])("refuses %s outside `config` if 0.12.0 has applied it", async line => {
    const last = withoutIgnoredSettings(await up(`  ${line}`));
    await expect(up(line, last)).rejects.toThrow(/is ignored/);
  });

  test.each(["test:deletionProtection: true", "test:region: ams3", "shop:logRetention: { days: 3 }"])(
    "refuses %s, whose prefix names a stack, unless 0.13.0 has ignored it too",
    async line => {
      const last = await up(`  ${STACKS}`);
      const lines = `  ${STACKS}\n  ${line}`;
      for (const before of [undefined, last]) await expect(up(lines, before)).rejects.toThrow(/is ignored/);

      const state = JSON.stringify(last.state).replaceAll(/"stateFormat":\d+/g, '"stateFormat":10');
      const hotfix = await up(lines, { ...last, state: JSON.parse(state) as Recording["state"] });
      for (const world of [hotfix, await up(lines, hotfix)])
        expect(world.warnings).toEqual([expect.stringContaining("is ignored")]);
    },
  );

  test("never refuses a key of another namespace inside `config`", async () => {
    const world = await up("  shop:deletionProtection: true\n  old:workers: { web: { count: 1 } }");
    expect(world.warnings).toHaveLength(2);
  });
});

const projects = execFileSync("git", ["ls-files", "*Pulumi.yaml"], { encoding: "utf8" }).trim().split("\n");

test.each(projects)("the project of %s gives no warning", async file => {
  const text = readFileSync(path.join(START, file), "utf8").replace("${PROJECT}", "blog");
  const { name } = parse(text) as { name: string };
  save(dir, { "Pulumi.yaml": text });

  const stackTexts = [...stackFiles(path.dirname(path.join(START, file))).values()].map(stackFile =>
    readFileSync(stackFile, "utf8").replaceAll("${PROJECT}", "blog"),
  );
  for (const stackText of ["config: {}", ...stackTexts]) {
    await configureFrom(stackText, name);
    expect(findIgnoredSettings()).toEqual({ certain: [], likely: [] });
  }
});
