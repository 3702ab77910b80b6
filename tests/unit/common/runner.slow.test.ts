/** Runs programs that fail in Pulumi's own runner, whose debugger and error handlers a test under Jest does not have. */
import * as path from "node:path";

import { execa } from "execa";

import type { Program } from "../helpers/failing-programs/programs";

const ROOT = path.resolve(__dirname, "../../..");
/** The runner's exit code after it has logged an error. With any code but 0 the engine deletes nothing. */
const FAILED = 32;
/** At most 1 GiB of data and a minute of CPU time, and no core dump. V8's debugger allocates outside the heap. */
const LIMITS = "ulimit -d 1048576 -t 60 -c 0";

async function run(main: string, env: Record<string, string>): Promise<{ exitCode?: number; all: string }> {
  const node = [
    ...["--require", "ts-node/register/transpile-only", "--conditions=digitalocean-swarm-source"],
    ...["--require", path.join(__dirname, "../helpers/failing-programs/mock-engine.ts")],
  ];
  const runner = [path.join(ROOT, "node_modules/@pulumi/pulumi/cmd/run"), "--monitor", "mock", main];
  return execa(
    "bash",
    ["--norc", "-c", `${LIMITS} && exec "$@"`, "bash", process.execPath, ...node, ...runner],
    {
      cwd: ROOT,
      // Nothing connects to this address, because tests/unit/helpers/failing-programs/mock-engine.ts replaces the client's methods.
      env: { ...env, PULUMI_NODEJS_ENGINE: "127.0.0.1:1", SSH_AUTH_SOCK: "" },
      all: true,
      reject: false,
    },
  );
}

const runLibrary = (PROGRAM: Program) =>
  run(path.join(__dirname, "../helpers/failing-programs/programs.ts"), { PROGRAM });

test("the clone's program prints that a build's folder is missing, and nothing else", async () => {
  const config = {
    region: "fra1",
    managers: '{"count":3}',
    firewall: '{"sshFrom":["192.0.2.7/32"]}',
    stacks: JSON.stringify({
      shop: { compose: "services:\n  web: { build: ./nope }\n", build: { repository: "example.org/shop" } },
    }),
  };
  const keys = Object.entries(config).map(([key, value]) => [`digitalocean-swarm:${key}`, value]);
  const { exitCode, all } = await run("index.ts", {
    PULUMI_CONFIG: JSON.stringify(Object.fromEntries(keys)),
  });
  expect({ exitCode, all }).toEqual({
    exitCode: FAILED,
    all: `error: stacks.shop: 1 error in the arguments\n  - services.web.build: ${ROOT}/nope does not exist`,
  });
});

test.each<[Program, string]>([
  ["arguments", "a swarm needs a manager"],
  ["guard", "no droplets of the size s-no-such-size"],
  ["guardAfterWarning", "no droplets of the size s-no-such-size"],
  ["guardAfterProgram", "no droplets of the size s-no-such-size"],
  ["guardAwaitedLate", "a late refusal"],
  ["failedLookup", "403 no scope for domains"],
])("a refusal is printed once, without a trace: %s", async (program, message) => {
  const { exitCode, all } = await runLibrary(program);
  expect({ exitCode, all }).toEqual({ exitCode: FAILED, all: expect.stringMatching(/^error: /) as string });
  expect(all.split(message)).toHaveLength(2);
  expect(all).not.toMatch(/ {4}at |PromiseRejectionHandledWarning/);
});

// The SDK cannot deliver a message about a refused resource, so it prints that message and all later ones itself.
test("a refusal and the program's own warning about the refused cluster are both printed, without a trace", async () => {
  const { exitCode, all } = await runLibrary("guardAfterOwnWarning");
  expect(exitCode).toBe(FAILED);
  expect(all).toContain("the program's own warning");
  expect(all).toMatch(/^error: .*DigitalOcean would refuse.*\n.*no droplets of the size s-no-such-size/m);
  expect(all).not.toMatch(/ {4}at |PromiseRejectionHandledWarning/);
});

test.each<Program>(["ownErrorInApply", "ownErrorInPromise"])(
  "an error of the user's program is printed once, with its trace: %s",
  async program => {
    const { exitCode, all } = await runLibrary(program);
    expect({ exitCode, all }).toEqual({ exitCode: FAILED, all: expect.stringMatching(/^error: /) as string });
    expect(all.split("the program's own error")).toHaveLength(2);
    expect(all).toMatch(/at .*fail .*programs\.ts:\d+/);
  },
);

test("the SDK still serializes functions, as dynamic providers need", async () => {
  expect(await runLibrary("serialization")).toMatchObject({
    exitCode: 0,
    all: expect.stringContaining('captured: "the captured value"') as string,
  });
});
