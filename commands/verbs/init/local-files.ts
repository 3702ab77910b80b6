/** Reads the application's repository. A file that cannot be read counts as empty, because the compose parser reports it. */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import * as path from "node:path";

import { ErrorCollector } from "../../../components/stack/compose/errors";
import { Disk } from "../../../components/stack/compose/load/disk";
import { SAMPLE_NAME } from "../../../components/stack/compose/load/env-file";
import type { LookUp } from "../../../components/stack/compose/load/variables";
import { unlessUnreadable } from "../../../components/stack/compose/translate/folders";
import { DEPENDENCY_FOLDER } from "./guesses";

const disk = () => new Disk(new ErrorCollector(), false);
const ignore = () => undefined;

/** Returns a path as the user would type it. */
export const shown = (file: string): string => path.relative(".", file) || ".";

export const textOf = (file: string): string => disk().text(file, ignore);

export const codeOf = (file: string): string => textOf(file).replaceAll(/^[ \t]*#.*/gm, "");

export const valuesIn = (file: string, lookUp: LookUp = ignore, format?: string): Map<string, string> =>
  disk().envFiles([{ path: file, report: ignore, format }], lookUp);

/** Lists the files and folders down to `depth` levels. Hidden folders and dependencies are not entered. */
export function pathsIn(folder: string, depth = 1): string[] {
  return (unlessUnreadable(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap(entry => {
    const file = path.join(folder, entry.name);
    const isEntered =
      depth > 1 &&
      entry.isDirectory() &&
      !/^\.(?!docker$)/.test(entry.name) &&
      !DEPENDENCY_FOLDER.test(entry.name);
    return [file, ...(isEntered ? pathsIn(file, depth - 1) : [])];
  });
}

/** Returns a folder's sample env files, such as `.env.example`. */
export const samplesIn = (folder: string): string[] =>
  pathsIn(folder).filter(file => /\benv(\b|_)/.test(path.basename(file)) && SAMPLE_NAME.test(file));

export const isCommitted = (file: string): boolean =>
  spawnSync("git", ["ls-files", "--error-unmatch", "--", path.basename(file)], {
    cwd: path.dirname(file),
    timeout: 10_000,
  }).status === 0;
