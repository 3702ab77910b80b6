import type { Contents } from "../../../../unit/helpers/compose/folder";
import { built, commit, interview, printed, programs, readBack } from "../../../helpers/init";

const MOUNTED = { "compose.yaml": built("volumes: [.:/app]") };
const withVolume = (mounts: string, keys = "") => ({
  "compose.yaml": `${built(`volumes: [${mounts}], ${keys}`)}volumes: { files: }`,
});

describe("data", () => {
  const DJANGO = {
    "site/settings.py":
      'DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3"}}',
  };
  const IN_FOLDER = {
    ...MOUNTED,
    "app.py": 'import sqlite3; sqlite3.connect("data/app.db")',
    ".gitignore": "data/\n",
  };

  test.each<[string, Contents, RegExp]>([
    ["among the code", { ...DJANGO, "db.sqlite3": "rows" }, /\(db.sqlite3\)/],
    [
      "beside a schema",
      {
        ".env": 'DATABASE_URL="file:./dev.db"',
        "prisma/dev.db": "rows",
        "prisma/schema.prisma": "// schema",
      },
      /\(DATABASE_URL\)/,
    ],
    [
      "that only .env names",
      {
        ".env": "DB_CONNECTION=sqlite",
        "database/.gitignore": "*.sqlite*",
        "database/migrations/a.php": "<?php",
      },
      /\(DB_CONNECTION\)/,
    ],
    ["that only the settings name", DJANGO, /settings.py/],
  ])("a database %s gets the warning that DATA IS LOST", async (_name, files, cause) => {
    await interview({ ...MOUNTED, ...files });
    expect(/warning: .*DATA IS LOST.*/.exec(printed)?.[0]).toMatch(cause);
  });

  test.each([
    ["", false],
    ["none", true],
  ])(
    "after the answer %j for a database outside the volume, a warning remains: %s",
    async (answer, warns) => {
      const { containers } = await interview(
        withVolume("files:/data", "environment: [DB=/database/app.db]"),
        { "Which folders": [answer] },
      );
      expect(printed).toMatch(/SQLite \(DB\).*\nWhich folders/);
      expect(/warning: .*DATA IS LOST/.test(printed)).toBe(warns);
      expect(containers.web?.mounts).toHaveLength(warns ? 1 : 2);
    },
  );

  const RAILS = {
    "compose.yaml": built(),
    Dockerfile: `ARG RUBY_VERSION=3.4
FROM ruby:$RUBY_VERSION-slim AS base
WORKDIR /rails
ENV BUNDLE_PATH="/usr/local/bundle"
FROM base AS build
COPY . .
FROM base
COPY --from=build "\${BUNDLE_PATH}" "\${BUNDLE_PATH}"
COPY --chown=rails:rails --from=build /rails /rails`,
    ".dockerignore": "/storage/*\n!/storage/.keep\n",
    "storage/.keep": "",
    "tmp/storage/.keep": "",
  };
  const PARTLY_COPIED = {
    Dockerfile: "FROM node\nWORKDIR /app\nCOPY src ./src\nCOPY app.js .\nEXPOSE 3000",
    "src/db.js": 'import sqlite3 from "sqlite3";',
    ".gitignore": ".data\n",
  };

  test.each<[string, Contents, string[]]>([
    ["Rails's storage", RAILS, ["storage:/rails/storage"]],
    ["an ignored folder beside partly copied code", PARTLY_COPIED, ["data:/app/.data"]],
    [
      "another service's folder",
      {
        "compose.yaml": built("", "db: { image: postgres, volumes: [./data:/var/lib/postgresql/data] },"),
        ".gitignore": "data",
      },
      [],
    ],
  ])("without a source mount, Enter settles %s", async (_name, files, mounts) => {
    commit(files);
    expect((await interview(files)).containers.web?.mounts).toEqual(mounts);
    expect(printed).not.toContain("has no volume");
  });

  test("a database that may be in a volume gets no warning", async () => {
    await interview({ ...DJANGO, ...withVolume("files:/app/media") });
    expect(printed).not.toContain("DATA IS LOST");
  });

  test("a database with an unknown path is named before Enter adds a volume for another folder", async () => {
    await interview({ ...MOUNTED, ".env": "DB_CONNECTION=sqlite", "storage/app/.keep": "" });
    expect(printed).toMatch(/\(DB_CONNECTION\), whose DATA IS LOST.*\nWhich folders.*\[\/app\/storage]/);
  });

  test("a database in a volume gets no warning", async () => {
    await interview(withVolume("files:/data", "environment: [DB=/data/app.db]"));
    expect(printed).not.toContain("DATA IS LOST");
  });

  test.each<[Contents, string]>([
    [{ "data/app.db": "rows" }, "data/*\n"],
    [{}, ""],
  ])("an ignored data folder with %j gets a volume that starts empty", async (local, ignored) => {
    commit(IN_FOLDER);
    expect((await interview(local)).containers.web?.mounts).toEqual(["data:/app/data"]);
    expect(programs.read(".dockerignore")).toBe(`.dockerignore\n.git\n${ignored}compose.yaml\ndeploy\n`);
  });

  describe.each([{}, { yes: true }])("with %j", flags => {
    test.each([true, false])("no volume freezes shipped files (in Git: %s)", async isCommitted => {
      const files = { ...MOUNTED, "data/prices.json": '{"book": 10}' };
      if (isCommitted) commit(files);
      expect((await interview(files, {}, flags)).containers.web?.mounts).toEqual([]);
      expect(printed).toContain("has no volume at /app/data");
    });

    test.each(["files:/srv/uploads/vendor", "files:/app/uploads/vendor"])("%s stays", async mount => {
      expect((await interview(withVolume(`.:/app, ${mount}`), {}, flags)).containers.web?.mounts).toEqual([
        mount,
      ]);
    });
  });

  test.each([
    ["", ["files:/usr/local/bundle/gems"]],
    ["remove", []],
  ])("for a volume that may freeze dependencies, the answer %j leaves %j", async (answer, mounts) => {
    const files = { ...withVolume(".:/app, files:/usr/local/bundle/gems"), "data/rates.csv": "country,tax" };
    expect((await interview(files, { "The volume files": [answer] })).containers.web?.mounts).toEqual(mounts);
  });

  test("a dollar sign in a folder's name is not a variable", async () => {
    const { containers } = await interview(MOUNTED, {}, { yes: true, volumes: "/app/$files" });
    expect(containers.web?.mounts).toEqual([expect.stringMatching(/:\/app\/\$files$/)]);
  });
});

describe("after `init`", () => {
  const ENV = "DEBUG=true\nSECRET_KEY=changeme\nSITE_TITLE=old\n";
  const KEYS = "env_file: .env, volumes: [.:/app]";
  beforeEach(() => interview({ "compose.yaml": built(KEYS), ".env": ENV }));

  test.each<[string, string, object]>([
    [
      "folder",
      built("volumes: [.:/app, ./uploads:/srv/uploads]"),
      { web: { mounts: ["uploads:/srv/uploads"] } },
    ],
    [
      "folder among the code",
      built("volumes: [.:/app, ./uploads:/app/uploads]"),
      { web: { mounts: ["uploads:/app/uploads"] } },
    ],
    [
      "volume, shared or not,",
      `${built("volumes: [.:/app, files:/files, shared:/app/uploads]", "edge: { image: nginx, volumes: [shared:/html:ro] },")}volumes: { files: , shared: }`,
      { web: { mounts: ["files:/files", "shared:/app/uploads"] }, edge: { mounts: ["shared:/html:ro"] } },
    ],
    ["port", built(KEYS).replace('3000"', '3000", "2222:22"'), { web: { ports: ["2222:22/tcp"] } }],
    [
      "value",
      built(`${KEYS}, environment: [SITE_TITLE=new, LITERAL=arrives]`),
      { web: { environment: { SITE_TITLE: "new", LITERAL: "arrives" } } },
    ],
  ])("a new %s is deployed", (_name, compose, expected) => {
    programs.write("compose.yaml", compose);
    expect(readBack().containers).toMatchObject(expected);
  });

  test("a new service gets production's values of the env file", () => {
    programs.write("compose.yaml", built(KEYS, "worker: { build: ., env_file: .env },"));
    const { web, worker } = readBack().containers;
    expect(worker?.environment).toEqual({ ...web?.environment, DEBUG: "false" });
  });

  test("the preview names each new line of the env file, without its value", () => {
    expect(readBack().warnings).toEqual([]);
    programs.write("compose.yaml", built(`${KEYS}, environment: ["REQUIRE_LOGIN=\${REQUIRE_LOGIN:-false}"]`));
    programs.write(".env", `${ENV}REQUIRE_LOGIN=true\nMAIL_API_KEY=added-later\n`);

    const warnings = readBack().warnings.join("\n");
    expect(warnings).toContain("REQUIRE_LOGIN");
    expect(warnings).toContain("MAIL_API_KEY");
    expect(warnings).not.toContain("added-later");
    expect(printed).toContain("edits to your local env files do not reach");
  });
});

test("two folders with one name get a volume each", async () => {
  await interview({ "compose.yaml": built("volumes: [.:/app]") }, {}, { volumes: "/app/data,/data" });
  expect(printed).toMatch(/shop_data at \/app\/data[^]*shop_data-files at \/data/);
});
