/** Runs each verb in this process, with a fake Pulumi CLI and an SSH that reaches no host. */
import { execFileSync } from "node:child_process";
import * as path from "node:path";

import type { Command } from "commander";

import type * as Processes from "../../../commands/common/process";
import { STATE_FORMAT } from "../../../components/last-state/format";
import { FakePrograms } from "../helpers/fake-programs";
import { OUTPUTS } from "../helpers/fixtures";

const secret = (value: unknown) => ({
  "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
  plaintext: JSON.stringify(value),
});
const newProgram = () => {
  jest.resetModules();
  // The fake SSH would print its errors in the terminal of the test run.
  const processes = jest.requireActual<typeof Processes>("../../../commands/common/process");
  jest
    .spyOn(processes, "runInTerminal")
    .mockImplementation(async (program, args) => (await processes.run(program, args)).code ?? 1);
  return jest.requireActual<{ program: Command }>("../../../commands/usage/program").program;
};

const printed = { stdout: "", stderr: "" };
let fake: FakePrograms;
beforeEach(() => {
  fake = new FakePrograms({
    pulumi: 'if [ "$1" = config ]; then echo {}; else cat "$DIR/state"; fi',
    ssh: 'cat "$DIR/ssh-error" >&2 2>/dev/null; exit 255',
  });
  for (const stream of ["stdout", "stderr"] as const) {
    printed[stream] = "";
    jest.spyOn(process[stream], "write").mockImplementation(text => {
      printed[stream] += String(text);
      return true;
    });
  }
  process.setMaxListeners(0);
});
afterEach(() => {
  jest.restoreAllMocks();
  process.exitCode = undefined;
  fake.remove();
});

async function run(line: string, stateFormat = STATE_FORMAT) {
  const outputs = { ...OUTPUTS, sshPrivateKey: secret(OUTPUTS.sshPrivateKey) };
  const resources = [
    { type: "pulumi:pulumi:Stack", urn: "urn:pulumi:prod::shop::pulumi:pulumi:Stack::shop-prod", outputs },
    { type: "digitalocean-swarm:index:SwarmCluster", urn: "cluster", outputs: { ...outputs, stateFormat } },
  ];
  fake.write("state", JSON.stringify({ deployment: { resources } }));
  const terminals = [process.stdin.isTTY, process.stdout.isTTY] as const;
  process.stdin.isTTY = process.stdout.isTTY = false;
  const error = await newProgram()
    .parseAsync(line.split(" "), { from: "user" })
    .then(() => "", String);
  [process.stdin.isTTY, process.stdout.isTTY] = terminals;
  const calls = fake.calls();
  const of = (start: string) => calls.filter(call => call.startsWith(start));
  return { error, reads: of("pulumi stack"), logins: of("ssh") };
}

const READING = [
  "status",
  "logs web",
  "exec web",
  "forward db 5432",
  "ssh web-0",
  "topology",
  "volumes",
  "volumes backups",
  "volumes export rows",
];
const CHANGING = [
  ...["restart web", "run dump", "replace web --yes", "take-back", "volumes backup", "volumes restore"],
  ...["volumes move rows web-0", "volumes export rows --stop", "volumes import rows", "volumes remove rows"],
];

test.each([...READING, ...CHANGING, "unlock", "bundle", "orphans"])(
  "`%s --stack prod` reads that stack, once",
  async line => {
    expect((await run(`${line} --stack prod`)).reads).toEqual([expect.stringContaining(" --stack prod ")]);
  },
);

test.each([
  ["--stack prod exec web ls", true],
  ["exec --stack prod web ls", true],
  ["exec web --stack=prod ls", true],
  ["exec web ls --stack prod", false],
  ["ssh web-0 --stack=prod ls", true],
  ["ssh web-0 ls --stack prod", false],
  ["volumes --stack prod backups", true],
])("`%s` selects the stack: %s", async (line, selects) => {
  const { reads, logins } = await run(line);
  expect(reads.map(call => call.includes("--stack prod"))).toEqual([selects]);
  expect(logins.join().includes("--stack")).toBe(line.startsWith("ssh") && !selects);
});

test.each(["--stack prod restart web --stack dev", "--stack prod exec web --stack dev"])(
  "`%s` is refused",
  async line => {
    expect(await run(line)).toEqual({
      error: expect.stringContaining("given twice") as string,
      reads: [],
      logins: [],
    });
  },
);

test.each([...READING, ...CHANGING])(
  "with a newer state format, `%s` runs only if it changes nothing",
  async line => {
    const { error, logins } = await run(line, STATE_FORMAT + 1);
    const changes = CHANGING.includes(line);
    expect([error.includes("a newer version"), logins.length === 0]).toEqual([changes, changes]);
  },
);

function addStacks(...names: readonly string[]): void {
  fake.write("Pulumi.yaml", "name: shop");
  for (const name of names) fake.write(`Pulumi.${name}.yaml`, "");
}

test.each([...READING, ...CHANGING])(
  "`%s` names the selected stack if there is another, with one read",
  async line => {
    addStacks("prod");
    await run(line);
    expect(printed.stderr + printed.stdout).not.toMatch(/Pulumi stack:|--stack/);

    addStacks("staging");
    expect((await run(line)).reads).toHaveLength(1);
    expect(printed.stderr.match(/^Pulumi stack: .*/gm)).toEqual(["Pulumi stack: prod"]);
  },
);

test.each([
  ["exec web ls --stack staging", true],
  ["exec web ls --stack=acme/staging --node web-0", true],
  ["exec web npm start -- --stack staging", true],
  ["ssh web-0 ls --stack staging", true],
  ["ssh web-0 ls -- --stack staging", true],
  ["exec web ls --stack other", false],
  ["exec web --stack staging ls", false],
  ["exec web --user me -- ls --stack staging", false],
  ["ssh web-0 -t -- ls --stack staging", false],
])("`%s` is refused for its trailing stack: %s", async (line, isRefused) => {
  addStacks("prod", "staging");
  const { error, logins } = await run(line);
  expect([error.includes("nothing was run"), logins.length === 0]).toEqual([isRefused, isRefused]);
});

test.each([...READING, "status --json", "restart web", "run dump", "volumes backup", "bundle"])(
  "`%s` advises `access allow` once if it is shut out",
  async line => {
    addStacks("prod", "staging");
    fake.write("ssh-error", "ssh: connect to host 203.0.113.10 port 22: Connection timed out\n");
    await run(`--stack staging ${line}`);
    expect((printed.stdout + printed.stderr).match(/swarm --stack staging access allow/g)).toHaveLength(1);
  },
);

test("after a failed first `up`, `bundle` finds the cluster in the state, and masks its secrets", async () => {
  const outputs = { ...OUTPUTS, workerToken: secret("of-no-known-shape") };
  const resources = [{ type: "digitalocean-swarm:index:SwarmCluster", urn: "cluster", outputs }];
  fake.write("state", JSON.stringify({ deployment: { resources } }));
  fake.write("ssh-error", "saw of-no-known-shape\n");
  await newProgram().parseAsync(["bundle"], { from: "user" });
  expect(printed.stdout).toMatch(/==== web-0 ====\s+could not collect logs: saw \[secret\]/);
});

test("a rejected key is not blamed on the firewall", async () => {
  fake.write("ssh-error", "Permission denied (publickey).\n");
  expect((await run("logs web")).error).toContain("Permission denied");
  expect(printed.stderr).toBe("");
});

test("the help names the daily verbs first", () => {
  expect(newProgram().helpInformation()).toMatch(
    /Daily commands:\n {2}deploy[^]*restart[^]*Setup:\n {2}init/,
  );
});

test.each([
  "status --json --watch",
  "context --tls --remove",
  "unlock --json",
  "doctor --json --config --address",
  "topology --svg --json",
  "bundle --lines --config",
  "replace --parallel --yes",
  "orphans --json --stack",
  "image --region --size --from --docker-version --docker-mirror --json --config",
  "logs --follow --tail --since --timestamps",
  "exec --node --user",
])("the released `%s` is still there", line => {
  const [name, ...flags] = line.split(" ");
  const { options = [] } = newProgram().commands.find(command => command.name() === name) ?? {};
  expect(options.map(({ long }) => long)).toEqual(expect.arrayContaining(flags));
});

test("the daily verbs load no library but the parser of the command line", () => {
  const script = `require("sucrase/register/ts");
    require("./commands/common/print");
    const before = new Set(Object.keys(require.cache));
    for (const file of ["../usage/program", "status/status", "logs", "exec", "forward/forward", "restart", "run", "ssh", "volumes/volumes"]) require("./commands/verbs/" + file);
    console.log(Object.keys(require.cache).filter(file => !before.has(file)).join("\\n"));`;
  const loaded = execFileSync(process.execPath, ["-e", script], {
    cwd: path.join(__dirname, "../../.."),
    encoding: "utf8",
  });
  expect([...new Set(loaded.match(/(?<=node_modules\/)[^/]+/g))]).toEqual(["commander"]);
});
