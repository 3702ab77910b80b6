import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { cli } from "../e2e/clients/commands";
import { ROOT } from "../e2e/runner/repository";
import { unusedIn } from "../e2e/runner/unused";
import { recordComponents, recordUses } from "../e2e/runner/uses";

const environment = { ...process.env };
let folder = "";
let file = "";
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "uses-"));
  file = path.join(folder, "uses");
  recordUses(file, false);
});
afterEach(() => {
  process.env = { ...environment };
  rmSync(folder, { recursive: true });
});

const node = (args: readonly string[]) =>
  execa(process.execPath, args, { env: process.env, cwd: folder, reject: false });

/** Returns the names that an action has taken off the list of unused names. */
async function usedBy(action: () => unknown): Promise<string[]> {
  const before = unusedIn(file);
  await action();
  const after = unusedIn(file);
  return before.filter(name => !after.includes(name));
}

/** Installs a package whose CLI does nothing, and returns the link that npm would make. */
function install(version: "this" | "earlier"): string {
  const root = path.join(folder, version);
  mkdirSync(path.join(root, "dist/commands"), { recursive: true });
  writeFileSync(path.join(root, "dist/commands/cli.js"), "");
  if (version === "this") cpSync(path.join(ROOT, "package.json"), path.join(root, "package.json"));
  else writeFileSync(path.join(root, "package.json"), '{ "version": "0.6.0" }');
  symlinkSync("dist/commands/cli.js", path.join(root, "digitalocean-swarm"));
  return path.join(root, "digitalocean-swarm");
}

test("a command is unused until a process has started it", async () => {
  const args = [...cli(), "--outputs", "missing.json", "volumes", "export", "logs"];
  expect(await usedBy(() => node(args))).toEqual(["volumes export"]);
});

test("an installed CLI counts, unless it is an earlier release or only prints its help", async () => {
  const [current, earlier] = [install("this"), install("earlier")];
  expect(await usedBy(() => node([earlier, "status"]))).toEqual([]);
  expect(await usedBy(() => node([current, "status", "--help"]))).toEqual([]);
  expect(await usedBy(() => node([current, "status"]))).toEqual(["status"]);
});

test("a component counts only if a program has created it", async () => {
  const urn =
    "urn:pulumi:lab::p::digitalocean-swarm:index:SwarmCluster$digitalocean-swarm:index:Swarm::swarm";
  expect(await usedBy(() => recordComponents([{ urn }]))).toEqual(["SwarmCluster"]);
  expect(unusedIn(file)).toContain("Swarm");
});

test("only a resumed run keeps the earlier uses", async () => {
  await node([install("this"), "status"]);
  recordUses(file, true);
  expect(unusedIn(file)).not.toContain("status");
  recordUses(file, false);
  expect(unusedIn(file)).toContain("status");
});
