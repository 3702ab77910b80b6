/** Tests when `deploy` asks during its update, with a fake Pulumi CLI. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";

import { MANIFEST } from "../../commands/common/package";
import * as printing from "../../commands/common/print";
import * as prompts from "../../commands/common/prompt";
import { cachePath } from "../../components/common/cache";
import { ANSWER_VARIABLE } from "../../components/common/question";
import { RECORD_VARIABLE } from "../../components/common/run-record";
import { save } from "../compose/folder";
import { needing } from "../needs";
import { FakePrograms } from "./fake-programs";
import { runCli } from "./in-process";

const PACKAGE = "node_modules/digitalocean-swarm";
const PROGRAM = readFileSync("template/index.js", "utf8");
const CONFIG = "config:\n  shop:stacks: { shop: { variables: { TAG: old } } }\n";
const URN =
  "urn:pulumi:prod::shop::digitalocean-swarm:index:SwarmStack$command:remote:Command::shop-stack-deploy";

const logs = (message: string, severity = "info") =>
  `echo '${JSON.stringify({ sequence: 0, diagnosticEvent: { severity, message } })}'`;
const records = (entry: object) => `echo '${JSON.stringify(entry)}' >>"$${RECORD_VARIABLE}"`;
const ASKS = `${logs("it stops first", "warning")}; ${logs("question: changed")}
  until [ -e "$answer" ]; do
    [ -d "$(dirname "$answer")" ] || { ${logs("the program has exited", "error")}; exit 255; }
    sleep 0.02
  done`;

let fake: FakePrograms;
const realEnv = process.env;

beforeEach(async () => {
  process.env = { PATH: realEnv.PATH, NO_COLOR: "1" };
  fake = new FakePrograms({
    pulumi: `answer=\${${ANSWER_VARIABLE}:-}
      case $1 in up | preview) : >"$${RECORD_VARIABLE}"; ${records({ kind: "resource", hash: "1" })}; source "$DIR/program.sh" ;; esac
      if [ "$1" = config ]; then cat "$DIR/config.json"
      elif [ "$1" = stack ]; then echo '${JSON.stringify({ deployment: { resources: [{ urn: URN, id: "1" }] } })}'
      elif [ -n "$answer" ]; then source "$DIR/asks.sh"; fi`,
  });
  process.env.XDG_CACHE_HOME = fake.dir;
  fake.write("asks.sh", ASKS);
  fake.write("program.sh", "");
  save(fake.dir, {
    "Pulumi.yaml": "name: shop",
    "Pulumi.prod.yaml": CONFIG,
    "package.json": '{"main":"index.js"}',
    "index.js": PROGRAM,
    [`${PACKAGE}/package.json`]: JSON.stringify({ version: MANIFEST.version }),
    [`${PACKAGE}/components/common/question.ts`]: "",
  });
  await runCli("deploy --yes");
});
afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
  fake.remove();
  process.env = realEnv;
});

async function deploy(typed = "no\r") {
  fake.write("calls", "");
  const result = await runCli("deploy", { typed: [typed] });
  const runs = fake.calls().map(call => (call.includes("--target") ? "targeted" : call.split(" ")[1]));
  return { ...result, runs };
}

test("a changed variable needs one targeted update, which warns before it asks", async () => {
  save(fake.dir, { "Pulumi.prod.yaml": CONFIG.replace("old", "new") });
  const { status, runs, output } = await deploy("yes\r");

  expect([status, runs]).toEqual([0, ["targeted"]]);
  expect(output).toMatch(/it stops first[^]*yes\/no[^]*Done/);
});

test.each(["no\r", "\u0003", "\u0004"])("%j ends the update without an error", async typed => {
  const { status, output } = await deploy(typed);

  expect(status).toBe(1);
  expect(output).toContain("Nothing was changed");
  expect(output).not.toContain("error");
  expect((await deploy()).runs).toEqual(["targeted"]);
});

test("a missing passphrase is prompted for before the question", async () => {
  const check =
    '[ -n "$PULUMI_CONFIG_PASSPHRASE" ] || { echo "error: set PULUMI_CONFIG_PASSPHRASE" >&2; exit 1; }';
  fake.write("asks.sh", `${check}; ${ASKS}`);
  const { status, output } = await runCli("deploy", { typed: ["open-sesame\r", "yes\r"] });

  expect([status, output]).toEqual([0, expect.stringMatching(/Passphrase[^]*it stops first[^]*yes\/no/)]);
});

test("an unanswered prompt ends the update", async () => {
  const { confirm } = prompts;
  jest.useFakeTimers({ advanceTimers: true, doNotFake: ["nextTick", "setImmediate"] });
  jest.spyOn(prompts, "confirm").mockImplementation(signal => {
    setImmediate(() => jest.advanceTimersByTime(5 * 60_000));
    return confirm(signal);
  });
  const { status, output } = await deploy("");

  expect(status).toBe(1);
  expect(output).toMatch(/no answer within 5 minutes[^]*Nothing was changed/);
  expect(output).not.toContain("running the Pulumi program");
});

test("if Pulumi fails during the question, its error ends the question", async () => {
  fake.write("asks.sh", `${logs("question: changed")}; ${logs("the cause", "error")}; exit 3`);
  const { status, output } = await deploy("");
  expect([status, output]).toEqual([3, expect.stringContaining("error: the cause")]);
});

test.each([
  ["Pulumi.prod.yaml", `${CONFIG}  shop:region: ams3`],
  ["Pulumi.prod.yaml", `${CONFIG}  digitalocean:token: { secure: other }`],
  ["Pulumi.prod.yaml", CONFIG.replace("{ shop", "{ blog")],
  ["Pulumi.prod.yaml", CONFIG.replace("variables", "removeVolumes: true, variables")],
  ["Pulumi.prod.yaml", "config: {"],
  ["index.js", PROGRAM.replace("true", "false")],
  ["package-lock.json", "{}"],
  [`${PACKAGE}/dist/components/new.js`, ""],
])("an edit of %s starts with a preview (%#)", async (file, text) => {
  save(fake.dir, { [file]: text });
  expect((await deploy()).runs).toEqual(["preview"]);
});

test("a changed variable needs no preview if another project has the key `stacks` too", async () => {
  const config = CONFIG.replace("config:", "config:\n  other:stacks: [a]");
  save(fake.dir, { "Pulumi.prod.yaml": config });
  await runCli("deploy --yes");

  save(fake.dir, { "Pulumi.prod.yaml": config.replace("old", "new") });
  expect((await deploy()).runs).toEqual(["targeted"]);
});

test.each(["'{\"old\":{}}'", "{ secure: old }"])(
  "an edit of `stacks: %s` starts with a preview",
  async value => {
    const config = `config:\n  shop:stacks: ${value}`;
    save(fake.dir, { "Pulumi.prod.yaml": config });
    await runCli("deploy --yes");

    save(fake.dir, { "Pulumi.prod.yaml": config.replace("old", "new") });
    expect((await deploy()).runs).toEqual(["preview"]);
  },
);

test("only an unchanged release says that nothing changes", async () => {
  expect((await deploy()).output).toContain("No resource changes");

  fake.write("asks.sh", `${logs("changes: this release")}; ${ASKS}`);
  expect((await deploy()).output).not.toContain("No resource changes");
});

test("a new token in the environment starts with a preview", async () => {
  process.env.DIGITALOCEAN_TOKEN = "other";
  expect((await deploy()).runs).toEqual(["preview"]);
});

test.each([
  ["a user's own program", "index.js", `${PROGRAM}require("./database");`],
  ["a Pulumi ESC environment", "Pulumi.prod.yaml", `${CONFIG}environment: [shared]`],
  [
    "a build for a registry",
    "Pulumi.prod.yaml",
    CONFIG.replace("variables", "build: { repository: ghcr.io/team/shop }, variables"),
  ],
  ["another version of the package", `${PACKAGE}/package.json`, '{"version":"0.8.0"}'],
])("%s always gets a preview", async (_, file, text) => {
  save(fake.dir, { [file]: text });
  await runCli("deploy --yes");
  expect((await deploy()).runs).toEqual(["preview"]);
});

test("a failed release is followed by a preview", async () => {
  fake.write("asks.sh", `${ASKS}; exit 3`);
  expect((await deploy("yes\r")).status).toBe(3);
  expect((await deploy()).runs).toEqual(["preview"]);
});

test("the program can require a preview", async () => {
  fake.write("asks.sh", `${logs("needs-preview: why")}; ${logs("exited", "error")}; exit 255`);
  const { runs, output } = await deploy();

  expect(runs).toEqual(["targeted", "preview"]);
  expect(output).not.toContain("error");
});

test.each([
  ["prod", "targeted"],
  ["staging", "preview"],
])("if prod is selected when an update of %s ends, the next run is: %s", async (updated, run) => {
  jest.spyOn(printing, "announcedStack").mockReturnValue(updated);
  save(fake.dir, { "Pulumi.staging.yaml": CONFIG });
  await runCli("deploy --yes");
  expect((await deploy()).runs).toEqual([run]);
});

test("a resource that the program constructs after the question leads to a preview", async () => {
  fake.write("asks.sh", `${ASKS}; ${records({ kind: "resource", hash: "2" })}`);
  fake.write("calls", "");
  const { output } = await runCli("deploy", { typed: ["yes\r", "no\r"] });

  expect(fake.calls().map(call => call.split(" ")[1])).toEqual(["up", "preview"]);
  expect(output).toMatch(/Resources outside the stacks may need a change too[^]*yes\/no/);
});

test("the cache of an earlier version leads to a preview", async () => {
  const cache = cachePath("updates", process.cwd(), "");
  writeFileSync(cache, readFileSync(cache, "utf8").split(" ").slice(0, 2).join(" "));
  expect((await deploy()).runs).toEqual(["preview"]);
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

describe("a change during the question", () => {
  /** Runs `deploy`, and calls `edit` before it answers yes. Returns the warnings about changes. */
  async function warningsAfter(edit: () => void): Promise<string[]> {
    jest.spyOn(prompts, "confirm").mockImplementation(async () => {
      await nextTurn();
      edit();
      return true;
    });
    const { status, output } = await deploy();
    expect(status).toBe(0);
    return output.replaceAll(/\n +/g, " ").match(/^warning: .* changed after .*/gm) ?? [];
  }

  beforeEach(() => {
    save(fake.dir, { "compose.yaml": "old", "app/main.py": "old", "app/.dockerignore": "*.log" });
    const time = Date.now() + 1;
    const files = ["Pulumi.prod.yaml", "compose.yaml", ".env"].map(file => ({
      kind: "file",
      file: fake.at(file),
      time,
    }));
    fake.write(
      "program.sh",
      [...files, { kind: "build", context: fake.at("app"), time }].map(records).join("\n"),
    );
  });

  const EDITS: [string, () => void][] = [
    ["Pulumi.prod.yaml", () => fake.write("Pulumi.prod.yaml", CONFIG.replace("old", "newer"))],
    ["compose.yaml", () => fake.write("compose.yaml", "newer")],
    [".env", () => fake.write(".env", "A=1")],
    ["app/new.py", () => fake.write("app/new.py", "")],
    ["app/main.py", () => rmSync(fake.at("app/main.py"))],
  ];

  test.each(EDITS)("of %s is not deployed in one run", async (file, edit) => {
    expect(await warningsAfter(edit)).toEqual([
      expect.stringMatching(`^warning: ${file} changed .* does not include that change`),
    ]);
  });

  test.each(EDITS)("of %s is deployed after a preview", async (file, edit) => {
    fake.write("package-lock.json", "{}");
    expect(await warningsAfter(edit)).toEqual([
      expect.stringMatching(`^warning: ${file} changed .* includes that change`),
    ]);
  });

  test("of a file that a running build may have read is not stated as a fact", async () => {
    fake.write("asks.sh", `${ASKS}; ${records({ kind: "built", time: Date.now() + 3_600_000 })}`);
    expect(await warningsAfter(() => fake.write("app/main.py", "newer"))).toEqual([
      expect.stringContaining("may lack that change"),
    ]);
  });

  test("that affects no deployment gives no warning", async () => {
    const saveAgain = () => save(fake.dir, { "compose.yaml": "old", "app/debug.log": "a", "notes.txt": "a" });
    expect(await warningsAfter(saveAgain)).toEqual([]);
  });
});

/** Runs a command in a terminal, closes that terminal at the question, and prints the command's exit status. */
const CLOSE_TERMINAL = `
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0:
    os.dup2(os.open("errors", os.O_WRONLY | os.O_CREAT), 2)
    os.execv(sys.argv[1], sys.argv[1:])
screen = b""
while b"yes/no" not in screen:
    screen += os.read(terminal, 1000)
os.close(terminal)
print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
`;

needing("python")(
  "if the terminal is closed at the question, `deploy` waits until Pulumi has unlocked",
  () => {
    // Like Pulumi, this program dies without unlocking if nobody reads its events.
    fake.write(
      "asks.sh",
      `trap '' INT; touch "$DIR/lock"; ${logs("question: changed")}
    while [ -d "$(dirname "$answer")" ]; do sleep 0.02; done
    sleep 0.5; ${logs("the program has exited", "error")} && rm "$DIR/lock"; exit 255`,
    );
    const cli = [
      "--require",
      require.resolve("../../lab/drivers/register.cjs"),
      path.join(__dirname, "../../commands/cli.ts"),
    ];
    const { stdout } = spawnSync("python3", ["-c", CLOSE_TERMINAL, process.execPath, ...cli, "deploy"], {
      env: process.env,
      encoding: "utf8",
      timeout: 120_000,
    });

    expect([stdout, fake.read("errors")]).toEqual(["1\n", "Nothing was changed.\n"]);
    expect(existsSync(fake.at("lock"))).toBe(false);
  },
  150_000,
);
