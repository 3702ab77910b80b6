import { mkdtempSync, realpathSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { stringify } from "yaml";

import { SwarmStack } from "../../../../components";
import { configuredStacks } from "../../../../components/applications/stack/setting-names";
import { commitAll, gitIn } from "../../../checkout";
import { save } from "../../helpers/compose/folder";
import { quiet, type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

const runtime = jest.requireActual<{ getRootDirectory(): string }>("@pulumi/pulumi/runtime/settings");
const START = process.cwd();
const REAL_ENV = process.env;
const NOTE: unknown = expect.stringMatching(/^app\.env was edited.*production does not read/);
const dateOf = (day: number) => new Date(Date.UTC(2020, 0, day));
let dir = "";
let lastUpdate: Recording | undefined;

function writeOn(day: number, file: string, text: string): void {
  save(dir, { [file]: text });
  utimesSync(file, dateOf(day), dateOf(day));
}

function configureOn(day: number, secure: string, region = "fra1"): void {
  const stack = () => ({ storedFiles: { "app.env": { KEY: { secure } } } });
  const config = { "digitalocean-swarm:stacks": { shop: stack(), blog: stack() }, region };
  writeOn(day, "deploy/Pulumi.test.yaml", stringify({ config }));
}

function commitOn(day: number): void {
  process.env.GIT_COMMITTER_DATE = dateOf(day).toISOString();
  commitAll(dir, "Change the configuration");
}

async function notes(preview = true): Promise<string[]> {
  const world = await startRecording({ preview, answers: lastUpdate && after(lastUpdate) });
  if (!preview) lastUpdate = world;
  jest.spyOn(runtime, "getRootDirectory").mockReturnValue(path.join(dir, "deploy"));
  const info = jest.spyOn(pulumi.log, "info").mockClear().mockResolvedValue();
  for (const name of ["shop", "blog"]) {
    configuredStacks().add(name);
    new SwarmStack(name, {
      cluster: { host: "127.0.0.1", privateKey: "KEY" },
      compose: "compose.yaml",
      storedFiles: { "app.env": "KEY=stored\n" },
    });
  }
  await quiet();
  return info.mock.calls.map(([text]) => text).filter(text => text.includes("was edited"));
}

beforeEach(() => {
  lastUpdate = undefined;
  dir = realpathSync(mkdtempSync(path.join(tmpdir(), "edited-")));
  process.chdir(dir);
  process.env = { ...REAL_ENV, CI: "" };
  save(dir, {
    ".gitignore": "app.env\n",
    "app.env.example": "KEY=sample\n",
    "compose.yaml": "x-local-variables: [DEBUG]\nservices: { web: { image: 'web:1', env_file: app.env } }",
    "deploy/Pulumi.yaml": "",
  });
  gitIn(dir, "init");
  configureOn(1, "first");
  commitOn(2);
  writeOn(3, "app.env", "KEY=edited\n");
});
afterEach(() => {
  jest.restoreAllMocks();
  process.env = REAL_ENV;
  process.chdir(START);
  rmSync(dir, { recursive: true });
});

test("an edit is noted until the next update, even without Git", async () => {
  rmSync(".git", { recursive: true });
  expect(await notes()).toEqual([NOTE]);
  await notes(false);
  expect(await notes()).toEqual([]);

  writeOn(4, "app.env", "KEY=again\n");
  expect(await notes()).toEqual([NOTE]);
});

test.each([
  ["another key keeps", "first", [NOTE]],
  ["the copy ends", "second", []],
])("a later change of %s the note, before and after its commit", async (_, secure, expected) => {
  configureOn(4, secure, "ams3");
  expect(await notes()).toEqual(expected);
  commitOn(5);
  expect(await notes()).toEqual(expected);
});

test.each<[string, () => unknown]>([
  ["CI", () => (process.env.CI = "true")],
  ["a clone without the file", () => rmSync("app.env")],
  ["a clone with a copy of the sample", () => writeOn(3, "app.env", "KEY=sample\n")],
  ["an edit of comments and local variables", () => writeOn(3, "app.env", "# New\nKEY=stored\nDEBUG=1\n")],
  ["a file that already has a warning", () => writeOn(3, "app.env", "KEY=edited\nNEW=1\n")],
])("%s gets no note", async (_, arrange) => {
  arrange();
  expect(await notes()).toEqual([]);
});
