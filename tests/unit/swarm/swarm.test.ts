import * as pulumi from "@pulumi/pulumi";

import { Swarm, type SwarmNode } from "../../../components";
import { quiet, startRecording } from "../helpers/mocks";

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

/** Makes a swarm of hosts in the current recording. The arguments in `more` may be wrong ones. */
function makeSwarm(more: object): Swarm {
  const deletedWith = new pulumi.ComponentResource("test:index:Hosts", "hosts");
  const args = { nodes: [node("a", "manager", 1)], ssh: { privateKey: "KEY" }, controlAddress: "192.0.2.9" };
  return new Swarm("rack", { ...args, deletedWith, ...more });
}

test("hosts behind a bastion are reached through it, with the given port and user", async () => {
  const world = await startRecording();
  makeSwarm({
    ssh: { user: "admin", port: 2222, privateKey: "KEY", proxy: { host: "192.0.2.1", user: "jump" } },
  });
  await quiet();
  for (const { inputs } of world.commands())
    expect(inputs.connection).toMatchObject({
      port: 2222,
      proxy: { host: "192.0.2.1", port: 22, user: "jump", privateKey: "KEY" },
    });
  expect(world.get("rack-a-join").inputs.create).toMatch(/ &&\nsudo -n timeout /);
});

test.each([
  [
    "wrong settings of SSH",
    { ssh: { user: "a b", port: 0, privateKey: "KEY", proxy: { host: "" } } },
    /ssh\.port: is 0[^]*ssh\.user: "a b" is not[^]*ssh\.proxy\.host: "" is/,
  ],
  [
    "a misspelt argument, together with other faults",
    { optoins: {}, ssh: { privateKey: "KEY", port: 0 } },
    /2 errors[^]* optoins: is not an argument; did you mean options\?/,
  ],
  ["a misspelt option", { options: { autolok: true } }, / options\.autolok: .* did you mean autolock\?/],
  [
    "managers and workers in one pool",
    { nodes: [node("a", "manager", 1), { ...node("b", "worker", 2), pool: "manager" }] },
    /nodes\[1\]\.pool: "manager" has both managers and workers/,
  ],
])("a swarm refuses %s", async (_, more, fault) => {
  await startRecording();
  expect(() => makeSwarm(more)).toThrow(fault);
  await quiet();
});

test("hosts that accept SSH become a swarm, without any DigitalOcean resource", async () => {
  const world = await startRecording();
  const nodes = [node("a", "manager", 1), node("b", "worker", 2)];
  makeSwarm({ nodes, ssh: { user: "admin", privateKey: "KEY" } });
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
    "rack-read-tokens",
    "rack-record-placement",
    "rack-record-protection",
    "rack-worker-reconcile",
  ]);
  // Nodes leave through the control endpoint; without a host key, no host is verified.
  expect(world.get("rack-b-leave").inputs.connection).toMatchObject({ host: "192.0.2.9", user: "admin" });
  expect(world.get("rack-b-join").inputs.connection).not.toHaveProperty("hostKey");
});

test("no swarm is made if the SSH agent is gone", async () => {
  const world = await startRecording();
  process.env.SSH_AUTH_SOCK = `${__dirname}/no-such-socket`;
  expect(() => makeSwarm({})).toThrow(
    /1 error in the arguments\n {2}- SSH_AUTH_SOCK: names an SSH agent that does not respond/,
  );
  delete process.env.SSH_AUTH_SOCK;
  await quiet();
  expect(world.list()).toEqual(["Hosts hosts"]);
});
