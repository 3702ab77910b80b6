/**
 * LEGACY: up to version 0.13.0, an image's hashes covered its whole context. Running services and holds still have those
 * hashes, so the first update after the upgrade finds out which of them stand for the present sources.
 */
import { createHash } from "node:crypto";

import { git, gitBytes } from "../../../common/git";
import type { StackHistory } from "../../../last-state/stacks";
import type { Build } from "../compose/translate/builds";
import { isInside, unlessUnreadable } from "../compose/translate/folders";
import { baselineOf } from "../preview/snapshot";
import { type Entry, isIgnored } from "./context";
import { codeHashOf, headerOf, readEntry, tagOf } from "./hash";
import { GIT_OR_PULUMI_NAME } from "./owners";
import { contextKeyOf, type ImageSources, type SourceReader } from "./sources";

/** Each changed file costs one call of Git. With more changes, the images are built again. */
const MAX_CHANGES = 2000;
const ABSENT = 0;
const IS_FILE = 0o170000;
const REGULAR_FILE = 0o100000;

/** A file as the deployed commit has it. `mode` is `ABSENT` for a file that was added later. */
interface Change {
  readonly name: string;
  readonly mode: number;
  readonly blob: string;
}

interface ContextHashes {
  readonly hash: string;
  readonly codeHash: string;
}

export interface Former {
  /** Absent unless the image that was deployed with this tag has the present sources. */
  readonly tag?: string;
  readonly codeHash?: string;
  /** The only sources that differ from those of the deployed image. Absent if that is not known. */
  readonly edited?: readonly string[];
}

const wasLeftOut = (name: string): boolean => name.split("/").some(part => GIT_OR_PULUMI_NAME.test(part));

export class FormerHashes {
  private readonly changes = new Map<string, readonly Change[]>();
  private readonly hashes = new Map<string, ContextHashes | undefined>();
  private readonly deployedCommit: string;

  public constructor(
    private readonly reader: SourceReader,
    private readonly history: StackHistory,
    private readonly commit: string,
    private readonly salt: string,
    private readonly isDeployed: (tag: string) => boolean,
  ) {
    this.deployedCommit = baselineOf(history)?.before.origin?.commit ?? "";
  }

  public of(build: Build, sources: ImageSources): Former {
    const edited = this.editedIn(build, sources);
    const hasSameHistory = sources.history === "" || this.commit === this.deployedCommit;
    const present = this.hashesOf(build, []);

    // The hash proves whether Git has told all that has changed since the deployed commit.
    const isPresentDeployed = this.isDeployed(present.tag ?? "");
    const deployed = isPresentDeployed ? present : this.hashesOf(build, this.changesOf(build));
    const isProven = this.isDeployed(deployed.tag ?? "");
    // A deployment with uncommitted files has already had the edits that the former hashes cover.
    const differing = isPresentDeployed ? edited.filter(wasLeftOut) : edited;
    const code = this.codeAmong(differing, build);

    const deployedSources = Object.values(this.history.deployment?.sources ?? {});
    const hasDeployedCode =
      code.length === 0 &&
      (isProven || deployedSources.some(source => source.startsWith(`${deployed.codeHash}+`)));
    const codeHash = hasDeployedCode && !this.mayBeStopped() ? deployed.codeHash : present.codeHash;
    return {
      tag: isProven && differing.length === 0 && hasSameHistory ? deployed.tag : undefined,
      codeHash: code.some(wasLeftOut) ? undefined : codeHash,
      edited: isProven ? differing : undefined,
    };
  }

  /** Returns whether `rollback` may have stopped a deployment of the present files, whose hold has their hashes. */
  private mayBeStopped(): boolean {
    const { hasSucceeded, savedMounts } = this.history;
    const hasNewCode = (build: Build) =>
      this.codeAmong(this.editedIn(build, this.reader.sourcesOf(build)), build).length > 0;
    return !hasSucceeded && !savedMounts?.images && this.reader.builds.some(hasNewCode);
  }

  /** Returns the sources that differ from the deployed commit. */
  private editedIn(build: Build, { isRead, entries }: ImageSources): string[] {
    const exempt = this.reader.entriesOf(build).filter(entry => entry.owner && !entries.includes(entry));
    return this.changesOf(build)
      .map(({ name }) => name)
      .filter(name => isRead(name) && !exempt.some(entry => isInside(name, entry.name)));
  }

  /** Leaves out the compose files and Pulumi's files, which end no hold. */
  private codeAmong(names: readonly string[], build: Build): string[] {
    const owned = this.reader.entriesOf(build).flatMap(({ name, owner }) => (owner ? name : []));
    const others = [...this.reader.composeNamesIn(build), ...owned];
    return names.filter(name => !others.includes(name));
  }

  private changesOf(build: Build): readonly Change[] {
    return this.changes.getOrInsertComputed(contextKeyOf(build), () => this.askGit(build));
  }

  /** Returns the former hashes that a build would have without these changes. */
  private hashesOf(build: Build, changes: readonly Change[]): Former {
    const files = this.hashes.getOrInsertComputed(`${contextKeyOf(build)} ${changes.length}`, () =>
      unlessUnreadable(() => this.hashContext(build, changes)),
    );
    if (!files) return {};
    return {
      tag: tagOf(build, files.hash, this.salt),
      codeHash: codeHashOf(build, files.codeHash, this.commit),
    };
  }

  private hashContext(build: Build, changes: readonly Change[]): ContextHashes {
    const composeNames = this.reader.composeNamesIn(build);
    const changed = new Set(changes.map(({ name }) => name));
    const entries: (Entry | Change)[] = [
      ...this.reader.entriesOf(build).filter(({ name }) => !changed.has(name)),
      ...changes.filter(({ mode }) => mode !== ABSENT),
    ].filter(({ name }) => !wasLeftOut(name));

    const hash = createHash("sha256");
    const codeHash = createHash("sha256");
    for (const entry of changes.length > 0 ? entries.sort(inContextOrder) : entries) {
      const update = (data: string | Buffer) => {
        hash.update(data);
        if (!composeNames.includes(entry.name)) codeHash.update(data);
      };
      if ("blob" in entry) {
        const contents = gitBytes(build.context, "cat-file", "blob", entry.blob) ?? Buffer.alloc(0);
        update(headerOf(entry.name, entry.mode, contents.length));
        update(contents);
      } else readEntry(build.context, entry, update);
    }
    return { hash: hash.digest("hex"), codeHash: codeHash.digest("hex") };
  }

  /** Returns the files of a context that differ from the deployed commit, or none if Git cannot tell. */
  private askGit(build: Build): Change[] {
    const { context } = build;
    const flags = ["--raw", "-z", "--no-abbrev", "--no-renames", "--relative", "--end-of-options"];
    const diff = this.deployedCommit && git(context, "diff", ...flags, this.deployedCommit, "--");
    const untracked = git(context, "ls-files", "-z", "--others", "--exclude-standard") ?? "";

    const tracked = [...(diff ?? "").matchAll(/:(\d+) \d+ (\w+) \w+ \w\0([^\0]+)\0/g)].map(
      ([, mode = "", blob = "", name = ""]) => ({ name, mode: parseInt(mode, 8), blob }),
    );
    const added = untracked.split("\0").flatMap(name => (name ? { name, mode: ABSENT, blob: "" } : []));
    const all = [...tracked, ...added];
    if (!this.deployedCommit || all.length > MAX_CHANGES) return [];

    // A former link or submodule may have led the build to other files.
    const changes = all.filter(({ name }) => !isIgnored(build, `${context}/${name}`));
    return changes.every(({ mode }) => [ABSENT, REGULAR_FILE].includes(mode & IS_FILE)) ? changes : [];
  }
}

/** Sorts as `entriesOf` does: by the names in each folder, and a folder after its contents. */
function inContextOrder(first: { name: string }, second: { name: string }): number {
  const keyOf = ({ name }: { name: string }) => `${name.replaceAll("/", "\0")}\0\uffff`;
  return keyOf(first) < keyOf(second) ? -1 : 1;
}
