import * as pulumi from "@pulumi/pulumi";

import { Swarm, type SwarmNodeArgs, SwarmStack } from "../../../../components";
import * as state from "../../../../components/last-state/read";
import * as cleaning from "../../../../components/swarm/membership/clean-host";
import { type Engine, nodeIdOf, quiet, type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

const node = (name: string, last: number, more: Partial<SwarmNodeArgs> = {}): SwarmNodeArgs => ({
  name,
  role: last === 1 ? "manager" : "worker",
  host: { hostname: name, publicAddress: `192.0.2.${last}`, privateAddress: `10.0.0.${last}` },
  ...more,
});
const A = node("a", 1);
const B = node("b", 2, { hostKey: "ssh-ed25519 OF-B" });

interface Options {
  readonly last?: Recording;
  readonly preview?: boolean;
  /** What leave.py prints. */
  readonly printed?: string;
  readonly slow?: string[];
  readonly more?: (swarm: Swarm) => unknown;
}

async function up(nodes: SwarmNodeArgs[], { last, printed = "removed", more, ...options }: Options = {}) {
  const engine: Engine = async ({ name, inputs }, create) => {
    const created = await create();
    const isRemoval = name.endsWith("-leave") && inputs.update !== undefined;
    return isRemoval ? { ...created, state: { ...created.state, stdout: printed } } : created;
  };
  const world = await startRecording({ ...options, answers: last && after(last) }, engine);
  const clean = jest.spyOn(cleaning, "cleanHost").mockResolvedValue({ level: "warn", text: "the report" });
  clean.mockClear();

  const ssh = { user: "admin", privateKey: last ? "NEW KEY" : "KEY" };
  const swarm = new Swarm("rack", { nodes, ssh, controlAddress: last ? "192.0.2.8" : "192.0.2.9" });
  more?.(swarm);
  await quiet();
  return { ...world, cleaned: [...clean.mock.calls] };
}

const inputOf = (world: Recording) => JSON.parse(String(world.get("rack-b-leave").inputs.stdin)) as object;

test("the removal of a host knows its former name, because the rename may be unfinished", async () => {
  const world = await up([A], { last: await up([A, { ...B, formerName: "old" }]) });
  expect(inputOf(world)).toMatchObject({ former_name: "old" });
});

test("a removed host is cleaned after the managers have removed it, with today's login", async () => {
  const world = await up([A], { last: await up([A, B]) });

  const { inputs, dependencies } = world.get("rack-b-leave");
  expect(inputs).toMatchObject({ update: expect.stringMatching(/leave\.py b$/) as string });
  expect(inputs).toMatchObject({ connection: { host: "192.0.2.8" } });
  expect(inputs).not.toHaveProperty("delete");
  expect(dependencies).toContain("Command rack-record-placement");
  expect(inputOf(world)).toMatchObject({ node_id: nodeIdOf("10.0.0.2"), own_host: "kept" });

  const login = { host: "192.0.2.2", user: "admin", privateKey: "NEW KEY", hostKey: "ssh-ed25519 OF-B" };
  expect(world.cleaned).toMatchObject([["b", nodeIdOf("10.0.0.2"), login]]);
  expect(world.warnings).toEqual(["the report"]);
});

test.each<[string, Options]>([
  ["in a preview", { preview: true }],
  ["if the managers have not removed its node", { printed: "" }],
])("a host is not cleaned %s", async (_, options) => {
  const world = await up([A], { last: await up([A, B]), ...options });
  expect(world.list()).toContain("Command rack-b-leave");
  expect(world.cleaned).toEqual([]);
});

test("the next update changes nothing, and contacts no removed host", async () => {
  const removal = await up([A], { last: await up([A, B]) });
  const world = await up([A], { last: removal });
  expect(world.get("rack-b-leave").ignoreChanges).toEqual(["triggers", "connection", "update", "stdin"]);
  expect(world.get("rack-record-placement").inputs.triggers).toEqual(
    removal.get("rack-record-placement").inputs.triggers,
  );
  expect(world.cleaned).toEqual([]);
});

test("an update that was interrupted after the removal is finished by the next update", async () => {
  const first = await up([A, B]);
  const removal = await up([A], { last: first });
  const last = { ...removal, state: { ...first.state, ...removal.state } };
  expect((await up([A], { last })).cleaned).toMatchObject([["b", expect.anything(), { host: "192.0.2.2" }]]);
});

test("a removal waits for the deployments, even for one that depends on the whole swarm", async () => {
  const compose = JSON.stringify({ services: { web: { image: "nginx:1" } } });
  const world = await up([A], {
    last: await up([A, B]),
    slow: ["app-stack-deploy"],
    more: swarm => new SwarmStack("app", { cluster: swarm.access, compose }, { dependsOn: swarm }),
  });
  expect(world.get("rack-b-leave").started).toBeGreaterThan(world.get("app-stack-deploy").finished);
});

test.each([
  ["its identity", { id: "machine-b" }],
  ["its address", { ipv4Address: "192.0.2.2" }],
])("all data counts if a resource of the Pulumi stack has %s", async (_, outputs) => {
  const last = await up([A, { ...B, identity: "machine-b" }]);
  last.state["urn:pulumi:test::digitalocean-swarm::cloud:index:Server::b"] = { outputs };
  expect(inputOf(await up([A], { last }))).toMatchObject({ own_host: "may-be-deleted" });
});

test("a protected node is left to Pulumi, which refuses its removal", async () => {
  const last = await up([A, B]);
  const undeletable = jest.spyOn(state, "undeletableUrns").mockResolvedValue(Object.keys(last.state));
  const world = await up([A], { last });
  undeletable.mockRestore();
  expect(world.list()).not.toContain("Command rack-b-leave");
});

test.each([
  ["a new identity", { ...B, identity: "2" }],
  ["a new name", { ...B, name: "c", formerName: "b" }],
])("the same host with %s keeps its node", async (_, changed) => {
  const last = await up([A, B]);
  const world = await up([A, changed], { last });
  const { inputs } = world.get(`rack-${changed.name}-leave`);
  expect(inputs.triggers).toEqual(last.get("rack-b-leave").inputs.triggers);
  expect(world.commands().filter(({ name, inputs }) => name.endsWith("-leave") && inputs.update)).toEqual([]);
  expect(JSON.parse(String(world.get("rack-record-placement").inputs.stdin))).toHaveProperty("former", {});
});

test("another host with a new identity replaces the node, and the old host is not cleaned", async () => {
  const world = await up([A, node("b", 3, { identity: "2" })], { last: await up([A, B]) });
  expect(world.get("rack-b-leave").inputs.triggers).toEqual(["2", nodeIdOf("10.0.0.3")]);
  expect(world.cleaned).toEqual([]);
});

test("a destroy removes no node, with or without `deletedWith`", async () => {
  const world = await up([A], {
    more: () =>
      new Swarm("other", {
        nodes: [A],
        ssh: { privateKey: "KEY" },
        controlAddress: "192.0.2.9",
        deletedWith: new pulumi.ComponentResource("test:index:Hosts", "hosts"),
      }),
  });
  expect(world.get("rack-a-leave").deletedWith).toBe("Swarm rack");
  expect(world.get("other-a-leave").deletedWith).toBe("Hosts hosts");
});
