import * as pulumi from "@pulumi/pulumi";

import { Swarm, type SwarmNode } from "../../components";
import { quiet, startRecording } from "./mocks";

const node = (name: string, role: "manager" | "worker", last: number): SwarmNode => ({
  name,
  role,
  pool: role,
  identity: `host-${name}`,
  host: pulumi.output({
    hostname: name,
    privateAddress: `10.0.0.${last}`,
    publicAddress: `192.0.2.${last}`,
  }),
  labels: {},
  availability: "active",
});

test("hosts behind a bastion are reached through it, at the port and by the user that is named", async () => {
  const world = await startRecording();
  const deletedWith = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  const ssh = { user: "admin", port: 2222, privateKey: "KEY", proxy: { host: "192.0.2.1", user: "jump" } };
  new Swarm("rack", { nodes: [node("a", "manager", 1)], ssh, controlAddress: "192.0.2.9", deletedWith });
  await quiet();
  for (const { inputs } of world.commands())
    expect(inputs.connection).toMatchObject({
      port: 2222,
      proxy: { host: "192.0.2.1", port: 22, user: "jump", privateKey: "KEY" },
    });
  expect(world.get("rack-a-join").inputs.create).toMatch(/ && sudo -n timeout /);
});

test("wrong settings of SSH are faults", async () => {
  await startRecording();
  const deletedWith = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  const nodes = [node("a", "manager", 1)];
  const ssh = { user: "a b", port: 0, privateKey: "KEY", proxy: { host: "" } };
  const make = () => new Swarm("rack", { nodes, ssh, controlAddress: "192.0.2.9", deletedWith });
  expect(make).toThrow(/ssh\.port: is 0[^]*ssh\.user: "a b" is not[^]*ssh\.proxy\.host: "" is/);
});

test("a name with a slip of the pen is a fault, with the others", async () => {
  await startRecording();
  const deletedWith = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  const ssh = { privateKey: "KEY", port: 0 };
  const args = { nodes: [node("a", "manager", 1)], ssh, controlAddress: "192.0.2.9", deletedWith };
  const make = (more: object) => () => new Swarm("rack", { ...args, ...more });
  expect(make({ optoins: {} })).toThrow(/2 faults[^]* optoins: is no argument; did you mean options\?/);
  expect(make({ options: { autolok: true } })).toThrow(/ options\.autolok: .* did you mean autolock\?/);
});

test("managers and workers in one pool are a fault: its nodes get their role together", async () => {
  await startRecording();
  const deletedWith = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  const nodes = [node("a", "manager", 1), { ...node("b", "worker", 2), pool: "manager" }];
  const make = () =>
    new Swarm("rack", { nodes, ssh: { privateKey: "KEY" }, controlAddress: "192.0.2.9", deletedWith });
  expect(make).toThrow(/nodes\[1\]\.pool: "manager" has managers and workers/);
});

test("hosts that answer SSH become a swarm, with nothing of DigitalOcean", async () => {
  const world = await startRecording();
  const deletedWith = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  new Swarm("rack", {
    nodes: [node("a", "manager", 1), node("b", "worker", 2)],
    ssh: { user: "admin", privateKey: "KEY" },
    controlAddress: "192.0.2.9",
    deletedWith,
  });
  await quiet();
  expect(world.list().filter(line => line.includes("digitalocean:"))).toEqual([]);
  expect(
    world
      .commands()
      .map(({ name }) => name)
      .sort(),
  ).toEqual([
    "rack-a-backup",
    "rack-a-docker-api",
    "rack-a-join",
    "rack-a-leave",
    "rack-b-join",
    "rack-b-leave",
    "rack-bootstrap",
    "rack-manager-reconcile",
    "rack-rotation",
    "rack-worker-reconcile",
  ]);
  // Nodes leave through the control address; without a host key, no host is verified.
  expect(world.get("rack-b-leave").inputs.connection).toMatchObject({ host: "192.0.2.9", user: "admin" });
  expect(world.get("rack-b-join").inputs.connection).not.toHaveProperty("hostKey");
});
