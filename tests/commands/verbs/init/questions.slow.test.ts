/** `--yes`, and a run without a terminal, give the answers that Enter gives. */
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { init } from "../../../../commands/verbs/init/init";
import type { Flags } from "../../../../commands/verbs/init/questions";
import { type Contents, save } from "../../../unit/helpers/compose/folder";
import {
  APP,
  built,
  commit,
  interview,
  printed,
  programs,
  runInit,
  secrets,
  startOver,
} from "../../helpers/init";

const DJANGO = {
  "compose.yaml": `services:
  web:
    build: .
    ports: ["8000:8000"]
    env_file: .env
    environment: { DATABASE_URL: "postgres://postgres:postgres@db/postgres" }
    depends_on: [db]
  db:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: postgres }
    volumes: [rows:/var/lib/postgresql/data]
volumes: { rows: }`,
  Dockerfile: 'FROM python:3.13\nWORKDIR /app\nCOPY . .\nEXPOSE 8000\nCMD ["gunicorn", "shop.wsgi"]',
  ".gitignore": ".env\nuploads/\n",
};
const LOCAL = {
  ".env": "DEBUG=True\nSECRET_KEY=change-me\nMAIL_KEY=made-up-4f9a2c71d0\n",
  "uploads/a.png": "1",
};

/** Returns everything that a run has written, without its random values. */
function written(): string {
  const files = [...readdirSync("deploy").map(name => `deploy/${name}`), ".dockerignore", "compose.yaml"];
  const texts = files.map(file => [file, programs.read(file)]);
  return JSON.stringify([texts, secrets()], undefined, 1).replaceAll(/[\da-f]{32,}/g, "RANDOM");
}

test.each<[string, Contents, Partial<Flags>]>([
  ["a development setup", { ...DJANGO, ...LOCAL }, {}],
  [
    "a site without a domain",
    { "compose.yaml": built("", "cache: { image: redis },") },
    { domain: undefined },
  ],
  ["a Dockerfile alone", { Dockerfile: `${APP.Dockerfile}\nEXPOSE 4000` }, {}],
  ["a file for production", { "compose.yaml": built(), "compose.prod.yaml": built("command: serve") }, {}],
  [
    "a sample, and an address",
    { "compose.yaml": built("env_file: .env"), ".env.example": "APP_URL=http://localhost:8080" },
    {},
  ],
  [
    "unset variables",
    { "compose.yaml": built('environment: ["SECRET_KEY=${SECRET_KEY:?}", "A=-${A}"]') },
    {},
  ],
  [
    "a proxy and a further port",
    { "compose.yaml": built("", 'edge: { image: caddy, ports: ["80:80", "443:443"] },') },
    {},
  ],
])(
  "%s gives the same project with Enter, with --yes and without a terminal",
  async (_name, files, chosen) => {
    const flags = { domain: "example.com", ...chosen };
    const projectOf = async (run: () => Promise<unknown>) => {
      startOver();
      save(programs.dir, { ...APP, ...files });
      await run();
      return written();
    };

    const withEnter = await projectOf(() => runInit({}, flags));
    expect(await projectOf(() => runInit({}, { ...flags, yes: true }))).toBe(withEnter);
    expect(await projectOf(() => runInit({}, { ...flags, yes: true, applyChanges: true }))).toBe(withEnter);

    process.stdin.isTTY = false;
    expect(await projectOf(() => init({ dir: "deploy", name: "shop", address: "192.0.2.7", ...flags }))).toBe(
      withEnter,
    );
  },
);

test("only questions.ts knows whether the user can be prompted", () => {
  const folder = path.join(__dirname, "../../../../commands/verbs/init");
  const informed = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter(file => file.endsWith(".ts"))
    .filter(file =>
      /isTTY|isInteractive|\.yes\b|\{[^}\n]*\byes\b[^}\n]*\} = |common\/prompt/.test(
        readFileSync(path.join(folder, file), "utf8"),
      ),
    );
  expect(informed).toEqual(["questions.ts"]);
});

test("--yes leaves no development secret, and protects the data", async () => {
  commit(DJANGO);
  const { containers, config } = await interview({ ...DJANGO, ...LOCAL }, {}, { yes: true });

  expect(JSON.stringify(containers)).not.toMatch(/change-me|DEBUG\W+True|:postgres@|PASSWORD":"postgres/);
  expect(containers.web?.mounts).toEqual(["uploads:/app/uploads"]);
  expect(programs.read(".dockerignore").split("\n")).toEqual(expect.arrayContaining([".env", ".git"]));
  expect(config["shop:deletionProtection"]).toBe(true);
  expect(printed).toContain("from `pulumi destroy`: yes\n");
});

test("--yes names all variables that Enter cannot answer, and no other variable", async () => {
  const files = {
    "compose.yaml": built('environment: ["A=${API_KEY:?}", "B=${SECRET_KEY:?}", "C=${TOKEN:?}"]'),
  };
  const refusal = interview(files, {}, { yes: true });
  await expect(refusal).rejects.toThrow(/API_KEY has no value[^]*TOKEN has no value/);
  await expect(refusal).rejects.not.toThrow("SECRET_KEY");
});

test("--yes does not choose between compose files that Enter does not choose between", () =>
  expect(
    interview({ "compose.a.yaml": built(), "compose.b.yaml": built() }, {}, { yes: true }),
  ).rejects.toThrow("Choose from compose.a.yaml, compose.b.yaml, with --compose"));
