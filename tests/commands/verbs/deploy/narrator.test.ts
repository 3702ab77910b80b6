import type { EngineEvent } from "@pulumi/pulumi/automation";

import { announceStack } from "../../../../commands/common/print";
import { Narrator } from "../../../../commands/verbs/deploy/narrator";
import { Screen } from "../../../../commands/verbs/deploy/screen";

const BUCKET = "aws:s3/bucket:Bucket";
const STACK = "digitalocean-swarm:index:SwarmStack";
const SCRIPT = "digitalocean-swarm:index:SwarmStack$command:remote:Command";
const urnOf = (type: string, name = "mine") => `urn:pulumi:prod::shop::${type}::${name}`;
const step = (op: string, type: string, name?: string) => ({
  resourcePreEvent: {
    metadata: { op, type, urn: urnOf(type, name), old: { custom: true, inputs: { key: "secret" } } },
  },
});
const diagnostic = (severity: string, message: string, urn?: string) => ({
  diagnosticEvent: { severity, message, urn },
});

// This repository has several Pulumi stacks, so advice names the stack.
beforeAll(() => announceStack("prod"));

let printed = "";
beforeEach(() => {
  printed = "";
  jest.spyOn(process.stdout, "write").mockImplementation(text => Boolean((printed += String(text))));
});
afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

function narrate(...events: object[]): string {
  const narrator = new Narrator(new Screen(), true);
  for (const event of events) narrator.onEvent(event as EngineEvent);
  narrator.finish(1, "");
  return printed;
}

test.each([
  ["create", "creates"],
  ["update", "changes"],
  ["replace", "REPLACES"],
  ["delete", "DELETES"],
])("a preview names the user's resources at a %s, without values", (op, verb) => {
  expect(narrate(step("same", BUCKET), step(op, BUCKET), step(op, "command:remote:Command"))).toBe(
    `${verb} Bucket mine\n${verb} Command mine\n`,
  );
});

test.each([undefined, urnOf(BUCKET), urnOf(SCRIPT)])("warnings and errors of %s are printed", urn => {
  expect(narrate(diagnostic("warning", "old", urn), diagnostic("error", "broken", urn))).toMatch(
    /^warning: .*old\n\nerror: .*broken\n$/,
  );
});

test.each([0, 1])("a script's error is printed once if Pulumi repeats it %i times", repeats => {
  const urn = urnOf(SCRIPT, "shop-stack-deploy");
  const lines = ["stack shop: error: it failed", "  | the cause"];
  const whole = diagnostic("error", `running "a long command":\n${lines.join("\n")}`, urn);
  expect(narrate(...lines.map(line => diagnostic("info", line, urn)), ...(repeats ? [whole] : []))).toMatch(
    /^.*it failed\n {2}\| the cause\n$/,
  );
});

test("the error of a first boot gets a line of its own, because a terminal cuts the status line", () => {
  const urn = urnOf("digitalocean-swarm:index:Swarm$command:remote:Command", "swarm-bootstrap");
  const progress = "manager-0: the first boot is still adding Docker's package repository";
  const error = `${progress}, waiting: curl: (6) Could not resolve host: a.example`;
  const narrator = new Narrator(new Screen(), false);
  for (const line of [progress, error, progress, error])
    narrator.onEvent(diagnostic("info", line, urn) as EngineEvent);
  expect(printed).toBe(`  ${error}\n`);
});

test("a warning of the preview is not repeated by the script or by the program", () => {
  const screen = new Screen();
  const script = urnOf(SCRIPT, "shop-stack-deploy");
  const preview = [diagnostic("warning", "it stops   first", urnOf(STACK, "shop"))];
  const update = [
    diagnostic("info", "stack shop: warning: it stops", script),
    diagnostic("info", "  first", script),
    diagnostic("warning", "it stops\n  first", script),
  ];

  for (const events of [preview, update]) {
    const narrator = new Narrator(screen, events === preview);
    for (const event of events) narrator.onEvent(event as EngineEvent);
    narrator.finish(0, "");
  }
  expect(printed.match(/stops|first/g)).toEqual(["stops", "first"]);
});

test.each([
  ["note", diagnostic("info", "note: web is interrupted", urnOf(STACK, "shop"))],
  [
    "warning",
    diagnostic("warning", "if the rebuilt image differs, web is interrupted", urnOf(STACK, "shop")),
  ],
  ["warning", diagnostic("warning", "on any other condition, web is interrupted", urnOf(STACK, "shop"))],
])("the script does not repeat a %s of the manager's planner", (kind, planned) => {
  const screen = new Screen();
  const repeated = diagnostic(
    "info",
    `stack shop: ${kind}: web is interrupted`,
    urnOf(SCRIPT, "shop-stack-deploy"),
  );

  for (const event of [planned, repeated]) {
    const narrator = new Narrator(screen, event === planned);
    narrator.onEvent(event as EngineEvent);
    narrator.finish(0, "");
    expect(printed.match(/^\w+(?=: .*web is interrupted)/gm)).toEqual([kind]);
  }
});

test("a warning is printed if the preview had it only for another service or another stack", () => {
  const screen = new Screen();
  const planned = [
    diagnostic("warning", "if the rebuilt image differs, cobweb is interrupted", urnOf(STACK, "shop")),
    diagnostic("warning", "if the rebuilt image differs, web is interrupted", urnOf(STACK, "blog")),
  ];
  const deployed = [
    diagnostic("info", "stack shop: warning: web is interrupted", urnOf(SCRIPT, "shop-stack-deploy")),
  ];

  for (const events of [planned, deployed]) {
    const narrator = new Narrator(screen, events === planned);
    for (const event of events) narrator.onEvent(event as EngineEvent);
    narrator.finish(0, "");
  }
  expect(printed.match(/web is interrupted/g)).toHaveLength(3);
});

test("the script's note does not repeat a warning of the preview", () => {
  const screen = new Screen();
  const text = "this release ends the rollback of shop to release 1";
  const planned = diagnostic("warning", text, urnOf(STACK, "shop"));
  const repeated = diagnostic("info", `stack shop: note: ${text}`, urnOf(SCRIPT, "shop-stack-deploy"));

  for (const event of [planned, repeated]) {
    const narrator = new Narrator(screen, event === planned);
    narrator.onEvent(event as EngineEvent);
    narrator.finish(0, "");
  }
  expect(printed.match(/^\w+(?=: .*ends the rollback)/gm)).toEqual(["warning"]);
});

test("two stacks with the same warning each show that warning", () => {
  expect(narrate(...["shop", "blog"].map(name => diagnostic("warning", "old", urnOf(STACK, name))))).toBe(
    "warning: shop: old\n\nwarning: blog: old\n",
  );
});

test("a failed update ends with the result of each stack, including a stack that was never started", () => {
  const narrator = new Narrator(new Screen(), false);
  const events = [
    ...["blog", "docs", "shop", "wiki"].map(name => diagnostic("info", `declared-stack: ${name}`)),
    ...["docs", "shop", "wiki"].map(name => step("same", STACK, name)),
    step("same", SCRIPT, "docs-stack-deploy"),
    step("create-replacement", SCRIPT, "shop-stack-deploy"),
    step("create-replacement", SCRIPT, "wiki-stack-deploy"),
    diagnostic("error", "stack shop: error: it was refused:\n  - why", urnOf(SCRIPT, "shop-stack-deploy")),
    diagnostic("error", "the connection was lost", urnOf(SCRIPT, "wiki-stack-deploy")),
  ];
  for (const event of events) narrator.onEvent(event as unknown as EngineEvent);
  narrator.finish(1, "");

  expect(printed).toMatch(
    /\nblog: Not deployed.*\ndocs: Unchanged\nshop: It was refused\.\nwiki: The result is unknown.*\n$/,
  );
});

test("a line names its stack before Pulumi has registered the second stack", () => {
  const declarations = ["shop", "blog"].map(name => diagnostic("info", `declared-stack: ${name}`));
  const building = diagnostic("info", "activity: building web: COPY", urnOf(STACK, "shop"));
  expect(narrate(...declarations, step("same", STACK, "shop"), building)).toBe("  shop: building web\n");
});

test("the log of a removed service is printed with the progress", () => {
  const lines = ["stack shop: its log:", "  | a   b"];
  expect(narrate(...lines.map(line => diagnostic("info", line, urnOf(SCRIPT, "shop-stack-deploy"))))).toBe(
    "  shop: its log:\n  shop:   | a   b\n",
  );
});

test.each([undefined, urnOf(SCRIPT)])(
  "debug messages of %s are not printed, because they contain secrets",
  urn => {
    expect(narrate(diagnostic("debug", "warning: PRIVATE KEY", urn))).toBe("");
  },
);

test("the download of a provider is shown as progress", () => {
  const narrator = new Narrator(new Screen(), true);
  const download = { id: "tls", message: "Downloading plugin tls", total: 8 };
  const receive = (received: number) =>
    narrator.onEvent({
      sequence: 0,
      timestamp: 0,
      progressEvent: { ...download, received, done: received === 8 },
    });

  receive(2);
  expect(narrator.awaited()).toBe("Downloading plugin tls: 25 %");
  receive(8);
  expect([printed, narrator.awaited()]).toEqual(["  Downloading plugin tls\n", "running the Pulumi program"]);
});

test.each([
  [SCRIPT, "To clear them,"],
  ["digitalocean-swarm:index:Swarm$digitalocean:index/a:ReservedIpAssignment", "To clear them,"],
  [BUCKET, "Your account may have an unused copy of mine. Delete such copies. Then"],
  [
    "digitalocean-swarm:index:NodePool$digitalocean:index/droplet:Droplet",
    "Your account may have an unused copy of mine. Look for such copies with `digitalocean-swarm --stack prod orphans`, and delete them. Then",
  ],
])("a pending operation of a %s is explained in one line and a command", (type, advice) => {
  const warning = `Attempting to deploy or update resources with 1 pending operations from previous deployment.
  * ${urnOf(type)}, interrupted while creating
These resources are in an unknown state because the Pulumi CLI was interrupted`;

  expect(narrate(diagnostic("warning", warning))).toBe(
    `warning: an interrupted update has left pending operations. ${advice} run:\n    pulumi refresh --stack prod --clear-pending-creates\n`,
  );
});

test("a log does not repeat what a long wait is for", async () => {
  jest.useFakeTimers();
  const { isTTY } = process.stdout;
  process.stdout.isTTY = false;
  await new Screen().whileWaiting(
    () => "waits for db",
    () => jest.advanceTimersByTimeAsync(30_000),
  );
  process.stdout.isTTY = isTTY;

  expect(printed).toBe("  10 s: waits for db\n  20 s: still waiting\n  30 s: still waiting\n");
});

test("no wait is silent for 15 seconds", async () => {
  jest.useFakeTimers();
  await new Screen().whileWaiting(
    () => "creating a droplet",
    () => jest.advanceTimersByTimeAsync(15_000),
  );
  expect(printed).toContain("10 s: creating a droplet");
});

test("the error of an attempt that Pulumi repeats is not printed", () => {
  const urn = urnOf("digitalocean-swarm:index:Swarm$digitalocean:index/a:ReservedIpAssignment", "control");
  const retry = diagnostic("warning", "retrying create due to on-error hook request (1/100)", urn);
  expect(narrate(diagnostic("error", "pending event", urn), retry)).toBe("  trying control again\n");
});

test.each([
  ["has not requested", [], "Deployed: https://shop.example.org\n"],
  ["has found unreachable", ["checked-stack: shop"], "Deployed\n"],
])("a failed update shows the result of a live stack whose URL the program %s", (_, later, result) => {
  const { resourcePreEvent } = step("create", SCRIPT, "shop-stack-deploy");
  const messages = ["declared-stack: shop", "unchecked-url: https://shop.example.org", ...later];
  const events = [
    ...messages.map(text => diagnostic("info", text, urnOf(STACK, "shop"))),
    { resOutputsEvent: resourcePreEvent },
  ];

  const narrator = new Narrator(new Screen(), false);
  for (const event of events) narrator.onEvent(event as EngineEvent);
  narrator.finish(1, "");
  expect(printed).toBe(result);
});

describe("the error of a call that Pulumi has cut off", () => {
  const cutOff = "grpc: the client connection is closing";
  const failure = diagnostic("error", "access denied", urnOf(BUCKET));

  test("does not follow the error that has ended the update", () => {
    expect(narrate(failure, diagnostic("error", cutOff))).toBe("error: mine: access denied\n");
  });

  test("does not follow that error if it comes from stderr", () => {
    const narrator = new Narrator(new Screen(), true);
    narrator.onEvent(failure as EngineEvent);
    narrator.finish(1, `error: ${cutOff}\n`);
    expect(printed).toBe("error: mine: access denied\n");
  });

  test("is printed if it is the only error", () => {
    expect(narrate(diagnostic("error", cutOff))).toBe(`error: ${cutOff}\n`);
  });
});
