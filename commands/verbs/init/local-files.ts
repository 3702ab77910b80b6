/** Reads the application's repository. A file that cannot be read counts as empty, because the compose parser reports it. */
import { isUtf8 } from "node:buffer";
import { readdirSync } from "node:fs";
import * as path from "node:path";

import { ErrorCollector } from "../../../components/applications/stack/compose/errors";
import { MAX_FILE_BYTES } from "../../../components/applications/stack/compose/limits";
import { Disk } from "../../../components/applications/stack/compose/load/disk";
import {
  CODE_FILE,
  unlessUnreadable,
} from "../../../components/applications/stack/compose/translate/folders";
import { git, gitFiles } from "../../../components/common/git";
import { DEPENDENCY_FOLDER, DEVELOPMENT } from "./guesses";

const disk = () => new Disk(new ErrorCollector(), false);
const ignore = () => undefined;

/** Returns a path as the user would type it. */
export const displayPath = (file: string): string => path.relative(".", file) || ".";

export const textOf = (file: string): string => disk().text(file, ignore);

/** Returns a file's text without the lines that are `#` comments. */
export const readWithoutComments = (file: string): string => textOf(file).replaceAll(/^[ \t]*#.*/gm, "");

/** Returns a file with its byte order mark and its line endings, or `undefined` if it is not UTF-8. */
export function exactTextOf(file: string): string | undefined {
  const bytes = disk().read(file, ignore, { bytes: MAX_FILE_BYTES, advice: "" });
  return bytes && isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : undefined;
}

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

const CONFIG_FILE = /\.(ya?ml|toml|properties|prisma|ini|conf|sh)$|(settings|config)[^/]*\.json$/;
const NOT_DEPLOYED =
  /compose|lock|(^|\/)(\.\w|(docs?|specs?|examples?|node_modules|vendor|build|dist)\/)|\.(spec|min)\./;

/** Returns the source and configuration files below a folder that match an extended regular expression, in any case. */
export function sourceFilesMatching(folder: string, pattern: string): string[] {
  const scope =
    git(folder, "rev-parse") === undefined ? ["--no-index", "--exclude-standard"] : ["--untracked"];
  return (gitFiles(folder, "grep", ...scope, "-lIiE", "-e", pattern) ?? []).filter(file => {
    const name = path.relative(folder, file);
    return (
      (CODE_FILE.test(name) || CONFIG_FILE.test(name)) && !NOT_DEPLOYED.test(name) && !DEVELOPMENT.test(name)
    );
  });
}
