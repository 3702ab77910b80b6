/** examples/managed-database, which has its own dependencies, as a copy with the packed package. */
import { once } from "node:events";
import { cp, mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { CliDriver } from "../../lab/drivers/cli";
import { needing } from "../needs";
import { install, pack } from "./consumer";

const EXAMPLE = path.join(__dirname, "../../examples/managed-database");
const CONFIG = { sshFrom: "192.0.2.7/32", email: "ops@example.com" };
const configOf = (project: string) =>
  Object.fromEntries(Object.entries(CONFIG).map(([key, value]) => [`${project}:${key}`, value]));

let dir = "";
beforeAll(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "example-"));
  await cp(EXAMPLE, dir, { recursive: true });
  const manifest = JSON.parse(await readFile(path.join(dir, "package.json"), "utf8")) as object;
  await install(await pack(dir), dir, manifest);
  // This fails for a type error. The example's tsconfig.json is strict.
  await execa("npx", ["--no", "--", "tsc", "--outDir", "compiled"], { cwd: dir, timeout: 300_000 });
}, 900_000);
afterAll(() => rm(dir, { recursive: true, force: true }));

test("neither the Docker provider's package nor the example adds an install script", async () => {
  const lock = JSON.parse(await readFile(path.join(dir, "package-lock.json"), "utf8")) as {
    packages: Record<string, { hasInstallScript?: boolean }>;
  };
  expect(lock.packages).toHaveProperty(["node_modules/@pulumi/docker"]);
  const scripted = Object.keys(lock.packages).filter(name => lock.packages[name]?.hasInstallScript);
  expect(["node_modules/@pulumi/command", "node_modules/protobufjs"]).toEqual(
    expect.arrayContaining(scripted),
  );
});

const UNDER_MOCKS = `
const pulumi = require("@pulumi/pulumi");
const { swarmMocks, waitForProgram } = require("digitalocean-swarm/testing");
const inputs = {};
const newResource = resource => void (inputs[resource.type.split(":").at(-1)] = resource.inputs);
pulumi.runtime.setMocks(swarmMocks({ newResource })).then(async () => {
  const { tag, vpcId, workers, controlEndpoint, databaseUrl } = await waitForProgram(() => require("./compiled"));
  pulumi
    .output({ tag, vpcId, workers, controlEndpoint, databaseUrl })
    .apply(outputs => console.log(JSON.stringify({ inputs, outputs })));
});
`;

test("under the mocks, the neighbours get the cluster's outputs", async () => {
  const env = { PULUMI_CONFIG: JSON.stringify(configOf("project")) };
  const { stdout } = await execa("node", ["--eval", UNDER_MOCKS], { cwd: dir, env, timeout: 120_000 });
  const { inputs, outputs } = JSON.parse(stdout) as {
    inputs: object;
    outputs: Record<string, string> & { workers: { dropletId: string }[] };
  };

  expect(outputs.workers).toHaveLength(2);
  expect(outputs.databaseUrl).toMatch(/^postgresql:\/\/doadmin:\w+@private-/);
  expect(inputs).toMatchObject({
    DatabaseCluster: { privateNetworkUuid: outputs.vpcId },
    DatabaseFirewall: { rules: [{ type: "tag", value: outputs.tag }] },
    MonitorAlert: { entities: outputs.workers.map(({ dropletId }) => dropletId) },
    docker: { host: `tcp://${outputs.controlEndpoint}:2376` },
    Network: { driver: "overlay" },
  });
}, 150_000);

/** The answers of an empty account. The preflight checks skip what they cannot read. */
const ACCOUNT: Record<string, object> = {
  "/v2/droplets": { droplets: [] },
  "/v2/vpcs": { vpcs: [{ id: "default", region: "fra1", ip_range: "10.114.0.0/20", default: true }] },
  "/v2/images/debian-13-x64": { image: { id: 1, regions: ["fra1"], min_disk_size: 7 } },
};

needing("pulumi")(
  "the real providers accept its preview",
  async () => {
    const api = createServer(({ url = "" }, response) => {
      const found = ACCOUNT[url.replace(/\?.*/, "")];
      response.writeHead(found ? 200 : 404).end(JSON.stringify(found ?? { id: "not_found", message: url }));
    });
    await once(api.listen(0, "127.0.0.1"), "listening");

    try {
      const project = { name: "example", main: dir, runtime: { name: "nodejs" as const } };
      const { steps } = await new CliDriver(path.join(dir, "stack"), "dev", project).preview({
        ...configOf(project.name),
        "digitalocean:token": "made-up",
        "digitalocean:apiEndpoint": `http://127.0.0.1:${(api.address() as AddressInfo).port}`,
      });

      const created = steps
        .filter(({ op }) => op === "create")
        .map(({ urn }) => urn.split(":").slice(-3).join(":"));
      expect(created).toEqual(
        expect.arrayContaining([
          "Droplet::swarm-web-1",
          "DatabaseCluster::shop",
          "DatabaseFirewall::shop",
          "MonitorAlert::busy-workers",
          "docker::swarm",
          "Network::shared",
        ]),
      );
    } finally {
      api.close();
    }
  },
  600_000,
);
