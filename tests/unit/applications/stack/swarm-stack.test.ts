import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster, SwarmStack, type SwarmStackArgs } from "../../../../components";
import * as routing from "../../../../components/applications/stack/compose/translate/routes";
import { createApplications } from "../../../../components/program/applications";
import { helloStack } from "../../../../lab/demo/hello";
import { CLUSTER } from "../../helpers/cluster";
import { consume } from "../../helpers/consume-stack";
import { isSecret, quiet, startRecording, valueOf } from "../../helpers/mocks";

const compose = "services:\n  web: { image: 'web:${TAG}', environment: ['URL=db://me:${PASSWORD}@db'] }\n";
const cluster = { host: "192.0.2.1", privateKey: "KEY" };

async function preview(args: () => Partial<SwarmStackArgs>) {
  const world = await startRecording({ preview: true });
  new SwarmStack("shop", { cluster, compose, variables: { TAG: "1", PASSWORD: "" }, ...args() });
  await quiet();
  return world;
}

test("a preview shows a service without its secret values, and that one of them has changed", async () => {
  const shown = async (password: string) => {
    const world = await preview(() => ({ variables: { TAG: "1", PASSWORD: pulumi.secret(password) } }));
    const { inputs, secrets } = world.get("shop-stack-deploy");
    expect([...secrets].sort()).toEqual(["connection", "stdin"]);
    expect(inputs.stdin).toContain(password);
    return JSON.stringify(inputs.triggers);
  };
  const first = await shown("hunter2");
  expect(first).toContain('"web":{"environment":{"URL":"db://me:[secret]@db"},"image":"web:1"}');
  expect(await shown("hunter2")).toBe(first);
  expect(await shown("hunter3")).not.toBe(first);
});

test.each([
  ["all variables", () => ({ variables: pulumi.secret({ TAG: "1", PASSWORD: "hunter2" }) })],
  ["a promise", () => ({ variables: Promise.resolve({ TAG: "1", PASSWORD: pulumi.secret("hunter2") }) })],
  ["the compose file", () => ({ compose: pulumi.secret(compose.replace("//me", "//hunter2")) })],
  ["a login", () => ({ registries: [{ server: "ghcr.io", username: "me", password: "hunter2" }] })],
])("a secret in %s is in no plain input", async (_, args) => {
  const places = (await preview(args)).resources.flatMap(({ inputs, secrets }) =>
    Object.keys(inputs)
      .filter(key => JSON.stringify(inputs[key]).includes("hunter2"))
      .map(key => secrets.some(path => path.startsWith(key))),
  );
  expect(new Set(places)).toEqual(new Set([true]));
});

test.each([
  ["hunter2", '["hunter2"]'],
  ["shop", "[]"],
])("with the secret value %s, messages hide %s", async (password, hidden) => {
  const world = await preview(() => ({ variables: { TAG: "1", PASSWORD: pulumi.secret(password) } }));
  expect(world.get("shop-stack-deploy").inputs.stdin).toContain(`"hidden":${hidden}`);
});

test.each([true, false])("the demo's stack causes no warning (preview: %s)", async isPreview => {
  const hello = await helloStack();
  const world = await startRecording({ preview: isPreview });
  new SwarmStack("hello", { cluster, ...hello });
  await quiet();
  expect(world.get("hello-stack-deploy").inputs.stdin).toContain('"healthcheck"');
  expect(world.warnings).toEqual([]);
});

test("the messages of the demo's stack show the name of its image", async () => {
  const stacks = { hello: await helloStack() };
  const world = await startRecording();
  createApplications(new SwarmCluster("demo", CLUSTER), { stacks });
  await quiet();
  const { compose, hidden } = JSON.parse(world.get("hello-stack-deploy").inputs.stdin as string) as {
    compose: { services: { web: { image: string } } };
    hidden: string[];
  };
  expect(compose.services.web.image).toBe("lab/workload:1");
  expect(hidden.filter(value => "lab/workload:1".includes(value))).toEqual([]);
});

test("a stack waits for the whole cluster if both are in one program, and is deleted with it", async () => {
  const world = await preview(() => ({ cluster: new SwarmCluster("demo", CLUSTER).access }));
  expect(world.get("shop-stack-remove-shop").deletedWith).toBe("SwarmCluster demo");
  expect(world.get("shop-stack-scripts").dependencies).toContain("Command demo-web-0-join");
  expect(world.get("shop-stack-deploy").dependencies).toContain("Command shop-stack-remove-shop");
});

test("errors in the arguments are named at once", () => {
  const args = { cluster, compose, varaibles: {}, timeoutSeconds: 0 };
  expect(() => new SwarmStack("my shop", args)).toThrow(
    /did you mean variables[^]*name: [^]*timeoutSeconds: /,
  );
});

test("`access` is derived from the few outputs that an earlier template has", async () => {
  const outputs = {
    controlEndpoint: "192.0.2.1",
    dockerHost: "ssh://ops@192.0.2.1:2222",
    sshPrivateKey: "KEY",
    sshHostKey: "HOST",
  };
  const stored = Object.entries(outputs).map(([name, value]) => [name, { value, secret: false }] as const);
  const { access } = await consume("me/cluster/dev", Object.fromEntries(stored));
  expect(await valueOf(access)).toEqual({ ...cluster, user: "ops", port: 2222, hostKey: "HOST" });
  expect(await isSecret(access)).toBe(true);
});

test("a stack warns of published ports that its cluster's firewall opens to nobody", async () => {
  const inbound = [{ ports: "9000-9001", addresses: ["198.51.100.0/24"] }];
  const firewall = { ...CLUSTER.firewall, publish: ["80"], inbound };
  const ports = ["80:1", "9001:2", "80:3/udp", "81:4", "5"];
  const { warnings } = await preview(() => ({
    cluster: new SwarmCluster("demo", { ...CLUSTER, firewall }).access,
    compose: JSON.stringify({ services: { web: { image: "web", ports } } }),
    variables: {},
  }));
  expect(warnings).toEqual([expect.stringContaining("services.web publishes 80/udp, 81/tcp, which the")]);
});

test("a preview warns of an unused variable, and of a closed port from one of the `envFiles`", async () => {
  const envFile = path.join(mkdtempSync(path.join(tmpdir(), "stack-")), "ports.env");
  writeFileSync(envFile, "PORT=6868");
  const { warnings } = await startRecording({ preview: true });
  new SwarmStack("shop", {
    cluster: new SwarmCluster("swarm", CLUSTER).access,
    compose: "services:\n  web: { image: web, ports: ['${PORT}:80'], environment: [USED] }\n",
    variables: { USED: "1", SPARE: "2" },
    envFiles: [envFile],
  });
  await quiet().finally(() => rmSync(path.dirname(envFile), { recursive: true }));
  expect(warnings).toEqual([
    expect.stringContaining("variables.SPARE: no compose file uses this variable"),
    expect.stringContaining("services.web publishes 6868/tcp"),
  ]);
});

test.each([(text: string) => text, (text: string) => pulumi.secret(text)])(
  "a stored file is secret, and the preview and the messages stay readable (%#)",
  async wrap => {
    const text = "PSW=hunter2\nPREFIX=shop_\nDISK=media2\nMAIL_PASSWORD=null\nTYPE=postgres\nSIZE=1\n";
    const world = await preview(() => ({
      compose: JSON.stringify({
        services: { web: { image: "web", env_file: "a.env", secrets: ["env"], volumes: ["media2:/a"] } },
        secrets: { env: { file: "a.env" } },
        volumes: { media2: {} },
      }),
      variables: { SIZE: "2" },
      storedFiles: { "a.env": wrap(text) },
      environment: { web: { MAIL_KEY: wrap("hunter3") } },
    }));
    const { inputs, secrets } = world.get("shop-stack-deploy");
    const { hidden, plain } = JSON.parse(inputs.stdin as string) as Record<"hidden" | "plain", string[]>;

    expect([...secrets].sort()).toEqual(["connection", "stdin"]);
    expect(JSON.stringify(inputs.triggers)).toContain('"PSW":"[secret]"');
    expect(hidden.filter(value => !plain.includes(value))).toEqual(["hunter2", "hunter3"]);
    expect(JSON.stringify(inputs.triggers)).toContain('"MAIL_KEY":"[secret]"');
    expect(world.warnings).toEqual([]);
  },
);

describe("the address of a site in an env file", () => {
  async function deployWith(value: string, variables = (): Record<string, pulumi.Input<string>> => ({})) {
    const routes = ["${HOST:-shop.example.com}:80", "example.org/api:80"];
    const world = await preview(() => ({
      compose: JSON.stringify({ services: { web: { image: "web", env_file: "a.env", "x-ports": routes } } }),
      variables: variables(),
      storedFiles: { "a.env": `AUTH_URL=${value}\n` },
    }));

    const { inputs } = world.get("shop-stack-deploy");
    const { hidden, plain } = JSON.parse(inputs.stdin as string) as Record<"hidden" | "plain", string[]>;
    return {
      isMasked: hidden.includes(value) && !plain.includes(value),
      triggers: inputs.triggers as unknown[],
    };
  }

  test.each([
    ["https://shop.example.com", false],
    ["http://Shop.example.com/", false],
    ["shop.example.com", false],
    ["https://example.org/api/", false],
    ["https://me:hunter2@shop.example.com", true],
    ["https://shop.example.com?token=hunter2", true],
    ["https://shop.example.com/#hunter2", true],
    ["https://shop.example.com/hooks/hunter2", true],
    ["https://example.org/api/hunter2", true],
    ["https://hunter2.shop.example.com", true],
  ])("%s is masked: %s", async (value, isMasked) => {
    expect(await deployWith(value)).toMatchObject({ isMasked });
  });

  test.each([
    ["URL", "https://shop.example.com"],
    ["HOST", "shop.example.com"],
  ])("stays masked if the variable %s is secret", async (name, value) => {
    const variables = () => ({ [name]: pulumi.secret(value) });
    expect(await deployWith("https://shop.example.com", variables)).toMatchObject({ isMasked: true });
  });

  test("has the same triggers as when it was masked", async () => {
    const shown = await deployWith("https://shop.example.com");
    const spy = jest.spyOn(routing, "isRoutedUrl").mockReturnValue(false);
    const masked = await deployWith("https://shop.example.com").finally(() => spy.mockRestore());

    expect([shown.isMasked, masked.isMasked]).toEqual([false, true]);
    expect(shown.triggers).toEqual(masked.triggers);
    expect(shown.triggers.at(-1)).toMatch(/^[\da-f]{12} #/);
  });
});
