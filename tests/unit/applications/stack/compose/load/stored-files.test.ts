import type { Sources } from "../../../../../../components/applications/stack/compose/compose";
import { lenientEntries } from "../../../../../../components/applications/stack/compose/load/env-lines";
import { type Contents, read, web } from "../../../../helpers/compose/folder";

const COPY = "\ufeffPASSWORD=stored-password-1234\r\nURL=db://me:${PASSWORD}@db\r\n";
const SECRET = "secrets: { env: { file: .env } }\n";
const mounting = (keys = "") => web(`secrets: [{ source: env, target: /app/.env }], ${keys}`) + SECRET;
const outranked = (names: string): unknown => expect.stringContaining(`the lines of ${names} have no effect`);

const withCopy = (compose: string, more: Partial<Sources> = {}, local: Contents = {}) =>
  read(
    { "compose.yaml": compose, ...local },
    { storedFiles: { ".env": COPY }, settingPrefix: "stacks.shop.", ...more },
  );

describe.each<Contents>([{}, { ".env": "PASSWORD=laptop\n" }])("with the local files %j", local => {
  test.each([
    [web("env_file: .env"), []],
    [web("env_file: [{ path: .env, required: false }]"), []],
    [web("env_file: [{ path: .env, format: raw }]"), []],
    [web("environment: [PASSWORD]"), [".env"]],
    [web("environment: [PASSWORD]"), undefined],
    ["include: [other.yaml]\n", []],
  ])("%j with the envFiles %j reads the copy", (compose, envFiles) => {
    const stack = withCopy(compose, { envFiles }, { ...local, "other.yaml": web("environment: [PASSWORD]") });
    expect([...stack.errors, ...stack.warnings]).toEqual([]);
    expect(stack.file.services.web?.environment).toMatchObject({ PASSWORD: "stored-password-1234" });
    expect(stack.hidden).toContain("stored-password-1234");
  });

  test.each([mounting(), web('volumes: ["./.env:/app/.env:ro"]'), web('volumes: [".:/app:ro"]')])(
    "%j mounts the exact copy as a secret",
    compose => {
      const { errors, contents, hidden } = withCopy(compose, { envFiles: [] }, local);
      expect(errors).toEqual([]);
      expect(Object.values(contents.secrets)).toEqual([Buffer.from(COPY).toString("base64")]);
      expect(hidden).toContain("stored-password-1234");
    },
  );

  test("a build secret gets the copy", () => {
    const { builds } = withCopy(web("build: { secrets: [env] }") + SECRET, { builds: true }, local);
    expect(builds.web?.secrets).toEqual({ env: { value: COPY } });
  });

  test("a config is refused", () => {
    expect(withCopy(mounting().replaceAll("secrets", "configs"), {}, local).errors).toEqual([
      expect.stringContaining("from `configs` to `secrets`"),
    ]);
  });
});

test("a copy is secret whatever its name and text", () => {
  const { contents } = withCopy(web('volumes: ["./a.txt:/a:ro"]'), { storedFiles: { "a.txt": "a" } });
  expect([contents.configs, contents.secrets].map(Object.values)).toEqual([[], [btoa("a")]]);
});

test("a variable replaces a line, and references follow", () => {
  const { file, warnings } = withCopy(web("env_file: .env"), { variables: { PASSWORD: "a$b", OTHER: "1" } });
  expect(file.services.web?.environment).toEqual({ PASSWORD: "a$b", URL: "db://me:a$b@db" });
  expect(warnings).toEqual([outranked("PASSWORD")]);
});

test("a replaced value in another line gives a warning, until that line is replaced too", () => {
  const storedFiles = { ".env": COPY.replace("${PASSWORD}", "stored-password-1234") };
  const warnings = (variables: Sources["variables"]) =>
    withCopy(web("env_file: .env"), { storedFiles, variables }).warnings;
  expect(warnings({ PASSWORD: "new" })).toEqual([
    expect.stringContaining("env set URL`"),
    outranked("PASSWORD"),
  ]);
  expect(warnings({ PASSWORD: "new", URL: "new" })).toEqual([outranked("PASSWORD, URL")]);
});

test("a variable that a mounted copy contradicts gives a warning, until the service gets it", () => {
  const warnings = (keys: string) => withCopy(mounting(keys), { variables: { PASSWORD: "new" } }).warnings;
  expect(warnings("")).toEqual([expect.stringContaining("env set PASSWORD --service web`")]);
  expect(warnings('environment: { PASSWORD: "${PASSWORD}" }')).toEqual([outranked("PASSWORD")]);
});

test("an unused copy gives a warning, and an error names the copy", () => {
  expect(withCopy(web(""), { envFiles: [] }).warnings).toEqual([expect.stringContaining("nothing reads")]);
  expect(withCopy(web(""), { storedFiles: { ".env": "a b" } }).errors).toEqual([
    expect.stringMatching(/^storedFiles\[.*: line 1/),
  ]);
});

test.each([mounting(), web("env_file: .env")])("%j names local edits without their values", compose => {
  const local = { ".env": 'FROM="laptop" <a@b>\nexport PASSWORD = laptop\n' };
  const { warnings, notes } = withCopy(compose, {}, local);
  expect(warnings).toEqual([expect.stringContaining("lacks FROM.")]);
  expect(notes).toEqual([]);
  expect([warnings, notes].join()).not.toMatch(/laptop|1234/);

  const listed = withCopy(`${compose}x-local-variables: [FROM, PASSWORD]`, {}, local);
  expect([...listed.warnings, ...listed.notes]).toEqual([]);
  const override = { "compose.swarm.yaml": web('environment: { FROM: "${FROM}" }') };
  expect(withCopy(compose, { variables: { FROM: "a" } }, { ...local, ...override }).warnings).toEqual([]);
});

test.each(['"a\nb=c"', "'a\nb=c' # d", "`a\nb=c`", "-----BEGIN KEY-----\nabc=\n-----END KEY-----"])(
  "no part of the value %j counts as a name",
  value => expect([...lenientEntries(`A=${value}\n# C=1\nB=`).keys()]).toEqual(["A", "B"]),
);

test("an env file that is stored as JSON cannot be mounted, and the error says how to store it again", () => {
  const storedFiles = { ".env": JSON.stringify({ PASSWORD: "PASSWORD=stored-password-1234" }) };
  expect(withCopy(mounting("env_file: .env"), { storedFiles }).errors).toEqual([
    expect.stringMatching(/is stored as JSON, but a service mounts .* `pulumi config set --secret --raw/),
  ]);
});
