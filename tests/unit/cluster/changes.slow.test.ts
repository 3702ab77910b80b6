/** Changes each argument of a running cluster, and compares what happens with what docs/reference.md says. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { CLUSTER as TABLE } from "../../../components/cluster/table";
import type { Argument } from "../../../components/common/kinds";
import { makeCluster } from "../helpers/cluster";
import { BACKUP, VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { ED25519, OTHER } from "../helpers/key-pairs";
import type { Recording } from "../helpers/mocks";
import { after, guarded } from "../helpers/next-up";

type Values = Readonly<Record<string, unknown>>;
/** The new value, other arguments that the cluster has before and after, and others that it gets with the edit. */
type Edit = readonly [value: unknown, always?: Values, alongside?: Values];

const ID = "11111111-1111-1111-1111-111111111111";
const IDENTITY = `AGE-SECRET-KEY-1${"Q".repeat(58)}`;
const SCRIPT = "#!/bin/sh\ntrue\n";
const below = (prefix: string, edits: Record<string, Edit>, always: Values = {}) =>
  Object.fromEntries(
    Object.entries(edits).map(([key, [value, own, alongside]]): [string, Edit] => [
      `${prefix}.${key}`,
      [value, { ...always, ...own }, alongside],
    ]),
  );

const DAEMON: Record<string, Edit> = {
  logDriver: ["local"],
  logOptions: [{ "max-size": "1m" }],
  metricsAddress: ["127.0.0.1:9323"],
  labels: [{ disk: "fast" }],
  registryMirrors: [["https://mirror.example"]],
  insecureRegistries: [["registry.example:5000"]],
  raw: [{ debug: true }],
};
const SOFTWARE: Record<string, Edit> = {
  dockerVersion: ["28.5.1"],
  cloudInit: [SCRIPT],
  ...below("daemon", DAEMON),
};
const NODE: Record<string, Edit> = {
  size: ["s-2vcpu-4gb"],
  image: ["debian-12-x64"],
  monitoring: [true],
  backups: [true],
  ipv6: [true],
  labels: [{ rack: "7" }],
  availability: ["drain"],
  revision: ["r2"],
};
const POOL: Record<string, Edit> = {
  ...SOFTWARE,
  ...NODE,
  ...below("nodes.0", NODE),
  count: [3],
  skip: [[0]],
  tags: [["front"]],
};
const RULE: Record<string, Edit> = {
  ports: ["81/tcp"],
  addresses: [["198.51.100.0/24"]],
  tags: [["office"]],
  loadBalancers: [[ID]],
};
const rule = [{ ports: "80/tcp", addresses: ["192.0.2.0/24"] }];
const API = { "firewall.dockerApiFrom": ["192.0.2.0/24"] };
const PAIR = { "ssh.publicKey": ED25519.publicKey, "ssh.privateKey": ED25519.privateKey };
const VOLUME = "workers.web.volumes.data";

/** An edit for each argument of the table. */
const EDITS: Record<string, Edit> = {
  region: ["nyc3"],
  ...below("managers", { ...POOL, allowEvenCount: [true, {}, { "managers.count": 2 }] }),
  ...below("workers.web", {
    ...POOL,
    publicAddress: [false, { "ssh.proxy.host": "192.0.2.9" }],
    reservedIps: [true],
    formerName: ["old"],
  }),
  ...below(VOLUME, { size: [2], snapshot: [ID], docker: [true] }, { [`${VOLUME}.size`]: 1 }),
  [`${VOLUME}.existing`]: [ID, { [`${VOLUME}.existing`]: ID.replaceAll("1", "2") }],
  [`${VOLUME}.formerName`]: [
    "rows",
    { "workers.web.volumes.rows.size": 1 },
    { "workers.web.volumes": { data: { size: 1 } } },
  ],
  ...below("firewall", {
    sshFrom: [["192.0.2.8/32"]],
    dockerApiFrom: [["192.0.2.0/24"]],
    allowWorldDockerApi: [true, API, { "firewall.dockerApiFrom": ["0.0.0.0/0"] }],
    publish: [["80/tcp"]],
  }),
  ...below("firewall.inbound.0", RULE, { "firewall.inbound": rule }),
  ...below("firewall.outbound.0", RULE, { "firewall.outbound": rule }),
  ...below("vpc", { id: ["another"], range: ["10.77.0.0/20", { vpc: {} }] }),
  controlEndpoint: ["firstManager"],
  reservedIp: ["198.51.100.9"],
  "dockerApi.renewal": [1, API],
  ...below("ssh", {
    publicKey: [OTHER.publicKey, PAIR, { "ssh.privateKey": OTHER.privateKey }],
    privateKey: [OTHER.privateKey, PAIR, { "ssh.publicKey": OTHER.publicKey }],
    existingKey: ["512190", {}, { "ssh.privateKey": ED25519.privateKey }],
    additionalKeys: [["512190"]],
    port: [2222],
    user: ["ops"],
    formerPort: [22, {}, { "ssh.port": 2222 }],
    formerUser: ["root", {}, { "ssh.user": "ops" }],
  }),
  ...below(
    "ssh.proxy",
    {
      host: ["192.0.2.10"],
      port: [2222],
      user: ["jump"],
      privateKey: [OTHER.privateKey],
      hostKey: [OTHER.publicKey],
    },
    { "ssh.proxy.host": "192.0.2.9" },
  ),
  ...below("swarm", {
    advertise: ["public"],
    listen: ["private"],
    dataPath: ["public"],
    listenPort: [3377],
    dataPathPort: [5789],
    addressPools: [["10.64.0.0/12"]],
    addressPoolSize: [25],
    ingressSize: [18],
    externalCas: [["https://ca.example.com/sign"]],
    workerTokenRotation: [1],
    managerTokenRotation: [1],
    caRotation: [1],
    unlockKeyRotation: [1, { "swarm.autolock": true }],
    certificateDays: [30],
    generation: [1],
    autolock: [true],
    allowMissingReplicas: [true],
    encryptedOverlays: [true],
    reconcile: ["monday"],
  }),
  ...below(
    "backup",
    {
      endpoint: ["https://other.example"],
      bucket: ["other"],
      accessKeyId: ["OTHER"],
      secretAccessKey: ["other"],
      recipient: ["age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"],
      region: ["ams3"],
      prefix: ["other"],
      schedule: ["hourly"],
      startEmpty: ["20270110T093000Z"],
      "restore.identity": [IDENTITY],
      "restore.object": ["other/backup", { "backup.restore.identity": IDENTITY }],
    },
    { backup: BACKUP },
  ),
  ...below(
    "volumeBackups",
    {
      endpoint: ["https://other.example"],
      bucket: ["other"],
      accessKeyId: ["OTHER"],
      secretAccessKey: ["other"],
      password: ["another long password"],
      region: ["ams3"],
      prefix: ["other"],
      schedule: ["hourly"],
      keepDays: [3],
      maxPauseSeconds: [7],
      takeOver: ["cluster"],
    },
    { volumeBackups: VOLUME_BACKUPS },
  ),
  "alerts.url": ["https://hc.example/ping/2", { "alerts.url": "https://hc.example/ping/1" }],
  deletionProtection: [true],
  deleteData: [["shop_rows"]],
  ...below(
    "volumeSnapshots",
    { token: ["other"], schedule: ["hourly"], apiEndpoint: ["https://api.example"], keep: [3] },
    { "volumeSnapshots.token": "token", [`${VOLUME}.size`]: 1 },
  ),
  "imageCleanup.days": [30],
  "logRetention.days": [30],
  imageStore: [true],
  ...SOFTWARE,
  dockerMirror: ["https://mirror.example"],
  maintenance: ["spring"],
  "rollout.parallel": [2, { maintenance: "spring", "workers.web.count": 2 }],
  securityUpdates: ["off"],
  tags: [["office"]],
  project: [ID],
  ...below("timeouts", { ssh: [30], boot: [30], join: [30], drain: [30] }),
};

/** Returns the paths of all arguments below one, with a name for each pool, node, volume and rule. */
function pathsOf({ keys, each }: Partial<Argument>, at: readonly string[] = []): string[] {
  if (keys) return Object.entries(keys).flatMap(([key, one]) => pathsOf(one, [...at, key]));
  const name = { workers: "web", volumes: "data" }[at.at(-1) ?? ""] ?? "0";
  return each?.keys ? pathsOf(each, [...at, name]) : [at.join(".")];
}

const PAGE = readFileSync(path.join(__dirname, "../../../docs/reference.md"), "utf8");

/** Follows a path through the tables of the reference, and returns what its column "a change" says. */
function documented(type: string, [key, ...rest]: readonly string[]): string | undefined {
  const section = PAGE.split("\n### ").find(one => one.startsWith(`${type}\n`)) ?? "";
  const row = section.split("\n").find(line => line.startsWith(`| \`${key}\` |`));
  if (!row) {
    const [, parent] = /It extends \[(\w+)\]/.exec(section) ?? [];
    return parent && documented(parent, [key ?? "", ...rest]);
  }
  const keys = rest.filter(one => !["web", "data", "0"].includes(one));
  return keys.length > 0
    ? documented(/See \[(\w+)\]\S+ \|$/.exec(row)?.[1] ?? "", keys)
    : row.split(" | ")[3];
}

/** Returns the arguments of a small cluster with these values at their paths. */
function argsWith(values: Values): object {
  const args = {
    managers: { count: 1 },
    workers: { web: { count: 1 } },
    firewall: { sshFrom: ["192.0.2.7/32"] },
  };
  for (const [at, value] of Object.entries(values)) {
    const keys = at.split(".");
    let parent: Record<string, unknown> = args;
    for (const key of keys.slice(0, -1)) parent = (parent[key] ??= {}) as Record<string, unknown>;
    parent[keys.at(-1) ?? ""] = value && (JSON.parse(JSON.stringify(value)) as unknown);
  }
  return args;
}

/** Returns the inputs of all resources, without those that Pulumi ignores in `update`. */
function inputsOf({ resources }: Recording, update?: Recording): string {
  const lines = resources.map(({ type, name, inputs, replacementTrigger }) => {
    const { ignoreChanges = [] } =
      update?.resources.find(one => one.type === type && one.name === name) ?? {};
    const counts = ([key]: [string, unknown]) => !ignoreChanges.some(one => [key, "*"].includes(one));
    return JSON.stringify([type, name, replacementTrigger, Object.entries(inputs).filter(counts)]);
  });
  return lines.sort().join("\n");
}

const ACCOUNT = {
  getSshKeys: () => ({ sshKeys: [{ id: 512190, publicKey: ED25519.publicKey, fingerprint: "12:34" }] }),
  getTag: () => ({}),
};
const running = new Map<string, Promise<Recording>>();

async function effectOf(at: string, [value, always = {}, alongside = {}]: Edit): Promise<string> {
  const key = JSON.stringify(always);
  if (!running.has(key)) running.set(key, makeCluster(argsWith(always), { answers: ACCOUNT }));
  const before = await (running.get(key) ?? Promise.reject(new Error("no cluster")));
  const [edited, answers] = [
    argsWith({ ...always, ...alongside, [at]: value }),
    { ...ACCOUNT, ...after(before) },
  ];
  const { refusal } = await guarded(edited, answers);
  if (refusal !== undefined) return refusal.includes(at) ? "refused" : refusal;
  const next = await makeCluster(edited, { answers });
  if (inputsOf(next, next) !== inputsOf(before, next)) return "applied";
  return inputsOf(next) === inputsOf(before) ? "nothing" : "for new nodes";
}

test("there is an edit for each argument", () => {
  expect(Object.keys(EDITS).sort()).toEqual(pathsOf({ keys: TABLE }).sort());
});

test("an argument that keeps its value changes nothing that Pulumi compares", async () => {
  expect(await effectOf("region", ["fra1"])).not.toBe("applied");
});

test.each(Object.entries(EDITS))("a change of %s does what the reference says", async (at, edit) => {
  expect(await effectOf(at, edit)).toBe(documented("SwarmClusterArgs", at.split(".")));
});
