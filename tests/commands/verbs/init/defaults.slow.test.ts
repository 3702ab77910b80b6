/** Enter is harmless, and so is following the advice of `init`. */
import type { Contents } from "../../../unit/helpers/compose/folder";
import { built, interview, plainText, printed, programs, prompts, startOver } from "../../helpers/init";

const compose = (services: string): Contents => ({ "compose.yaml": `services: { ${services} }` });
const promptFor = (start: string): string | undefined => prompts.find(prompt => prompt.startsWith(start));

describe("the site's service", () => {
  const LOCAL_STORE = 'vectors: { image: qdrant, ports: ["127.0.0.1:6333:6333"] }';
  const STORE = LOCAL_STORE.replace("127.0.0.1:", "");

  test.each([
    `app: { build: ., expose: [8000] }, ${LOCAL_STORE}`,
    `app: { build: . }, ${STORE}`,
    `app: { image: shop }, ${STORE}`,
    'app: { build: . }, files: { image: minio, ports: ["9001:9001"] }',
  ])("has no default in %s", async services => {
    const { urls } = await interview(compose(services), { "The service": ["", "app:8000"] });
    expect(urls).toEqual({ "example.com": "app" });
  });

  test("has no default without a domain either", async () => {
    const files = compose(`app: { build: ., expose: [8000] }, ${LOCAL_STORE}`);
    const { open } = await interview(files, { "Which port": ["", "8000"] }, { domain: undefined });
    expect(open).toEqual(["8000/tcp"]);
  });

  test("is the default beside its worker and a dashboard", async () => {
    const others = 'worker: { build: ., command: work }, files: { image: minio, ports: ["9001:9001"] },';
    const { urls } = await interview({
      "compose.yaml": built("", others),
      Dockerfile: "FROM node\nEXPOSE 3000",
    });
    expect(urls).toEqual({ "example.com": "web" });
  });

  test.each([
    `app: { build: ., expose: [8000], depends_on: [vectors] }, ${STORE}`,
    `app: { build: ., environment: ["URL=http://vectors:6333"] }, ${LOCAL_STORE}`,
    'app: { build: . }, search: { image: meilisearch, ports: ["7700:7700"] }',
    `app: { build: . }, ${STORE}`,
    'app: { build: ., expose: [8000], depends_on: [vectors] }, vectors: { build: ., ports: ["6333:6333"] }',
  ])("is not the database with --yes in %s", services =>
    expect(interview(compose(services), {}, { yes: true })).rejects.toThrow("set --service"),
  );

  test.each(["image: nginx", "build: ."])("is the only published service, with {%s}", async keys => {
    const files = compose(`other: { build: ., expose: [8000] }, main: { ${keys}, ports: ["8080:80"] }`);
    expect((await interview(files, {}, { yes: true })).urls).toEqual({ "example.com": "main" });
  });
});

describe("the site's address", () => {
  test.each([
    ["https://${SITE:-localhost}/", "https://example.com/"],
    ["${SITE:-other}:443", "other:443"],
  ])("does not reach %s through a shared variable", async (link, expected) => {
    const { containers } = await interview({
      "compose.yaml": built(`environment: { ADDRESS: "\${SITE:-http://localhost}", LINK: "${link}" }`),
    });
    expect(containers.web?.environment).toEqual({ ADDRESS: "http://localhost", LINK: expected });
  });

  test.each([{}, { SERVER_NAME: "localhost, web:80" }])("is not prompted for with %j", async environment => {
    const { containers } = await interview({
      "compose.yaml": built(`environment: ${JSON.stringify(environment)}`),
    });
    expect([promptFor("Which variables"), containers.web?.environment]).toEqual([undefined, environment]);
  });
});

test("a volume gets no second writer", async () => {
  await interview({
    "compose.yaml": `${built("volumes: [files:/app/storage]", "db: { image: postgres },")}volumes: { files: }`,
  });
  expect(plainText()).not.toContain("start-first");
});

test.each([[["compose.mariadb.yaml", "compose.dev.yaml"]], [["compose.dev.yaml"]]])(
  "none of %j is the default",
  async names => {
    const files = Object.fromEntries(names.map(name => [name, built()]));
    const { used } = await interview(files, { "Files to deploy": ["", ...names.slice(0, 1)] });
    expect(used).toEqual(names.slice(0, 1));
  },
);

test.each([
  ["env_file: .env", "", true],
  ["env_file: .env, volumes: [.:/app]", "", true],
  ['environment: ["SIZE=${SIZE:?}"]', "", true],
  ["env_file: .env", ".env", false],
])(
  "with {%s} and the .dockerignore %j, a sample is mounted like the real file",
  async (keys, ignored, isMounted) => {
    for (const file of [".env", ".env.example"]) {
      startOver();
      const { containers } = await interview({
        "compose.yaml": built(keys),
        ".dockerignore": ignored,
        [file]: "SIZE=20\nDEBUG=true\n",
      });
      expect(containers.web?.files).toEqual(isMounted ? { "/app/.env": "SIZE=20\nDEBUG=false\n" } : {});
    }
  },
);

describe("advice", () => {
  test.each([
    ["queue", false],
    ["queue.example.net", true],
  ])("a built-in login at %s gets a warning: %s", async (host, warns) => {
    const keys = `environment: ["BROKER_URL=amqp://guest:guest@${host}:5672", DB_NAME=shop_example]`;
    await interview({ "compose.yaml": built(keys, "queue: { image: rabbitmq },") });
    expect(printed.includes("warning")).toBe(warns);
  });

  test.each(["./src:/code", "./src/main.py:/main.py"])("the code in %s belongs in the image", async mount => {
    await interview({
      "compose.yaml": built(`volumes: [${mount}]`),
      Dockerfile: "FROM python",
      "src/main.py": "1",
    });
    expect(printed).toContain("Copy the code into the image");
    expect(printed).not.toContain("named volume");
  });

  test("a service that leaves the host's network must stop calling localhost", () =>
    expect(interview({ "compose.yaml": built("network_mode: host") })).rejects.toThrow(
      "name in place of localhost",
    ));

  test.each([
    ["hosted-production", "hosted-production", 8080],
    ["", "development", 3000],
  ])("the answer %j builds the stage %s, with port %i", async (answer, target, port) => {
    const { builds } = await interview(
      {
        "compose.yaml": built().replace("build: .", "build: { target: development }"),
        Dockerfile:
          'FROM ruby AS development\nCMD bin/dev\nFROM ruby AS hosted-production\nENV PORT=8080\nCOPY . .\nENTRYPOINT ["/start.sh"]\nCMD ["puma"]',
        "start.sh": '[ "$1" = bin/dev ] && echo development\nexec "$@"',
      },
      { "Which stage": [answer] },
    );
    expect(builds.web?.target).toBe(target);
    expect(printed).toContain(`Service  web:${port}`);
    expect(printed).not.toContain("NO PRODUCTION MODE");
    expect(printed.includes("look like production stages: hosted-production")).toBe(!answer);
  });

  test.each(['{ KEY: "${AUTH_SECRET}" }', "[AUTH_SECRET]"])(
    "the build arguments %s are refused before any question",
    async args => {
      const text = built('environment: ["A=${A:?}", "AUTH_SECRET=${AUTH_SECRET}"]');
      await expect(
        interview({ "compose.yaml": text.replace("build: .", `build: { args: ${args} }`) }),
      ).rejects.toThrow(/AUTH_SECRET seems to be a secret.*Remove this argument/);
      expect(prompts).toEqual([]);
    },
  );
});

describe.each(["APP_KEY", "SECRET_KEY"])("this machine's %s", name => {
  const KEY = "base64:Lp3xN6cV1hJ5sD0fQ7w=";
  const NOTICE = `production gets the same ${name}`;
  const filesWith = (file: string): Contents => ({
    "compose.yaml": built(`env_file: ${file}`, `worker: { build: ., env_file: ${file} },`),
    [file]: `${name}=${KEY}\n`,
  });

  test.each([{}, { yes: true, applyChanges: true }])("is named once, and stays with %j", async flags => {
    const { containers } = await interview(filesWith(".env"), {}, flags);
    expect(containers.web?.environment[name]).toBe(KEY);
    expect(printed.split(NOTICE)).toHaveLength(2);
    expect(plainText()).not.toContain(KEY);
  });

  test("is replaced everywhere on request", async () => {
    const { web, worker } = (await interview(filesWith(".env"), { "Generate a new": ["yes"] })).containers;
    const key = web?.environment[name];
    expect(key).toMatch(name === "APP_KEY" ? /^[\da-f]{32}$/ : /^[\da-f]{64}$/);
    expect([worker?.environment[name], web?.files["/app/.env"]]).toEqual([key, `${name}=${key}\n`]);
    expect(plainText()).not.toContain(key);
    expect(programs.read("secrets")).not.toContain(KEY);
  });

  test.each([KEY, "Zq8vT1xKp0wLm4N"])("is compared with the key in .env.prod, if it is %s", async local => {
    await interview({ ...filesWith(".env.prod"), ".env": `${name}=${local}` });
    expect(printed.includes(NOTICE)).toBe(local === KEY);
  });
});
