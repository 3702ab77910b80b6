import { existsSync, rmSync } from "node:fs";

import type { Flags } from "../../../../../commands/verbs/init/questions";
import type { Contents } from "../../../../unit/helpers/compose/folder";
import {
  APP,
  built,
  commit,
  interview,
  plainText,
  printed,
  programs,
  readBack,
  secrets,
} from "../../../helpers/init";

const REAL = "Lp3xN6cV1hJ5sD0fQ";
const RANDOM = expect.stringMatching(/^[\da-f]{64}$/) as string;
const LISTED = { "compose.yaml": built("env_file: .env") };

describe("env files", () => {
  test("each value that Compose reads stays as it is", async () => {
    const bare = [
      "01234",
      "0755",
      "08",
      "42",
      "1.10",
      "1e3",
      "12345678901234567890",
      "true",
      "TRUE",
      "no",
      "null",
      "~",
      "2026-01-02",
      "",
      '{"a": [1, 2]}',
      "Zoë 東京",
    ];
    const values = [
      ["Hello there", "Hello there"],
      ["${V0}!", "Hello there!"],
      [`'a $b "c" # d'`, 'a $b "c" # d'],
      [`"it's \\"x\\" # y"`, `it's "x" # y`],
      ["a#b # comment", "a#b"],
      ["'$2y$10$abc/def'", "$2y$10$abc/def"],
      ["pa$$word", "pa$word"],
      ['"line one\nline two"', "line one\nline two"],
      ['"-----BEGIN-----\\nabc\\n"', "-----BEGIN-----\nabc\n"],
      ['"  x  "', "  x  "],
      ["{{.Name}}", "{{.Name}}"],
      ...bare.map(value => [value, value]),
    ];
    await interview({
      "compose.yaml": built(
        'env_file: .env, environment: { FROM_FILE: "${V0}", PRICE: "$$5 # each", RATIO: 1.50 }',
      ),
      ".env": ["dotted.name=x", "export EXPORTED=yes", ...values.map(([text], i) => `V${i}=${text}`)].join(
        "\n",
      ),
    });

    rmSync(".env");
    expect(readBack().containers.web?.environment).toEqual({
      ...Object.fromEntries(values.map(([, value], i) => [`V${i}`, value])),
      "dotted.name": "x",
      EXPORTED: "yes",
      FROM_FILE: "Hello there",
      PRICE: "$5 # each",
      RATIO: "1.50",
    });
  });

  test.each(
    [
      'A=Kq7$$Lm2\nB=Kq7$Lm2 # mail\nexport C=Kq7$Lm2\nD = Kq7$Lm2\nE="Kq7$Lm2" # api\nF=Kq7$Lm2\r\nG="-----END-----\\n"\nH="grüß {{.Node.ID}} "\n',
      `MAIL_FROM="Shop" <shop@example.com>\nAPI_TOKEN=${REAL}`,
      "\ufeffA=1\r\n\r\n",
      "A=1\r",
    ].flatMap(text => [
      [".", text],
      ["api", text],
    ]),
  )("%s/.env, which the application reads itself, is kept whole: %j", async (folder, text) => {
    await interview(
      {
        "compose.yaml": built().replace("build: .", `build: ${folder}`),
        [`${folder}/Dockerfile`]: APP.Dockerfile,
        [`${folder}/.env`]: text,
      },
      {},
      { compose: "compose.yaml" },
    );
    rmSync(`${folder}/.env`);
    const { web } = readBack().containers;
    expect([web?.environment, web?.files]).toEqual([{}, { "/app/.env": text }]);
  });

  test("files whose paths differ only in punctuation reach their own services", async () => {
    const { containers } = await interview({
      "compose.yaml": built("", "queue: { build: app-api },").replace("build: .", "build: app/api"),
      "app/api/Dockerfile": APP.Dockerfile,
      "app/api/.env": "ROLE=web\n",
      "app-api/Dockerfile": APP.Dockerfile,
      "app-api/.env": "ROLE=queue\n",
    });
    expect(containers.web?.files).toEqual({ "/app/.env": "ROLE=web\n" });
    expect(containers.queue?.files).toEqual({ "/app/.env": "ROLE=queue\n" });
  });

  const LAYERED = { ".env": "PAYMENTS=sandbox\n", ".env.production": "PAYMENTS=live\n" };
  const MOUNT = "volumes: [./.env.production:/app/.env.production:ro]";

  test.each([
    ["", ""],
    [MOUNT, ".env.production\n"],
  ])("with {%s}, .env does not outrank .env.production", async (keys, ignored) => {
    const { web } = (await interview({ ...LAYERED, "compose.yaml": built(keys), ".dockerignore": ignored }))
      .containers;
    expect([web?.environment, web?.files]).toEqual([
      {},
      { "/app/.env": LAYERED[".env"], "/app/.env.production": LAYERED[".env.production"] },
    ]);

    programs.write("compose.yaml", built(`env_file: .env.production, ${MOUNT}`));
    expect(readBack().containers.web?.environment).toEqual({ PAYMENTS: "live" });
  });

  test.each(["", "env_file: .env"])("with {%s}, .env does not outrank `environment`", async keys => {
    const environment = { PAYMENTS: "live", DEBUG: "off", NODE_ENV: "staging" };
    const files = {
      "compose.yaml": built(`environment: ${JSON.stringify(environment)}, ${keys}`),
      ".env": "PAYMENTS=sandbox\nDEBUG=true\nNODE_ENV=development\n",
    };
    commit(files);
    expect((await interview(files)).containers.web?.environment).toEqual(environment);
  });

  test("each uncommitted file is encrypted, whatever its values look like", async () => {
    const values = {
      RABBITMQ_ERLANG_COOKIE: "KQZLMXWRTPVBNHD",
      DB_PSW: "Sonnenblumenoel",
      VPN_PSK: "purple-otter-drinks-cold-tea",
      JWT_SIGNATURE: "k3j9x0q2m7.p8w1z5r4t6.b2n7c9v3",
      DJANGO_ADMIN_URL: "/qzkxwvplmrt/",
      DB_PW_ROOT: "qzkxwvplmrtyhn",
      TABLE_PREFIX: "wp_",
    };
    commit({ "common.env": "A=one", ".env.prod": "API_KEY=" });
    const { containers } = await interview({
      "compose.yaml": built("env_file: [common.env, .env, .env.prod]"),
      ".dockerignore": ".env*",
      ".env": Object.entries(values)
        .map(pair => pair.join("="))
        .join("\n"),
      ".env.prod": `API_KEY=${REAL}`,
    });

    expect(containers.web?.environment).toEqual({ ...values, A: "one", API_KEY: REAL });
    for (const value of [...Object.values(values), REAL]) expect(plainText()).not.toContain(value);
    // Pulumi would mask a short value in every message, so each secret is a whole line.
    expect(secrets()['stacks["shop"].storedFiles["../.env"].TABLE_PREFIX']).toBe("TABLE_PREFIX=wp_");
    expect(Object.keys(secrets()).join()).not.toContain("common.env");
  });

  test("production's values are in the stored lines, and no variable outranks them", async () => {
    const { config, containers, warnings } = await interview({
      "compose.yaml": built("env_file: .env", "db: { image: postgres, env_file: .env },"),
      ".dockerignore": ".env",
      ".env":
        "POSTGRES_PASSWORD=postgres\nDATABASE_URL=postgres://app:postgres@db\nSECRET_KEY=change-me\nDEBUG=true\nSITE_URL=http://localhost:8080",
    });
    expect(containers.web?.environment).toMatchObject({
      SECRET_KEY: RANDOM,
      DEBUG: "false",
      SITE_URL: "https://example.com",
    });
    expect([config["shop:stacks"].shop.variables, warnings]).toEqual([undefined, []]);
    expect(JSON.stringify(secrets())).not.toMatch(/variables|change-me|localhost|[=:]postgres["@]/);
  });

  test.each<[Contents, Partial<Flags>, string[], string]>([
    [{}, {}, [], "default"],
    [{ ".env": "OTHER=1" }, {}, [], "default"],
    [{ ".env": "A=1" }, {}, ["../.env"], "1"],
    [{ "other.env": "A=2" }, { envFile: ["other.env"] }, ["../other.env"], "2"],
  ])(
    "with %j and %j, `envFiles` is %j, and a colleague's .env has no effect",
    async (files, flags, envFiles, value) => {
      const { config } = await interview(
        { ...files, "compose.yaml": built('environment: ["A=${A:-default}"]') },
        {},
        flags,
      );
      expect(config["shop:stacks"].shop.envFiles).toEqual(envFiles);

      programs.write(".env", "A=colleague");
      expect(readBack().containers.web?.environment).toEqual({ A: value });
    },
  );

  test.each([
    ["env_file: .env", ".env.example"],
    ["env_file: .env.prod", ".env.prod.sample"],
    ['environment: ["TITLE=${TITLE}", SECRET_KEY, API_KEY]', ".env.example"],
  ])("the missing file of {%s} is made from %s in the same run", async (keys, sample) => {
    const { containers } = await interview(
      {
        "compose.yaml": built(keys),
        [sample]: `TITLE=Shop\nSECRET_KEY=${REAL}\nAPI_KEY=your-key\n`,
        ".env.dev.example": "TITLE=Test",
      },
      { "Variables to set": ["API_KEY"], "Production's value of API_KEY": ["Zq8$vT1 #x"] },
    );
    expect(containers.web?.environment).toEqual({ TITLE: "Shop", SECRET_KEY: RANDOM, API_KEY: "Zq8$vT1 #x" });
    expect([".env", ".env.prod"].filter(existsSync)).toEqual([]);
    expect(plainText()).not.toContain("Zq8");
  });

  test("with --no-apply-changes, a sample is only named", () =>
    expect(interview({ ...LISTED, ".env.example": "A=1" }, {}, { applyChanges: false })).rejects.toThrow(
      "Copy .env.example to .env",
    ));
});

describe("switches and keys", () => {
  test.each<[string, string, string]>([
    ["DEBUG", "True", "False"],
    ["WORDPRESS_DEBUG", "true", "0"],
    ["NODE_ENV", "dev", "production"],
    ["APP_ENV", "local", "local"],
    ["RAILS_ENV", "development", "development"],
    ["DISABLE_DEBUG", "true", "true"],
    ["PLAID_ENV", "development", "development"],
    ["SECRET_KEY", "changeme", RANDOM],
    ["SECRET_KEY", REAL, RANDOM],
  ])("%s=%s becomes %p", async (name, before, after) => {
    const { containers } = await interview({
      "compose.yaml": built(`environment: [${name}=${before}]`),
    });
    expect(containers.web?.environment).toEqual({ [name]: after });
  });

  test("each value that only the user can choose is named in a warning", async () => {
    await interview(
      {
        "compose.yaml": `services:
  web:
    build: { context: ., args: { VITE_API_URL: "http://127.0.0.1:8080/api" } }
    ports: ["8000:8000"]
    environment: [ENVIRONMENT=DEVELOPMENT, FRONTEND_URL=http://0.0.0.0:8000, APP_URL=http://shop.test, SMTP_PORT=587]
    volumes: [./shop.db:/app/shop.db]
  db: { image: postgres, volumes: [./db:/var/lib/postgresql/data] }`,
      },
      {},
      { yes: true },
    );

    const warnings = printed.match(/^warning: .*/gm)?.join("\n");
    for (const name of ["VITE_API_URL", "ENVIRONMENT", "APP_URL", "SMTP_PORT", "shop.db"])
      expect(warnings).toContain(name);
  });
});
