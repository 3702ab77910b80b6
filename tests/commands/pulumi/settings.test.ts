/** The CLI reads a configuration as the Pulumi program does. */
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import * as fc from "fast-check";

import { readConfig } from "../../../commands/pulumi/config";
import { describeExcess } from "../../../commands/pulumi/config-size";
import { settingsOf } from "../../../commands/pulumi/settings";
import { wantedBy } from "../../../commands/pulumi/wanted";
import { mapValues, type Tree } from "../../../components/applications/stack/compose/tree";
import { readConfig as readInProgram } from "../../../components/program/config";
import { KEYS } from "../../../components/program/table";
import { sampling } from "../../sampling";
import { FakePrograms } from "../helpers/fake-programs";
import { spelledSettings } from "../helpers/spelled-settings";

const BASE = {
  "app:region": "fra1",
  "app:managers": { count: 1 },
  "app:firewall": { sshFrom: ["198.18.0.1"] },
};
const FOREIGN = { "aws:region": "us-east-1", "gcp:project": "other", "zoo:managers": { count: 9 } };

const asText = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));

let fake: FakePrograms;
beforeEach(() => {
  fake = new FakePrograms({ pulumi: 'cat "$DIR/config.json"' });
  fake.write("Pulumi.yaml", "name: app\nruntime: nodejs\n");
});
afterEach(() => fake.remove());

/** Saves the values as `pulumi config --json` prints them, and reads them as the CLI does. */
function configInCli(values: Tree, file?: string) {
  const printed = Object.keys(values)
    .sort()
    .map(key => {
      const value = values[key];
      return [key, { value: asText(value), ...(typeof value === "object" && { objectValue: value }) }];
    });
  fake.write("config.json", JSON.stringify(Object.fromEntries(printed)));
  return readConfig({}, file);
}

const settingsInCli = async (values: Tree, file?: string) => settingsOf(await configInCli(values, file));

async function settingsInProgram(values: Tree) {
  await pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) }, "app");
  pulumi.runtime.setAllConfig(mapValues(values, asText));
  const { args, ...others } = readInProgram();
  return { ...args, ...others };
}

test("the CLI and the program read the same values from each spelling of valid settings", async () => {
  jest.spyOn(pulumi.log, "warn").mockResolvedValue();
  await fc.assert(
    fc.property(spelledSettings(KEYS), async ({ written, meant }) => {
      const own = Object.entries(written).map(([key, value]) => [`app:${key}`, value] as const);
      const values = { ...FOREIGN, ...Object.fromEntries(own) };

      expect(await settingsInCli(values, "config.json")).toEqual(meant);
      expect(await settingsInProgram(values)).toEqual({ name: "swarm", ignored: [], ...meant });
    }),
    sampling(),
  );
});

const ingress = (more: object) => ({ "app:ingress": { domain: "example.com", ...more } });
const RECORDS = { "domains/example.com/records": "domain" };

test.each<[string, Tree, object]>([
  ["the keys of providers and other projects", FOREIGN, { region: "fra1", droplets: 1 }],
  ["loadBalancer: no", ingress({ loadBalancer: "no" }), { extras: RECORDS }],
  ["dns: Elsewhere", ingress({ loadBalancer: false, dns: "Elsewhere" }), { extras: {} }],
  [
    "domains with commas",
    { "app:ingress": { domains: "example.com,example.org", loadBalancer: false } },
    { extras: RECORDS },
  ],
  ["reservedIps: no", { "app:workers": { web: { count: 4, reservedIps: "no" } } }, { reservedIps: 1 }],
  ["controlEndpoint: firstmanager", { "app:controlEndpoint": "firstmanager" }, { reservedIps: 0 }],
  ["firewall as JSON text", { "app:firewall": '{"sshFrom":["198.18.0.2"]}' }, { sshFrom: ["198.18.0.2/32"] }],
])("`doctor` checks what the program creates: %s", async (_, more, expected) => {
  const wanted = wantedBy(await settingsInCli({ ...BASE, ...more }));
  expect(wanted).toEqual({ ...wanted, ...expected });
});

test("a user's own program may use the keys in another way, and its valid settings are still read", async () => {
  const settings = await settingsInCli({
    "app:region": "AMS3",
    "app:managers": 3,
    "app:workers": ["web"],
    "app:ingress": { domains: ["example.com", { name: "example.org" }, null], loadBalancer: "maybe" },
    "app:stacks": { shop: { storedFiles: { ".env": { KEY: "not a line" } } }, blog: 1 },
    "app:colour": "red",
    "app:constructor": "own",
  });
  expect(settings).toStrictEqual({ region: "ams3", ingress: { domains: ["example.com"] } });
});

describe("the project", () => {
  test.each([
    'name: "app" # the site\n',
    "\uFEFFname: app\r\nruntime: nodejs\r\n",
    "{ runtime: nodejs, name: app }",
    "runtime:\n  name: nodejs\nname: app\n",
  ])("is named by the Pulumi.yaml %j, even if another project has more keys", async text => {
    fake.write("Pulumi.yaml", text);
    expect((await configInCli({ "zoo:managers": { count: 1 } })).project).toBe("app");
  });

  test("is found from a subfolder", async () => {
    mkdirSync("below");
    process.chdir("below");
    expect((await configInCli(FOREIGN)).project).toBe("app");
  });

  test.each([
    ["outside a project", () => rmSync("Pulumi.yaml")],
    ["in another project", () => fake.write("Pulumi.yaml", "name: other")],
  ])("of a file that is passed %s is the namespace with the most settings", async (_, prepare) => {
    prepare();
    const providers = { "aws:region": "us-east-1", "gcp:project": "a", "gcp:region": "us-west1" };
    const regionOf = async (values: Tree) => (await settingsInCli(values, "config.json")).region;

    expect(await regionOf({ ...FOREIGN, ...BASE })).toBe("fra1");
    expect(await regionOf({ ...providers, "zoo:region": "ams3" })).toBe("ams3");
    expect(await regionOf(providers)).toBeUndefined();
  });

  test("does not own the largest value of another project's `stacks`", async () => {
    const config = await configInCli({ "zoo:stacks": { shop: { compose: "x" } } });
    expect(describeExcess(config)).toContain("The largest value is zoo:stacks,");
  });
});

test("the CLI's reader loads no SDK of Pulumi", () => {
  const script = `require("sucrase/register/ts");
    for (const file of ["pulumi/settings", "pulumi/wanted", "verbs/env/stacks", "pulumi/project-name", "verbs/orphans/orphans", "verbs/doctor/doctor"]) require("./commands/" + file);
    console.log(Object.keys(require.cache).join("\\n"));`;
  const loaded = execFileSync(process.execPath, ["-e", script], {
    cwd: path.join(__dirname, "../../.."),
    encoding: "utf8",
  });
  expect(loaded).toContain(path.join("components", "common", "reading.ts"));
  expect(/@pulumi\/\w+/.exec(loaded)).toBeNull();
});
