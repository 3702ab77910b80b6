import { execFileSync } from "node:child_process";
import * as path from "node:path";

import { readCluster } from "../../../commands/pulumi/cluster";
import { type ClusterOutputs, SwarmCluster } from "../../../components";
import { publicKeyOf } from "../../../components/testing/values";
import { CLUSTER } from "../helpers/cluster";
import { consume } from "../helpers/consume-stack";
import { FIRST_TOKENS, nodeIdOf, quiet, startRecording } from "../helpers/mocks";
import { OUTPUTS } from "../helpers/output-names";
import { lookInto, type Out, runProgram } from "../helpers/run-program";

/** The outputs of the cluster, and the one that the program adds. */
const STACK_OUTPUTS = [...OUTPUTS, "stateFormat"].sort();
const SECRETS = ["managerToken", "sshPrivateKey", "workerToken"];

const EVERYTHING = {
  "digitalocean-swarm:firewall": JSON.stringify({ ...CLUSTER.firewall, dockerApiFrom: ["192.0.2.0/24"] }),
  "digitalocean-swarm:swarm": JSON.stringify({ autolock: true }),
  "digitalocean-swarm:ssh": JSON.stringify({ proxy: { host: "203.0.113.9" } }),
  "digitalocean-swarm:workers": JSON.stringify({ web: { count: 2, nodes: { "1": { ipv6: true } } } }),
};

let up: Awaited<ReturnType<typeof runProgram>>;
/** The outputs of a stack that has all optional ones. */
let everything: Record<string, Out>;
beforeAll(async () => {
  up = await runProgram(false);
  everything = (await runProgram(false, EVERYTHING)).outputs;
});

describe("stack outputs", () => {
  test("are exactly these", () => {
    expect(Object.keys(up.outputs).sort()).toEqual(STACK_OUTPUTS);
  });

  test("are secret if they must be, and only then", () => {
    const secret = Object.keys(up.outputs).filter(key => up.outputs[key]?.secret);
    expect(secret.sort()).toEqual(SECRETS);
  });

  test("have these shapes and values", () => {
    const values = Object.fromEntries(Object.entries(up.outputs).map(([key, { value }]) => [key, value]));
    const node = (name: string, role: string, pool: string, last: number) => ({
      name,
      role,
      pool,
      dropletId: String(7000 + last),
      hostname: `swarm-${name}-0000000`,
      nodeId: nodeIdOf(`10.110.0.${last}`),
      publicAddress: `203.0.113.${last}`,
      privateAddress: `10.110.0.${last}`,
      sshHostKey: publicKeyOf(`swarm-${pool}-host-key`),
    });
    expect(values).toEqual({
      clusterId: "cluster0000000000000000000",
      managers: [0, 1, 2].map(i => node(`manager-${i}`, "manager", "manager", 10 + i)),
      workers: [0, 1].map(i => node(`web-${i}`, "worker", "web", 60 + i)),
      controlEndpoint: "198.51.100.1",
      workerToken: FIRST_TOKENS.worker,
      managerToken: FIRST_TOKENS.manager,
      sshUser: "root",
      sshPort: 22,
      sshPrivateKey: "PRIVATE-swarm-ssh\n",
      sshHostKey: publicKeyOf("swarm-manager-host-key"),
      dockerHost: "ssh://root@198.51.100.1",
      tag: "swarm-tag",
      tags: {},
      firewallId: "swarm-id",
      openPorts: { toAll: [], toSome: [] },
      stateFormat: 11,
      vpcId: "the-default",
      vpcRange: "10.114.0.0/20",
    });
  });
});

test("a node's IPv6 address is in the outputs if it has one", () => {
  expect(everything.workers?.value).toEqual([
    expect.not.objectContaining({ publicIpv6: expect.anything() as unknown }),
    expect.objectContaining({ publicIpv6: "2001:db8::61", publicAddress: "203.0.113.61" }),
  ]);
});

test("the unlock key, the Docker API and the bastion are outputs if they are requested, and secret", () => {
  expect(Object.keys(everything).sort()).toEqual(
    [...STACK_OUTPUTS, "dockerApi", "sshProxy", "unlockKey"].sort(),
  );
  const secret = Object.keys(everything).filter(key => everything[key]?.secret);
  expect(secret.sort()).toEqual([...SECRETS, "dockerApi", "sshProxy", "unlockKey"].sort());
  expect(everything.sshProxy?.value).toEqual({
    host: "203.0.113.9",
    port: 22,
    user: "root",
    privateKey: everything.sshPrivateKey?.value,
  });
});

test("the outputs of nodes resolve when their pool is reconciled, not when they have joined", async () => {
  const world = await startRecording({ slow: ["demo-manager-reconcile", "demo-web-reconcile"] });
  const { managers, workers } = new SwarmCluster("demo", CLUSTER);
  const reconciled = () =>
    ["manager", "web"].filter(pool =>
      world.resources.some(({ name, finished }) => name === `demo-${pool}-reconcile` && finished < Infinity),
    );
  const seen: Record<string, unknown> = {};
  managers.apply(nodes => (seen.managers = [nodes.length, reconciled()]));
  workers.apply(nodes => (seen.workers = [nodes.length, reconciled()]));
  await quiet();
  expect(seen).toEqual({ managers: [3, ["manager"]], workers: [2, ["manager", "web"]] });
});

test("a preview makes the same resources, has the same outputs, and shows the command lines", async () => {
  const preview = await runProgram(true);
  expect(preview.world.tree()).toEqual(up.world.tree());
  expect(Object.keys(preview.outputs).sort()).toEqual(STACK_OUTPUTS);
  expect(preview.outputs.clusterId).toMatchObject({ known: false });
  expect(preview.outputs.sshUser).toMatchObject({ known: true, value: "root" });
  for (const key of SECRETS) expect([key, preview.outputs[key]?.secret]).toEqual([key, true]);
  expect(preview.world.get("swarm-web-1-join").inputs).toMatchObject({
    create: expect.stringMatching(/\ntimeout 1200 bash join\.sh web-1$/) as string,
    stdin: "<unknown>",
  });
});

const STACK = "organization/digitalocean-swarm/dev";

async function lookIntoAll(cluster: ClusterOutputs): Promise<Record<string, Out>> {
  const all = Object.entries(cluster).map(async ([name, output]) => [name, await lookInto(output)] as const);
  return Object.fromEntries(await Promise.all(all));
}

test("another stack gets every output of a cluster unchanged, and secrets stay secret", async () => {
  const { stateFormat, ...outputs } = everything;
  expect(stateFormat).toBeDefined();
  const seen = await lookIntoAll(await consume(STACK, outputs));
  expect(Object.keys(seen).sort()).toEqual(Object.keys(outputs).sort());
  expect(seen).toEqual(outputs);
  expect(Object.values(seen).some(({ secret }) => secret)).toBe(true);
});

test("brief outputs take one line each, and give the commands and other stacks the same cluster", async () => {
  const { outputs: brief } = await runProgram(false, EVERYTHING, { briefOutputs: true });
  const shown = Object.keys(brief).filter(name => !brief[name]?.secret);
  expect(shown.sort()).toEqual(["clusterId", "controlEndpoint", "sshPort", "sshUser", "stateFormat"]);
  const usesOf = async (outputs: Record<string, Out>) => [
    {
      ...readCluster(Object.fromEntries(Object.entries(outputs).map(([name, { value }]) => [name, value]))),
      // Brief outputs have no tokens. The commands then read the tokens from the component's outputs.
      joinTokens: undefined,
    },
    await lookInto((await consume(STACK, outputs)).access),
  ];
  expect(await usesOf(brief)).toEqual(await usesOf(everything));
});

test("an optional output is undefined if the cluster does not have it", async () => {
  const seen = await lookIntoAll(await consume(STACK, up.outputs));
  const missing = Object.keys(seen).filter(name => seen[name]?.value === undefined);
  expect(missing.sort()).toEqual(["dockerApi", "sshProxy", "unlockKey"]);
});

test("all outputs can be read from a stack of a release without the output `tags`", async () => {
  const released = Object.fromEntries(Object.entries(up.outputs).filter(([name]) => name !== "tags"));
  const seen = await lookIntoAll(await consume(STACK, released));
  expect([seen.tag?.value, seen.tags?.value]).toEqual(["swarm-tag", undefined]);
});

test("an output that the stack does not have is an error when it is used, which names the stack and the output", () => {
  const script = path.join(__dirname, "../helpers/missing-output.ts");
  const out = execFileSync(
    process.execPath,
    ["--require", require.resolve("../../../tools/register.cjs"), script],
    {
      encoding: "utf8",
    },
  );
  const [tag, missing] = JSON.parse(out) as [string, [ofUser: boolean, message: string]];
  expect(tag).toBe("swarm");
  expect(missing).toEqual([
    true,
    expect.stringMatching(
      /stack "me\/cluster\/dev" has no output "vpcRange": that stack contains no cluster/,
    ),
  ]);
});
