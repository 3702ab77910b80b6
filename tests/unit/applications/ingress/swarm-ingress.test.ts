import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster, SwarmIngress, type SwarmIngressArgs } from "../../../../components";
import { loginsIn } from "../../../../components/applications/stack/logins";
import { unservedUrlErrors } from "../../../../components/applications/stack/served-names";
import { FakePrograms } from "../../../commands/helpers/fake-programs";
import { CLUSTER } from "../../helpers/cluster";
import { type MockOptions, quiet, type Recording, startRecording, valueOf } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";
import { runProgram } from "../../helpers/run-program";
import { faults, GOOD } from "../../helpers/stack-config";

async function withIngress(args: Partial<SwarmIngressArgs>, options?: MockOptions): Promise<Recording> {
  const world = await startRecording(options);
  new SwarmIngress("ingress", {
    cluster: new SwarmCluster("demo", CLUSTER).access,
    domain: "example.org",
    ...args,
  });
  await quiet();
  return world;
}
const ofType = (world: Recording, type: string) =>
  world.resources.filter(one => one.type.endsWith(`:${type}`)).map(({ inputs }) => inputs);
const stdinOf = (world: Recording, stack: string) =>
  JSON.parse(String(world.get(`${stack}-stack-deploy`).inputs.stdin)) as Record<string, unknown>;

test("the load balancer alone reaches the proxy, and the names lead to it", async () => {
  const world = await withIngress({ domain: " Apps.Example.org. " });
  expect(world.get("ingress", "LoadBalancer").inputs).toMatchObject({
    dropletTag: "demo-tag",
    region: "fra1",
    // A lost node gets requests for no more than 15 s.
    healthcheck: { port: 8480, checkIntervalSeconds: 5, unhealthyThreshold: 3 },
  });
  expect(world.get("ingress", "Firewall").inputs).toMatchObject({
    tags: ["demo-tag"],
    inboundRules: [{ portRange: "8480", sourceLoadBalancerUids: ["ingress-id"] }],
  });
  expect(ofType(world, "Certificate")).toMatchObject([
    { domains: ["apps.example.org", "*.apps.example.org"] },
  ]);
  expect(ofType(world, "DnsRecord")).toMatchObject(
    ["apps", "*.apps"].map(name => ({ name, domain: "example.org", value: "198.51.100.9" })),
  );
  expect(world.warnings).toEqual([]);
});

test("the certificate has all domains and deeper DNS records, but no name that a wildcard covers", async () => {
  const world = await withIngress({ domains: ["stage.example.org"], records: ["@", "shop", "api.eu"] });
  expect(world.get("ingress", "Certificate").inputs.domains).toEqual(
    ["", "*.", "*.stage.", "api.eu.", "api.eu.stage."].map(start => `${start}example.org`),
  );
});

test("one timeout is that of the load balancer and of the proxy", async () => {
  const world = await withIngress({ timeoutSeconds: 120 });
  expect(world.get("ingress", "LoadBalancer").inputs.httpIdleTimeoutSeconds).toBe(120);
  expect(JSON.stringify(stdinOf(world, "ingress"))).toContain("readTimeout=120s");
});

test.each([true, false])("the user's flags come last, as text (load balancer: %s)", async loadBalancer => {
  const flags = [
    "--accessLog.fields.names.$HOME=drop",
    "--providers.swarm.constraints=Label(`a`, `b c`)",
    "--entrypoints.Metrics.address=:8082",
    "--entryPoints.metrics.reusePort",
  ];
  const world = await withIngress({ loadBalancer, accessLog: true, flags: flags.map(flag => ` ${flag}\n`) });
  const { compose } = stdinOf(world, "ingress") as {
    compose: { services: { traefik: { command: string[] } } };
  };
  expect(compose.services.traefik.command.slice(-flags.length)).toEqual(flags);
  expect(world.warnings).toEqual([]);
});

test("a flag loses the quotes that a shell would remove, and an empty list removes nothing", async () => {
  const flags = [
    '--log.level="INFO"',
    "--providers.swarm.constraints='Label(`a`, `b`)'",
    '--accessLog.filePath="a" "b"',
    '--entryPoints.http.forwardedHeaders.trustedIPs="192.0.2.0/24"',
    "--entryPoints.http.http.middlewares=",
  ];
  const { compose } = stdinOf(await withIngress({ flags }), "ingress") as {
    compose: { services: { traefik: { command: string[] } } };
  };
  const { command } = compose.services.traefik;
  expect(command.slice(-3)).toEqual([
    "--log.level=INFO",
    "--providers.swarm.constraints=Label(`a`, `b`)",
    '--accessLog.filePath="a" "b"',
  ]);
  expect(command).toContainEqual(expect.stringMatching(/forwardedHeaders.trustedIPs=[^"]+,192.0.2.0\/24$/));
  expect(command).toContain("--entryPoints.http.http.middlewares=via@file,retry@file");
});

test("a URL is refused in the preview if the ingress cannot serve it", async () => {
  await startRecording();
  const cluster = new SwarmCluster("demo", CLUSTER);
  const reasons = async (stack: string, url: string) =>
    (await unservedUrlErrors(cluster, stack, { [url]: "web" })).map(({ reason }) => reason).join();
  expect(await reasons("shop", "example.org")).toMatch(/has no ingress/);
  new SwarmIngress("ingress", { cluster: cluster.access, domain: "example.org" });
  for (const url of ["example.org", "a.example.org/b.c", "*.example.org"])
    expect(await reasons("shop", url)).toBe("");
  expect(await reasons("stage", "example.org")).toMatch(/the stack shop also uses example.org/);
  expect(await reasons("shop", "*.eu.example.org")).toMatch(/add eu.example.org to the `domains`/);
  expect(await reasons("shop", "example.net")).toMatch(/add example.net to the `domains`/);
  await quiet();
});

test("with DNS elsewhere it takes an uploaded certificate, and makes no DNS records", async () => {
  const world = await withIngress({ dns: "elsewhere", certificate: "mine" });
  expect([...ofType(world, "Certificate"), ...ofType(world, "DnsRecord")]).toEqual([]);
  expect(JSON.stringify(ofType(world, "LoadBalancer"))).toContain('"certificateName":"mine"');
});

test("without a load balancer, the proxy is on the first manager, at the control endpoint", async () => {
  const world = await withIngress({ loadBalancer: false });
  expect(ofType(world, "LoadBalancer")).toEqual([]);
  const { tags, dropletIds } = world.get("ingress", "Firewall").inputs;
  expect({ tags, dropletIds }).toEqual({ dropletIds: [expect.any(Number)] });
  expect(ofType(world, "DnsRecord")).toMatchObject([{ value: "198.51.100.1" }, { value: "198.51.100.1" }]);
  expect(stdinOf(world, "ingress")).toHaveProperty("compose.services.traefik.deploy.placement.constraints", [
    "node.labels.digitalocean-swarm.node == manager-0",
  ]);
});

describe.each([
  ["on", true],
  ["off", false],
])("turning the load balancer %s", (word, loadBalancer) => {
  const announced = ({ warnings }: Recording) => warnings.filter(text => text.startsWith("turning")).join();

  test("opens the firewall, then deploys the proxy, then changes the DNS records, and is announced once", async () => {
    const answers = after(await withIngress({ loadBalancer: !loadBalancer }));
    const world = await withIngress({ loadBalancer }, { answers, slow: ["ingress", "ingress-stack-deploy"] });
    const [firewall, proxy] = [world.get("ingress", "Firewall"), world.get("ingress-stack-deploy")];
    expect(firewall.replaceOnChanges).toContain(loadBalancer ? "tags" : "dropletIds");
    expect(firewall.finished).toBeLessThan(proxy.started);
    expect(proxy.finished).toBeLessThan(world.get("ingress-example.org").started);
    expect(announced(world)).toMatch(
      new RegExp(`${word} interrupts .* DNS cache .* 5 minutes.* new certificate`),
    );
    expect(announced(await withIngress({ loadBalancer }, { answers: after(world) }))).toBe("");
  });

  test("is resumed if a failed update has left the DNS records unchanged", async () => {
    const { state } = await withIngress({ loadBalancer: !loadBalancer });
    const failed = await withIngress({ loadBalancer });
    for (const [urn, old] of Object.entries(state))
      if (/:(DnsRecord|LoadBalancer)::/.test(urn)) failed.state[urn] = old;
    expect(announced(await withIngress({ loadBalancer }, { answers: after(failed) }))).toContain(
      `${word} interrupts`,
    );
  });

  test("tells the user to change DNS records that are elsewhere", async () => {
    const args = (isOn: boolean) =>
      ({ dns: "elsewhere", loadBalancer: isOn, ...(isOn && { certificate: "mine" }) }) as const;
    const answers = after(await withIngress(args(!loadBalancer)));
    expect(announced(await withIngress(args(loadBalancer), { answers }))).toContain(
      "until you point their A records",
    );
  });
});

test.each<[Partial<SwarmIngressArgs>, RegExp]>([
  [{ domain: "a`b.org" }, /domain: .* is not a domain name/],
  [{ domain: "https://example.org" }, /domain: .* is not a domain name/],
  [{ records: ["a b"] }, /records\[0\]/],
  [{ records: ["*x"] }, /records\[0\]/],
  [{ domain: undefined }, /domain: is missing/],
  [{ domains: ["*.example.net"] }, /domains\[0\]: .* is not a domain name/],
  [{ timeoutSeconds: 601 }, /timeoutSeconds: .*600/],
  [{ flags: ["log.level=INFO"] }, /flags\[0\]: .* must be one flag/],
  [{ flags: ["--ping", "--log.level INFO"] }, /flags\[1\]: .* must be one flag/],
  [{ flags: ["--log.level=INFO --ping"] }, /flags\[0\]: .* must be one flag/],
  [{ flags: ["\u2014log.level=INFO"] }, /flags\[0\]: .* must be one flag/],
  [{ flags: ["--entryPoints.https.http3"] }, /flags\[0\]: .* no entry point "https". With .* `http`/],
  [{ flags: ["--entrypoints.websecure.http3"], loadBalancer: false }, /"websecure". Without .* `https`/],
  [
    { flags: ["--entryPoints.Balancer-Check.address=:81"] },
    /flags\[0\]: .* is reserved for the load balancer/,
  ],
  [{ flags: ["--providers.file.watch=false"] }, /flags\[0\]: the ingress needs Traefik's files/],
  [{ flags: ["--certificatesResolvers.acme.acme.storage=/a"] }, /flags\[0\]: the ingress needs/],
  [{ dns: "elsewhere" }, /certificate: is missing/],
  [{ loadBalancer: false, certificate: "mine" }, /certificate: applies only with a load balancer/],
  [{ letsEncrypt: { email: "a@example.org" } }, /letsEncrypt: applies only with `loadBalancer: false`/],
])("%j is refused", async (args, error) => {
  await startRecording();
  const cluster = { host: "192.0.2.1", privateKey: "KEY" };
  expect(() => new SwarmIngress("ingress", { cluster, domain: "example.org", ...args })).toThrow(error);
});

test("a variable of the configuration is secret unless the stack's file has it in plain text", async () => {
  const compose = "services:\n  web: { image: i, user: $A, x-ports: [example.org:80] }";
  const { world, outputs } = await runProgram(false, {
    "digitalocean-swarm:ingress": JSON.stringify({ domain: "example.org" }),
    "digitalocean-swarm:stacks": JSON.stringify({ shop: { compose, variables: { A: " hunter2 " } } }),
  });
  expect(stdinOf(world, "shop")).toHaveProperty("compose.services.web.user", " hunter2 ");
  expect(JSON.stringify(world.get("shop-stack-deploy").inputs.triggers)).not.toContain("hunter2");
  expect(world.get("shop-stack-remove-shop").dependencies).toContain("Command ingress-stack-remove-ingress");
  expect(outputs.ingressAddress?.value).toBe("198.51.100.9");
});

test.each([
  [{ stacks: { shop: { compose: "c", variables: { TAG: 1.1 } } } }, "stacks.shop.variables.TAG"],
  [{ stacks: { compose: "c" } }, "stacks"],
  [{ stacks: { shop: { compose: "c", cluster: {} } } }, "stacks.shop.cluster"],
  [{ ingress: { domian: "a.org" } }, "ingress.domian"],
  [{ ingress: { domain: "a.org" }, stacks: { ingress: { compose: "c" } } }, "stacks.ingress"],
])("the configuration %j is refused", async (config, path) => {
  expect(Object.keys(await faults({ ...GOOD, ...config }))).toEqual([path]);
});

test.each(["{hunter2", '{"credsStore":"desktop","auths":{"ghcr.io":{}}}'])(
  "a config.json without a login is refused: %s",
  text => {
    expect(() => loginsIn(text, "")).toThrow(
      /^(?![^]*hunter2)[^]*dockerConfig: contains no registry credentials/,
    );
  },
);

test("examples/shop makes its registry, gives the nodes its login, and has alerts", async () => {
  const before = process.cwd();
  const fake = new FakePrograms({ docker: "exit 0" });
  process.chdir(`${__dirname}/../../../../examples/shop`);
  try {
    const world = await startRecording();
    const config = {
      domain: "example.org",
      sshFrom: "192.0.2.7/32",
      password: "pw",
      registry: "team",
      email: "a@example.org",
    };
    pulumi.runtime.setAllConfig(
      Object.fromEntries(Object.entries(config).map(([key, value]) => [`digitalocean-swarm:${key}`, value])),
    );
    await valueOf(
      jest.requireActual<{ services: pulumi.Output<unknown> }>("../../../../examples/shop/index").services,
    );
    await quiet();
    expect(stdinOf(world, "shop")).toMatchObject({
      registries: [{ server: "registry.digitalocean.com", username: "t", password: "o:k" }],
      compose: {
        services: {
          web: { image: expect.stringMatching(/^registry.digitalocean.com\/team\/shop:\w{16}$/) as string },
        },
      },
    });
    expect(ofType(world, "MonitorAlert")).toMatchObject([{ tags: ["swarm-tag"] }, { tags: ["swarm-tag"] }]);
    expect(ofType(world, "UptimeCheck")).toMatchObject([{ target: "https://shop.example.org" }]);
  } finally {
    process.chdir(before);
    fake.remove();
  }
});
