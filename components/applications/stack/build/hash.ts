/** Computes a hash of all inputs of an image build. The hash is the same on every machine and in every checkout. */
import { createHash, type Hash } from "node:crypto";
import { closeSync, fstatSync, lstatSync, openSync, readFileSync, readlinkSync, readSync } from "node:fs";
import * as path from "node:path";

import { record } from "../../../common/run-record";
import type { Build } from "../compose/translate/builds";
import { mapValues } from "../compose/tree";
import { entriesOf, type Entry, ignoreFileOf } from "./context";

/** Ignores the group write bit, because it depends on the umask of the checkout. */
const permissionsOf = (mode: number): number => mode & 0o7757;

interface Context {
  readonly entries: readonly Entry[];
  readonly hash: string;
  /** The hash without the stack's compose files. */
  readonly sourceHash: string;
}

type Update = (data: string | Buffer) => void;

/**
 * Computes the content hashes of image builds. Files are read only once for builds that share a context and a
 * `.dockerignore`. Never change how files and folders with the usual modes (644 and 755) are hashed: users' images
 * would get new tags, which would rerun their database migrations.
 */
export class Hasher {
  private readonly contexts = new Map<string, Context>();
  private readonly buffer = Buffer.allocUnsafe(1 << 20);

  /**
   * @param redeploy - The stack's `redeploy` argument. It is part of the hash, so changing it rebuilds with fresh base
   * images.
   * @param composeFiles - The absolute paths of the stack's compose files.
   */
  public constructor(
    private readonly redeploy: string,
    private readonly composeFiles: readonly string[] = [],
  ) {}

  /** Returns the hash of a build. @throws InvalidPattern, or a file system error if a file cannot be read. */
  public of(build: Build): string {
    const context = path.resolve(build.context);
    const dockerfile = "path" in build.dockerfile ? path.resolve(context, build.dockerfile.path) : undefined;
    record({ kind: "build", context, dockerfile, time: Date.now() });

    return this.hashBuild(build, this.contextOf(build).hash, this.redeploy);
  }

  /**
   * Returns a hash of a build that ignores the stack's compose files, and the commit's hash in arguments and labels. A
   * deployment uses this hash to tell whether the code has changed since a rollback. The result has the form
   * `SOURCES+REDEPLOY`, where the second part is a hash of the stack's `redeploy` argument.
   */
  public sourceOf(build: Build, commit: string): string {
    const withoutCommit = (value: string) =>
      value.replace(/\b[\da-f]{7,}\b/g, word => (commit.startsWith(word) ? "" : word));
    const args = mapValues(build.args, withoutCommit);
    const labels = mapValues(build.labels, withoutCommit);
    const source = this.hashBuild({ ...build, args, labels }, this.contextOf(build).sourceHash, "");
    return `${source}+${createHash("sha256").update(this.redeploy).digest("hex").slice(0, 8)}`;
  }

  /** Returns a hash of a build's Dockerfile and settings, combined with the hash of its files and with `redeploy`. */
  private hashBuild(build: Build, filesHash: string, redeploy: string): string {
    const { context, dockerfile, args, labels, target, platforms } = build;
    const text =
      "text" in dockerfile ? dockerfile.text : readFileSync(path.resolve(context, dockerfile.path), "utf8");
    const sorted = (values: object) => Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
    const inputs = [filesHash, text, sorted(args), sorted(labels), target, platforms, redeploy];
    return createHash("sha256").update(JSON.stringify(inputs)).digest("hex").slice(0, 16);
  }

  /**
   * Returns the files of a build context with two hashes: `hash` covers all files, and `sourceHash` omits the stack's
   * compose files. The result is cached.
   */
  public contextOf(build: Build): Context {
    const key = `${build.context} ${ignoreFileOf(build)}`;
    const cached = this.contexts.get(key);
    if (cached) return cached;

    const entries = entriesOf(build);
    const fullHash = createHash("sha256");
    // Both hashes are equal up to the first compose file, so only one is computed until then.
    let sources: Hash | undefined;
    for (const entry of entries) {
      const file = path.resolve(build.context, entry.name);
      const isSource = !this.composeFiles.includes(file);
      if (!isSource) sources ??= fullHash.copy();
      const hashes = isSource && sources ? [fullHash, sources] : [fullHash];
      this.addEntry(data => hashes.forEach(hash => hash.update(data)), entry, file);
    }

    const digest = fullHash.digest("hex");
    const context = { entries, hash: digest, sourceHash: sources?.digest("hex") ?? digest };
    this.contexts.set(key, context);
    return context;
  }

  /** Adds a file, a symbolic link or a folder of a build context to a hash, by calling `update`. */
  private addEntry(update: Update, { name, type, isEmptyFolder }: Entry, file: string): void {
    if (type.isFile()) this.addFile(update, name, file);
    else if (type.isSymbolicLink()) update(`${name}\0link\0${readlinkSync(file)}\0`);
    else {
      const permissions = permissionsOf(lstatSync(file).mode);
      // A non-empty folder with mode 755 adds nothing to the hash, because the paths of its entries already imply it.
      if (isEmptyFolder || !type.isDirectory() || permissions !== 0o755)
        update(`${name}\0${type.isDirectory() ? "folder" : "special"}\0${permissions}\0`);
    }
  }

  /** Adds a file's name, permissions, size and contents to a hash, by calling `update`. */
  private addFile(update: Update, name: string, file: string): void {
    const handle = openSync(file, "r");
    try {
      const { mode, size } = fstatSync(handle);
      const permissions = permissionsOf(mode);
      // Treat every mode as normal on Windows, which has no file modes: Node.js reports 666 for files there.
      const hasUsualMode = permissions === 0o644 || permissions === 0o755 || process.platform === "win32";
      update(`${name}\0${hasUsualMode ? mode & 0o100 : `mode ${permissions}`}\0${size}\0`);
      for (let left = size, read = 1; left > 0 && read > 0; left -= read)
        update(this.buffer.subarray(0, (read = readSync(handle, this.buffer))));
    } finally {
      closeSync(handle);
    }
  }
}
