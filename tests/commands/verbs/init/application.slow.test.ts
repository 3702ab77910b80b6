import { existsSync, rmSync } from "node:fs";

import type { Flags } from "../../../../commands/verbs/init/questions";
import type { Contents } from "../../../unit/helpers/compose/folder";
import {
  APP,
  built,
  commit,
  interview,
  plainText,
  printed,
  programs,
  readBack,
  type Typed,
} from "../../helpers/init";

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
    [built(), { yes: true }, ["compose.prod.yaml"], /Files to deploy.*: compose.prod.yaml/],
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

  test("Enter does not leave out an override file that has the application's ports", async () => {
    const files = {
      "compose.yaml": 'services: { web: { build: . }, cache: { image: redis, ports: ["6379:6379"] } }',
      "compose.override.yaml": 'services: { web: { ports: ["8080:3000"] } }',
    };
    expect((await interview(files, { "Files to deploy": ["", "2"] })).used).toEqual(Object.keys(files));
    expect(printed).toContain("which `docker compose` would use");
  });

  test("--env-file replaces .env, --profile adds a service, and a missing variable is prompted for", async () => {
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
    await interview(DEVELOPMENT);
    rmSync(".env");
    const { services, builds, warnings } = readBack();
    expect([Object.keys(services), builds.web?.target, services.web?.command, warnings]).toEqual([
      ["web"],
      "prod",
      undefined,
      [],
    ]);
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
    expect(plainText()).not.toMatch(/Zq8|[\da-f]{64}/);
  });

  test("a change can be left out, but a volume may not shadow the code", async () => {
    const { services } = await interview(DEVELOPMENT, {
      Apply: ["99", "no", "1"],
      "Which folders": ["/srv", "db.sqlite3", "./media/"],
    });
    expect(services).toMatchObject({ mail: {}, web: { volumes: [{}, { target: "/srv/media" }] } });
  });

  test("--no-apply-changes only warns", async () => {
    const files = {
      ...DEVELOPMENT,
      "compose.yaml": DEVELOPMENT["compose.yaml"].replace('".:/app", ', ""),
      ".dockerignore": ".env",
    };
    const { services, builds } = await interview(files, {}, { yes: true, applyChanges: false });
    expect([Object.keys(services), builds.web?.target]).toEqual([["mail", "web"], "dev"]);
    expect(printed).toMatch(
      /warning: web: DEBUG is true[^]*Service {2}web:5173[^]*Values {3}from this machine at each release: .env/,
    );
  });

  test("a .env that the Dockerfile names stays in the build context, with a warning", async () => {
    await interview({ "compose.yaml": built(), Dockerfile: "FROM node\nCOPY .env /app/", ".env": "A=1" });
    expect(programs.read(".dockerignore")).not.toContain(".env");
    expect(printed).toContain("the build needs .env, which is not committed");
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
    [
      { "compose.yaml": built("volumes: [.:/app]"), "db.sqlite3": "1" },
      /SQLite \(db.sqlite3\), whose DATA IS LOST/,
    ],
    [
      { "compose.yaml": built("volumes: [./data:/data]"), "data/a.db": "1" },
      /`pulumi up` refuses this mount/,
    ],
    [
      { "compose.yaml": built('restart: "no"') },
      /may stay down after a crash or a reboot.\n +Set `restart: unless-stopped`/,
    ],
    [{ "compose.yaml": built("environment: [APP_ENV=local]") }, /NO PRODUCTION MODE.* in APP_ENV/],
  ])("%j gets the warning %s", async (files, warning) => {
    await interview(files);
    expect(printed).toMatch(warning);
  });

  test.each([
    ["CACHE_STORE=database, MAIL_MAILER=log", undefined],
    ["CACHE_DRIVER=file, MAIL_MAILER=smtp", "MAIL_HOST"],
    ["CACHE_STORE=file, SESSION_DRIVER=memcached, MAIL_MAILER=ses", "MEMCACHED_HOST"],
    ["TZ=UTC", "MEMCACHED_HOST, MAIL_HOST"],
  ])("with %s, the local addresses that need a warning are %s", async (drivers, names) => {
    await interview({
      "compose.yaml": built(`environment: [MEMCACHED_HOST=127.0.0.1, MAIL_HOST=127.0.0.1, ${drivers}]`),
    });
    expect(/local addresses in (.*)\./.exec(printed)?.[1]).toBe(names);
  });

  test.each([
    [".env", "db://me:${PASSWORD}@db", false],
    [".env.example", "db://me:${PASSWORD}@db", false],
    [".env", "db://db", true],
  ])("a migration beside %s with the URL %s needs a warning: %s", async (file, url, isWarned) => {
    const services = {
      web: { build: ".", env_file: ".env", ports: ["3000:3000"] },
      migrate: { build: ".", command: "migrate", environment: { DATABASE_URL: url } },
    };
    await interview({
      "compose.yaml": JSON.stringify({ services }),
      ".dockerignore": ".env*",
      [file]: "PASSWORD=Kq7vXw2mTz9Lp4Rd\nTITLE=Shop\nCURRENCY=EUR\n",
    });
    expect(/migrate:? does not get the settings/.test(printed)).toBe(isWarned);
  });

  test.each<[Contents, RegExp]>([
    [
      { "compose.yaml": built("env_file: .env"), ".env.example": "A=1", ".env.sample": "A=2" },
      /Copy .env.example or .env.sample to .env/,
    ],
    [
      { "compose.yaml": built("volumes: [.:/app:ro]"), Dockerfile: "FROM node" },
      /Dockerfile copies that folder to \/app/,
    ],
  ])("%j is refused with %s", (files, error) => expect(interview(files)).rejects.toThrow(error));

  test("a variable in a mount beside the source mount is prompted for, and refused with --yes", async () => {
    const files = { "compose.yaml": built('volumes: [.:/app, "${DATA}:/data"]') };
    await expect(interview(files, {}, { yes: true })).rejects.toThrow("DATA has no value");

    const { containers } = await interview(files, { "Production's value of DATA": ["/srv/data"] });
    expect(containers.web?.mounts).toEqual(["/srv/data:/data"]);
  });
});

describe("a Dockerfile that no compose file builds", () => {
  test.each<[string, Typed, Partial<Flags>, string[]]>([
    ["EXPOSE 4000", {}, {}, []],
    ["ENV PORT=4000", { "Which folders": ["uploads"] }, {}, ["uploads:/app/uploads"]],
    ["EXPOSE 3000 4000", { "The port": ["", "http", "4000"] }, {}, []],
    ['EXPOSE 4000\nVOLUME ["/data"]', {}, { yes: true, applyChanges: true }, ["data:/data"]],
    ["EXPOSE 4000\nVOLUME /data /.data", {}, {}, ["data-files:/.data", "data:/data"]],
    ["EXPOSE 4000\nVOLUME /data\nVOLUME /data/", {}, {}, ["data:/data"]],
  ])("with %j, %j and %j gets one", async (lines, typed, flags, mounts) => {
    const { used, containers } = await interview({ Dockerfile: `${APP.Dockerfile}\n${lines}` }, typed, flags);
    expect([used, containers.web?.mounts]).toEqual([["compose.yaml"], mounts]);
    expect(printed).toMatch(/Wrote compose.yaml and deploy[^]*Service {2}web:4000/);
  });

  test("becomes the site, beside the data stores of a compose file", async () => {
    const compose = 'services: { search: { image: meilisearch, ports: ["7700:7700"] } }';
    const { used, urls, containers } = await interview({ "compose.yaml": compose }, { "The port": ["3000"] });
    expect([used, urls, containers.search?.ports]).toEqual([
      ["compose.yaml", "compose.app.yaml"],
      { "example.com": "web" },
      [],
    ]);
  });

  test.each([
    ["data", "volumes: { data: }"],
    ["./data", ""],
  ])("does not get a data store's %s for its VOLUME", async (source, volumes) => {
    const { containers } = await interview({
      Dockerfile: `${APP.Dockerfile}\nEXPOSE 4000\nVOLUME /data`,
      "compose.yaml": `services: { cache: { image: redis, volumes: ["${source}:/data"] } }\n${volumes}`,
    });
    expect([containers.web?.mounts, containers.cache?.mounts]).toEqual([
      ["data-files:/data"],
      ["data:/data"],
    ]);
  });

  test("does not name its VOLUME like an uploaded folder, which that volume would replace", async () => {
    const { containers } = await interview({
      Dockerfile: `${APP.Dockerfile}\nEXPOSE 4000\nVOLUME /config`,
      "compose.yaml": 'services: { cache: { image: redis, volumes: ["./config:/etc/redis"] } }',
      "config/redis.conf": "maxmemory 1gb",
    });
    expect(containers.web?.mounts).toEqual(["config-files:/config"]);
  });

  test.each<[Typed, Partial<Flags>]>([
    [{ "No compose file": ["no"] }, {}],
    [{}, { yes: true, applyChanges: false }],
  ])("gets none with %j and %j", async (typed, flags) => {
    await expect(interview({}, typed, flags)).rejects.toThrow("Let `init` write one");
    expect(["compose.yaml", "deploy"].filter(existsSync)).toEqual([]);
  });
});

describe("builds", () => {
  test.each([
    ["FROM node\nCMD npm run dev", "it runs a development server (npm run dev)"],
    ["FROM ruby\nCMD tail -f /dev/null", "its command starts no application"],
    ["FROM node AS dev\nCMD node app.js", "it is built from the stage dev"],
    ["FROM ruby\nCMD bin/rails server", "Rails starts in development mode"],
    [APP.Dockerfile, undefined],
  ])("why %j has no production mode: %s", async (Dockerfile, reason) => {
    await interview({ "compose.yaml": built(), Dockerfile });
    expect(/Left for you[^]*NO PRODUCTION MODE in these files: (.*)/.exec(printed)?.[1]).toBe(reason);
  });

  test.each([
    ["site", "Dockerfile.prod", "site"],
    ["", "Dockerfile", undefined],
  ])("of several final stages, the answer %j builds %s", async (answer, file, target) => {
    const { builds } = await interview(
      {
        "compose.yaml": built(),
        "Dockerfile.prod": "FROM node AS base\nFROM base AS site\nFROM base AS worker",
      },
      { "Which stage of Dockerfile.prod builds web: site, worker or none": [answer] },
    );
    expect([builds.web?.dockerfile, builds.web?.target]).toEqual([{ path: file }, target]);
    expect(printed.includes("look like production stages: site, worker")).toBe(!target);
  });

  test("the proposal of another stage shows both commands", async () => {
    await interview({
      "compose.yaml": built().replace("build: .", "build: { target: dev }"),
      Dockerfile: "FROM java AS dev\nCMD run --profile mysql\nFROM java AS prod\nCMD java -jar app.jar",
    });
    expect(printed).toMatch(/from `run --profile mysql`\s+to +`java -jar app.jar`[^]*Apply these/);
  });

  test.each([
    ["COPY . .", true],
    ["COPY compose.yaml .", false],
    ["COPY compose*.yaml ./", false],
    ["COPY . .\nRUN cat compose.yaml", false],
  ])("with %j, the compose file is added to .dockerignore: %s", async (lines, isIgnored) => {
    await interview({ "compose.yaml": built(), Dockerfile: `FROM node\nWORKDIR /app\n${lines}` });
    expect(programs.read(".dockerignore").includes("compose.yaml")).toBe(isIgnored);
  });

  test("a worker does not inherit the health check of the site's production image", async () => {
    const { services } = await interview({
      "compose.yaml": built("", "worker: { build: ., command: work },"),
      "Dockerfile.prod": `${APP.Dockerfile}\nHEALTHCHECK CMD curl localhost`,
    });
    expect([services.web?.healthcheck, services.worker?.healthcheck]).toEqual([undefined, { disable: true }]);
  });

  test.each([
    ["COPY build.env .env", true],
    ["COPY build.env .env", false],
    ["COPY . .\nRUN cp build.env .env", true],
    ["COPY . .\nRUN cp build.env .env", false],
  ])("the file of %j stays in the build context (committed: %s)", async (lines, isCommitted) => {
    const files = {
      "compose.yaml": built(),
      Dockerfile: `FROM node\nWORKDIR /app\n${lines}`,
      "build.env": "DATABASE_URL=postgres://mock:mock@db\n",
    };
    if (isCommitted) commit(files);
    await interview(files, isCommitted ? {} : { "Your answers": ["skip"] });

    expect(programs.read(".dockerignore")).not.toContain("build.env");
    expect(printed).not.toContain("Add these lines");
    expect(printed.includes("copies build.env into the image")).toBe(!isCommitted);
  });
});
