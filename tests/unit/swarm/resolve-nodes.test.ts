import * as pulumi from "@pulumi/pulumi";

import { Swarm, type SwarmNodeArgs, type SwarmOptions } from "../../../components";
import { Reader } from "../../../components/common/reader";
import { resolveSwarmNodes } from "../../../components/swarm/resolve-nodes";
import { quiet, startRecording, valueOf } from "../helpers/mocks";

const node = (name: string, publicAddress: string, privateAddress: string): SwarmNodeArgs => ({
  name,
  role: name === "a" ? "manager" : "worker",
  host: { hostname: name, publicAddress, privateAddress },
});
const A = node("a", "192.0.2.1", "10.0.0.1");

const makeSwarm = (nodes: SwarmNodeArgs[], options?: SwarmOptions) =>
  new Swarm("rack", { nodes, options, ssh: { privateKey: "KEY" }, controlAddress: "192.0.2.1" });

test("a node needs only a name, a role and a plain host", async () => {
  const inputsOf = async (nodes: SwarmNodeArgs[]) => {
    const world = await startRecording();
    makeSwarm(nodes);
    await quiet();
    return Object.fromEntries(world.commands().map(({ name, inputs }) => [name, inputs]));
  };
  const nodes = [A, node("b", "192.0.2.2", "10.0.0.2")];
  const written = nodes.map(({ name, role, host }): SwarmNodeArgs => {
    const defaults = { pool: role, labels: {}, availability: "active", identity: name } as const;
    return { name, role, host: pulumi.output(host), ...defaults };
  });
  expect(await inputsOf(nodes)).toEqual(await inputsOf(written));
});

test.each<[string, SwarmNodeArgs, SwarmOptions, string]>([
  ["the advertised address", node("b", "192.0.2.2", "10.0.0.1"), {}, "privateAddress"],
  ["an address with a space", node("b", "192.0.2.2", "10.0.0.1 "), {}, "privateAddress"],
  ["the address for SSH", node("b", "192.0.2.1", "10.0.0.2"), {}, "publicAddress"],
  ["a public address", node("b", "192.0.2.1", "10.0.0.2"), { advertise: "public" }, "publicAddress"],
  [
    "the address for containers",
    node("b", "192.0.2.2", "10.0.0.1"),
    { advertise: "public", dataPath: "private" },
    "privateAddress",
  ],
])("two nodes cannot share %s", async (_, other, options, key) => {
  const world = await startRecording();
  expect(() => makeSwarm([A, other], options)).toThrow(
    new RegExp(`1 error[^]*nodes\\[1\\]\\.host\\.${key}: the nodes "a" and "b" both have the address`),
  );
  await quiet();
  expect(world.list()).toEqual([]);
});

test.each<[string, SwarmNodeArgs[], SwarmOptions]>([
  ["private networks that overlap", [A, node("b", "192.0.2.2", "10.0.0.1")], { advertise: "public" }],
  ["no public addresses", [node("a", "", "10.0.0.1"), node("b", "", "10.0.0.2")], {}],
  ["no private addresses", [node("a", "192.0.2.1", ""), node("b", "192.0.2.2", "")], { advertise: "public" }],
])("hosts may have %s", async (_, nodes, options) => {
  const world = await startRecording();
  makeSwarm(nodes, options);
  await quiet();
  expect(world.list()).toContain("Command rack-b-join");
});

test("if a late Output repeats an address, no host gets an address to connect to", async () => {
  await startRecording();
  const privateAddress = pulumi.output(new Promise<string>(resolve => setImmediate(resolve, "10.0.0.1")));
  const late: SwarmNodeArgs = { ...A, name: "b", host: { hostname: "b", publicAddress: "", privateAddress } };

  const nodes = resolveSwarmNodes(new Reader("Swarm"), [A, late], { advertise: "private" });
  // An Output has several promises, and each rejects.
  for (const { host } of nodes)
    for (const part of Object.values(host)) if (part instanceof Promise) part.catch(() => undefined);
  for (const { host } of nodes)
    await expect(valueOf(host)).rejects.toThrow(/both have the address 10\.0\.0\.1/);
});
