import * as pulumi from "@pulumi/pulumi";

import { DROPLET, quiet, startRecording } from "./mocks";

// Pulumi runs a program in its folder.
const before = process.cwd();
beforeAll(() => process.chdir(`${__dirname}/../../examples/ingress`));
afterAll(() => process.chdir(before));

test("examples/ingress: the load balancer alone reaches the services, and names lead to it", async () => {
  const world = await startRecording();
  const config = { domain: "example.org", sshFrom: "192.0.2.7/32" };
  pulumi.runtime.setAllConfig(
    Object.fromEntries(Object.entries(config).map(([key, value]) => [`digitalocean-swarm:${key}`, value])),
  );
  await jest.isolateModulesAsync(async () => {
    jest.requireActual("../../examples/ingress/index");
    await quiet();
  });

  const { inputs: balancer } = world.get("ingress", "LoadBalancer");
  const droplets = world.resources.filter(({ type }) => type === DROPLET);
  expect(droplets).toHaveLength(3);
  for (const { inputs } of droplets) expect(inputs.tags).toContain(balancer.dropletTag);

  const firewall = world.resources.find(({ type }) => type.endsWith(":Firewall"));
  const rules = firewall?.inputs.inboundRules as Record<string, unknown>[];
  for (const port of ["80", "443"])
    expect(rules.filter(({ portRange }) => portRange === port)).toEqual(
      port === "80" ? [{ protocol: "tcp", portRange: port, sourceLoadBalancerUids: ["ingress-id"] }] : [],
    );

  const services = world.get("ingress-stack-deploy");
  expect(world.get("hello.example.org", "DnsRecord").inputs).toMatchObject({ name: "hello", type: "A" });
  expect(services.inputs.stdin).toContain("Host(`hello.example.org`)");
  expect(services.inputs.stdin).not.toContain("${");
});
