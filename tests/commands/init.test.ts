import { existsSync, mkdirSync } from "node:fs";
import type { AddressInfo } from "node:net";

import { parse } from "yaml";

import { init } from "../../commands/init/init";
import type { Flags } from "../../commands/init/questions";
import * as terminal from "../../commands/prompt";
import { readCompose } from "../../components/stack/compose/compose";
import { Lab } from "../../lab/tests/api/helpers";
import { FakePrograms } from "./fake-programs";

const PULUMI = `case "$1 $2" in
  "version "*) echo v3.248.0 ;;
  whoami*) echo '{"url": "file://~"}' ;;
  "stack ls") echo '[{"name": "organization/shop/old"}]' ;;
  "config set") echo "\${!#}=$(cat)" >>"$DIR/secrets" && [ ! -e "$DIR/broken" ] ;;
esac`;
const TWO_PORTS = `services: { db: { image: postgres, ports: ["5432:5432"] }, web: { image: nginx, ports: ["80:8000"] } }`;
const BUILT = "services: { web: { build: ., x-ports: [shop.example.com:8000] } }";
const PUSH = { repository: "registry.example/team/shop", registryUser: "me" };

const [env, realFetch] = [process.env, fetch];
let [programs, lab, printed] = [] as unknown as [FakePrograms, Lab, string];

/** A registry with bearer tokens, in which `me` may read `team/`. */
function registry({ pathname, searchParams }: URL, authorization: string | null): Response {
  const isMine = authorization === `Basic ${btoa("me:pull-secret")}`;
  if (pathname === "/token") return Response.json({ token: isMine ? searchParams.get("scope") : "nobody" });
  if (authorization?.startsWith("Bearer repository:team/")) return new Response("", { status: 404 });
  return new Response("", {
    status: 401,
    headers: { "www-authenticate": 'Bearer realm="https://registry.example/token"' },
  });
}

beforeEach(async () => {
  lab = await Lab.start();
  await lab.api.app.listen({ host: "127.0.0.1", port: 0 });
  await lab.post("/v2/domains", { name: "example.com" });
  process.env = {
    PATH: env.PATH,
    DIGITALOCEAN_API_URL: `http://127.0.0.1:${(lab.api.app.server.address() as AddressInfo).port}`,
    DIGITALOCEAN_TOKEN: " token-secret\r\n",
    PULUMI_CONFIG_PASSPHRASE: "state-secret",
    REGISTRY_PASSWORD: "pull-secret",
  };
  programs = new FakePrograms({ pulumi: PULUMI, npm: "", ssh: "", docker: '[ "$2" != stranger.example ]' });
  programs.write("Dockerfile", "FROM scratch");
  printed = "";
  jest.spyOn(process.stdout, "write").mockImplementation(text => Boolean((printed += String(text))));
  jest.spyOn(globalThis, "fetch").mockImplementation(async (input, options) => {
    const url = new URL(input);
    return url.hostname === "127.0.0.1"
      ? realFetch(input, options)
      : registry(url, new Headers(options?.headers).get("authorization"));
  });
});
afterEach(() => {
  jest.restoreAllMocks();
  programs.remove();
  process.env = env;
});

/** Returns the configuration that `init` has written. */
async function run(compose: string, flags: Partial<Flags>): Promise<Record<string, unknown>> {
  programs.write("docker-compose.yml", compose);
  await init({ dir: "deploy", name: "shop", address: "192.0.2.7", yes: true, ...flags });
  return (parse(programs.read("deploy/Pulumi.prod.yaml")) as { config: Record<string, unknown> }).config;
}

test("without a domain, there is no ingress, and only the confirmed port is open", async () => {
  expect(await run(TWO_PORTS, { port: "80/tcp", region: " AMS3" })).toEqual({
    "shop:region": "ams3",
    "shop:managers": { count: 1, size: "s-1vcpu-2gb", image: "debian-13-x64" },
    "shop:firewall": { sshFrom: ["192.0.2.7/32"], publish: ["80/tcp"] },
    "shop:stacks": { shop: { compose: "../docker-compose.yml" } },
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
  const files = ["docker-compose.yml", "deploy/compose.swarm.yaml"];
  const { urls, file } = readCompose({ name: "shop", files, variables: {}, profiles: [] });
  expect([Object.entries(urls), file.services.web?.ports ?? []]).toEqual([[[...ingress.domains, "web"]], []]);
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
  expect(programs.read("secrets").trim().split("\n")).toEqual([
    "digitalocean:token=token-secret",
    'stacks["shop"].registries[0].password=pull-secret',
    "volumeBackups.secretAccessKey=key-secret",
    "volumeBackups.password=backup-secret",
    "alerts.url=https://hc.example/ping-secret",
  ]);
  expect(JSON.stringify([printed, config, programs.calls()])).not.toMatch(/\w-secret/);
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
  ["./data:/data", {}, undefined],
  ["./data:/data", { deletionProtection: true }, true],
])("with the mount %s and %j, Enter sets `deletionProtection` to %s", async (mount, flags, expected) => {
  const { isTTY } = process.stdin;
  process.stdin.isTTY = true;
  jest.spyOn(terminal, "prompt").mockResolvedValue("");
  const compose = `services: { db: { image: postgres, volumes: ["${mount}"] } }`;
  const config = await run(compose, flags).finally(() => (process.stdin.isTTY = isTTY));
  expect(config["shop:deletionProtection"]).toBe(expected);
});

test.each([
  [".dockerignore", undefined, ".dockerignore\ndeploy\n"],
  [".dockerignore", "*\r\n!**/*.js", "*\r\n!**/*.js\r\ndeploy\r\n"],
  ["Dockerfile.dockerignore", ".git\n", ".git\ndeploy\n"],
])("%s with %j keeps the project out of the build context", async (file, before, after) => {
  if (before) programs.write(file, before);
  await run(BUILT, PUSH);
  expect(programs.read(file)).toBe(after);
});

test.each<[string, Partial<Flags>, RegExp]>([
  [TWO_PORTS, {}, /set --port/],
  [TWO_PORTS, { port: "8000" }, /--port: no service publishes "8000"/],
  [TWO_PORTS, { region: "frankfurt" }, /--region: the regions are .*fra1/],
  [TWO_PORTS, { domain: "example.com/shop" }, /--domain: .* is not a host name/],
  [TWO_PORTS, { domain: "example.com", service: "db:5432" }, /services.web publishes port 80/],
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
