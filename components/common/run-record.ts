/**
 * A file in which the program records for `deploy` what a run was based on. Unlike a message, the file is
 * neither masked nor sent to Pulumi's backend, so it lies in a private folder. The CLI loads this file too, so it
 * imports no library.
 */
import { appendFileSync, existsSync } from "node:fs";
import * as path from "node:path";

/** The path of the record, which has one entry on each line, as JSON. */
export const RECORD_VARIABLE = "DIGITALOCEAN_SWARM_RECORD";

/** Times are in milliseconds since 1970. */
export type RecordEntry =
  /** The program has read a file, or has looked for a missing file, or has listed a folder. */
  | { readonly kind: "file"; readonly file: string; readonly time: number }
  /** The program has read a build's files. `build` is a `RecordedBuild` of applications/stack/build/sources.ts. */
  | { readonly kind: "build"; readonly build: object; readonly time: number }
  /** The update will build an image. `planned` is a `PlannedBuild` of applications/stack/build/ahead.ts. */
  | { readonly kind: "planned-build"; readonly planned: object }
  /** The program has read the monthly price of each droplet size, in US dollars. */
  | { readonly kind: "prices"; readonly bySize: Readonly<Record<string, number>> }
  /** The program has compared the checkout with this commit, and has logged a warning. */
  | { readonly kind: "checkout-warning"; readonly commit: string };

export const isRecorded = (): boolean => RECORD_VARIABLE in process.env;

/** Adds an entry to the record. Does nothing unless `deploy` runs this program, and is still running. */
export function record(entry: RecordEntry): void {
  const file = process.env[RECORD_VARIABLE];
  if (file && existsSync(file)) appendFileSync(file, `${JSON.stringify(entry)}\n`);
}

const recordedFiles = new Set<string>();

/** Records that the deployment depends on a file's contents, or on the names in a folder. */
export function recordFile(file: string): void {
  if (!isRecorded() || recordedFiles.has(file)) return;
  recordedFiles.add(file);
  record({ kind: "file", file: path.resolve(file), time: Date.now() });
}
