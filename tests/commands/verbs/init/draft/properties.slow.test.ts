/** `init` changes only what it shows. The oracle knows only the user's files and the printed list of changes. */
import { existsSync, rmSync } from "node:fs";

import * as fc from "fast-check";
import { stringify } from "yaml";

import { firstDraft } from "../../../../../commands/verbs/init/application";
import type { Change } from "../../../../../commands/verbs/init/draft/suggestion";
import { apply, verify } from "../../../../../commands/verbs/init/draft/verify";
import * as protection from "../../../../../commands/verbs/init/protection";
import { sampling } from "../../../../sampling";
import { read, save } from "../../../../unit/helpers/compose/folder";
import {
  APP,
  built,
  type Container,
  containersOf,
  interview,
  plainText,
  printed,
  programs,
  readBack,
  runInit,
  startOver,
} from "../../../helpers/init";

/** Marks the values that must not be written in clear. */
const PRIVATE = "qzkx";
const PASSWORD = "changeme";
const KEY = "insecure";
const DEPENDENCIES = "modules:/app/node_modules";

const awkward = fc
  .constantFrom(
    "%",
    "% two # comment",
    "%#b",
    `'% $b "c" # d'`,
    `"%'s \\"x\\""`,
    "%$$word",
    '"%\nDEBUG=true\n"',
    '"%\\n"',
    '"  %  "',
    "%東京",
    "%-${BASE}",
    "%-${A:-none}",
    "'%${BASE}'",
    "007",
    "no",
    "",
  )
  .map(text => text.replace("%", PRIVATE));

const SETTINGS = [
  "DEBUG=true",
  `SECRET_KEY=${KEY}`,
  `DB_PASSWORD=${PASSWORD}`,
  `DB_URL=postgres://app:${PASSWORD}@db/app`,
  "DERIVED_URL=postgres://app:${POSTGRES_PASSWORD}@db/app",
];

const envFile = (...first: string[]) =>
  fc
    .record({
      settings: fc.shuffledSubarray([...SETTINGS, "DEBUG=0", `SECRET_KEY=${PRIVATE}Lp3xN6cV1hJ5`]),
      values: fc.array(fc.tuple(fc.constantFrom("A", "export B", "API_TOKEN", "dotted.name"), awkward), {
        maxLength: 5,
      }),
      newline: fc.constantFrom("\n", "\r\n"),
    })
    .map(({ settings, values, newline }) =>
      [...first, ...settings, ...values.map(pair => pair.join("=")), ""].join(newline),
    );

const service = (volumes: string[], ports: string[]) =>
  fc.record({
    env_file: fc.shuffledSubarray([".env", "app.env"]),
    environment: fc.subarray([...SETTINGS, "A=$$5 # each", "B", "C=${A:-default} ${BASE}"]),
    volumes: fc.shuffledSubarray([
      ...volumes,
      "files:/srv/uploads/vendor",
      "./media:/srv/media",
      "/srv/$$a:/host:ro",
    ]),
    ports: fc.subarray(ports),
  });

const projects = fc
  .record({
    web: service([".:/app", DEPENDENCIES], ["8080:3000", "3000:3000/udp", "2222:22"]),
    worker: service([], ["4000:4000"]),
    db: fc.record({ env_file: fc.subarray([".env"]), ports: fc.subarray(["5432:5432"]) }),
    dotEnv: envFile(`BASE=${PRIVATE}`, `POSTGRES_PASSWORD=${PASSWORD}`),
    appEnv: envFile("TITLE=Shop"),
    ignored: fc.constantFrom("*.env", "app.env"),
  })
  .map(({ web, worker, db, dotEnv, appEnv, ignored }) => ({
    ...APP,
    "compose.yaml": stringify({
      services: {
        web: { build: ".", ...web },
        worker: { image: "worker", ...worker },
        db: { image: "postgres", environment: ["POSTGRES_PASSWORD"], ...db },
      },
      volumes: { files: {}, modules: {} },
    }),
    ".env": dotEnv,
    "app.env": appEnv,
    ".dockerignore": ignored,
  }));

/** Each number leaves out one more of the proposed changes. */
const answers = fc.record({
  Apply: fc.array(fc.integer({ min: 1, max: 7 }).map(String), { maxLength: 3 }),
  Port: fc.array(fc.constantFrom("open", "close"), { maxLength: 4 }),
});

/** Returns the changes to a service or file in the last list of proposals, and those announced after it. */
function listedFor(name: string): string {
  const rounds = printed.split(/(?<=^Apply these.*\n)/m);
  const last = rounds.findLastIndex(round => round.includes("\nDevelopment settings"));
  const [shown = ""] = rounds.slice(last).join("").split("\nWrote ");
  return [...shown.matchAll(/^ {1,2}(?:\d+\. )?([\w.]+(?:, \w+)*): (.*(?:\n {5}.*)?)/gm)]
    .filter(([, where = ""]) => where.split(", ").includes(name))
    .map(([, , change]) => change)
    .join("\n");
}

function expectedOf(
  { environment, mounts, ports }: Container,
  listed: string,
  password: string,
): Omit<Container, "files"> {
  const wordsOf = (pattern: RegExp): string[] =>
    listed
      .match(pattern)
      ?.join(" ")
      .match(/[\w/:]+/g) ?? [];
  const valueOf = (name: string, value: string) => {
    if (name === "DEBUG" && listed.includes("DEBUG is true")) return "false";
    if (name === "SECRET_KEY" && listed.includes("SECRET_KEY is a sample"))
      return expect.stringMatching(/^[\da-f]{64}$/) as string;
    return wordsOf(/and use it in .*/g).includes(name) ? value.replace(PASSWORD, password) : value;
  };
  const unmounted = wordsOf(/Remove the mount at [^.]*/g);
  const mounted = [...listed.matchAll(/Mount the volume (\S+) at (\S+)\./g)].map(
    ([, source, target]) => `${source}:${target}`,
  );
  const closed = wordsOf(/(Do not publish|in place of the port|publishes port) \S+/g);

  return {
    environment: Object.fromEntries(
      Object.entries(environment).map(([name, value]) => [name, valueOf(name, value)]),
    ),
    mounts: [...mounts.filter(mount => !unmounted.includes(mount.split(":")[1] ?? "")), ...mounted],
    ports: ports.filter(
      port => !closed.some(text => [text, `${text}/tcp`, `${text}:${text}/tcp`].includes(port)),
    ),
  };
}

/** A listed value of a `.env` that stays in the image is replaced through the environment. */
function withOverridden(before: Container, after: Container["environment"] = {}, listed: string): Container {
  const added = Object.entries(after).filter(([name]) => listed.split(/\W/).includes(name));
  const isInImage = !listedFor(".env").includes("Store an encrypted copy");
  return isInImage
    ? { ...before, environment: { ...Object.fromEntries(added), ...before.environment } }
    : before;
}

test(
  "values, mounts and ports change only as listed, and no uncommitted value is written in clear",
  () =>
    fc.assert(
      fc.property(projects, answers, async (files, typed) => {
        startOver();
        save(programs.dir, files);
        // A swarm cannot mount the project's folder, so a volume stands in for it.
        const deployable = files["compose.yaml"].replace(".:/app", "files:/app");
        const original = read({ ...files, "compose.yaml": deployable }, { variables: {}, builds: true });
        expect(original.errors).toEqual([]);

        await runInit(typed, { domain: "example.com", service: "web:3000", volumes: "none" });
        for (const file of [".env", "app.env"])
          if (listedFor(file).includes("Store an encrypted copy")) rmSync(file);
        const { containers } = readBack();
        const password = containers.db?.environment.POSTGRES_PASSWORD ?? "";

        expect(password !== PASSWORD).toBe(
          listedFor("db").includes("Generate a random password, and use it"),
        );
        for (const [name, before] of Object.entries(containersOf(original))) {
          const { environment, mounts, ports } = containers[name] ?? {};
          expect({ name, environment, mounts, ports }).toEqual({
            name,
            ...expectedOf(withOverridden(before, environment, listedFor(name)), listedFor(name), password),
          });
        }
        for (const value of [PRIVATE, KEY, PASSWORD, password]) expect(plainText()).not.toContain(value);
        expect(plainText()).not.toMatch(/[\da-f]{64}/);
      }),
      { ...sampling(8), endOnFailure: true },
    ),
  3_600_000,
);

describe("an unlisted change", () => {
  const WEB = ["services", "web"];
  const FILES = {
    ...APP,
    "compose.yaml": built('env_file: .env, environment: [B=1], volumes: ["${DATA:-/srv}:/data"]'),
    ".env": "A=1\n",
  };

  test.each<[string, () => Change]>([
    ["B", () => ({ kind: "set", keys: [...WEB, "environment", "B"], value: "2" })],
    ["NEW", () => ({ kind: "set", keys: [...WEB, "environment", "NEW"], value: "" })],
    ["A", () => ({ kind: "remove", keys: [...WEB, "env_file"] })],
    ["A", () => ({ kind: "store-file", file: programs.at(".env"), text: "A=2\n" })],
    ["the file .env", () => ({ kind: "exclude", file: programs.at(".env") })],
    ["the build argument A", () => ({ kind: "set", keys: [...WEB, "build", "args", "A"], value: "1" })],
    ["the mount at /data", () => ({ kind: "remove", keys: [...WEB, "volumes"] })],
    ["the mount at /data", () => ({ kind: "variable", name: "DATA", value: "/mnt", isSecret: false })],
    ["the port 8080:3000", () => ({ kind: "remove", keys: [...WEB, "ports"] })],
    ["the port 2222:22", () => ({ kind: "set", keys: [...WEB, "ports"], value: ["2222:22"] })],
    ["the presence", () => ({ kind: "set", keys: [...WEB, "profiles"], value: ["dev"] })],
  ])("of %s is refused", (label, change) => {
    save(programs.dir, FILES);
    const draft = firstDraft({ name: "shop", files: ["compose.yaml"], flags: { dir: "deploy" } });
    const finding = { where: "web", what: "has a setting", fix: "Change it", changes: [change()] };

    expect(() => verify(draft)).not.toThrow();
    expect(() => verify(draft.with(finding))).toThrow(`differ from your files in ${label} of web.`);
    expect(() => apply(draft, finding)).toThrow(`would also change ${label} of web.`);
  });

  test("that arises during the last question keeps `init` from writing", async () => {
    jest.spyOn(protection, "promptForAlerts").mockImplementation(() => {
      programs.write(".env", "A=2\n");
      return Promise.resolve("");
    });
    await expect(interview(FILES, { "Your answers": ["quit"] })).rejects.toThrow(
      "differ from your files in A of web",
    );
    expect(existsSync("deploy")).toBe(false);
  });
});
