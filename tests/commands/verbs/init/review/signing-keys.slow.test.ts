/** Enter never keeps a signing key that others know. */
import type { Contents } from "../../../../unit/helpers/compose/folder";
import { APP, built, commit, interview, prompts } from "../../../helpers/init";

const KEY = "5b1f0c7e9a2d4486b3e1c05f7d9a6e2241c8b7f3";
const GENERATED = expect.stringMatching(/^([\da-f]{32}){1,2}$/) as string;

test.each<[string, string, Contents]>([
  [
    "a default",
    "SECRET_KEY_BASE",
    { "compose.yaml": built(`environment: ["SECRET_KEY_BASE=\${SECRET_KEY_BASE:-${KEY}}"]`) },
  ],
  ["a file for production", "SECRET_KEY", { "compose.prod.yaml": built(`environment: [SECRET_KEY=${KEY}]`) }],
  ["an env file", "APP_KEY", { "compose.yaml": built("env_file: .env.prod"), ".env.prod": `APP_KEY=${KEY}` }],
  ["a sample", "APP_KEY", { "compose.yaml": built("env_file: .env"), ".env.example": `APP_KEY=${KEY}` }],
  [
    "the Dockerfile",
    "JWT_SECRET",
    { "compose.yaml": built(), Dockerfile: `${APP.Dockerfile}\nENV JWT_SECRET=${KEY}` },
  ],
])("a key that is committed in %s is replaced", async (_place, name, files) => {
  commit(files);
  expect((await interview(files)).containers.web?.environment[name]).toEqual(GENERATED);
});

test("a build argument keeps the old key", async () => {
  const setting = `["SECRET_KEY=\${SECRET_KEY:-${KEY}}"]`;
  const compose = built(`environment: ${setting}`).replace("build: .", `build: { args: ${setting} }`);
  const { containers, builds } = await interview({ "compose.yaml": compose });
  expect([containers.web?.environment.SECRET_KEY, builds.web?.args]).toEqual([
    GENERATED,
    { SECRET_KEY: KEY },
  ]);
});

test("a service that checks the same tokens gets the same new key, and a database keeps its password", async () => {
  const others = `rest: { image: postgrest, environment: [PGRST_JWT_SECRET=${KEY}] }, db: { image: postgres, environment: [POSTGRES_PASSWORD=${KEY}] },`;
  const { web, rest, db } = (
    await interview({ "compose.yaml": built(`environment: [JWT_SECRET=${KEY}]`, others) })
  ).containers;
  expect(web?.environment.JWT_SECRET).toEqual(GENERATED);
  expect([rest?.environment.PGRST_JWT_SECRET, db?.environment.POSTGRES_PASSWORD]).toEqual([
    web?.environment.JWT_SECRET,
    KEY,
  ]);
});

test("a key stays if the user leaves its change out, and is not asked about again", async () => {
  const { containers } = await interview(
    { "compose.yaml": built(`environment: [SECRET_KEY=${KEY}]`) },
    { Apply: ["1"] },
  );
  expect(containers.web?.environment.SECRET_KEY).toBe(KEY);
  expect(prompts.join()).not.toContain("Generate");
});

describe("a key that is also another service's password", () => {
  const FILES = {
    "compose.yaml": built(
      `environment: [SECRET_KEY=${KEY}]`,
      `minio: { image: minio, environment: [MINIO_ROOT_PASSWORD=${KEY}] },`,
    ),
  };

  test.each([
    ["yes", GENERATED],
    ["no", KEY],
  ])("needs an answer, such as %s", async (answer, key) => {
    const { web, minio } = (await interview(FILES, { "Generate a new": ["", answer] })).containers;
    expect([web?.environment.SECRET_KEY, minio?.environment.MINIO_ROOT_PASSWORD]).toEqual([key, KEY]);
  });

  test("stops --yes, until the key is private", async () => {
    await expect(interview(FILES, {}, { yes: true })).rejects.toThrow(
      "MINIO_ROOT_PASSWORD of minio has the same value",
    );

    const files = {
      "compose.yaml": FILES["compose.yaml"].replaceAll(KEY, "$KEY"),
      ".env": `KEY=${KEY}`,
      ".dockerignore": ".env",
    };
    expect((await interview(files, {}, { yes: true })).containers.web?.environment.SECRET_KEY).toBe(KEY);
  });
});
