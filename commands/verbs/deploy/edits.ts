/** Finds the files that change while `deploy` waits for its confirmation. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import * as path from "node:path";

import { entriesOf, ignoreFileOf } from "../../../components/applications/stack/build/context";
import { InvalidPattern } from "../../../components/applications/stack/build/dockerignore";
import { filesOf, select } from "../../../components/applications/stack/build/selection";
import type { RecordedBuild } from "../../../components/applications/stack/build/sources";
import { briefly } from "../../../components/applications/stack/preview/brief";
import type { RunRecord } from "./run-record";

const MAX_LISTED_FILES = 3;
/** A larger file counts as changed whenever it is saved, because hashing it would delay the answer. */
const MAX_HASHED_BYTES = 1 << 20;

export interface Edit {
  readonly file: string;
  /** Whether the file is part of an image's build. */
  readonly isBuilt: boolean;
}

interface Input {
  readonly isBuilt: boolean;
  /** When the program has read the file. */
  readonly readAt: number;
  /** Missing if the file does not exist. */
  readonly stats?: Stats;
}

/**
 * Takes note of the files that the program has read. Call it once the question is on the screen, so that the
 * user does not wait for it. Returns a function that lists the files which have changed since they were read.
 */
export function watchFiles(record: RunRecord): () => Edit[] {
  const before = inputsOf(record);
  const versions = new Map([...before].map(([file, { stats }]) => [file, versionOf(file, stats)]));
  const askedAt = Date.now();

  const hasChanged = (file: string, stats?: Stats): boolean => {
    const { stats: former, readAt = askedAt } = before.get(file) ?? {};
    const isSavedBeforeQuestion = former?.isFile() && readAt < former.mtimeMs && former.mtimeMs <= askedAt;
    if (isSavedBeforeQuestion) return true;
    return stats?.ctimeMs !== former?.ctimeMs && versionOf(file, stats) !== versions.get(file);
  };

  return () => {
    const after = inputsOf(record);
    return [...new Map([...before, ...after])].flatMap(([file, { isBuilt }]) =>
      hasChanged(file, after.get(file)?.stats) ? { file, isBuilt } : [],
    );
  };
}

/**
 * Returns whether an edit has hit the same file of a build as during the previous question. A running program, such
 * as a development server with a log, then keeps writing that file, and no preview could catch up with the file.
 */
export const keepsChanging = ({ file, isBuilt }: Edit, previous: readonly Edit[]): boolean =>
  isBuilt && previous.some(edit => edit.file === file);

export function describeEdits(edits: readonly Edit[]): string {
  const names = edits.map(({ file }) => path.relative(".", file) || ".");
  return `${briefly(names, MAX_LISTED_FILES)} changed after \`deploy\` had read your files`;
}

/** Returns the files that the program has read, and the files that its builds now consist of. */
function inputsOf(record: RunRecord): Map<string, Input> {
  const inputs = new Map<string, Input>();
  const add = (file: string, readAt: number, isBuilt: boolean) => {
    if (!inputs.has(file))
      inputs.set(file, { isBuilt, readAt, stats: unlessUnreadable(() => statSync(file)) });
  };

  // A compose file counts as such, even if it lies in a build's context.
  for (const { file, time } of record.entries("file")) add(file, time, false);

  // Several services often share a build.
  const builds = new Map(record.entries("build").map(entry => [JSON.stringify(entry.build), entry]));
  for (const { build: recorded, time } of builds.values()) {
    const { context, dockerfile, paths, project } = recorded as RecordedBuild;
    const build = { context, dockerfile: dockerfile ? { path: dockerfile } : { text: "" } };
    const entries = unlessUnreadable(() => filesOf(select(context, entriesOf(build, project), paths))) ?? [];
    for (const { name, type } of entries) if (!type.isDirectory()) add(path.join(context, name), time, true);
    for (const file of [dockerfile ?? [], ignoreFileOf(build)].flat()) add(file, time, true);
  }
  return inputs;
}

/** Returns a text that changes with a file's contents, or with the names in a folder. */
function versionOf(file: string, stats?: Stats): string | undefined {
  if (!stats) return undefined;
  if (stats.isDirectory()) return unlessUnreadable(() => readdirSync(file).sort().join("/"));
  if (!stats.isFile() || stats.size > MAX_HASHED_BYTES) return `${stats.size} ${stats.mtimeMs}`;
  return unlessUnreadable(
    () => `${stats.mode} ${createHash("sha256").update(readFileSync(file)).digest("hex")}`,
  );
}

/** A file that cannot be read counts as missing. If a deployment needs the file, that deployment reports the error. */
function unlessUnreadable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof InvalidPattern || (error as NodeJS.ErrnoException).code) return undefined;
    throw error;
  }
}
