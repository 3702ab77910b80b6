import * as path from "node:path";

import { execa } from "execa";

/** Runs a line in a process like Pulumi's, in which ts-node is registered before the program. */
async function stackIn(line: string, env: Record<string, string> = {}): Promise<string> {
  const program = `require("./components/common/stack-traces").skipUnusedTraces(); ${line}`;
  const { stdout } = await execa(
    process.execPath,
    ["--require", "ts-node/register/transpile-only", "--eval", program],
    {
      cwd: path.resolve(__dirname, "../../.."),
      env,
    },
  );
  return stdout;
}

test("the error that Pulumi's SDK makes for each promise has no trace, unless leaks are looked for", async () => {
  const line =
    'console.log(require("@pulumi/pulumi/runtime/debuggable").debuggablePromise(Promise.resolve(), "") && [...require("@pulumi/pulumi/runtime/state").getStore().leakCandidates].at(-1)._debugStackTrace)';
  expect(await stackIn(line)).toBe("");
  const debug = { PULUMI_DEBUG_PROMISE_LEAKS: "true" };
  expect(await stackIn(line, debug)).toContain("\n    at ");
});

test("any other error has its trace", async () => {
  expect(await stackIn("console.log(new Error().stack)")).toContain("\n    at ");
});

test("a resource's position in the source is found", async () => {
  const line =
    'console.log(require("@pulumi/pulumi").Resource.callsites().some(({ file = "" }) => file.includes("resource")))';
  expect(await stackIn(line)).toBe("true");
});

test("the state gets one stack frame for this package's resources, and the whole trace for others", async () => {
  const said = await stackIn(`
    require("@pulumi/pulumi/runtime/resource").registerResource = (...args) => console.log(args[10].length);
    require("./components/swarm/commands/script-copy").copyScripts("ours", { connection: {}, triggers: [] }, {});
    new (require("@pulumi/command").local.Command)("theirs", {})`);
  const [ours, theirs] = said.split("\n").map(Number);
  expect(ours).toBe(1);
  expect(theirs).toBeGreaterThan(1);
});

test("the package leaves the stack traces alone in a process that Pulumi has not started", async () => {
  const program = `require("@pulumi/pulumi"); const own = Error.prepareStackTrace; require("./components"); console.log(own === Error.prepareStackTrace)`;
  const args = ["--require", "ts-node/register/transpile-only", "--eval", program];
  expect((await execa(process.execPath, args, { cwd: path.resolve(__dirname, "../../..") })).stdout).toBe(
    "true",
  );
});
