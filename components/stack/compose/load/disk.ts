/** Reads the local files that a stack refers to, and enforces the size limits. */
import { isUtf8 } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

import { hasErrorMarker } from "../error-markers";
import type { ErrorCollector } from "../errors";
import { Budget, KIB, MAX_FILE_BYTES } from "../limits";
import { parseEnvFile, parseRawFile, type Setting, valuesOf } from "./env-file";
import { HIDDEN, type LookUp } from "./variables";

/** Resolves a path that is relative to `folder`, absolute, or starts with `~`. */
export function within(folder: string, file: string): string {
  if (/^~(\/|$)/.test(file)) return path.join(homedir(), file.slice(1));
  return path.isAbsolute(file) ? file : path.join(folder, file);
}

/** Returns whether a path is the URL of a Git repository or of an archive. */
export const isRemote = (location: string): boolean => /^(\w+:\/\/|git@|github\.com\/)/.test(location);

/** Reports why a file cannot be read. The error is attributed to the compose key that refers to the file. */
export type Report = (reason: string) => void;

/** An env file that a compose file refers to. */
export interface EnvFile {
  readonly path: string;
  readonly report: Report;
  readonly format?: string;
}

/** Reads local files for one stack, and tracks their total size and the values found in env files. */
export class Disk {
  public readonly budget = new Budget();
  /**
   * The variables in `.env` and in each `env_file`. They are treated as secrets, because such files often hold passwords.
   */
  public readonly values: [name: string, value: string][] = [];
  /** The paths of the env files that were read and define at least one variable. */
  public readonly envPaths = new Set<string>();
  private readonly recorded = new Set<string>();
  private readonly settings = new Map<string, readonly Setting[]>();

  /** @param hides - Whether to replace the values from `.env` and each `env_file` with the placeholder `HIDDEN`. */
  public constructor(
    private readonly errors: ErrorCollector,
    private readonly hides: boolean,
  ) {}

  /**
   * Returns the contents of a file. If the file cannot be read, reports an error and returns `undefined`.
   *
   * @param tooLarge - The smallest size that is rejected, and the advice to print for such a file.
   */
  public read(file: string, report: Report, tooLarge: { bytes: number; advice: string }): Buffer | undefined {
    const refuse = (reason: string) => report(`${path.resolve(file)} ${reason}`);
    let content: Buffer;
    try {
      const stats = statSync(file);
      // Reading a pipe or a device could block forever.
      if (!stats.isFile() && file !== "/dev/null") {
        refuse("is not a regular file");
        return;
      }
      if (stats.size >= tooLarge.bytes) {
        refuse(`is too large: the limit is ${tooLarge.bytes / KIB} KiB; ${tooLarge.advice}`);
        return;
      }
      content = readFileSync(file);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      refuse(code === "ENOENT" ? "does not exist" : `cannot be read (${code})`);
      return;
    }
    this.budget.spend(1, content.length);
    return content;
  }

  /** Returns the text of a file, accepting UTF-16 and Windows line endings. Returns "" after reporting an error. */
  public text(file: string, report: Report): string {
    const bytes =
      this.read(file, report, { bytes: MAX_FILE_BYTES, advice: "split it into smaller files" }) ??
      Buffer.alloc(0);
    const mark = bytes.toString("hex", 0, 2);
    const encoding = mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8";
    const text = new TextDecoder(encoding).decode(bytes);
    const wrong = encoding === "utf-8" && !isUtf8(bytes) ? text.indexOf("\ufffd") : text.indexOf("\0");
    if (wrong < 0) return text.replaceAll(/\r\n?/g, "\n");
    this.errors.add(
      file,
      `line ${text.slice(0, wrong).split("\n").length}`,
      "is not UTF-8; save the file as UTF-8",
    );
    return "";
  }

  /**
   * Returns the merged values of env files, where later files win. @param lookUp - The variables that the files may refer
   * to.
   */
  public envFiles(files: readonly EnvFile[], lookUp: LookUp): Map<string, string> {
    const all = new Map<string, string>();
    for (const file of files)
      for (const [name, value] of valuesOf(this.settingsOf(file), file.path, lookUp, all)) {
        this.budget.spend(1, value.length);
        all.set(name, value);
        const line = `${name}=${value}`;
        if (!hasErrorMarker(value) && !this.recorded.has(line)) this.values.push([name, value]);
        this.recorded.add(line);
      }
    // COMPOSE_PROFILES is never masked, because the masked stack in a preview must have the same services as the real one.
    if (this.hides) for (const name of all.keys()) if (name !== "COMPOSE_PROFILES") all.set(name, HIDDEN);
    return all;
  }

  private settingsOf({ path: file, report, format }: EnvFile): readonly Setting[] {
    const key = `${format} ${file}`;
    const parse = format === "raw" ? parseRawFile : parseEnvFile;
    const settings =
      this.settings.get(key) ??
      parse(this.text(file, report), (line, reason) => this.errors.add(file, `line ${line}`, reason));
    this.settings.set(key, settings);
    if (settings.length > 0) this.envPaths.add(file);
    this.budget.spend(settings.filter(({ value }) => value === undefined).length);
    return settings;
  }
}
