import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster, SwarmIngress, SwarmStack, type SwarmStackArgs } from "../../../../../components";
import * as buildx from "../../../../../components/applications/stack/build/buildx";
import * as contexts from "../../../../../components/applications/stack/context";
import { deferred } from "../../../../../components/common/run";
import { sharedEnvFileWarnings } from "../../../../../components/program/shared-env-files";
import * as ssh from "../../../../../components/ssh/remote-program";
import * as mocked from "../../../../../components/surroundings/mocked";
import { commitAll, gitIn } from "../../../../checkout";
import { CLUSTER } from "../../../helpers/cluster";
import { save } from "../../../helpers/compose/folder";
import { quiet, type Recording, startRecording } from "../../../helpers/mocks";
import { after } from "../../../helpers/next-up";

const cluster = { host: "127.0.0.1", privateKey: "KEY" };
const WEB = { image: "web:1", env_file: "app.env", environment: { DEBUG: "${VERBOSE:-false}" } };
const DB = { image: "db:1" };
const runtime = jest.requireActual<{ getRootDirectory(): string }>("@pulumi/pulumi/runtime/settings");
const START = process.cwd();

let dir = "";
let said: string[] = [];
const response = jest.fn<Promise<object>, [number]>();
const write = (files: Record<string, string>) => save(dir, files);
const compose = (services: object, more = {}) =>
  write({ "compose.yaml": JSON.stringify({ services, ...more }) });
const recorded = (...labels: object[]) =>
  response.mockResolvedValue({ warnings: [], records: labels.map(label => ["shop", JSON.stringify(label)]) });

beforeEach(() => {
  dir = realpathSync(mkdtempSync(path.join(tmpdir(), "preview-")));
  process.chdir(dir);
  delete process.env.GITHUB_ACTOR;
  gitIn(dir, "init");
  gitIn(dir, "config", "user.name", "Ann");
  write({ ".gitignore": "*.env\n*.dump\ncache/\n", "app.env": "KEY=old-value\n" });
  compose({ web: WEB, db: DB });
  commitAll(dir, "First");

  response.mockReset();
  recorded();
  jest
    .spyOn(ssh, "RemoteProgram")
    .mockImplementation(
      () => ({ response, stdin: { end: jest.fn() }, close: jest.fn() }) as unknown as ssh.RemoteProgram,
    );
  jest.spyOn(pulumi.log, "info").mockImplementation(text => Promise.resolve(void said.push(text)));
});
afterEach(() => {
  jest.restoreAllMocks();
  process.chdir(START);
  rmSync(dir, { recursive: true });
});

async function run(
  isPreview: boolean,
  last?: Recording,
  args: Partial<SwarmStackArgs> = {},
  names = ["shop"],
) {
  said = [];
  const world = await startRecording({ preview: isPreview, answers: last && after(last) });
  jest.spyOn(mocked, "hasEngine").mockReturnValue(isPreview);
  for (const name of names) new SwarmStack(name, { cluster, compose: "compose.yaml", ...args });
  await quiet();
  return { ...world, summary: said.find(text => text.includes("this release")) };
}
const up = run.bind(null, false);
const preview = run.bind(null, true);

/** @param last - The run whose deploy Command stays in the state. */
function failed(world: Recording, last?: Recording): Recording {
  const kept = Object.entries(world.state).filter(([urn]) => !urn.endsWith("-stack-deploy"));
  return { ...world, state: { ...last?.state, ...Object.fromEntries(kept) } };
}

const originIn = (world: Recording) =>
  (JSON.parse(world.get("shop-stack-deploy").inputs.stdin as string) as { origin: object }).origin;

test("a deployment gets its origin, and a commit that changes no input changes nothing", async () => {
  const first = await up();
  expect(originIn(first)).toMatchObject({ subject: "First", dirty: false });
  const subject = `$(reboot) "it's"`;
  const commit = commitAll(dir, subject);
  write({ notes: "" });

  const next = await preview(first);
  expect(originIn(next)).toEqual({ commit, subject, dirty: true, who: "Ann" });
  expect(next.get("shop-stack-deploy").inputs.triggers).toEqual(
    first.get("shop-stack-deploy").inputs.triggers,
  );
  expect(next.get("shop-stack-mounts").inputs).toEqual(first.get("shop-stack-mounts").inputs);
  expect([...said, ...next.warnings]).toEqual([]);
});

test("only the preview names the services that are added, changed and removed", async () => {
  const first = await up();
  compose({ web: { ...WEB, image: "web:2", deploy: { replicas: 2 } }, queue: DB });
  const changes = "this release\n  adds queue\n  changes web: deploy.replicas, image";
  expect(await up(first)).toMatchObject({ summary: undefined, warnings: [] });
  expect(await preview(first)).toMatchObject({ summary: `${changes}\n  removes db`, warnings: [] });
  expect((await preview(first, { prune: false })).summary).toBe(changes);
});

test.each<[string, Record<string, string>, Partial<SwarmStackArgs>, number]>([
  ["KEY from app.env", { "app.env": "KEY=new-value" }, {}, 1],
  ["KEY from app.env and .env", { "app.env": "KEY=$OTHER", ".env": "OTHER=new-value" }, {}, 1],
  ["KEY removed", { "app.env": "" }, {}, 0],
  ["DEBUG from .env", { ".env": "VERBOSE=new-value" }, {}, 1],
  ["DEBUG from `variables`", { ".env": "VERBOSE=1" }, { variables: { VERBOSE: "new-value" } }, 0],
  ['KEY from storedFiles["app.env"]', {}, { storedFiles: { "app.env": "KEY=new-value" } }, 0],
  ["KEY from `variables`", {}, { storedFiles: { "app.env": "KEY=1" }, variables: { KEY: "new-value" } }, 0],
])("the preview says %s, and no value", async (text, files, args, count) => {
  const first = await up();
  write(files);
  const { summary, warnings, get } = await preview(first, args);
  expect(summary).toBe(`this release\n  changes web: ${text}`);
  expect(warnings.filter(warning => warning.includes("replaces deployed values"))).toHaveLength(count);
  expect([...said, ...warnings].join()).not.toMatch(/(old|new)-value/);
  expect(get("shop-stack-mounts").secrets).toEqual(["stdin"]);
});

test("the preview names the changed lines of a mounted env file", async () => {
  compose({ web: { ...DB, volumes: ["./app.env:/app/.env:ro"] } });
  const first = await up();
  write({ "app.env": "KEY=new-value\nc2VjcmV0IQ==\n" });
  expect((await preview(first)).summary).toBe("this release\n  changes web: secret /app/.env (KEY)");
});

test.each([true, false])(
  "after failures, the preview compares with the last success (Command kept: %s)",
  async isKept => {
    const first = await up();
    compose({ web: WEB, db: { image: "db:2" } });
    const second = failed(await up(first), isKept ? first : undefined);
    compose({ web: { ...WEB, image: "web:2" }, db: DB });
    const third = failed(await up(second), second);
    expect((await preview(third)).summary).toMatch(
      /^the last deployment failed.*\n {2}changes web: image\n.* left in db$/,
    );

    const fourth = await up(third);
    compose({ web: { ...WEB, image: "web:2" } });
    expect((await preview(fourth)).summary).toBe("this release\n  removes db");
  },
);

test("after a first build has failed, the preview describes the first release", async () => {
  const { summary } = await preview();
  // Only the Command that removes the stack does not wait for the build.
  const first = await up();
  const kept = Object.entries(first.state).filter(([urn]) => !/-stack-(deploy|mounts|scripts)$/.test(urn));
  const unbuilt = { ...first, state: Object.fromEntries(kept) };
  expect((await preview(unbuilt)).summary).toBe(summary);
  expect((await preview(failed(await up(unbuilt)))).summary).toMatch(
    /^the last deployment failed.*\n {2}adds /,
  );
});

test("the preview cannot compare with a deployment that an early version has failed to replace", async () => {
  const first = await up();
  const kept = Object.entries(first.state).filter(([urn]) => !/-stack-(deploy|mounts)$/.test(urn));
  expect((await preview({ ...first, state: Object.fromEntries(kept) })).summary).toMatch(/^cannot tell/);
});

test("a checkout that lacks the live commit is warned, and one that cannot tell says so", async () => {
  commitAll(dir, "Second\u001b[2J");
  const live = await up();
  const warnings = async () => (await preview(live, { redeploy: "1" })).warnings.join("\n");
  commitAll(dir, "Third");
  expect(await warnings()).toBe("");

  gitIn(dir, "clone", "--depth=1", `file://${dir}`, "shallow");
  process.chdir(save(path.join(dir, "shallow"), { "app.env": "KEY=old-value" }));
  expect(await warnings()).toMatch(/^cannot tell .* shallow clone/);

  process.chdir(dir);
  gitIn(dir, "reset", "--hard", "HEAD~2");
  expect(await warnings()).toMatch(
    /^this checkout lacks the live commit \w{7} \("Second \[2J", released by Ann\)/,
  );

  rmSync(".git", { recursive: true });
  expect(await warnings()).toMatch(/^cannot tell .* no repository/);
  expect(originIn(await up())).toMatchObject({ commit: "", subject: "", dirty: false });
});

test("the preview says that a rollback holds, and what ends it", async () => {
  const first = await up();
  recorded({ number: 10, restores: 8, deployed: 9 }, { number: 9 });
  expect((await preview(first)).warnings.join()).toMatch(/^shop stays rolled back to release 8.* --to 9/);
  // The manager lists its releases, but cannot plan.
  response.mockResolvedValueOnce(await response(0)).mockRejectedValueOnce(new Error("old scripts"));
  expect((await preview(first, { redeploy: "1" })).warnings.join()).toMatch(
    /^shop is rolled back to release 8, until a release changes what was rolled back/,
  );

  recorded({ number: 10, restores: 8, deployed: 9 }, { number: 11, restores: 9, deployed: 9 });
  expect((await preview(first)).warnings).toEqual([]);
});

test("a silent manager is queried once for all stacks, for 3 s", async () => {
  const names = ["shop", "blog", "wiki"];
  response.mockRejectedValue(new Error("it did not respond"));
  const { warnings } = await preview(await up(undefined, {}, names), {}, names);
  expect(response.mock.calls).toEqual([[3]]);
  expect(warnings).toEqual([expect.stringContaining("cannot tell whether a rollback holds")]);
});

test("a changed stack does not wait for the planner of a silent manager, and closes both logins", async () => {
  const first = await up();
  compose({ web: { ...WEB, image: "web:2" }, db: DB });
  response.mockRejectedValue(new Error("it did not respond"));

  await preview(first);
  expect(response.mock.calls).toEqual([[3]]);
  const programs = jest.mocked(ssh.RemoteProgram).mock.results.map(({ value }) => value as ssh.RemoteProgram);
  expect(programs.map(({ close }) => jest.mocked(close).mock.calls.length)).toEqual([1, 1]);
});

test("an unchanged stack starts no planner", async () => {
  await preview(await up());
  expect(ssh.RemoteProgram).toHaveBeenCalledTimes(1);
});

test("the preview shows the planner's notes", async () => {
  const first = await up();
  response.mockResolvedValue({
    notes: ["db may restart"],
    warnings: [],
    records: [["shop", '{"number":1}']],
  });
  compose({ web: { ...WEB, image: "web:2" }, db: DB });

  expect((await preview(first)).warnings).toEqual([]);
  expect(said).toContain("note: db may restart");
});

test("only a new stack with mounts asks the planner, which may warn of an abandoned copy", async () => {
  response.mockResolvedValue({ warnings: ["db starts on an abandoned copy"] });
  expect((await preview()).warnings).toEqual([]);

  compose({ db: { ...DB, volumes: ["rows:/data"] } }, { volumes: { rows: null } });
  expect((await preview()).warnings).toEqual(["db starts on an abandoned copy"]);
});

test("the planner does not wait for the cluster", async () => {
  const declare = async (last?: Recording) => {
    const world = await startRecording({ preview: last !== undefined, answers: last && after(last) });
    jest.spyOn(mocked, "hasEngine").mockReturnValue(last !== undefined);
    new SwarmStack("shop", { cluster: new SwarmCluster("demo", CLUSTER).access, compose: "compose.yaml" });
    await quiet();
    return world;
  };
  const first = await declare();

  // This cluster's connection resolves only once the planner has its request.
  const [request, end] = deferred<string>();
  const { connectionTo } = contexts;
  jest
    .spyOn(contexts, "connectionTo")
    .mockImplementation(access => pulumi.output(request).apply(() => connectionTo(access)));
  jest
    .mocked(ssh.RemoteProgram)
    .mockImplementation(
      () => ({ response, stdin: { end }, close: jest.fn() }) as unknown as ssh.RemoteProgram,
    );
  response.mockResolvedValue({ warnings: ["web is interrupted"], records: [["shop", '{"number":1}']] });
  compose({ web: { ...WEB, image: "web:2" }, db: DB });

  expect((await declare(first)).warnings).toContain("web is interrupted");
  expect(await request).toContain("web:2");
});

test("the preview names the uncommitted and git-ignored files that an image copies", async () => {
  jest.spyOn(buildx, "isDockerStopped").mockReturnValue(false);
  jest.spyOn(buildx, "whyNoBuildx").mockResolvedValue(undefined);
  const warnings = async () =>
    (await preview(undefined, { build: { repository: "example.com/shop" } })).warnings;
  compose({ web: { build: "web" } });
  write({
    "web/Dockerfile": "FROM base\nCOPY s*c /src",
    "web/src/a": "",
    "web/.dockerignore": "src/left.dump",
  });
  commitAll(dir, "Build");
  write({ "web/src/left.dump": "", "web/not-copied": "" });
  expect(await warnings()).toEqual([]);

  for (const name of ["a", "b", "c", "d", "customers.dump", "cache/1", "cache/2"])
    write({ [`web/src/${name}`]: "1" });
  expect(await warnings()).toEqual([
    expect.stringContaining(
      "uncommitted files (src/a, src/b, src/c and 1 more) and git-ignored files (src/cache, src/customers.dump)",
    ),
  ]);
});

test("the ingress's stack has no summary", async () => {
  said = [];
  await startRecording({ preview: true });
  new SwarmIngress("ingress", {
    cluster: new SwarmCluster("demo", CLUSTER).access,
    domain: "example.org",
  });
  await quiet();
  expect(said.join()).not.toContain("this release");
});

test.each<[string, object, string?]>([
  ["the same settings", {}, "app.env, .env"],
  ["a stored copy", { storedFiles: { "app.env": { secure: "v1:x" } } }, ".env"],
  ["a variable that outranks the file", { variables: { VERBOSE: { secure: "v1:x" } } }, "app.env"],
  ["a list that is written with commas", { envFiles: "missing.env, .env" }, "app.env, .env"],
  ["its own files", { overrides: ["staging.yaml"], envFiles: [] }, undefined],
])("another Pulumi stack with %s", async (_, settings, shared) => {
  await startRecording({ preview: true });
  jest.spyOn(runtime, "getRootDirectory").mockReturnValue(dir);
  const config = (more: object) =>
    JSON.stringify({
      config: { "digitalocean-swarm:stacks": { shop: { compose: "compose.yaml", ...more } } },
    });
  write({
    ".env": "VERBOSE=1",
    "staging.yaml": "services: { web: { env_file: !reset null } }",
    "Pulumi.yaml": "",
    "Pulumi.test.yaml": config({}),
    "Pulumi.staging.yaml": config(settings),
  });
  expect(sharedEnvFileWarnings().map(text => /uncommitted (.*), so/.exec(text)?.[1])).toEqual(
    shared ? [shared] : [],
  );

  write({ ".gitignore": "" });
  commitAll(dir, "Commit the env files");
  expect(sharedEnvFileWarnings()).toEqual([]);
});

test("a database's changed password is a warning, and a client's is not", async () => {
  const withPassword = (POSTGRES_PASSWORD: string, volumes: string[]) =>
    compose({ db: { ...DB, environment: { POSTGRES_PASSWORD }, volumes } }, { volumes: { rows: null } });
  for (const volumes of [["rows:/var/lib/postgresql/data"], []]) {
    withPassword("first", volumes);
    const first = await up();
    withPassword("second", volumes);
    expect((await preview(first)).warnings.filter(text => text.includes("PASSWORD changes"))).toHaveLength(
      volumes.length,
    );
  }
});

test.each([
  ["Bob", 1],
  ["Ann", 0],
])("an uncommitted release by %s gives Ann %i warnings", async (who, count) => {
  const first = await up();
  recorded({ ...originIn(first), number: 1, dirty: true, who });
  compose({ web: WEB });
  expect((await preview(first)).warnings.filter(text => text.includes("released uncommitted"))).toHaveLength(
    count,
  );
});

test("a compose file can use the commit", async () => {
  compose({ web: { image: "web:${DIGITALOCEAN_SWARM_COMMIT}" } });
  const commit = commitAll(dir, "Second");
  expect((await up()).get("shop-stack-deploy").inputs.stdin).toContain(`web:${commit}`);
});
