import { existsSync, mkdirSync } from "node:fs";
import type { AddressInfo } from "node:net";
import * as path from "node:path";

import { parse } from "yaml";

import * as terminal from "../../commands/common/prompt";
import { init } from "../../commands/verbs/init/init";
import type { Flags } from "../../commands/verbs/init/questions";
import { readCompose } from "../../components/stack/compose/compose";
import { Lab } from "../../lab/tests/api/helpers";
import { type Contents, save } from "../compose/folder";
import { FakePrograms } from "./fake-programs";

const PULUMI = `case "$1 $2" in
  "version "*) echo v3.248.0 ;;
  whoami*) echo "$CURSOR_TRACE_ID" >"$DIR/editor" && [ ! -e "$DIR/logged-out" ] && echo '{"url": "file://~"}' ;;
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
  if (pathname.startsWith("/v2/open/")) return new Response("");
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
  programs = new FakePrograms({
    pulumi: PULUMI,
    npm: "",
    ssh: "",
    docker: '[ "$2" != stranger.example ] && [ ! -e "$DIR/no-$1" ]',
  });
  programs.write("Dockerfile", "FROM scratch");
  process.env.HOME = programs.dir;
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

test.each<Partial<Flags>>([{}, { repository: " Cluster" }, { registryUser: "me" }])(
  "with %j, built images stay in the cluster, and need no login",
  async flags => {
    expect((await run(BUILT, flags))["shop:stacks"]).toEqual({
      shop: { compose: "../docker-compose.yml", build: { repository: "cluster" } },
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
    expect(programs.read("secrets")).toContain("registries[0].password=pull-secret");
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
  [BUILT.replace("build: .", "build: { platforms: [linux/amd64, linux/arm64] }"), {}, /takes one platform/],
  [BUILT.replace("build: .", 'build: ., ports: ["7948:80"]'), {}, /the image store/],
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

const APP = { Dockerfile: 'FROM node\nWORKDIR /app\nCOPY . .\nCMD ["node", "app.js"]', "app.js": "1" };
const built = (keys = "", others = "") =>
  `services: { ${others} web: { build: ., ports: ["8080:3000"], ${keys} } }\n`;

/**
 * Runs `init` in a terminal, and reads the stack that it has written.
 * @param typed - The answers to the questions that start with each key, in order. Enter answers all others.
 */
async function interview(files: Contents, typed: Record<string, string[]> = {}, flags: Partial<Flags> = {}) {
  save(programs.dir, { ...APP, ...files });
  const { isTTY } = process.stdin;
  process.stdin.isTTY = true;
  const prompt: jest.SpyInstance = jest.spyOn(terminal, "prompt").mockImplementation(question => {
    printed += `${question}\n`;
    if (prompt.mock.calls.length > 40) throw new Error(printed);
    return Promise.resolve(
      Object.entries(typed)
        .find(([start]) => question.startsWith(start))?.[1]
        .shift() ?? "",
    );
  });
  await init({
    dir: "deploy",
    name: "shop",
    address: "192.0.2.7",
    domain: "example.com",
    ...PUSH,
    ...flags,
  }).finally(() => (process.stdin.isTTY = isTTY));
  expect(Object.values(typed).flat()).toEqual([]);
  for (const [name, text] of Object.entries(files))
    if (name.includes("compose")) expect(programs.read(name)).toBe(text);
  type Stack = { compose: string; variables?: object } & Partial<
    Record<"overrides" | "profiles" | "envFiles", string[]>
  >;
  const { config } = parse(programs.read("deploy/Pulumi.prod.yaml")) as {
    config: { "shop:stacks": { shop: Stack }; "shop:volumeBackups"?: object };
  };
  const { compose, overrides = [], profiles = [], envFiles, variables } = config["shop:stacks"].shop;
  const secrets = [...programs.read("secrets").matchAll(/variables\.(\w+)=(.*)/g)].map(
    ([, name = "", value = ""]) => [name, value] as const,
  );
  const inProject = (file: string) => path.join("deploy", file);
  const used = [compose, ...overrides].map(inProject);
  const stack = readCompose({
    name: "shop",
    files: used,
    profiles,
    envFiles: envFiles?.map(inProject),
    variables: { ...variables, ...Object.fromEntries(secrets) },
    builds: true,
  });
  expect(stack.faults).toEqual([]);
  return {
    ...stack,
    config,
    used: used.filter(file => !file.startsWith("deploy/")),
    services: stack.file.services,
  };
}

describe("compose files", () => {
  test.each<[string, Partial<Flags>, string[], RegExp]>([
    [built(), {}, ["compose.prod.yaml"], /Not used: compose.yaml/],
    [
      "services: { web: { command: serve } }",
      {},
      ["compose.yaml", "compose.prod.yaml"],
      /an overlay of compose.yaml/,
    ],
    ["\ufeffservices:\r\n  web: { build: . }", {}, ["compose.yaml", "compose.prod.yaml"], /an overlay/],
    [built(), { yes: true }, ["compose.yaml"], /warning: .* add --compose compose.prod.yaml/],
    [
      built(),
      { compose: ["compose.yaml", "./compose.prod.yaml"] },
      ["compose.yaml", "compose.prod.yaml"],
      /Files/,
    ],
  ])("the production file %j with %j deploys %j", async (production, flags, files, message) => {
    expect(
      (await interview({ "compose.yaml": built(), "compose.prod.yaml": production }, {}, flags)).used,
    ).toEqual(files);
    expect(printed).toMatch(message);
  });

  test("--env-file replaces .env, --profile adds a service, and a missing variable is asked for", async () => {
    const compose = built(
      'profiles: [site], environment: ["A=${A}", "B=${B:-default}", "API_KEY=${API_KEY}"]',
    );
    const files = {
      "compose.yaml": compose,
      ".env": "A=1\nB=1",
      "other.env": "A=2",
      ".dockerignore": "*.env",
      "compose.override.yaml": built(),
    };
    const { services, notes } = await interview(
      files,
      { "Production's value of API_KEY": ["typed"] },
      { profile: ["site"], envFile: ["other.env"] },
    );
    expect(services.web?.environment).toEqual({ A: "2", B: "default", API_KEY: "typed" });
    expect(notes.join()).toContain("compose.override.yaml: is not read");
  });
});

describe("development settings", () => {
  const DEVELOPMENT = {
    "compose.yaml": `services:
  mail: { image: mailpit, ports: ["8025:8025"] }
  web:
    build: { context: ., target: dev }
    command: npm start
    env_file: .env
    depends_on: [mail]
    ports: ["5173:5173"]
    volumes: [".:/app", "modules:/app/node_modules", "logs:/app/logs"]
volumes: { modules: , logs: }`,
    Dockerfile:
      "FROM node AS dev\nWORKDIR /app\nCOPY . .\nFROM node AS prod\nWORKDIR /srv\nCOPY . .\nEXPOSE 3000\nCMD node app.js",
    "package.json": '{ "scripts": { "start": "nodemon app.js" } }',
    ".env": "DEBUG=true\r\nSECRET_KEY=changethis\r\nPAYMENT_KEY='Zq8$vT1xKp0wLm4N'\r\n",
    "uploads/.keep": "",
  };

  test("Enter turns them into a stack for production, which needs no local env file", async () => {
    const { services, builds, warnings, secretFiles, config } = await interview(DEVELOPMENT);
    expect([Object.keys(services), builds.web?.target, services.web?.command, warnings, secretFiles]).toEqual(
      [["web"], "prod", undefined, [], []],
    );
    expect(services.web).toMatchObject({
      environment: {
        DEBUG: "false",
        SECRET_KEY: expect.stringMatching(/^[\da-f]{64}$/) as string,
        PAYMENT_KEY: "Zq8$vT1xKp0wLm4N",
      },
      volumes: [
        { source: "logs", target: "/srv/logs" },
        { source: "uploads", target: "/srv/uploads" },
      ],
    });
    expect(printed).toMatch(/^\nDevelopment settings[^]*Service {2}web:3000/);
    expect(programs.read(".dockerignore")).toContain("\n.env\n");
    expect(
      JSON.stringify([printed, config, programs.calls(), programs.read("deploy/compose.swarm.yaml")]),
    ).not.toMatch(/Zq8|[\da-f]{64}/);
  });

  test("a change can be left out, but a volume may not cover the code", async () => {
    const { services } = await interview(DEVELOPMENT, {
      Apply: ["99", "no", "1"],
      "Which folders": ["/srv", "db.sqlite3", "./media/"],
    });
    expect(services).toMatchObject({ mail: {}, web: { volumes: [{}, { target: "/srv/media" }] } });
  });

  test("--yes warns, and removes only the mount that would be refused", async () => {
    const { services, builds } = await interview(DEVELOPMENT, {}, { yes: true });
    expect([Object.keys(services), builds.web?.target]).toEqual([["mail", "web"], "dev"]);
    expect(printed).toMatch(
      /warning: web: DEBUG is true[^]*--apply-changes[^]*Service {2}web:5173[^]*Values {3}.env, read/,
    );
  });

  test("a .env that the Dockerfile names stays in the build context, with a warning", async () => {
    await interview({ "compose.yaml": built(), Dockerfile: "FROM node\nCOPY .env /app/", ".env": "A=1" });
    expect(programs.read(".dockerignore")).not.toContain(".env");
    expect(printed).toContain("reads .env from its image");
  });

  test("two services keep their different values of one name", async () => {
    const compose = built("env_file: web.dev.env", "api.v1: { image: api, env_file: api.dev.env },");
    const { services } = await interview({
      "compose.yaml": compose,
      "web.dev.env": "PORT=1",
      "api.dev.env": "PORT=2",
    });
    expect(services).toMatchObject({
      web: { environment: { PORT: "1" } },
      "api-v1": { environment: { PORT: "2" } },
    });
  });

  test.each<[Contents, RegExp]>([
    [
      { "compose.yaml": built("entrypoint: ./start.sh"), "start.sh": "python manage.py flush" },
      /DELETE DATA/,
    ],
    [{ "compose.yaml": built("volumes: [.:/app]"), "db.sqlite3": "1" }, /db.sqlite3 lies among the code/],
    [
      { "compose.yaml": built("volumes: [./data:/data]"), "data/a.db": "1" },
      /`pulumi up` refuses this mount/,
    ],
    [
      { "compose.yaml": built("deploy: { placement: { constraints: [node.role == worker] } }") },
      /will refuse .*node.role/,
    ],
    [{ "compose.yaml": built("mem_reservation: 4g") }, /will refuse .*reserves more/],
    [
      { "compose.yaml": `${built("secrets: [a]")}secrets: { a: { external: true } }` },
      /will refuse secrets.a/,
    ],
  ])("%j gets the warning %s", async (files, warning) => {
    await interview(files);
    expect(printed).toMatch(warning);
  });

  test.each<[Contents, RegExp]>([
    [{ "compose.yaml": built("env_file: .env"), ".env.example": "A=1" }, /Copy .env.example to .env/],
    [
      { "compose.yaml": built("volumes: [.:/app:ro]"), Dockerfile: "FROM node" },
      /Dockerfile copies that folder to \/app/,
    ],
    [{ "compose.yaml": built('volumes: [.:/app, "${DATA}:/data"]') }, /DATA has no value/],
  ])("%j is refused with %s", (files, error) => expect(interview(files)).rejects.toThrow(error));
});

describe("answers", () => {
  const PROXIED = built("", 'edge: { image: nginx, ports: ["80:80"] },');
  const PLAIN = { "compose.yaml": built() };

  test.each([
    [PROXIED, [], "edge:80"],
    [PROXIED, ["web:3000"], "edge:80"],
    [built(), ["api", "web:8080"], "web:3000"],
    [built().replace("8080", "127.0.0.1:8080"), [], "web:3000"],
  ])("in %j, the services %j and then Enter lead to %s", async (compose, typed, front) => {
    await interview({ "compose.yaml": compose }, { "The service": typed });
    expect(printed).toContain(`Service  ${front}\n`);
  });

  test("without a domain, a port on 127.0.0.1 can be opened", async () => {
    const { services } = await interview(
      { "compose.yaml": built().replace("8080", "127.0.0.1:8080") },
      {},
      { domain: undefined },
    );
    expect(services.web?.ports).toMatchObject([{ published: 8080, target: 3000 }]);
  });

  test("a Pulumi without a login, whatever it prints, leads to the question and cannot sign up", async () => {
    process.env.CURSOR_TRACE_ID = "1";
    await interview(
      { ...PLAIN, "logged-out": "" },
      { "Where to store": ["https://state.fra1.digitaloceanspaces.com"], "S3 bucket": ["state", "none"] },
    );
    expect(programs.read("editor")).toBe("\n");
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

  test("a wrong flag is asked again, and the checks of Docker and the registry can be skipped", async () => {
    await interview(
      { ...PLAIN, "no-version": "" },
      { "Your answers": ["skip", "retry", "S"], Region: ["ams3"] },
      { region: "paris", registryUser: "you" },
    );
    expect(printed).toMatch(/^ {2}this machine's Docker engine[^]*in ams3/);
    expect(programs.read("secrets")).toContain("password=pull-secret");
  });

  test.each([
    ["registry.example/open/shop", /are public/],
    ["team/shop", /Docker Hub makes a new repository public/],
  ])("the repository %s gets a warning", async (repository, warning) => {
    await interview(PLAIN, {}, { repository });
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
});
