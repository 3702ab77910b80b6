import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import type { EngineEvent } from "@pulumi/pulumi/automation";

import { Repairs } from "../../../../commands/verbs/deploy/repairs";
import { commitAll, gitIn } from "../../../checkout";

const COMMAND = "command:remote:Command";

function step(op: string, type: string, name: string, before: object = {}, after: object = {}): EngineEvent {
  const urn = `urn:pulumi:prod::shop::digitalocean-swarm:index:SwarmCluster$${type}::swarm-${name}`;
  const metadata = { op, urn, type, old: { inputs: before }, new: { inputs: after } };
  return { resourcePreEvent: { metadata } } as unknown as EngineEvent;
}
const join = (op: string, triggers: unknown) =>
  step(op, COMMAND, "web-0-join", { triggers: ["7", "0 "] }, { triggers });
const droplet = (op: string) => step(op, "digitalocean:index/droplet:Droplet", "web-0");
const volume = (inputs: object) =>
  step("create", "digitalocean:index/volume:Volume", "web-0-data", {}, inputs);
const RECONCILE = [join("replace", ["7", "0 tuesday"])];

let folder: string;
beforeEach(() => void (folder = mkdtempSync(path.join(tmpdir(), "repairs-"))));
afterEach(() => rmSync(folder, { recursive: true }));

test.each<[string, EngineEvent[], { live?: string; own?: string }, boolean]>([
  ["a new `reconcile`", RECONCILE, { own: "reconcile: tuesday" }, true],
  ["a `reconcile` from outside Git", RECONCILE, {}, true],
  [
    "a `reconcile` after a colleague's",
    RECONCILE,
    { live: "reconcile: monday", own: "reconcile: tuesday" },
    true,
  ],
  ["undoing a colleague's `reconcile`", RECONCILE, { live: "reconcile: monday", own: "size: 2" }, false],
  ["a recovery", [step("create", COMMAND, "bootstrap-g1")], { own: "generation: 1" }, true],
  ["a volume from a snapshot", [volume({ snapshotId: "1" })], { own: "snapshot: 1" }, true],
  ["an empty volume", [volume({})], {}, false],
  ["a deleted droplet", [droplet("create"), join("replace", "unknown")], {}, true],
  ["a further droplet", [droplet("create"), join("create", "unknown")], {}, false],
  ["a replaced droplet", [droplet("replace"), join("replace", "unknown")], {}, false],
])("whether the preview is of a repair or a restore: %s", (_, events, { live = "", own = "" }, expected) => {
  const configure = (line: string) => writeFileSync(path.join(folder, "Pulumi.prod.yaml"), `${line}\n`);
  gitIn(folder, "init");
  configure("");
  const base = commitAll(folder, "Begin");
  configure(live);
  const liveCommit = commitAll(folder, "Go on");
  gitIn(folder, "checkout", base);
  configure(own);

  const repairs = new Repairs();
  events.forEach(repairs.onEvent);
  expect(repairs.areRequested(folder, liveCommit)).toBe(expected);
});
