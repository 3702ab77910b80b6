/** Reads the sources of a stack's images: the files that each build can read. */
import * as path from "node:path";

import { record } from "../../../common/run-record";
import type { Build } from "../compose/translate/builds";
import { entriesOf, type Entry, ignoreFileOf } from "./context";
import { stagesOf } from "./dockerfile";
import { headAndTagsOf, readsHistory } from "./git-history";
import { hashFiles } from "./hash";
import type { Project } from "./owners";
import { type ReadPath, type Reads, readsOf, WHOLE_CONTEXT } from "./reads";
import { filesOf, type IsRead, select, type Selection } from "./selection";

export interface ImageSources {
  readonly paths: readonly ReadPath[];
  readonly isRead: IsRead;
  readonly isWholeContext: boolean;
  /** What the build can read, without Git's folders, and without those of Pulumi's files that it does not name. */
  readonly entries: readonly Entry[];
  /** Those of `entries` that have the contents of a Git LFS pointer. */
  readonly pointers: readonly Entry[];
  /** HEAD and the tags of each repository whose history the build reads. */
  readonly history: string;
  /** Covers `entries` and `history`. */
  readonly hash: string;
  /** Leaves out the stack's compose files, Pulumi's files and `history`, which must not end a hold. */
  readonly codeHash: string;
}

/** What the CLI needs to list a build's sources again. */
export interface RecordedBuild {
  readonly context: string;
  /** An absolute path. Absent for `dockerfile_inline`. */
  readonly dockerfile?: string;
  readonly paths: readonly ReadPath[];
  readonly project?: Project;
}

/** Builds share their entries if they have the same context and the same `.dockerignore`. */
export const contextKeyOf = (build: Build): string => `${build.context} ${ignoreFileOf(build)}`;

/** Reads each context once. The methods throw InvalidPattern, or a file system error if a file cannot be read. */
export class SourceReader {
  private readonly contexts = new Map<string, readonly Entry[]>();
  private readonly namedSources = new Map<Build, ImageSources>();
  private readonly wholeContexts = new Map<Build, ImageSources>();
  private readonly startedAt = Date.now();

  /** @param composeFiles - The absolute paths of the stack's compose files. */
  public constructor(
    public readonly builds: readonly Build[],
    private readonly composeFiles: readonly string[] = [],
    private readonly project?: Project,
  ) {}

  /** Returns all entries of a build's context. */
  public entriesOf(build: Build): readonly Entry[] {
    return this.contexts.getOrInsertComputed(contextKeyOf(build), () => entriesOf(build, this.project));
  }

  /** Returns the sources that a build's Dockerfile names. */
  public sourcesOf(build: Build): ImageSources {
    return this.lookUp(this.namedSources, build, []);
  }

  /** Returns the sources of a build that may read any file of its context. */
  public wholeContextOf(build: Build): ImageSources {
    return this.lookUp(this.wholeContexts, build, [WHOLE_CONTEXT]);
  }

  /** Tells the CLI's `deploy` which files to watch while it waits for a confirmation. */
  public record(build: Build, { paths }: ImageSources): void {
    const { context } = build;
    const dockerfile = "path" in build.dockerfile ? path.resolve(context, build.dockerfile.path) : undefined;
    const recorded: RecordedBuild = { context, dockerfile, paths, project: this.project };
    record({ kind: "build", build: recorded, time: this.startedAt });
  }

  /** Returns the names that the stack's compose files have in a build's context. */
  public composeNamesIn({ context }: Build): string[] {
    return this.composeFiles.map(file => path.relative(context, file).replaceAll(path.sep, "/"));
  }

  /** @param further - What the builds can read besides the paths that their Dockerfiles name. */
  private lookUp(cache: Map<Build, ImageSources>, build: Build, further: readonly ReadPath[]): ImageSources {
    const cached = cache.get(build);
    if (cached) return cached;

    // The builds of a context often share files, so they are hashed together.
    const key = contextKeyOf(build);
    const sharing = new Set([build, ...this.builds.filter(other => contextKeyOf(other) === key)]);
    const all = this.entriesOf(build);
    const composeNames = this.composeNamesIn(build);
    const selections = [...sharing].map(other => {
      const reads = readsOf(other);
      const paths = [...further, ...reads.paths];
      const selection = select(other.context, all, paths);
      const entries = filesOf(selection);
      const code = entries.filter(({ name, owner }) => !owner && !composeNames.includes(name));
      return { other, paths, selection, entries, code, history: historyOf(other, reads, selection) };
    });

    const lists = selections.flatMap(({ entries, code, selection: { isWholeContext } }) => [
      { entries, isWholeContext },
      { entries: code, isWholeContext },
    ]);
    const { hashes, pointers } = hashFiles(build.context, all, lists);
    for (const [i, { other, paths, selection, entries, history }] of selections.entries()) {
      const [hash = "", codeHash = ""] = hashes.slice(2 * i);
      cache.set(other, {
        paths,
        isRead: selection.isRead,
        isWholeContext: selection.isWholeContext,
        entries,
        pointers: pointers.filter(entry => selection.isRead(entry.name)),
        history,
        hash: hash + history,
        codeHash,
      });
    }
    return this.lookUp(cache, build, further);
  }
}

function historyOf(build: Build, reads: Reads, { entries, isNamed }: Selection): string {
  const isNeeded = (name: string) =>
    isNamed(name) ||
    stagesOf(build).some(
      (stage, i) => reads.stages.includes(i) && readsHistory(path.join(build.context, name), stage),
    );
  return entries
    .filter(({ name, owner }) => owner === "git" && isNeeded(name))
    .map(({ name }) => `\0${name}\0${headAndTagsOf(path.join(build.context, name))}`)
    .join("");
}
