/** Tests what `deploy` checks before and after its question, with a fake Pulumi CLI. team.slow.test.ts has the real CLI. */
import { rmSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";

import * as prompts from "../../../../commands/common/prompt";
import { WHOLE_CONTEXT } from "../../../../components/applications/stack/build/reads";
import { RECORD_VARIABLE } from "../../../../components/common/run-record";
import { commitAll, gitIn } from "../../../checkout";
import { save } from "../../../unit/helpers/compose/folder";
import { FakePrograms } from "../../helpers/fake-programs";
import { runCli } from "../../helpers/in-process";

const PACKAGE = "node_modules/digitalocean-swarm";
const FIREWALL = "digitalocean:index/firewall:Firewall";
const MISSING_COMMIT = "ab".repeat(20);

/** Each of these returns a line of Bash for the fake Pulumi CLI. */
const event = (fields: object) => `echo '${JSON.stringify({ sequence: 0, ...fields })}'`;
const logs = (message: string, severity = "info") => event({ diagnosticEvent: { severity, message } });
const records = (entry: object) => `echo '${JSON.stringify(entry)}' >>"\${${RECORD_VARIABLE}:-/dev/null}"`;
const CHANGES_FIREWALL = event({
  resourcePreEvent: {
    metadata: {
      op: "update",
      type: FIREWALL,
      urn: `urn:pulumi:prod::shop::${FIREWALL}::swarm`,
      old: { custom: true },
    },
  },
});

let fake: FakePrograms;
const realEnv = process.env;

beforeEach(() => {
  process.env = { PATH: realEnv.PATH, NO_COLOR: "1" };
  fake = new FakePrograms({
    pulumi: `case "$1 $2" in
      "stack history") source "$DIR/history.sh" ;;
      config*) cat "$DIR/config.json" ;;
      *) source "$DIR/program.sh" ;;
    esac`,
  });
  save(fake.dir, {
    "Pulumi.yaml": "name: shop",
    "Pulumi.prod.yaml": "config: {}",
    "program.sh": CHANGES_FIREWALL,
    "history.sh": 'echo "[$(head -n "${4#*=}" "$DIR/history" | paste -sd, -)]"',
  });
  setHistory();
});
afterEach(() => {
  jest.restoreAllMocks();
  fake.remove();
  process.env = realEnv;
});

/** @param entries - The newest is first. */
function setHistory(...entries: readonly object[]): void {
  fake.write("history", entries.map(entry => `${JSON.stringify(entry)}\n`).join(""));
}

function entryOf(commit: string, resourceChanges: object = { update: 1, same: 9 }, kind = "update"): object {
  const environment = { "git.head": commit, "git.author": "Ann" };
  return { kind, startTime: "2030-01-02T03:04:05.000Z", message: "Close SSH", environment, resourceChanges };
}

/** Runs `deploy`, and answers each question with yes. Before an answer, calls the next of the `actions`. */
async function deploy(...actions: (() => void)[]) {
  jest.spyOn(prompts, "confirm").mockImplementation(async () => {
    process.stdout.write("(yes/no)\n");
    await nextTurn();
    actions.shift()?.();
    return true;
  });
  const result = await runCli("deploy", { typed: [] });
  const runs = fake.calls().flatMap(call => /^pulumi (up|preview)/.exec(call)?.[1] ?? []);
  return { ...result, runs, output: result.output.replaceAll(/\n +/g, " ") };
}

describe("an update by somebody else during the question", () => {
  const old = [1, 2, 3, 4].map(count => entryOf("", { create: count }));

  test.each([
    ["the first update", [], [entryOf("")]],
    ["a refresh", old, [entryOf("", { delete: 1 }, "refresh"), ...old]],
    ["an update from a machine whose clock is behind", old, old.toSpliced(1, 0, entryOf(""))],
  ])("such as %s leads to a complete new preview, and to a new question", async (_, before, after) => {
    fake.write("program.sh", `${CHANGES_FIREWALL}; ${logs("it has no backup", "warning")}`);
    setHistory(...before);
    const { status, runs, output } = await deploy(() => setHistory(...after));

    expect([status, runs]).toEqual([0, ["preview", "preview", "up"]]);
    expect(output).toMatch(/yes\/no[^]*was updated[^]*changes Firewall[^]*no backup[^]*yes\/no[^]*Done/);
  });

  test("cannot be ruled out if the history fails after the answer, so nothing is deployed", async () => {
    const { error, runs } = await deploy(() => fake.write("history.sh", "echo 'error: 503' >&2; exit 1"));
    expect([error, runs]).toEqual([expect.stringContaining("503"), ["preview"]]);
  });
});

test("a damaged history gives a warning before the question, and does not prevent a deployment", async () => {
  fake.write("history.sh", "echo 'error: unexpected end of JSON input' >&2; exit 1");
  const { status, runs, output } = await deploy();

  expect([status, runs]).toEqual([0, ["preview", "up"]]);
  expect(output).toMatch(/warning: cannot tell .* colleague's update[^]*end of JSON input[^]*yes\/no/);
});

test("the history is read again if an update was rewriting the state", async () => {
  const failOnce = `mkdir "$DIR/tried" 2>/dev/null && { echo 'error: failed to load checkpoint: EOF' >&2; exit 1; }`;
  fake.write("history.sh", `${failOnce}; echo []`);
  expect((await runCli("deploy --yes")).output).not.toContain("warning");
});

describe("the warning about an outdated checkout", () => {
  const unchanged = (count: number) => Array.from({ length: count }, () => entryOf("", { same: 9, read: 1 }));
  const warningsOf = async () => (await runCli("deploy --yes")).output.match(/^warning: .*/gm) ?? [];
  let head: string;

  beforeEach(() => {
    gitIn(fake.dir, "init");
    head = commitAll(fake.dir, "Open the shop");
    setHistory(entryOf(MISSING_COMMIT), entryOf(head));
  });

  test("comes once, before the question", async () => {
    const [before, after] = (await deploy()).output.split("(yes/no)");
    expect(before).toContain(
      'warning: this checkout lacks the live commit abababa ("Close SSH", written by Ann, deployed at 2030-01-02T03:04:05Z), so this deployment may undo that commit.',
    );
    expect(after).not.toContain("warning");
  });

  test("comes once with --yes, before the first change", async () => {
    const { output } = await runCli("deploy --yes");
    expect(output.match(/lacks the live commit|changing Firewall/g)).toEqual([
      "lacks the live commit",
      "changing Firewall",
    ]);
  });

  describe("if the program warns of the same commit", () => {
    const urn = "urn:pulumi:prod::shop::digitalocean-swarm:index:SwarmStack::shop";
    const message = 'this checkout lacks the live commit abababa ("Close SSH", released by Ann)';
    const WARNS = [
      event({ diagnosticEvent: { severity: "warning", message, urn } }),
      records({ kind: "checkout-warning", commit: MISSING_COMMIT }),
    ].join("; ");

    test.each([
      ["before", `${WARNS}; ${CHANGES_FIREWALL}`],
      ["after", `${CHANGES_FIREWALL}; ${WARNS}`],
    ])("%s the first change, only one warning comes, and precedes that change", async (_, program) => {
      fake.write("program.sh", program);
      for (const { output } of [await runCli("deploy --yes"), await deploy()])
        expect(output.match(/lacks the live commit|changing Firewall/g)).toEqual([
          "lacks the live commit",
          "changing Firewall",
        ]);
    });
  });

  test("is not hidden by a refresh that has found a difference, or by many runs without a change", async () => {
    setHistory(entryOf(head, { update: 1 }, "refresh"), ...unchanged(40), entryOf(MISSING_COMMIT));
    expect(await warningsOf()).toEqual([expect.stringContaining("lacks the live commit abababa")]);
  });

  test("accompanies a refusal of the program", async () => {
    fake.write("program.sh", `${logs("the worker has data", "error")}; exit 255`);
    expect((await deploy()).output).toMatch(/lacks the live commit[^]*the worker has data/);
  });

  test("prints a commit's subject as plain text", async () => {
    setHistory({ ...entryOf(MISSING_COMMIT), message: "Run `pulumi up`\u001b[2J" });
    expect(await warningsOf()).toEqual([expect.stringContaining('("Run `pulumi up` [2J", written')]);
  });

  test.each<[string, () => void]>([
    ["the run changes nothing", () => fake.write("program.sh", logs("hello"))],
    [
      "no update has changed a resource",
      () => setHistory(...unchanged(3), entryOf(MISSING_COMMIT, { same: 1 })),
    ],
    ["the last change came from this commit", () => setHistory(entryOf(head), entryOf(MISSING_COMMIT))],
    [
      "the last change came from a folder without Git",
      () => setHistory(entryOf(""), entryOf(MISSING_COMMIT)),
    ],
    [
      "the last change was a destroy",
      () => setHistory(entryOf(MISSING_COMMIT, { delete: 9 }, "destroy"), entryOf(MISSING_COMMIT)),
    ],
    ["this project has no Git", () => rmSync(fake.at(".git"), { recursive: true })],
  ])("is left out if %s", async (_, arrange) => {
    expect(await warningsOf()).toHaveLength(1);
    arrange();
    expect(await warningsOf()).toEqual([]);
  });
});

describe("a change of a file during the question", () => {
  beforeEach(() => {
    save(fake.dir, { "compose.yaml": "old", "app/main.py": "old", "app/.dockerignore": "*.log" });
    // The program reads its files after each edit so far.
    const time = Date.now() + 3_600_000;
    const files = ["Pulumi.prod.yaml", "compose.yaml", ".env"].map(file => ({
      kind: "file",
      file: fake.at(file),
      time,
    }));
    fake.write(
      "program.sh",
      [...files, { kind: "build", build: { context: fake.at("app"), paths: [WHOLE_CONTEXT] }, time }]
        .map(records)
        .join("\n"),
    );
  });

  const edits = (file: string, count: number) =>
    Array.from({ length: count }, (_, index) => () => fake.write(file, `edit ${index}`));

  test.each<[string, () => void]>([
    ["Pulumi.prod.yaml", () => fake.write("Pulumi.prod.yaml", "config: { shop:region: ams3 }")],
    ["compose.yaml", () => fake.write("compose.yaml", "newer")],
    [".env", () => fake.write(".env", "A=1")],
    ["app/new.py", () => fake.write("app/new.py", "")],
    ["app/main.py", () => rmSync(fake.at("app/main.py"))],
  ])("such as %s leads to a new preview", async (file, edit) => {
    const { runs, output } = await deploy(edit);

    expect(runs).toEqual(["preview", "preview", "up"]);
    expect(output).toContain(`${file} changed after \`deploy\` had read your files. Nothing was deployed`);
    expect(output).not.toContain("warning");
  });

  test("leads to a new preview each time, if the file has settings", async () => {
    expect((await deploy(...edits("compose.yaml", 2))).runs).toEqual(["preview", "preview", "preview", "up"]);
  });

  test("does not prevent a deployment forever, if a program keeps writing into a build's context", async () => {
    const { runs, output } = await deploy(...edits("app/development.db", 5));

    expect(runs).toEqual(["preview", "preview", "up"]);
    expect(output).toMatch(/warning: app\/development.db changed .* includes that change.*\.dockerignore/);
  });

  test("that affects no deployment needs no new preview", async () => {
    const saveAgain = () => save(fake.dir, { "compose.yaml": "old", "app/debug.log": "a", "notes.txt": "a" });
    expect((await deploy(saveAgain)).runs).toEqual(["preview", "up"]);
  });
});

describe("the installed package", () => {
  const lockFile = (entry: object) => JSON.stringify({ packages: { [PACKAGE]: entry } });
  const linesOf = async () => (await runCli("deploy --yes")).output.match(/.*npm ci.*/g) ?? [];

  beforeEach(() => save(fake.dir, { [`${PACKAGE}/package.json`]: '{ "version": "0.10.0" }' }));

  test.each([".", "node_modules"])(
    "is compared with the lock file, when the command runs in %s",
    async folder => {
      fake.write("package-lock.json", lockFile({ version: "0.11.0" }));
      const project = process.cwd();
      process.chdir(folder);
      expect(await linesOf()).toEqual([
        `warning: package-lock.json names digitalocean-swarm 0.11.0, but 0.10.0 is installed. Run \`npm ci\` in ${project}`,
      ]);
    },
  );

  test("is missed in a new clone", async () => {
    fake.write("package-lock.json", lockFile({ version: "0.11.0" }));
    rmSync(fake.at("node_modules"), { recursive: true });
    expect(await linesOf()).toEqual([expect.stringContaining("0.11.0, which is not installed")]);
  });

  test.each([
    ["names the installed version", lockFile({ version: "0.10.0" })],
    ["names a link", lockFile({ link: true })],
    ["is that of a clone of this repository", '{ "packages": {} }'],
    ["has a merge conflict", "<<<<<<< HEAD"],
  ])("gives no warning if the lock file %s", async (_, text) => {
    fake.write("package-lock.json", text);
    expect(await linesOf()).toEqual([]);
  });
});

test("a configuration that is too large gets an error that names the limit and the largest value", async () => {
  const objectValue = {
    shop: { variables: { TAG: "1" }, storedFiles: { "a.pem": "secret".repeat(25_000) } },
  };
  fake.write("config.json", JSON.stringify({ "shop:stacks": { objectValue, secret: true } }));
  const error = "an unhandled error occurred: could not run language executor: argument list too long";
  fake.write("program.sh", `${logs(error, "error")}; ${logs("update failed", "error")}; exit 255`);
  const { status, output } = await runCli("deploy --yes");

  expect(status).toBe(255);
  expect(output).toMatch(
    /^error: .*110 KiB.*stacks.shop.storedFiles\["a.pem"\], with 147 KiB.*\n +pulumi config rm.*\n$/,
  );
  expect(output).not.toContain("secret");
});
