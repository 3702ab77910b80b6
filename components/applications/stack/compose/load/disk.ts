/** Reads the local files that a stack refers to, and enforces the size limits. */
import { isUtf8 } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

import { recordFile } from "../../../../common/run-record";
import { decodeText, encodingOf } from "../../../../common/text";
import { hasErrorMarker } from "../error-markers";
import type { ErrorCollector } from "../errors";
import { Budget, KIB, MAX_FILE_BYTES } from "../limits";
import { type ErrorDetails, mapValues } from "../tree";
import { isEnvFile, parseEnvFile, parseRawFile, type Setting, valuesOf } from "./env-file";
import { lenientEntries } from "./env-lines";
import { expandJsonLines } from "./lines-by-name";
import { StoredFiles } from "./stored-files";
import { HIDDEN, type LookUp, type Variables } from "./variables";

/** Resolves a path that is relative to `folder`, absolute, or starts with `~`. */
export function within(folder: string, file: string): string {
  if (/^~(\/|$)/.test(file)) return path.join(homedir(), file.slice(1));
  return path.isAbsolute(file) ? file : path.join(folder, file);
}

/** Returns whether a path is the URL of a Git repository or of an archive. */
export const isRemote = (location: string): boolean => /^(\w+:\/\/|git@|github\.com\/)/.test(location);

/** Reports why a file cannot be read. The error is attributed to the compose key that refers to the file. */
export type Report = (reason: string, details?: ErrorDetails) => void;

/** The smallest size that is rejected, and the advice to print for such a file. */
interface SizeLimit {
  readonly bytes: number;
  readonly advice: string;
}

const TEXT_LIMIT: SizeLimit = { bytes: MAX_FILE_BYTES, advice: "split it into smaller files" };
const tooLargeMessage = ({ bytes, advice }: SizeLimit): string =>
  `is too large: the limit is ${bytes / KIB} KiB; ${advice}`;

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
  /** The absolute paths of the env files that were read and define at least one variable. */
  public readonly envPaths = new Set<string>();
  /** The `format` of each env file that was parsed, by its absolute path. */
  public readonly formats = new Map<string, string | undefined>();
  private readonly seenLines = new Set<string>();
  private readonly settings = new Map<string, readonly Setting[]>();
  private readonly entriesByText = new Map<string, ReadonlyMap<string, string>>();

  /** @param hides - Whether to replace the values from `.env` and each `env_file` with the placeholder `HIDDEN`. */
  public constructor(
    private readonly errors: ErrorCollector,
    private readonly hides: boolean,
    public readonly stored = new StoredFiles(),
  ) {}

  /** Returns the contents of a local file. If the file cannot be read, reports an error and returns `undefined`. */
  public read(file: string, report: Report, limit: SizeLimit): Buffer | undefined {
    const refuse: Report = (reason, details) => report(`${path.resolve(file)} ${reason}`, details);
    recordFile(file);
    let content: Buffer;
    try {
      const stats = statSync(file);
      // Reading a pipe or a device could block forever.
      if (!stats.isFile() && file !== "/dev/null") {
        refuse("is not a regular file");
        return;
      }
      if (stats.size >= limit.bytes) {
        refuse(tooLargeMessage(limit));
        return;
      }
      content = readFileSync(file);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ENOENT") refuse("does not exist", { kind: "missing-file", file: path.resolve(file) });
      else refuse(`cannot be read (${code})`);
      return;
    }

    this.budget.spend(1, content.length);
    return content;
  }

  /**
   * Returns the contents of a secret's file. A copy in the stack's `storedFiles` takes precedence over the local file.
   * Such a copy is registered as mounted, and its variables are registered for masking in messages.
   */
  public readSecret(file: string, report: Report, limit: SizeLimit): Buffer | undefined {
    const content = this.readCopyOrFile(file, report, limit);
    if (this.stored.has(file)) this.stored.mounted.add(path.resolve(file));
    if (content) for (const [name, value] of this.storedEntries(file)) this.addMaskedValue(name, value);
    return content;
  }

  /** Returns whether a file has been read as an env file, or is named like one. */
  public isEnvFile(file: string): boolean {
    return isEnvFile(file) || this.envPaths.has(path.resolve(file));
  }

  /**
   * Returns the uninterpolated variables in an env file's copy in the stack's `storedFiles`. The map is empty if the
   * file has no copy, or is not an env file.
   */
  public storedEntries(file: string): ReadonlyMap<string, string> {
    const text = this.isEnvFile(file) ? (this.stored.read(file) ?? "") : "";
    // `settingsOf` has reported the errors of a parsed file.
    const lines = this.formats.has(path.resolve(file)) ? expandJsonLines(text, () => undefined) : text;

    const entries = this.entriesByText.get(lines) ?? lenientEntries(lines);
    this.entriesByText.set(lines, entries);
    return entries;
  }

  /** Returns a file's copy from `storedFiles`, or else the local file. Returns `undefined` after reporting an error. */
  private readCopyOrFile(file: string, report: Report, limit: SizeLimit): Buffer | undefined {
    const copy = this.stored.read(file);
    if (copy === undefined) return this.read(file, report, limit);

    const content = Buffer.from(copy);
    this.budget.spend(1, content.length);
    if (content.length < limit.bytes) return content;
    report(`${this.stored.settingOf(file)} ${tooLargeMessage(limit)}`);
    return undefined;
  }

  /** Returns the text of a local file, accepting UTF-16 and Windows line endings. Returns "" after reporting an error. */
  public text(file: string, report: Report): string {
    return this.decode(file, this.read(file, report, TEXT_LIMIT));
  }

  /** Decodes UTF-8 or UTF-16, and normalizes the line endings. Returns "" after reporting any other encoding. */
  private decode(file: string, bytes: Buffer = Buffer.alloc(0)): string {
    const text = decodeText(bytes);
    const invalidIndex =
      encodingOf(bytes) === "utf-8" && !isUtf8(bytes) ? text.indexOf("\ufffd") : text.indexOf("\0");
    if (invalidIndex < 0) return text.replaceAll(/\r\n?/g, "\n");

    this.errors.add(
      file,
      `line ${text.slice(0, invalidIndex).split("\n").length}`,
      "is not UTF-8; save the file as UTF-8",
    );
    return "";
  }

  /**
   * Returns the merged variables of env files, where later files win. Registers the values for masking in messages. If
   * `hides` is set, returns placeholders instead of the values.
   * @param lookUp - The variables that the files may refer to.
   */
  public envFiles(files: readonly EnvFile[], lookUp: LookUp): Map<string, string> {
    const merged = new Map<string, string>();
    for (const file of files)
      for (const [name, value] of valuesOf(this.settingsOf(file), this.nameOf(file.path), lookUp, merged)) {
        this.budget.spend(1, value.length);
        merged.set(name, value);
        // A value that comes from the stack's `variables` is not registered here.
        if (this.replacementIn(file.path, name) === undefined) this.addMaskedValue(name, value);
      }

    // COMPOSE_PROFILES is never masked, because the masked stack in a preview must have the same services as the real one.
    if (this.hides)
      for (const name of merged.keys()) if (name !== "COMPOSE_PROFILES") merged.set(name, HIDDEN);
    return merged;
  }

  /** Registers values as secrets, like the values of an env file. Returns the values, masked if `hides` is set. */
  public asSecrets(values: Variables): Variables {
    for (const [name, value] of Object.entries(values)) this.addMaskedValue(name, value);
    return this.hides ? mapValues(values, () => HIDDEN) : values;
  }

  /** Registers a variable for masking, unless it is already registered or its value has an error marker. */
  private addMaskedValue(name: string, value: string): void {
    const line = `${name}=${value}`;
    if (!hasErrorMarker(value) && !this.seenLines.has(line)) this.values.push([name, value]);
    this.seenLines.add(line);
  }

  /** Returns what an error in an env file calls that file. */
  private nameOf(file: string): string {
    return this.stored.has(file) ? this.stored.settingOf(file) : file;
  }

  /** Returns the value from the stack's `variables` that replaces a line of a stored env file. */
  private replacementIn(file: string, name: string): string | undefined {
    return this.stored.has(file) ? this.stored.replacementOf(name) : undefined;
  }

  /** Reads and parses an env file, or its copy in `storedFiles`. */
  private parse({ path: file, report, format }: EnvFile): Setting[] {
    const displayName = this.nameOf(file);
    const reportLine = (line: number, reason: string) => this.errors.add(displayName, `line ${line}`, reason);
    const text = this.decode(displayName, this.readCopyOrFile(file, report, TEXT_LIMIT));

    const parse = format === "raw" ? parseRawFile : parseEnvFile;
    return parse(this.stored.has(file) ? expandJsonLines(text, reportLine) : text, reportLine);
  }

  /**
   * Returns the entries of an env file, before interpolation. In a stored file, the stack's `variables` replace the
   * entries of the same names.
   */
  public settingsOf({ path: file, report, format }: EnvFile): readonly Setting[] {
    const key = `${format} ${file}`;
    const settings = this.settings.get(key) ?? this.parse({ path: file, report, format });
    this.settings.set(key, settings);
    this.formats.set(path.resolve(file), format);
    if (settings.length > 0) this.envPaths.add(path.resolve(file));
    // Count the entries without a value towards the size limit here. `envFiles` counts the values.
    this.budget.spend(settings.filter(({ value }) => value === undefined).length);

    return settings.map(setting => {
      const value = this.replacementIn(file, setting.name);
      return value === undefined ? setting : { ...setting, value, isLiteral: true };
    });
  }
}
