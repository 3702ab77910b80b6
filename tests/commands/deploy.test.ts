import type { EngineEvent } from "@pulumi/pulumi/automation";

import { Narrator } from "../../commands/verbs/deploy/narrator";
import { Screen } from "../../commands/verbs/deploy/screen";

const BUCKET = "aws:s3/bucket:Bucket";
const SCRIPT = "digitalocean-swarm:index:SwarmStack$command:remote:Command";
const urnOf = (type: string, name = "mine") => `urn:pulumi:prod::shop::${type}::${name}`;
const step = (op: string, type: string) => ({
  resourcePreEvent: {
    metadata: { op, type, urn: urnOf(type), old: { custom: true, inputs: { key: "secret" } } },
  },
});
const diagnostic = (severity: string, message: string, urn?: string) => ({
  diagnosticEvent: { severity, message, urn },
});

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
    /^warning: .*old\nerror: .*broken\n$/,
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

test("no wait is silent for 15 seconds", async () => {
  jest.useFakeTimers();
  await new Screen().whileWaiting(
    () => "creating a droplet",
    () => jest.advanceTimersByTimeAsync(15_000),
  );
  expect(printed).toContain("10 s: creating a droplet");
});
