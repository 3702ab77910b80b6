/** Runs `deploy` with a fake Pulumi CLI. narrator.test.ts has the wording of its lines. */
import { DESCRIBE_VARIABLE } from "../../../../components/common/advice";
import { FakePrograms } from "../../helpers/fake-programs";
import { runCli } from "../../helpers/in-process";

const YES = { typed: ["yes\r"] };
const BUCKET = "aws:s3/bucket:Bucket";
const URN = `urn:pulumi:prod::shop::${BUCKET}::invoices`;

/** Each of these returns a line of Bash for the fake Pulumi CLI. */
const event = (fields: object) => `echo '${JSON.stringify({ sequence: 0, ...fields })}'`;
const step = (op: string) =>
  event({ resourcePreEvent: { metadata: { op, type: BUCKET, urn: URN, old: { custom: true } } } });
const diagnostic = (severity: string, message: string) =>
  event({ diagnosticEvent: { severity, message, urn: URN } });

let fake: FakePrograms;
const realEnv = process.env;
beforeEach(() => {
  process.env = { PATH: realEnv.PATH };
  fake = new FakePrograms({ pulumi: 'source "$DIR/$1.sh"' });
  fake.write("stack.sh", "echo []");
  pulumiDoes("preview", step("delete"));
  pulumiDoes("up", step("delete"));
});
afterEach(() => {
  fake.remove();
  process.env = realEnv;
});

function pulumiDoes(verb: "preview" | "up", ...lines: readonly string[]): void {
  fake.write(`${verb}.sh`, lines.join("\n"));
}

/** Returns the calls that have run the program. */
const runs = () => fake.calls().filter(call => !call.startsWith("pulumi stack history"));
const pulumiVerbs = () => runs().map(call => call.split(" ")[1]);

describe("in a terminal", () => {
  test.each(["yes", " YES "])("the answer %j starts the update after the preview", async answer => {
    const { status } = await runCli("deploy", { typed: [`${answer}\r`] });
    expect([status, pulumiVerbs()]).toEqual([0, ["preview", "up"]]);
  });

  test.each(["no", "", "yes, but later"])("the answer %j changes nothing, with status 1", async answer => {
    const { status, output } = await runCli("deploy", { typed: [`${answer}\r`] });
    expect([status, pulumiVerbs()]).toEqual([1, ["preview"]]);
    expect(output).toMatch(/nothing was changed/i);
  });

  test.each([
    ["Ctrl-C", "\u0003"],
    ["Ctrl-D", "\u0004"],
  ])("%s at the question changes nothing", async (_, key) => {
    const { error } = await runCli("deploy", { typed: [key] });
    expect([error, pulumiVerbs()]).toEqual(["interrupted", ["preview"]]);
  });

  test("the changes and the warnings come before the question", async () => {
    pulumiDoes("preview", step("delete"), diagnostic("warning", "it has no backup"));
    const { output } = await runCli("deploy", { typed: ["no\r"] });

    expect(output).toMatch(/delete.*invoices[^]*yes\/no/i);
    expect(output).toMatch(/it has no backup[^]*yes\/no/);
  });

  test("a failed preview shows its cause, shows no prompt, and has Pulumi's exit status", async () => {
    pulumiDoes("preview", diagnostic("error", "the region is unknown"), "exit 255");
    const { status, output } = await runCli("deploy", YES);

    expect([status, pulumiVerbs()]).toEqual([255, ["preview"]]);
    expect(output).toContain("the region is unknown");
    expect(output).not.toContain("yes/no");
  });

  test("a missing passphrase is prompted for once, and is neither shown nor an argument", async () => {
    const check = `[ "$PULUMI_CONFIG_PASSPHRASE" = open-sesame ] ||
      { echo "error: passphrase must be set with PULUMI_CONFIG_PASSPHRASE" >&2; exit 255; }`;
    pulumiDoes("preview", check, step("delete"));
    pulumiDoes("up", check, step("delete"));
    const { status, output } = await runCli("deploy", { typed: ["open-sesame\r", "yes\r"] });

    expect(output + fake.read("calls")).not.toContain("open-sesame");
    expect([status, pulumiVerbs().filter(verb => verb === "up")]).toEqual([0, ["up"]]);
  });

  test("the preview, the update and both readings of the history get --stack", async () => {
    await runCli("deploy --stack staging", YES);
    expect(fake.calls().map(call => call.includes(" --stack staging"))).toEqual([true, true, true, true]);
  });
});

test.each([
  ["in a terminal", { typed: [] }],
  ["without a terminal", {}],
])("%s, --yes runs only the update, which describes its changes", async (_, input) => {
  pulumiDoes("up", `[ -n "$${DESCRIBE_VARIABLE}" ] && ${diagnostic("warning", "it has no backup")}`);
  const { status, output } = await runCli("deploy --yes", input);

  expect([status, runs()]).toEqual([0, [expect.stringMatching(/^pulumi up .*--yes/)]]);
  expect(output).toContain("it has no backup");
});

test("without a terminal, a piped answer does not replace --yes, and Pulumi does not run", async () => {
  const { error } = await runCli("deploy", { piped: "yes\n" });
  expect([error, fake.calls()]).toEqual([expect.stringContaining("--yes"), []]);
});

test("--outputs is refused, because Pulumi would update the selected stack instead", async () => {
  const { error } = await runCli("--outputs outputs.json deploy --yes");
  expect([error, fake.calls()]).toEqual([expect.stringContaining("--outputs"), []]);
});

describe.each(["deploy", "deploy --yes"])("if the update of `%s` fails", line => {
  test.each([
    ["in a resource", [step("delete"), diagnostic("error", "the cause"), "exit 3"], 3],
    ["before its first event", ["echo 'error: the cause' >&2", "exit 255"], 255],
    ["because Pulumi is killed", [step("delete"), "echo 'the cause' >&2", "kill -KILL $$"], 137],
  ])("%s, the cause is shown, and the exit status is Pulumi's", async (_, lines, expected) => {
    pulumiDoes("up", ...lines);
    const { status, output } = await runCli(line, YES);

    expect([status, pulumiVerbs().filter(verb => verb === "up")]).toEqual([expected, ["up"]]);
    expect(output).toContain("the cause");
    expect(output).not.toMatch(/\bdone\b/i);
  });
});

test("the CLI's own process exits with the status of a failed update", async () => {
  pulumiDoes("up", diagnostic("error", "the cause"), "exit 3");
  expect((await fake.start("deploy", "--yes").end).code).toBe(3);
});
