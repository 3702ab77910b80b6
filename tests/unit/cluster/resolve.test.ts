import * as path from "node:path";
import { inspect } from "node:util";

import * as pulumi from "@pulumi/pulumi";
import { ComponentProvider, getPulumiComponents } from "@pulumi/pulumi/provider/experimental/provider";

import { InvalidArgsError, SwarmCluster, type SwarmClusterArgs, UserError } from "../../../components";
import { resolve } from "../../../components/cluster/resolve";
import { CLUSTER as SHAPE } from "../../../components/cluster/table";
import * as plugin from "../../../components/plugin";
import { name as packageName } from "../../../package.json";
import { asText, CLUSTER, faultsOf } from "../helpers/cluster";
import { ACCESS_CASES, PROXY } from "../helpers/invalid-arguments/access-cases";
import { BACKUP, BACKUP_CASES, IDENTITY } from "../helpers/invalid-arguments/backup-cases";
import { NODE_CASES, web } from "../helpers/invalid-arguments/cases";
import { HOST_CASES } from "../helpers/invalid-arguments/host-cases";
import { firewall, NETWORK_CASES } from "../helpers/invalid-arguments/network-cases";
import { quiet, startRecording } from "../helpers/mocks";

describe.each(
  Object.entries({ ...NODE_CASES, ...HOST_CASES, ...NETWORK_CASES, ...ACCESS_CASES, ...BACKUP_CASES }),
)("errors: %s", (_, cases) => {
  test.each(cases)("%s", (_title, args, path, reason) => {
    expect(faultsOf("demo", { ...CLUSTER, ...args })).toEqual([
      { path, reason: reason instanceof RegExp ? (expect.stringMatching(reason) as string) : reason },
    ]);
  });
});

test.each(["Demo", "1demo", "demo_1", "demo-", "", "d".repeat(21)])("the name %p is an error", name => {
  expect(faultsOf(name, CLUSTER)).toEqual([
    {
      path: "name",
      reason: `"${name}" cannot start a hostname: use at most 20 lower case letters, digits and hyphens, starting with a letter`,
    },
  ]);
});

test("names that make a hostname too long together are an error", () => {
  const args = (revision: string) => ({ ...CLUSTER, workers: { ["w".repeat(20)]: { count: 1, revision } } });
  const name = "d".repeat(20);
  expect(faultsOf(name, args("r".repeat(11)))).toEqual([]);
  expect(faultsOf(name, args("r".repeat(12)))).toEqual([
    {
      path: `workers.${"w".repeat(20)}`,
      reason: expect.stringMatching(/^has hostnames of 64 characters, and 63 is the limit/) as string,
    },
  ]);
});

test.each<[string, Partial<SwarmClusterArgs>]>([
  ["an even number of managers when it is wanted", { managers: { count: 2, allowEvenCount: true } }],
  [
    "the Docker API for the world when it is wanted",
    firewall({ dockerApiFrom: ["::/0"], allowWorldDockerApi: true }),
  ],
  ["a pool without nodes", web({ count: 0 })],
  ["the largest VPC", { vpc: { range: "192.168.0.0/16" } }],
  ["a time for `reconcile`", { swarm: { reconcile: "2026-11-25T06:38:00.5", generation: 3 } }],
  ["the longest `reconcile`", { swarm: { reconcile: "r".repeat(64) } }],
  ["a number for `reconcile`", { swarm: { reconcile: asText(0) } }],
  ["four tags", { tags: ["a", "b:c", "d_e", "f-g"] }],
  ["labels with any text", web({ labels: { "com.example/a_b": `it's "$HOME" \`x\` ; = ü` } })],
  ["another port, another user and a bastion", { ssh: { port: 2222, user: "ops_1", proxy: PROXY } }],
  [
    "backups, with a whole file of `age-keygen` to restore one",
    { backup: { ...BACKUP, restore: { identity: `# made today\n${IDENTITY}\n` } } },
  ],
  ["the longest names", { workers: { [`w${"0".repeat(18)}z`]: { count: 1, revision: "r".repeat(12) } } }],
])("there is accepted in %s", (_, args) => {
  expect(faultsOf("demo", { ...CLUSTER, ...args })).toEqual([]);
});

test("all validation errors come in one message, and nothing is made", async () => {
  const world = await startRecording();
  const make = () =>
    new SwarmCluster("Demo", {
      ...CLUSTER,
      managers: { count: 2 },
      firewall: { sshFrom: ["x"] },
      timeouts: { ssh: 0 },
    });
  expect(make).toThrow(InvalidArgsError);
  expect(make).toThrow(pulumi.RunError);
  expect(make).toThrow(
    /^SwarmCluster "Demo": 4 errors in the arguments\n {2}- name: .*\n {2}- managers\.count: .*\n {2}- timeouts\.ssh: .*\n {2}- firewall\.sshFrom\[0\]: .*$/,
  );
  await quiet();
  expect(world.resources).toEqual([]);
});

test("no resource puts its name in front of the errors", () => {
  const error = new InvalidArgsError("X", [{ path: "a", reason: "is b" }]);
  error.message = `error serializing property "c": ${error.message}`;
  expect(error.message).toBe("X: 1 error in the arguments\n  - a: is b");
});

/** Returns the cluster's arguments with other keys, as a program without types may give them. */
const withKeys = (keys: object) => ({ ...CLUSTER, ...keys });
const slip = (path: string, meant: string) => ({
  path,
  reason: `is not an argument; did you mean ${meant}?`,
});

test("each argument is recognised despite a missing, added, wrong or swapped letter, or another way to join its words", () => {
  for (const key of Object.keys(SHAPE).filter(word => word.length > 3)) {
    const slips = [
      key.slice(1),
      key.slice(0, -1),
      `${key}s`,
      key.replace(/^(.)./, "$1q"),
      key.replace(/^(.)(.)/, "$2$1"),
      key.toUpperCase(),
      key.replaceAll(/[A-Z]/g, letter => `_${letter.toLowerCase()}`),
      key.replaceAll(/[A-Z]/g, letter => `-${letter.toLowerCase()}`),
    ].filter(word => word !== key);
    expect(slips.length).toBeGreaterThan(5);
    for (const word of slips)
      expect(faultsOf("demo", withKeys({ [key]: undefined, [word]: {} }))).toContainEqual(slip(word, key));
  }
});

test.each([
  ["wrokesr", "workers"],
  ["securityupdate", "securityUpdates"],
  ["vcp", "vpc"],
  ["SSH", "ssh"],
])("%s is a typo of %s", (word, meant) => {
  expect(faultsOf("demo", withKeys({ [meant]: undefined, [word]: {} }))).toEqual([slip(word, meant)]);
});

test.each([
  ["workers.web.volums", "volumes", { workers: { web: { count: 1, volums: { data: { size: 1 } } } } }],
  ["managers.nodes.0.revison", "revision", { managers: { count: 1, nodes: { 0: { revison: "r2" } } } }],
  ["firewall.pubilsh", "publish", { firewall: { ...CLUSTER.firewall, pubilsh: ["80/tcp"] } }],
  [
    "firewall.inbound[1].adresses",
    "addresses",
    {
      firewall: {
        ...CLUSTER.firewall,
        inbound: [
          { ports: "80", tags: ["a"] },
          { ports: "81", tags: ["a"], adresses: ["0.0.0.0/0"] },
        ],
      },
    },
  ],
  ["swarm.auto_lock", "autolock", { swarm: { auto_lock: true } }],
])("%s is a typo of %s", (path, meant, keys) => {
  expect(faultsOf("demo", withKeys(keys))).toEqual([slip(path, meant)]);
});

test("names of pools, labels and volumes are never taken for typos", () => {
  const pool = { count: 1, labels: { siez: "1" }, volumes: { size: { size: 1 } } };
  expect(faultsOf("demo", withKeys({ workers: { cuont: pool, sizes: pool } }))).toEqual([]);
});

test("the arguments may have other keys that are not typos", () => {
  const others = {
    vpn: {},
    ssl: true,
    env: "prod",
    owner: "me",
    regions: ["fra1"],
    wrokers: undefined,
    work: 1,
  };
  expect(faultsOf("demo", withKeys(others))).toEqual([]);
});

test("a typo in a required argument is reported with the other errors", () => {
  const { managers, firewall, ...rest } = CLUSTER;
  expect(faultsOf("Demo", { ...rest, mangers: managers, firewal: firewall } as never)).toEqual([
    expect.objectContaining({ path: "name" }),
    slip("mangers", "managers"),
    slip("firewal", "firewall"),
  ]);
});

test("Pulumi passes a typo in YAML or Python on to the component, which refuses it", async () => {
  const world = await startRecording();
  const dirname = path.join(__dirname, "../../..");
  const provider = new ComponentProvider({
    name: packageName,
    dirname,
    components: getPulumiComponents(plugin),
  });
  const { workers, ...rest } = CLUSTER;
  const inputs = { ...rest, wrokers: workers };
  const made = provider.construct("demo", `${packageName}:index:SwarmCluster`, inputs, {});
  const said = await made.then(String, String);
  await quiet();
  expect(said).toMatch(/SwarmCluster "demo": 1 error in the arguments\n {2}- wrokers: .* workers\?$/);
  expect(world.resources).toEqual([]);
});

const ID = "1c2bb1a4-7f1c-4c1d-9d8c-0123456789ab";
const ssh = { proxy: { host: "192.0.2.9" } };
const large = `#!/bin/sh\n${"#".repeat(30_000)}`;

test.each<[string, object, object]>([
  ["publicAddress .* to a bastion", { publicAddress: false }, {}],
  ["publicAddress .* `reservedIps` needs", { publicAddress: false, reservedIps: true }, { ssh }],
  ["publicAddress .* `ipv6` needs", { publicAddress: false, nodes: { 0: { ipv6: true } } }, { ssh }],
  [
    "publicAddress .* `swarm.dataPath` needs",
    { publicAddress: false },
    { ssh, swarm: { dataPath: "public" } },
  ],
  [
    "data.existing can be attached to only one droplet",
    { count: 2, volumes: { data: { existing: ID } } },
    {},
  ],
  ["data.existing uses the existing volume as it is", { volumes: { data: { existing: ID, size: 3 } } }, {}],
  ['data.snapshot "monday" is not an id', { volumes: { data: { snapshot: "monday" } } }, {}],
  ['db.dockerVersion "latest" is not one of', { dockerVersion: "latest" }, {}],
  ["db.daemon.raw.live-restore", { daemon: { raw: { "live-restore": true } } }, {}],
  ["db.cloudInit needs 60\\d+ bytes", { cloudInit: large }, { cloudInit: large }],
  ["reservedIp .* is not an IPv4 address", {}, { reservedIp: "mine" }],
  ["reservedIp is not used", {}, { reservedIp: "192.0.2.1", controlEndpoint: "firstManager" }],
  ["volumeSnapshots.keep is 0", {}, { volumeSnapshots: { token: "t", keep: 0 } }],
  ["imageCleanup .* turn image cleanup off with", {}, { imageCleanup: false }],
  ["logRetention .* set the number of days with", {}, { logRetention: 14 }],
  ["logRetention.days .*set a number of days", {}, { logRetention: {} }],
  ["logRetention.days .*3650", {}, { logRetention: { days: -1 } }],
])("a pool has this one error: %s", (fault, pool, args) => {
  const faults = faultsOf("demo", { ...CLUSTER, ...args, workers: { db: { count: 1, ...pool } } });
  expect(faults.map(({ path, reason }) => `${path} ${reason}`)).toEqual([expect.stringMatching(fault)]);
});

test("a pool's lists follow the cluster's, and its other keys replace them", () => {
  const cloudInit = (name: string) => `#cloud-config\n{ packages: [${name}], timezone: ${name} }`;
  const { software, rollout } = resolve("demo", {
    ...CLUSTER,
    cloudInit: cloudInit("a"),
    daemon: { raw: { mtu: 1400 } },
    workers: { db: { count: 1, cloudInit: cloudInit("b"), daemon: { logDriver: "journald" } } },
  });
  expect(software.db?.cloudInit).toEqual({ config: { packages: ["a", "b"], timezone: "b" }, script: "" });
  expect(software.db?.daemon).toEqual({
    defaults: {},
    wanted: { mtu: 1400, "log-driver": "journald", "log-opts": {} },
  });
  expect(Object.keys(rollout.pools)).toEqual(["db"]);
});

test("the CLI gets the message without a stack trace", () => {
  const error = new UserError("vpc.id: is a VPC of nyc3, not of fra1");
  expect(error.stack).toBe(error.message);
  expect(inspect(error, { colors: true })).not.toContain("    at ");
});
