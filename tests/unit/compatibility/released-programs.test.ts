/** Tests all that programs of 0.1.0 and 0.2.0 use of this package. `npm run check` tests the types. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import type {
  Availability,
  DockerApiArgs,
  Fault,
  FirewallArgs,
  HostFacts,
  ManagerPoolArgs,
  NodeArgs,
  NodeOutput,
  PoolArgs,
  SshArgs,
  SwarmArgs,
  SwarmClusterArgs,
  SwarmNode,
  SwarmOptions,
  SwarmPool,
  Timeouts,
  VpcArgs,
} from "../../../components";
import * as everything from "../../../components";
import { scripts } from "../../../package.json";
import { CLUSTER, makeCluster, ONE_NODE } from "../helpers/cluster";
import { quiet, startRecording, valueOf } from "../helpers/mocks";

const { InvalidArgsError, raise, Swarm, SwarmCluster, validate } = everything;

/** Every argument that 0.1.0 had, with its types. */
const availability: Availability = "drain";
const first: NodeArgs = {
  size: "s-2vcpu-4gb",
  image: "debian-13-x64",
  labels: { disk: "ssd" },
  availability,
};
const web: PoolArgs = { count: 2, skip: [1], revision: 2, nodes: { "0": first } };
const managers: ManagerPoolArgs = { count: 2, allowEvenCount: true };
const offices: readonly string[] = ["203.0.113.7/32"];
const firewall: FirewallArgs = {
  sshFrom: [...offices],
  dockerApiFrom: ["0.0.0.0/0"],
  allowWorldDockerApi: true,
  publish: ["80/tcp"],
};
const vpc: VpcArgs = { id: "an-id", range: "10.110.0.0/20" };
const dockerApi: DockerApiArgs = { renewal: 1 };
const ssh: SshArgs = { additionalKeys: ["12345"] };
const timeouts: Timeouts = { ssh: 1, boot: 2, join: 3, drain: 4 };
const swarm: SwarmOptions = {
  advertise: "private",
  listen: "any",
  listenPort: 2378,
  dataPath: "private",
  dataPathPort: 4790,
  addressPools: ["10.192.0.0/11"],
  addressPoolSize: 24,
  workerTokenRotation: 1,
  managerTokenRotation: 1,
  certificateDays: 30,
  externalCas: ["https://ca.example.com"],
  caRotation: 1,
  autolock: true,
  unlockKeyRotation: 1,
};
const FULL: SwarmClusterArgs = {
  ...{ region: "fra1", managers, workers: { web }, firewall, vpc, dockerApi, ssh, timeouts },
  swarm: { ...swarm, rejoin: 2, encryptedOverlays: false },
  ...{ dockerVersion: "28.5.1", securityUpdates: "on", controlEndpoint: "reservedIp", tags: ["team"] },
};

test("everything that was exported is there", () => {
  expect(Object.keys(everything)).toEqual(
    expect.arrayContaining([
      ...["InvalidArgsError", "raise", "Swarm", "SwarmCluster", "validate"],
      ...["Availability", "clusterFromStack", "ListenAddress", "NodeAddress", "SecurityUpdates", "UserError"],
    ]),
  );
});

test("every argument is accepted, including a number for a revision and a read-only list", async () => {
  expect(validate("demo", FULL)).toEqual([]);
  const world = await startRecording();
  new SwarmCluster("demo", { ...FULL, firewall: { ...firewall, sshFrom: offices } });
  await quiet();
  expect(world.get("demo-web-0-2").inputs.size).toBe("s-2vcpu-4gb");
});

test("validate gives the errors, and raise throws them", () => {
  const faults: Fault[] = validate("demo", { ...CLUSTER, managers: { count: 0 } });
  expect(faults).toMatchObject([{ path: "managers.count" }]);
  expect(() => raise("mine", faults)).toThrow(InvalidArgsError);
});

test("`rejoin` acts as `reconcile`", async () => {
  const { inputs } = (await makeCluster({ swarm: { rejoin: 2 } })).get("demo-web-0-join");
  expect(inputs.triggers).toEqual([expect.any(String), "0 2"]);
});

test("with controlEndpoint firstManager the address is the first manager's, and there is no reserved IP", async () => {
  const world = await makeCluster({ ...ONE_NODE, controlEndpoint: "firstManager" });
  const [manager] = await valueOf(world.cluster.managers);
  expect(await valueOf(world.cluster.controlEndpoint)).toBe(manager?.publicAddress);
  expect(world.list().filter(name => name.startsWith("ReservedIp"))).toEqual([]);
});

test("the output dockerApi can be used as a whole, and by its properties", async () => {
  const { dockerApi: api } = (await makeCluster({ ...ONE_NODE, firewall })).cluster;
  if (!api) throw new Error("there is no output");
  expect(await valueOf(api.apply(({ host }) => host.length))).toBe(23);
  expect(await valueOf(api.host)).toBe("tcp://198.51.100.1:2376");
});

test("Swarm takes its nodes in pools, without a control endpoint, and in one list", async () => {
  const host = (hostname: string, last: number): HostFacts => ({
    hostname,
    privateAddress: `10.0.0.${last}`,
    publicAddress: `192.0.2.${last}`,
  });
  const one = (name: string, last: number): SwarmNode => ({
    ...{ name, identity: name, labels: {}, availability },
    host: pulumi.output(host(name, last)),
  });
  const pool: SwarmPool = { name: "manager", nodes: [one("a", 1)] };
  const world = await startRecording();
  const lifetime = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  const common = { ssh: { user: "root", privateKey: "KEY" }, lifetime, options: { rejoin: "x" } };
  const args: SwarmArgs = { ...common, managers: pool, workers: [{ name: "web", nodes: [one("b", 2)] }] };
  const rack = new Swarm("rack", args);
  const { nodes } = pool;
  new Swarm("flat", {
    ...common,
    ...{ controlAddress: "192.0.2.9", nodes: nodes.map(node => ({ ...node, role: "manager", pool: "m" })) },
  });
  await quiet();
  const workers: NodeOutput[] = await valueOf(rack.workers);
  expect(workers).toMatchObject([{ name: "b", role: "worker", pool: "web" }]);
  expect(world.get("rack-b-leave").inputs.connection).toMatchObject({ host: "192.0.2.1" });
  expect(world.get("flat-a-join").inputs.triggers).toEqual(["a", "0 x"]);
  expect(await valueOf(rack.firstManagerIn)).toMatchObject({ hostname: "a" });
  expect(rack.settled).toHaveLength(2);
  expect(await valueOf(rack.context.toControl)).toMatchObject({ host: "192.0.2.1", user: "root" });
});

/** Every command with its flags, by the file that `npm run` starts. */
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  "lab/demo/cli.ts": ["up", "--driver", "down", "--purge"],
  "lab/cli.ts": [
    ...["up", "--name", "--port", "--egress", "--seed", "--agent-seconds", "down", "--purge"],
    ...["status", "logs", "shell", "prepare"],
  ],
};

test.each(Object.entries(COMMANDS))("%s has all commands and flags that it had", (file, words) => {
  const text = readFileSync(path.join(__dirname, "../../..", file), "utf8");
  expect(words.filter(word => !new RegExp(`"${word}[ "]|^ *${word}:`, "m").test(text))).toEqual([]);
});

test("npm run has all commands that it had", () => {
  expect(Object.keys(scripts)).toEqual(
    expect.arrayContaining(["demo", "lab", "orphans", "rehearse", "swarm", "test"]),
  );
});

test("the cluster of swarmFromConfig is a SwarmCluster, and accepts the former names", async () => {
  const world = await startRecording();
  pulumi.runtime.setAllConfig({
    "digitalocean-swarm:region": "fra1",
    "digitalocean-swarm:managers": '{"count": 1}',
    "digitalocean-swarm:firewall": '{"sshFrom": ["192.0.2.7/32"], "dockerApiFrom": ["192.0.2.7/32"]}',
    "digitalocean-swarm:swarm": '{"rejoin": "again"}',
  });
  const resources: pulumi.Resource[] = [];
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation(({ resource }) => void resources.push(resource));
    expect(await everything.swarmFromConfig()).toHaveProperty("dockerApi.apply");
  });
  await quiet();

  class OwnCluster extends SwarmCluster {}
  expect(resources.filter(resource => resource instanceof SwarmCluster)).toHaveLength(1);
  expect(resources.filter(resource => resource instanceof OwnCluster)).toEqual([]);
  expect(world.get("swarm-manager-0-join").inputs.triggers).toContain("0 again");
});
