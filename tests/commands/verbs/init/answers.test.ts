import { readFileSync } from "node:fs";
import * as path from "node:path";

import { parse } from "yaml";

import { save } from "../../../unit/helpers/compose/folder";
import {
  APP,
  built,
  interview,
  ownAccount,
  printed,
  programs,
  prompts,
  PUSH,
  runInit,
  secrets,
} from "../../helpers/init";

const PROXIED = built("", 'edge: { image: nginx, ports: ["80:80"] },');
const PLAIN = { "compose.yaml": built() };

test.each([
  [PROXIED, ["", "edge"], "edge:80"],
  [PROXIED, ["web:3000"], "web:3000"],
  [built(), ["api", "web:8080"], "web:3000"],
  [built().replace("8080", "127.0.0.1:8080"), [], "web:3000"],
])("in %j, the services %j and then Enter lead to %s", async (compose, typed, front) => {
  await interview({ "compose.yaml": compose }, { "The service": typed });
  expect(printed).toContain(`Service  ${front}\n`);
});

test("without a domain, a port on 127.0.0.1 is opened only on request", async () => {
  const { services } = await interview(
    { "compose.yaml": built().replace("8080", "127.0.0.1:8080") },
    { "Which port": ["", "8080"] },
    { domain: undefined },
  );
  expect(services.web?.ports).toMatchObject([{ published: 8080, target: 3000 }]);
});

test("a Pulumi without a login, whatever it prints, leads to the question", async () => {
  await interview(
    { ...PLAIN, "logged-out": "" },
    { "Where to store": ["https://state.fra1.digitaloceanspaces.com"], "S3 bucket": ["state", "none"] },
  );
  expect(programs.calls().join()).toContain(
    "pulumi login s3://state?endpoint=https://fra1.digitaloceanspaces.com",
  );
  expect(printed).toContain("state has Pulumi's state");
});

test("a login that fails is reported before any question", async () => {
  await expect(
    interview({ ...PLAIN, "logged-out": "", ".pulumi/credentials.json": '{"current": "s3://state"}' }),
  ).rejects.toThrow("cannot reach its state");
  expect(printed).toBe("");
});

test.each([["s3://team?region=a&endpoint=b"], [undefined]])(
  "an `init` that is refused after its login selects the former state %s again",
  async current => {
    // Pulumi writes "&" as an escape sequence.
    const login = { ".pulumi/credentials.json": JSON.stringify({ current }).replace("&", "\\u0026") };
    save(programs.dir, { ...APP, ...PLAIN, ...login });
    const saved = () => JSON.parse(programs.read(".pulumi/credentials.json")) as unknown;
    const flags = { state: "s3://new", yes: true, region: "fra1", domain: "example.com" };

    await expect(runInit({}, { ...flags, size: "huge" })).rejects.toThrow("--size");
    expect(saved()).toEqual({ current, accounts: {} });

    await runInit({}, flags);
    expect(saved()).toEqual({ current: "s3://new", accounts: {} });
  },
);

test("a wrong flag is prompted for again, and the checks of Docker and the registry can be skipped", async () => {
  await interview(
    { ...PLAIN, "no-version": "" },
    { "Your answers": ["skip", "retry", "S"], Region: ["ams3"] },
    { ...PUSH, region: "paris", registryUser: "you" },
  );
  expect(printed).toMatch(/^ {2}this machine's Docker engine[^]*in ams3/);
  expect(Object.values(secrets())).toContain("pull-secret");
});

test.each([
  ["registry.example/open/shop", /are public/],
  ["team/shop", /Docker Hub makes a new repository public/],
])("the repository %s gets a warning", async (repository, warning) => {
  await interview(PLAIN, {}, { ...PUSH, repository });
  expect(printed).toMatch(warning);
});

test.each([
  ["https://files.fra1.digitaloceanspaces.com/", []],
  ["files.fra1.cdn.digitaloceanspaces.com", []],
  ["s3://files/", ["fra1", "fra1.digitaloceanspaces.com"]],
  ["https://cloud.digitalocean.com/spaces/files?i=1", ["fra1.digitaloceanspaces.com"]],
])("the bucket %s is understood, and a check's page is not a ping URL", async (bucket, endpoints) => {
  Object.assign(process.env, { BACKUP_SECRET_ACCESS_KEY: "key", BACKUP_PASSWORD: "password" });
  const page = `https://hc.example/checks/${crypto.randomUUID()}/details/`;
  const { config } = await interview(PLAIN, {
    "S3 bucket": [bucket],
    "Its endpoint": endpoints,
    "Access key": ["id"],
    "Its ping": [page, "none"],
  });
  expect(config["shop:volumeBackups"]).toMatchObject({
    bucket: "files",
    endpoint: "https://fra1.digitaloceanspaces.com",
  });
});

test.each([
  ["local", undefined],
  ["cloud", "https://api.pulumi.com"],
  ["s3://state?region=eu-west-1", "s3://state?region=eu-west-1"],
  ["https://storage.googleapis.com/state", "gs://state"],
  ["postgres://me:state-secret@db.example/state", undefined],
])("the state %s gives Pulumi.yaml the `backend.url` %s", async (state, url) => {
  await interview(PLAIN, {}, { state });
  expect((parse(programs.read("deploy/Pulumi.yaml")) as { backend?: object }).backend).toEqual(
    url && { url },
  );
  expect(printed).not.toContain("state-secret");
});

test.each([
  ["swarm", "shop-prod"],
  ["other", undefined],
])("beside a cluster named %s, `name` is %s", async (cluster, name) => {
  const lab = await ownAccount();
  const { status } = await lab.call("POST", "/v2/droplets", {
    name: `${cluster}-manager-0-0123abc`,
    tags: [`${cluster}-0123abc`],
    region: "fra1",
    size: "s-1vcpu-2gb",
    image: "debian-13-x64",
  });
  expect(status).toBe(202);

  expect((await interview(PLAIN)).config["shop:name"]).toBe(name);
  expect(printed).not.toContain("lost its state");
  expect(printed.includes("existing cluster belongs to this project")).toBe(name !== undefined);
});

test("the tutorial's application takes at most 10 prompts when nothing is preset", async () => {
  const tutorial = readFileSync(path.join(__dirname, "../../../../docs/first-site.md"), "utf8");
  const block = (name: string) => tutorial.split(`\n# ${name}\n`)[1]?.split("```")[0] ?? "";
  delete process.env.DIGITALOCEAN_TOKEN;
  delete process.env.PULUMI_CONFIG_PASSPHRASE;

  const { urls, containers } = await interview(
    {
      "compose.yaml": block("compose.yaml"),
      ".dockerignore": block(".dockerignore"),
      "db.env": "POSTGRES_PASSWORD=Lp3xN6cV1hJ5sD0fQ\n",
      "logged-out": "",
    },
    {
      "DigitalOcean API token": ["token"],
      "Where to store": [""],
      "New passphrase": ["phrase"],
      "Type it again": ["phrase"],
    },
    { domain: undefined },
  );
  expect(prompts.slice(10)).toEqual([]);
  expect(urls).toEqual({ "shop.example.com": "web" });
  expect(containers.db?.environment).toEqual({ POSTGRES_PASSWORD: "Lp3xN6cV1hJ5sD0fQ" });
});
