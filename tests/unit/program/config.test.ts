import * as pulumi from "@pulumi/pulumi";

import { CLUSTER } from "../../../components/cluster/table";
import type { Table } from "../../../components/common/kinds";
import { STATE_FORMAT } from "../../../components/last-state/format";
import { readConfig } from "../../../components/program/config";
import program from "../../../index";
import { BACKUP, IDENTITY, VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { quiet, startRecording } from "../helpers/mocks";
import { configure, faults, GOOD, type Leaf, stored } from "../helpers/stack-config";

/** Every key that there is, with a value that the program gets as it is. */
const EVERYTHING = {
  region: "fra1",
  managers: {
    count: 2,
    allowEvenCount: true,
    size: "s-2",
    image: "debian-13-x64",
    monitoring: true,
    backups: false,
    ipv6: true,
    labels: { tier: "control" },
    availability: "drain",
    revision: "r4",
    skip: [1],
    tags: ["control"],
    nodes: { "0": { size: "s-4" } },
  },
  workers: {
    web: {
      count: 1,
      size: "s-1",
      image: "debian-12-x64",
      labels: { tier: "web", ssd: "yes" },
      availability: "active",
      revision: "r2",
      skip: [0],
      tags: ["web"],
      nodes: {
        "1": { size: "s-2", image: "a", labels: { b: "c" }, availability: "drain", revision: "x" },
      },
      volumes: {
        data: { size: 10, snapshot: "an-id" },
        old: { existing: "an-id", docker: true, formerName: "older" },
      },
      formerName: "front",
      publicAddress: true,
      reservedIps: true,
    },
  },
  reservedIp: "192.0.2.20",
  volumeSnapshots: { token: "TOKEN", apiEndpoint: "https://api.example", keep: 3 },
  volumeBackups: { ...VOLUME_BACKUPS, keepDays: 7, maxPauseSeconds: 10, takeOver: "cluster" },
  alerts: { url: "https://hc.example/ping/1" },
  imageCleanup: { days: 30 },
  logRetention: { days: 7 },
  imageStore: true,
  deleteData: ["shop_rows"],
  deletionProtection: true,
  firewall: {
    sshFrom: ["192.0.2.7/32"],
    dockerApiFrom: ["192.0.2.8/32"],
    allowWorldDockerApi: false,
    publish: ["80/tcp"],
    inbound: [{ ports: "icmp", addresses: ["192.0.2.0/24"], tags: ["office"], loadBalancers: ["an-id"] }],
    outbound: [{ ports: "443/tcp", addresses: ["0.0.0.0/0"] }],
  },
  vpc: { id: "an-id", range: "10.0.0.0/20" },
  ssh: {
    publicKey: "PUBLIC",
    privateKey: "PRIVATE",
    existingKey: "AB:CD",
    additionalKeys: ["12:34"],
    port: 2222,
    user: "ops",
    formerPort: 22,
    formerUser: "root",
    proxy: { host: "192.0.2.1", port: 22, user: "jump", privateKey: "ITS", hostKey: "OPEN" },
  },
  swarm: {
    advertise: "private",
    listen: "any",
    listenPort: 2377,
    dataPath: "private",
    dataPathPort: 4789,
    addressPools: ["10.192.0.0/11"],
    addressPoolSize: 24,
    ingressSize: 20,
    workerTokenRotation: 1,
    managerTokenRotation: 1,
    certificateDays: 30,
    externalCas: ["https://ca.example.com"],
    caRotation: 2,
    autolock: true,
    allowMissingReplicas: true,
    unlockKeyRotation: 3,
    reconcile: "again",
    generation: 2,
    encryptedOverlays: false,
  },
  backup: {
    ...BACKUP,
    region: "fra1",
    prefix: "prod",
    schedule: "hourly",
    startEmpty: "20270110T093000Z",
    restore: { identity: IDENTITY, object: "1" },
  },
  dockerApi: { renewal: 1 },
  dockerVersion: "28.5.1",
  dockerMirror: "https://mirror.example/docker",
  maintenance: "spring",
  rollout: { parallel: 2 },
  securityUpdates: "on",
  daemon: {
    logDriver: "local",
    logOptions: { "max-size": "20m" },
    registryMirrors: ["https://mirror.example"],
    insecureRegistries: ["registry.example:5000"],
    metricsAddress: "127.0.0.1:9323",
    labels: { zone: "a" },
    raw: {},
  },
  cloudInit: "#cloud-config",
  controlEndpoint: "firstManager",
  tags: ["prod"],
  project: "1c2bb1a4-7f1c-4c1d-9d8c-0123456789ab",
  timeouts: { ssh: 1, boot: 1, join: 1, drain: 1 },
};
/** Keys that take one of a fixed set of values. */
const CHOICES = /(^|\.)(availability|advertise|listen|dataPath|securityUpdates|controlEndpoint)$/;

/** Replaces each leaf of a value. The function gets the leaf's path, such as `workers.web.count`. */
function mapLeaves(value: unknown, change: (leaf: Leaf, path: string) => Leaf, path = ""): unknown {
  if (typeof value !== "object" || value === null) return change(value as Leaf, path);
  const at = (key: string | number) => (path === "" ? String(key) : `${path}.${key}`);
  if (Array.isArray(value)) return value.map((item, i) => mapLeaves(item, change, at(i)));
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, mapLeaves(item, change, at(key))]),
  );
}

describe("sound configuration", () => {
  test("every key is read", async () => {
    await configure({ name: "prod", ...EVERYTHING });
    expect(readConfig()).toEqual({ name: "prod", args: EVERYTHING, ignored: [] });
  });

  test("these tests have every key of the table", () => {
    const keysOf = (table: Table): string[] =>
      Object.entries(table).flatMap(([key, { keys = {}, each }]) => [
        key,
        ...keysOf({ ...keys, ...each?.keys }),
      ]);
    const keys = keysOf(CLUSTER);
    const known = new Set(JSON.stringify({ name: "prod", ...EVERYTHING }).match(/"\w+"(?=:)/g));
    expect(keys.length).toBeGreaterThan(40);
    expect(keys.filter(key => !known.has(`"${key}"`))).toEqual([]);
  });

  test.each<[string, Leaf, string]>([
    ["a number", 195932981, "195932981"],
    ["true", true, "true"],
  ])("every key that takes text converts %s to text", async (_, given, got) => {
    const isText = (leaf: Leaf, at: string) => typeof leaf === "string" && !CHOICES.test(at);
    await configure(
      mapLeaves(EVERYTHING, (leaf, at) => (isText(leaf, at) ? given : leaf)) as typeof EVERYTHING,
    );
    expect(readConfig().args).toEqual(mapLeaves(EVERYTHING, (leaf, at) => (isText(leaf, at) ? got : leaf)));
  });

  test("every key can be set with `pulumi config set --path`", async () => {
    const all = mapLeaves(EVERYTHING, leaf => stored(String(leaf))) as typeof EVERYTHING;
    await configure(all);
    expect(readConfig().args).toEqual(EVERYTHING);
    const numbers = {
      ...EVERYTHING,
      managers: { count: 3, image: "195932981", labels: { a: "true", b: "0123" } },
    };
    await configure(mapLeaves(numbers, leaf => stored(String(leaf))) as typeof EVERYTHING);
    expect(readConfig().args).toEqual(numbers);
  });

  test("every key can be set as a secret, which is always text", async () => {
    await configure(mapLeaves(EVERYTHING, String) as typeof EVERYTHING);
    expect(readConfig().args).toEqual(EVERYTHING);
  });

  test("text that looks like a number stays text", async () => {
    await configure({ ...GOOD, name: "7" });
    expect(readConfig()).toEqual({ name: "7", args: GOOD, ignored: [] });
  });

  test("keys of other projects and of providers are ignored", async () => {
    expect(await faults({ ...GOOD, "digitalocean:token": "x", "aws:region": "y" })).toEqual({});
  });
});

describe("errors", () => {
  test("every missing key is named, with the command that sets it", async () => {
    const how = (key: string) =>
      expect.stringContaining(
        `: \`pulumi config set --path '${key}' VALUE\`, or in Pulumi.STACK.yaml`,
      ) as string;
    expect(await faults({})).toEqual({
      region: how("region"),
      managers: how("managers"),
      firewall: how("firewall"),
    });
    expect(await faults({ ...GOOD, managers: {} })).toEqual({ "managers.count": how("managers.count") });
  });

  test.each<[string, Record<string, unknown>, string, string]>([
    ["an object in place of a list", { tags: {} }, "tags", "expected a list"],
    [
      "a wrong type in a nested key",
      { workers: { web: { count: 1, nodes: { "0": { size: ["s-1"] } } } } },
      "workers.web.nodes.0.size",
      "has several values; expected a single string",
    ],
    [
      "an unknown value",
      { securityUpdates: "weekly" },
      "securityUpdates",
      'is "weekly"; expected one of `image`, `on`, `off`',
    ],
    [
      "a number that is not the one that was written",
      { managers: { count: 1, revision: 2 ** 60 } },
      "managers.revision",
      "is 1152921504606847000, which may not be what was written, because YAML converts unquoted numbers: put it in quotes",
    ],
    [
      "a fraction, which may have lost a zero at its end",
      { managers: { count: 1, labels: { release: 1.1 } } },
      "managers.labels.release",
      "is 1.1, which may not be what was written, because YAML converts unquoted numbers: put it in quotes",
    ],
    [
      "text for a boolean",
      { swarm: { autolock: "maybe" } },
      "swarm.autolock",
      'is "maybe"; expected `true` or `false`',
    ],
  ])("%s is refused", async (_, values, path, reason) => {
    expect(await faults({ ...GOOD, ...values })).toEqual({ [path]: reason });
  });

  test("an unknown key is named together with the known ones", async () => {
    const found = await faults({ ...GOOD, manager: { count: 3 } });
    expect(Object.keys(found)).toEqual(["manager"]);
    expect(found.manager).toMatch(
      /^is not a key of this program; the valid keys are name, region, managers, workers, /,
    );
  });

  test("a key that was removed is unknown", async () => {
    const found = await faults({ ...GOOD, swarm: { rejoin: "again" } });
    expect(found["swarm.rejoin"]).toMatch(/^is not a key of this program; the valid keys are .*reconcile/);
  });

  test("all validation errors come in one message, which the CLI prints without a stack trace", async () => {
    await configure({ managers: { count: "x" }, colour: "red" });
    expect(() => readConfig()).toThrow(pulumi.RunError);
    expect(() => readConfig()).toThrow(
      /^Stack configuration: 4 errors in the arguments\n {2}- managers\.count: .*\n {2}- colour: .*\n {2}- region: .*\n {2}- firewall: .*$/,
    );
  });
});

test("the program makes nothing when its configuration is faulty", async () => {
  const world = await startRecording();
  pulumi.runtime.setAllConfig({ "digitalocean-swarm:region": "fra1" });
  await jest.isolateModulesAsync(async () => {
    const program = jest.requireActual<() => Promise<object>>("../../../index");
    await expect(program()).rejects.toThrow(/Stack configuration: 2 errors/);
  });
  await quiet();
  expect(world.resources).toEqual([]);
});

const outputs = {
  "urn:pulumi:test::p::pulumi:pulumi:Stack::p": { outputs: { stateFormat: STATE_FORMAT + 1 } },
};
test.each([
  ["", () => ({ outputs })],
  [
    ", also in files that know it by its name alone",
    ({ stackName }: Record<string, unknown>) => {
      if (stackName !== "test") throw new Error("a stack name may only contain alphanumeric, hyphens ...");
      return { outputs };
    },
  ],
])(
  "a stack that a newer version has changed is refused before anything is registered%s",
  async (_, readStackResourceOutputs) => {
    const world = await startRecording({ answers: { readStackResourceOutputs } });
    await expect(program()).rejects.toThrow(
      /newer version of this program: its state has format 12, and this version writes 11\. Nothing was changed\. Update/,
    );
    expect(world.resources).toEqual([]);
  },
);

test("a key with the manual's project name is not silently ignored in another project", async () => {
  await configure({
    ...Object.fromEntries(Object.entries(GOOD).map(([key, value]) => [`shop:${key}`, value])),
    alerts: {},
  });
  await pulumi.runtime.setMocks({ call: () => ({}), newResource: () => ({ id: "", state: {} }) }, "shop");
  expect(readConfig).toThrow(
    "digitalocean-swarm:alerts: must begin with this project's name: write shop:alerts",
  );
});
