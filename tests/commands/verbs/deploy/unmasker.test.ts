/** Whatever Pulumi masks in the messages of the program and of the scripts, `deploy` understands them alike. */
import { spawnSync } from "node:child_process";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import type { EngineEvent } from "@pulumi/pulumi/automation";

import { Narrator } from "../../../../commands/verbs/deploy/narrator";
import { Screen } from "../../../../commands/verbs/deploy/screen";
import { Unmasker } from "../../../../commands/verbs/deploy/unmasker";
import { introduceProgram } from "../../../../components/common/deploy-session";
import { formatForDeploy } from "../../../../components/common/log";
import { type Message, MESSAGES_VARIABLE, WITH_SEPARATORS } from "../../../../components/common/messages";
import { needing } from "../../../needs";

const PREFIX = "urn:pulumi:prod::shop::digitalocean-swarm:index:";
const JOIN = `${PREFIX}Swarm$command:remote:Command::manager-0-join`;
const stackUrn = (name: string) => `${PREFIX}SwarmStack::${name}`;
const deployUrn = (name: string) => `${PREFIX}SwarmStack$command:remote:Command::${name}-stack-deploy`;

const diagnostic = (severity: string, message: string, urn?: string): EngineEvent =>
  ({ diagnosticEvent: { severity, message: `${message}\n`, urn } }) as EngineEvent;
const step = (event: string, urn: string) =>
  ({ [event]: { metadata: { op: "create", type: "", urn } } }) as unknown as EngineEvent;
const fromProgram = (message: Message, urn?: string) => diagnostic("info", formatForDeploy(message), urn);

/** Returns the events of a script's stderr. If the script has failed, the provider's error repeats that output. */
function fromScript(urn: string, stderr: string, hasFailed: boolean): EngineEvent[] {
  const lines = stderr
    .trimEnd()
    .split("\n")
    .map(line => diagnostic("info", line, urn));
  const failure = [
    diagnostic("error", `running "script":\n${stderr}`, urn),
    diagnostic("error", "update failed"),
  ];
  return [step("resourcePreEvent", urn), ...lines, ...(hasFailed ? failure : [step("resOutputsEvent", urn)])];
}

function printedByPython(stack: string, ...messages: string[]): string {
  const code =
    "import sys\nfrom shared.progress import say\nfor text in sys.argv[2:]: say(sys.argv[1], text)";
  return spawnSync("python3", ["-B", "-c", code, `stack ${stack}`, ...messages], {
    cwd: path.resolve(__dirname, "../../../../nodes-program/src"),
    env: { ...process.env, WITH_SEPARATORS: "1" },
    encoding: "utf8",
  }).stderr;
}

/** Masks an event's message as Pulumi does. */
function masked(event: EngineEvent, secrets: readonly string[]): EngineEvent {
  const { diagnosticEvent } = event;
  if (!diagnosticEvent) return event;

  const parts = secrets.reduce((text, secret) => text.replaceAll(secret, "\0"), diagnosticEvent.message);
  return { ...event, diagnosticEvent: { ...diagnosticEvent, message: parts.replaceAll("\0", "[secret]") } };
}

let phrases: EngineEvent;

/** Returns the screen of a failed update whose configuration has these secrets. */
function screenOf(events: readonly EngineEvent[], secrets: readonly string[]): string {
  let printed = "";
  const write = jest
    .spyOn(process.stdout, "write")
    .mockImplementation(text => Boolean((printed += String(text))));
  const unmasker = new Unmasker();
  const narrator = new Narrator(new Screen(), false);

  for (const event of [phrases, ...events]) narrator.onEvent(unmasker.restore(masked(event, secrets)));
  narrator.finish(255, "");
  write.mockRestore();
  return printed;
}

/** Returns each part of the texts that is long enough for Pulumi to mask it. */
const partsOf = (...texts: string[]): string[] =>
  texts
    .flatMap(text =>
      Array.from(text, (_, start) =>
        Array.from(text, (_, length) => text.slice(start, start + length + 1)),
      ).flat(),
    )
    .filter(part => part.length >= 3);

beforeAll(() => {
  process.env[MESSAGES_VARIABLE] = WITH_SEPARATORS;
  const info = jest.spyOn(pulumi.log, "info").mockResolvedValue();
  introduceProgram();
  phrases = diagnostic("info", info.mock.calls[0]?.[0] ?? "");
});
afterAll(() => void Reflect.deleteProperty(process.env, MESSAGES_VARIABLE));

// The texts are in capitals, so that the secrets below occur only in the rest of each message.
needing("python")("no secret changes the screen of two deployments", () => {
  const events = [
    ...["shop", "blog"].map(text => fromProgram({ kind: "declared-stack", text })),
    fromProgram({ kind: "changes", text: "CHANGES" }, stackUrn("shop")),
    fromProgram({ kind: "unchecked-url", text: "URL" }, stackUrn("blog")),
    ...fromScript(
      deployUrn("shop"),
      printedByPython("shop", "plan: A", "B", "note: C", "warning: D", "error: E:\nF"),
      true,
    ),
    ...fromScript(deployUrn("blog"), printedByPython("blog", "result: LIVE"), false),
  ];
  const screen = screenOf(events, []);
  expect(screen).toBe(
    "shop: CHANGES\n  shop: B\n\nnote: shop: C\n\nwarning: shop: D\n\nerror: shop: E:\nF\n\nblog: LIVE: URL\nshop: E.\n",
  );

  const kinds = ["plan", "note", "warning", "error", "result", "changes", "declared-stack", "unchecked-url"];
  const secrets = partsOf(
    ...kinds.map(kind => `stack shop: ${kind}: `),
    "phrases: ",
    "blog",
    "update failed",
  );
  expect(secrets.filter(secret => screenOf(events, [secret]) !== screen)).toEqual([]);
  expect(screenOf(events, kinds)).toBe(screen);
});

test("no secret changes the kinds of a node's script, which prints no separators", () => {
  const events = fromScript(JOIN, "NODE: A\nNODE: note: B\nNODE: warning: C\nNODE: error: D\nE\n", true);
  const screen = screenOf(events, []);
  expect(screen).toBe("note: NODE: B\n\nwarning: NODE: C\n\nerror: NODE: D\nE\n");

  const secrets = partsOf(": note: ", ": warning: ", ": error: ");
  expect(secrets.filter(secret => screenOf(events, [secret]) !== screen)).toEqual([]);
  expect(screenOf(events, ["error", "warning"])).toBe(screen);
});

test("no secret hides that Pulumi repeats an operation", () => {
  const urn = `${PREFIX}Swarm$digitalocean:index/a:ReservedIpAssignment::control`;
  const retry = "retrying create due to on-error hook request";
  const events = [diagnostic("error", "BUSY", urn), diagnostic("warning", `${retry} (1/100)`, urn)];

  const secrets = partsOf(...retry.split(" "), "100");
  expect(secrets.filter(secret => screenOf(events, [secret]) !== "  trying control again\n")).toEqual([]);
});

test("a masked word in another program's message does not become a kind", () => {
  expect(screenOf([diagnostic("info", "token: s3cret: invalid")], ["error", "s3cret"])).toBe(
    "token: [secret]: invalid\n",
  );
});

test.each(["deploy", "update", "pending"])("the secret %s does not hide pending operations", secret => {
  const warning = `Attempting to deploy or update resources with 1 pending operations from previous deployment.
  * ${PREFIX}NodePool$digitalocean:index/droplet:Droplet::web-0, interrupted while creating`;
  expect(screenOf([diagnostic("warning", warning)], [secret])).toContain("an unused copy of web-0");
});

needing("python")("a secret in the text of a message stays masked", () => {
  const events = [
    fromProgram({ kind: "changes", text: "sets s3cret" }, stackUrn("shop")),
    ...fromScript(deployUrn("shop"), printedByPython("shop", "s3cret: a", "error: s3cret\n  | s3cret"), true),
    ...fromScript(JOIN, "NODE: s3cret: a\nNODE: error: s3cret\n", true),
  ];
  const screen = screenOf(events, ["s3cret"]);

  expect(screen).not.toContain("s3cret");
  expect(screen).toContain("sets [secret]");
  expect(screen).not.toContain("warning");
});
