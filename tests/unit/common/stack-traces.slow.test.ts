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

test("the state gets the trace of this package's resources up to their position, and the whole trace of others", async () => {
  const said = await stackIn(`
    require("@pulumi/pulumi/runtime/resource").registerResource = (...args) =>
      console.log(JSON.stringify({ position: args[9]?.uri, later: args[10].length - 1 - args[10].indexOf(args[9]) }));
    require("./components/swarm/commands/script-copy").copyScripts("ours", { connection: {}, triggers: [] }, {});
    new (require("@pulumi/command").local.Command)("theirs", {})`);
  const [ours, theirs] = said
    .split("\n")
    .map(line => JSON.parse(line) as { position?: string; later: number });
  expect(ours).toEqual({ position: expect.stringMatching(/script-copy\.ts$/) as string, later: 0 });
  expect(theirs?.later).toBeGreaterThan(0);
});

test("the package leaves the stack traces alone in a process that Pulumi has not started", async () => {
  const program = `require("@pulumi/pulumi"); const own = Error.prepareStackTrace; require("./components"); console.log(own === Error.prepareStackTrace)`;
  const args = ["--require", "ts-node/register/transpile-only", "--eval", program];
  expect((await execa(process.execPath, args, { cwd: path.resolve(__dirname, "../../..") })).stdout).toBe(
    "true",
  );
});
