import { existsSync, mkdirSync, rmSync } from "node:fs";

import type { Flags } from "../../../../commands/verbs/init/questions";
import {
  type Config,
  ownAccount,
  plainText,
  printed,
  programs,
  PUSH,
  readBack,
  readConfig,
  runInit,
  secrets,
} from "../../helpers/init";

const TWO_PORTS = `services: { db: { image: postgres, ports: ["5432:5432"] }, web: { image: nginx, ports: ["80:8000"] } }`;
const BUILT = "services: { web: { build: ., x-ports: [shop.example.com:8000] } }";

beforeEach(() => programs.write("Dockerfile", "FROM scratch"));

/** Runs `init --yes`, and returns the configuration that it has written. */
async function run(compose: string, flags: Partial<Flags>): Promise<Config> {
  programs.write("docker-compose.yml", compose);
  await runInit({}, { yes: true, ...flags });
  return readConfig();
}

test("without a domain, there is no ingress, and only the chosen port is open", async () => {
  expect(await run(TWO_PORTS, { port: "80/tcp", region: " AMS3" })).toEqual({
    "shop:region": "ams3",
    "shop:logRetention": { days: 14 },
    "shop:managers": { count: 1, size: "s-1vcpu-2gb", image: "debian-13-x64" },
    "shop:firewall": { sshFrom: ["192.0.2.7/32"], publish: ["80/tcp"] },
    "shop:deletionProtection": true,
    "shop:stacks": {
      shop: {
        compose: "../docker-compose.yml",
        overrides: ["compose.swarm.yaml"],
        envFiles: [],
      },
    },
  });
  expect(printed).toMatch(
    /\$12 a month[^]*http:\/\/IP:80\n[^]*~\/.pulumi[^]*Back up the state and its passphrase/,
  );
});

test.each([
  ["https://Shop.example.com/", { domains: ["shop.example.com"] }],
  ["notexample.com.", { domains: ["notexample.com"], dns: "elsewhere" }],
  ["bücher.example.com", { domains: ["xn--bcher-kva.example.com"] }],
])("the domain %s leads to the web service, which then publishes no port", async (domain, ingress) => {
  const config = await run(TWO_PORTS, { domain });
  expect(config["shop:ingress"]).toEqual({ ...ingress, records: ["@"], loadBalancer: false });
  const { urls, file } = readBack();
  expect([Object.entries(urls), file.services.web?.ports ?? []]).toEqual([[[...ingress.domains, "web"]], []]);
});

test.each<Partial<Flags>>([{}, { repository: " Cluster" }, { registryUser: "me" }])(
  "with %j, built images stay in the cluster, and need no login",
  async flags => {
    expect((await run(BUILT, flags))["shop:stacks"]).toEqual({
      shop: {
        compose: "../docker-compose.yml",
        envFiles: [],
        build: { repository: "cluster" },
      },
    });
    expect(programs.calls().join()).not.toContain("docker login");
    expect(printed).not.toMatch(/registry|warning/i);
  },
);

test.each([undefined, PUSH.repository])(
  "with the repository %s, a private image gets its login",
  async repository => {
    const compose = BUILT.replace("web:", "api: { image: registry.example/team/api }, web:");
    expect((await run(compose, { ...PUSH, repository }))["shop:stacks"]).toMatchObject({
      shop: {
        build: { repository: repository ?? "cluster" },
        registries: [{ server: "registry.example", username: "me" }],
      },
    });
    expect(secrets()['stacks["shop"].registries[0].password']).toBe("pull-secret");
  },
);

test.each<[string, string, string?]>([
  ["FROM --platform=$BUILDPLATFORM python:3.13-alpine", "", "of the machine"],
  ['FROM --platform="linux/${BUILDARCH}" node AS a\nFROM a', "", "of the machine"],
  ["ARG P=$BUILDPLATFORM\nFROM --platform=$P node", "", "of the machine"],
  ["FROM --platform=$BUILDPLATFORM golang AS a\nFROM alpine", "target: a", "of the machine"],
  ["FROM --platform=linux/arm64/v8 node", "", "arm64"],
  ["FROM --platform=$BUILDPLATFORM golang AS a\nFROM alpine", "", undefined],
  ["FROM --platform=$BUILDPLATFORM scratch", "", undefined],
  ["FROM --platform=${TARGETPLATFORM:-linux/arm64} node", "", undefined],
  ["FROM --platform=linux/x86_64 node", "", undefined],
])("%j with {%s} is warned of the architecture %s", async (dockerfile, keys, architecture) => {
  programs.write("Dockerfile", dockerfile);
  await run(BUILT.replace("build: .", `build: { context: ., ${keys} }`), {});
  expect(/warning: .* final stage the architecture (of the machine|\w+)/.exec(printed)?.[1]).toBe(
    architecture,
  );
});

test("secrets reach Pulumi on stdin, and appear nowhere else", async () => {
  Object.assign(process.env, {
    BACKUP_SECRET_ACCESS_KEY: "key-secret",
    BACKUP_PASSWORD: "backup-secret",
    ALERTS_URL: "https://hc.example/ping-secret",
  });
  const bucket = {
    backupBucket: "files",
    backupEndpoint: "files.ams3.digitaloceanspaces.com/",
    backupAccessKey: "0123",
  };
  const config = await run(BUILT, { ...PUSH, ...bucket, loadBalancer: true });
  expect(config["shop:volumeBackups"]).toEqual({
    bucket: "files",
    endpoint: "https://ams3.digitaloceanspaces.com",
    accessKeyId: "0123",
  });
  expect(Object.entries(secrets()).map(pair => pair.join("="))).toEqual([
    "digitalocean:token=token-secret",
    'stacks["shop"].registries[0].password=pull-secret',
    "volumeBackups.secretAccessKey=key-secret",
    "volumeBackups.password=backup-secret",
    "alerts.url=https://hc.example/ping-secret",
  ]);
  expect(plainText()).not.toMatch(/\w-secret\b/);
  expect(printed).toContain("$24 a month");
});

test.each([
  ["Files.s3.eu-west-1.amazonaws.com", undefined],
  ["s3.amazonaws.com/files", "eu-west-1"],
])(
  "the endpoint %s with the region %s leads to the bucket's region",
  async (backupEndpoint, backupRegion) => {
    Object.assign(process.env, { BACKUP_SECRET_ACCESS_KEY: "key", BACKUP_PASSWORD: "password" });
    const flags = {
      port: "80",
      backupBucket: "files",
      backupAccessKey: "0123",
      backupEndpoint,
      backupRegion,
    };
    expect((await run(TWO_PORTS, flags))["shop:volumeBackups"]).toMatchObject({
      endpoint: "https://s3.eu-west-1.amazonaws.com",
      region: "eu-west-1",
    });
  },
);

test.each<[string, Partial<Flags>, true | undefined]>([
  ["./data:/data", { yes: false }, true],
  ["/srv:/data", { yes: false }, true],
  ["/srv:/data:ro", { yes: false }, undefined],
  ["/var/run/docker.sock:/socket", { yes: false }, undefined],
  ["./data:/data", { yes: false, deletionProtection: false }, undefined],
  ["./data:/data", {}, true],
  ["./data:/data", { applyChanges: true }, true],
  ["./data:/data", { deletionProtection: false }, undefined],
  ["/srv:/data:ro", { deletionProtection: true }, true],
])("with the mount %s and %j, Enter sets `deletionProtection` to %s", async (mount, flags, expected) => {
  rmSync("Dockerfile");
  const compose = `services: { app: { image: python, volumes: ["${mount}"] } }`;
  const config = await run(compose, flags);
  expect(config["shop:deletionProtection"]).toBe(expected);
});

test.each([
  [".dockerignore", undefined, ".dockerignore\n.git\ndocker-compose.yml\ndeploy\n"],
  [".dockerignore", "*\r\n!**/*.js", "*\r\n!**/*.js\r\ndocker-compose.yml\r\ndeploy\r\n"],
  ["Dockerfile.dockerignore", ".git\n", ".git\ndocker-compose.yml\ndeploy\n"],
])("%s with %j keeps the project out of the build context", async (file, before, after) => {
  if (before) programs.write(file, before);
  await run(BUILT, PUSH);
  expect(programs.read(file)).toBe(after);
});

test.each<[string, Partial<Flags>, RegExp]>([
  [TWO_PORTS.replace("80:8000", "127.0.0.1:80:8000"), {}, /set --port/],
  [TWO_PORTS, { service: "web:8000" }, /set --domain/],
  [TWO_PORTS, { port: "8000" }, /--port: no service publishes "8000"/],
  [TWO_PORTS, { region: "frankfurt" }, /--region: the regions are .*fra1/],
  [TWO_PORTS, { domain: "example.com/shop" }, /--domain: .* is not a host name/],
  [TWO_PORTS, { state: "s3://files", backupBucket: "files" }, /files has Pulumi's state/],
  [TWO_PORTS, { port: "80", stack: "old" }, /already has the Pulumi stack shop\/old/],
  [TWO_PORTS, { port: "80", backupEndpoint: "s3.example" }, /set --backup-bucket/],
  [
    TWO_PORTS,
    { port: "80", backupBucket: "files", backupEndpoint: "s3.amazonaws.com" },
    /set --backup-region/,
  ],
  [TWO_PORTS, { port: "80", backupBucket: "My Files" }, /is not a bucket's name/],
  ["services: { web: { imaeg: nginx } }", {}, /fix docker-compose.yml[^]*imaeg/],
  ["services: { web: { build: missing } }", {}, /missing.* does not exist/],
  ["services: { web: { image: registry.example/team/web:1 } }", {}, /set --registry-user/],
  [BUILT.replace("build: .", "build: { platforms: [linux/amd64, linux/arm64] }"), {}, /only one platform/],
  [BUILT.replace("build: .", 'build: ., ports: ["7948:80"]'), { applyChanges: false }, /the image store/],
  [BUILT, { ...PUSH, domain: "example.net" }, /already routes shop.example.com/],
  [BUILT, { ...PUSH, registryUser: "you" }, /does not let you pull team\/shop/],
  [BUILT, { repository: "stranger.example/shop" }, /docker login stranger.example/],
])("%s with %j is refused, and nothing is written", async (compose, flags, error) => {
  await expect(run(compose, flags)).rejects.toThrow(error);
  expect(["deploy", ".dockerignore"].filter(existsSync)).toEqual([]);
});

test.each([
  ["GET", 401, /DIGITALOCEAN_TOKEN: DigitalOcean refuses this token/],
  ["POST", 403, /the token lacks these scopes/],
])("a token that gets to a %s the status %i is refused", async (method, status, error) => {
  const lab = await ownAccount();
  await lab.post("/lab/faults", { method, path: "/v2/", status, times: 100 });
  await expect(run(TWO_PORTS, { port: "80" })).rejects.toThrow(error);
});

test("a failure leaves no folder and no Pulumi stack, and an existing folder is left alone", async () => {
  programs.write("broken", "");
  await expect(run(BUILT, PUSH)).rejects.toThrow("`pulumi config` has failed");
  expect([programs.calls().at(-1), existsSync("deploy")]).toEqual(["pulumi stack rm --yes prod", false]);
  mkdirSync("deploy");
  await expect(run(BUILT, PUSH)).rejects.toThrow("deploy already exists");
  expect(existsSync("deploy")).toBe(true);
});
