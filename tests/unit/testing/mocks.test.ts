/** A user's unit test of a program, with the exported mocks and with plain mocks. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { clusterFromStack, SwarmCluster, SwarmIngress, SwarmStack } from "digitalocean-swarm";
import { swarmMocks, waitForProgram } from "digitalocean-swarm/testing";

import { resultIn } from "../../../components/swarm/commands/result";
import { CLUSTER, ONE_NODE } from "../helpers/cluster";
import { save } from "../helpers/compose/folder";
import { DROPLET, isSecret, quiet, valueOf } from "../helpers/mocks";

const folder = save(mkdtempSync(path.join(tmpdir(), "user-")), {
  Dockerfile: "FROM scratch\n",
  "compose.yaml": `services:
  web: { build: ., x-ports: ["shop.example.net:8000/https"], deploy: { replicas: 2 } }
  mail: { image: "mail:1", ports: ["25:25"] }
`,
});
afterAll(() => rmSync(folder, { recursive: true }));

beforeEach(() => {
  Error.stackTraceLimit = 0;
  // The test machine has neither Docker nor SSH, and its SSH agent is gone.
  jest.replaceProperty(process, "env", { PATH: folder, SSH_AUTH_SOCK: path.join(folder, "gone") });
  jest.spyOn(pulumi.log, "info").mockResolvedValue();
  jest.spyOn(pulumi.log, "warn").mockResolvedValue();
});
afterEach(() => jest.restoreAllMocks());

function program() {
  const pair = new tls.PrivateKey("team", { algorithm: "ED25519" });
  const key = new digitalocean.SshKey("team", { publicKey: pair.publicKeyOpenssh });
  const cluster = new SwarmCluster("swarm", {
    region: "syd1",
    vpc: { id: new digitalocean.Vpc("team", { region: "syd1", ipRange: "10.77.0.0/20" }).id },
    reservedIp: "192.0.2.99",
    ssh: { existingKey: key.fingerprint, privateKey: pair.privateKeyOpenssh, additionalKeys: ["123"] },
    managers: { count: 1, size: "m-16vcpu-128gb" },
    workers: { web: { count: 1 }, db: { count: 1, volumes: { data: { size: 10 } } } },
    firewall: { sshFrom: ["192.0.2.7/32"], dockerApiFrom: ["192.0.2.7/32"], publish: ["25"] },
    swarm: { autolock: true, workerTokenRotation: 2, reconcile: "again" },
    imageStore: true,
  });
  const ingress = new SwarmIngress("ingress", { cluster: cluster.access, domain: "example.net" });
  const compose = path.join(folder, "compose.yaml");
  const stack = new SwarmStack("shop", {
    cluster: ingress.access,
    compose,
    build: { repository: "cluster" },
  });
  return { cluster, ingress, stack };
}

const plainMocks = (outputs: object): pulumi.runtime.Mocks => ({
  newResource: ({ name, inputs }) => ({ id: `${name}_id`, state: { ...(inputs as object), ...outputs } }),
  call: ({ inputs }) => inputs as object,
});

test.each([
  ["the exported mocks", swarmMocks()],
  ["mocks that return their inputs", plainMocks({})],
  ["mocks that give every Command the same output", plainMocks({ stdout: "mock" })],
])("a cluster, its ingress and a stack get plausible outputs from %s", async (_, mocks) => {
  await pulumi.runtime.setMocks(mocks);
  const { cluster, ingress, stack } = program();
  await quiet();

  const nodes = [...(await valueOf(cluster.managers)), ...(await valueOf(cluster.workers))];
  for (const key of ["nodeId", "dropletId", "publicAddress", "privateAddress", "hostname"] as const)
    expect(new Set(nodes.map(node => node[key])).size).toBe(3);
  expect(nodes[0]?.dropletId).toMatch(/^\d+$/);
  expect(nodes[0]?.privateAddress).toMatch(/^10\.77\.0\.\d+$/);
  expect(await valueOf(cluster.dockerHost)).toBe("ssh://root@192.0.2.99");
  expect(await valueOf(cluster.workerToken)).toMatch(/^SWMTKN-1-\w{50}-\w{25}$/);
  expect(await isSecret(cluster.workerToken)).toBe(true);
  expect(await valueOf(ingress.address)).toBe("198.51.100.1");
  expect(await valueOf(stack.services)).toMatchObject([
    { name: "shop_mail", image: "mail:1", replicas: 1, ports: ["25/tcp"], urls: [] },
    { name: "shop_web", replicas: 2, ports: [], urls: ["https://shop.example.net"] },
  ]);
  expect(pulumi.log.warn).not.toHaveBeenCalled();
});

test("a user's mocks see every resource, and their values take precedence", async () => {
  await pulumi.runtime.setMocks(
    swarmMocks({
      newResource: ({ type }) =>
        type === DROPLET ? { id: "42", state: { ipv4Address: "192.0.2.1" } } : undefined,
      call: ({ token }) => (token.endsWith("getVpc") ? { ipRange: "10.9.0.0/20" } : undefined),
    }),
  );
  const cluster = new SwarmCluster("swarm", { ...CLUSTER, ...ONE_NODE });
  await quiet();
  expect(await valueOf(cluster.managers)).toMatchObject([{ dropletId: "42", publicAddress: "192.0.2.1" }]);
  expect(await valueOf(cluster.vpcRange)).toBe("10.9.0.0/20");
});

test("a stack can be deployed to a cluster in another Pulumi stack", async () => {
  await pulumi.runtime.setMocks(swarmMocks());
  const cluster = clusterFromStack(new pulumi.StackReference("organization/swarm/dev"));
  const stack = new SwarmStack("shop", {
    cluster: cluster.access,
    compose: "services:\n  web: { image: web }\n",
  });
  await quiet();
  expect(await valueOf(stack.services)).toMatchObject([{ name: "shop_web" }]);
  expect(await isSecret(cluster.workerToken)).toBe(true);
});

test("a Command that has run and has no output is an error", () => {
  expect(() => resultIn(undefined, "node ID", "web-0-join")).toThrow("the host returned no node ID");
});

const smallCluster = (name = "swarm") => new SwarmCluster(name, { ...CLUSTER, ...ONE_NODE });
const invalidStack = () =>
  new SwarmStack("shop", {
    cluster: smallCluster().access,
    compose: "services:\n  web: { image: web, deploy: { replicas: many } }\n",
  });

test.each([
  ["succeeds", smallCluster],
  ["fails", invalidStack],
])("a program that %s sends nothing to the next test's mocks, even with slow mocks", async (_, first) => {
  await pulumi.runtime.setMocks(swarmMocks({ newResource: () => sleep(5) }));
  await Promise.allSettled([waitForProgram(() => first())]);

  const names: string[] = [];
  await pulumi.runtime.setMocks(swarmMocks({ newResource: ({ name }) => void names.push(name) }));
  await waitForProgram(() => smallCluster("second"));
  expect(names).toContain("second-manager-0-leave");
  expect(names.filter(name => !name.startsWith("second"))).toEqual([]);
});

test("a test can assert a refusal, which also rejects the stack's output, and can then wait again", async () => {
  await pulumi.runtime.setMocks(swarmMocks());
  const stacks: SwarmStack[] = [];
  await expect(waitForProgram(() => stacks.push(invalidStack()))).rejects.toThrow(/replicas/);
  await expect(Promise.all(stacks.map(({ services }) => valueOf(services)))).rejects.toThrow(/replicas/);
  await waitForProgram();
  await expect(waitForProgram(() => smallCluster("Capitals"))).rejects.toThrow(/hostname/);
});

test.each([
  ["plain mocks", (mocks: pulumi.runtime.Mocks) => mocks],
  ["the exported mocks", swarmMocks],
])("a strict `call` in %s fails only the test's own calls", async (_, wrap) => {
  const tokens: string[] = [];
  const call = ({ token }: pulumi.runtime.MockCallArgs) => {
    tokens.push(token);
    throw new Error(`unexpected ${token}`);
  };
  await pulumi.runtime.setMocks(wrap({ ...plainMocks({}), call }));
  const { cluster } = await waitForProgram(program);

  expect(await valueOf(cluster.vpcRange)).toBe("10.77.0.0/20");
  expect(tokens.filter(token => !token.startsWith("digitalocean:"))).toEqual([]);
  expect(pulumi.log.warn).not.toHaveBeenCalled();
  await expect(waitForProgram(() => digitalocean.getVpc({ name: "mine" }))).rejects.toThrow();
});

test("a stack that needs the image store is refused with the setting that turns the store on", async () => {
  await pulumi.runtime.setMocks(swarmMocks());
  const compose = path.join(save(folder, { "plain.yaml": "services: { web: { build: . } }" }), "plain.yaml");
  const built = { compose, build: { repository: "cluster" } };
  await expect(
    waitForProgram(() => new SwarmStack("shop", { ...built, cluster: smallCluster("plain").access })),
  ).rejects.toThrow(/the image store is off\. Set `imageStore: true` on the SwarmCluster/);
});

test("a droplet that is no node keeps the ID that the test's mocks return", async () => {
  await pulumi.runtime.setMocks(plainMocks({}));
  const { id } = await waitForProgram(() => {
    smallCluster();
    return new digitalocean.Droplet("mine", { image: "debian-13-x64", size: "s-1vcpu-1gb" });
  });
  expect(await valueOf(id)).toBe("mine_id");
});

test("a wait for an input that never resolves ends at its time limit, or when the next test sets its mocks", async () => {
  const stuck = () => new digitalocean.Tag("stuck", { name: new Promise<string>(() => undefined) });
  await pulumi.runtime.setMocks(swarmMocks());
  const abandoned = waitForProgram(stuck);
  await sleep(0);
  await pulumi.runtime.setMocks(swarmMocks());
  await expect(abandoned).rejects.toThrow(/new mocks were set/);

  const limited = waitForProgram(stuck);
  jest.spyOn(process, "uptime").mockReturnValue(process.uptime() + 61);
  await expect(limited).rejects.toThrow(/has waited 60 s/);
});
