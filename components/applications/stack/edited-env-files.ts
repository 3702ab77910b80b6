/** Finds the local env files that were edited after their stored copies were last changed. */
import { statSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { isNode, parseDocument } from "yaml";

import { git } from "../../common/git";
import { stackFiles } from "../../common/pulumi-stacks";
import { oncePerRun } from "../../common/run";
import { readText } from "../../common/text";
import type { Merged } from "./compose/compose";
import { isFile } from "./compose/load/files";
import { isLocalOnly, NOT_READ, readLocalEntries } from "./compose/translate/local-variables";

/** Several stacks may have a copy of the same file. */
const notedFiles = oncePerRun(() => new Set<string>());

/**
 * Returns a note for each local env file that was edited after its copy in `storedFiles`. Returns no notes in CI.
 * @param stack - A key of the configuration's `stacks`.
 */
export function editedEnvFileNotes(stack: string, merged: Merged): string[] {
  const configFile = stackFiles(path.resolve(pulumi.getRootDirectory())).get(pulumi.getStack());
  if (!configFile || process.env.CI) return [];

  const { disk } = merged;
  return [...disk.stored.keys].flatMap(([file, key]) => {
    const displayPath = path.relative(".", file);
    // Mention each file only once in a run, and only if the stack reads its copy as an env file.
    if (merged.warnedEnvFiles.has(file)) notedFiles().add(file);
    if (notedFiles().has(file) || !disk.stored.used.has(file) || !disk.isEnvFile(file) || !isFile(file))
      return [];
    if (!differsFromCopy(file, merged) || isFromGit(file)) return [];
    const { mtime, mtimeMs } = statSync(file);
    if (mtimeMs <= copyChangeTime(configFile, stack, key)) return [];

    notedFiles().add(file);
    // With the time, a further edit gives a new note.
    const time = mtime.toISOString().replace(/\.\d+Z/, "Z");
    return `${displayPath} was edited at ${time}, after its stored copy, but ${NOT_READ}. To change a value in production, run \`digitalocean-swarm env set NAME\``;
  });
}

/**
 * Returns whether a local env file differs from its copy in the stack's `storedFiles`. Ignores variables that are only
 * for local use, and local values that equal the overriding value in the stack's `variables`.
 */
function differsFromCopy(file: string, { disk, file: compose }: Merged): boolean {
  const local = readLocalEntries(file);
  const stored = disk.storedEntries(file);
  return [...local.keys(), ...stored.keys()].some(name => {
    const values = [stored.get(name), disk.stored.replacementOf(name) ?? stored.get(name)];
    return !isLocalOnly(name, compose) && !values.includes(local.get(name));
  });
}

/**
 * Returns whether the Git repository has an object with exactly this file's contents. In a fresh clone, a committed
 * file or a copy of a committed sample is new, although nobody has edited it.
 */
function isFromGit(file: string): boolean {
  const folder = path.dirname(file);
  const hash = git(folder, "hash-object", "--", file)?.trim();
  return hash !== undefined && git(folder, "cat-file", "-e", hash) !== undefined;
}

/**
 * Estimates when the copy of an env file in Pulumi's configuration was last changed, in milliseconds since the epoch.
 * The estimate is never too early.
 * @param configFile - The path of Pulumi.STACK.yaml, which has the copy at `stacks.<stack>.storedFiles.<key>`.
 */
function copyChangeTime(configFile: string, stack: string, key: string): number {
  const folder = path.dirname(configFile);
  const name = path.basename(configFile);
  const savedAt = statSync(configFile).mtimeMs;

  // If the copy has uncommitted changes, only the configuration file's modification time is known.
  const committed = findCopy(git(folder, "show", `HEAD:./${name}`) ?? "", stack, key);
  if (!committed || committed.json !== findCopy(readText(configFile), stack, key)?.json) return savedAt;

  // Get the time, in seconds, of the last commit that changed the copy's lines.
  const log = git(
    folder,
    "log",
    "-1",
    "--no-show-signature",
    "--no-patch",
    "--format=%ct",
    `-L${committed.lines}:${name}`,
  );
  // Git rounds a commit's time down to the second.
  return log ? Math.min(savedAt, (parseInt(log) + 1) * 1000) : savedAt;
}

/**
 * Finds the entry `stacks.<stack>.storedFiles.<key>` in the text of Pulumi.STACK.yaml. Returns the entry as JSON, and
 * its line numbers as `FIRST,LAST`. Returns `undefined` if there is no such entry.
 */
function findCopy(text: string, stack: string, key: string): { json: string; lines: string } | undefined {
  const document = parseDocument(text, { schema: "failsafe", uniqueKeys: false });
  const copy = [`${pulumi.getProject()}:stacks`, "stacks"]
    .map(stacks => document.getIn(["config", stacks, stack, "storedFiles", key], true))
    .find(isNode);
  if (!copy?.range) return undefined;

  const [start, end] = copy.range;
  const lineAt = (offset: number) => text.slice(0, offset).split("\n").length;
  return { json: JSON.stringify(copy), lines: `${lineAt(start)},${lineAt(end - 1)}` };
}
