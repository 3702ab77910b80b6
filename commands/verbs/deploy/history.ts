/** Reads Pulumi's history, which tells `deploy` what colleagues have done. */
import { isDeepStrictEqual } from "node:util";

import {
  describeLiveCommit,
  hasCommit,
  isCommitHash,
  lacksOnlyPull,
  missingCommitWarning,
} from "../../../components/applications/stack/preview/checkout";
import { CommandFailed } from "../../common/process";
import { parse, pulumi, type Source } from "../../pulumi/cli";
import type { RunRecord } from "./run-record";

/**
 * A bucket needs a request for each entry, so the first page is short. A single entry would not do: a bucket's history
 * is sorted by the clocks of its writers, so a new entry may not be the first.
 */
const FIRST_PAGE_SIZE = 3;
const MAX_ATTEMPTS = 3;
/** The operations that leave a resource as it is. */
const PASSIVE_OPERATIONS = ["same", "refresh", "read", "read-replacement", "discard", "discard-replaced"];

/** An entry of `pulumi stack history --json`. */
interface Entry {
  readonly kind: string;
  readonly startTime: string;
  /** The commit's subject, unless the update has had a `--message`. */
  readonly message: string;
  readonly environment?: Readonly<Record<string, string>> | null;
  /** The number of resources, by operation. */
  readonly resourceChanges?: Readonly<Record<string, number>> | null;
}

export interface LiveCommit {
  readonly commit: string;
  readonly description: string;
}

interface Contents {
  readonly firstPage: readonly Entry[];
  /** The newest update or destroy that has changed a resource, even if that run has failed afterwards. */
  readonly lastChange?: Entry;
}

/** The history at the start of a run. It is read in the background, so that a preview does not wait. */
export class History {
  private readonly contents: Promise<Contents | CommandFailed>;

  /** @param record - Tells which commits the program has already warned of. */
  public constructor(
    source: Source,
    private readonly record: RunRecord,
  ) {
    this.contents = readContents(source).catch((error: unknown) => {
      if (error instanceof CommandFailed) return error;
      throw error;
    });
  }

  /**
   * Returns a warning if the checkout lacks the commit of the last change, or if the history cannot be read.
   * @param wantsChanges - Whether the run tries to change anything. Otherwise the run undoes nothing.
   */
  public async warning(wantsChanges: boolean): Promise<string | undefined> {
    const contents = await this.contents;
    if (contents instanceof CommandFailed)
      return `cannot tell whether this deployment undoes a colleague's update, because ${contents.message}`;

    const live = wantsChanges ? missingCommitIn(contents) : undefined;
    if (!live || this.record.entries("checkout-warning").some(({ commit }) => commit === live.commit))
      return undefined;
    return missingCommitWarning(".", live.description, "deployment");
  }

  /** Returns the commit of the last change, if the checkout lacks that commit and `git pull` would bring it. */
  public async unpulledCommit(): Promise<LiveCommit | undefined> {
    const contents = await this.contents;
    const live = contents instanceof CommandFailed ? undefined : missingCommitIn(contents);
    return live && lacksOnlyPull(".", live.commit) ? live : undefined;
  }

  /**
   * Returns whether anybody has run an update, a refresh or a destroy since this history was read. Returns `false` if
   * the first reading has failed, which `warning` has reported.
   * @throws CommandFailed if the history can no longer be read.
   */
  public async hasNewEntry(source: Source): Promise<boolean> {
    const contents = await this.contents;
    if (contents instanceof CommandFailed) return false;
    return !isDeepStrictEqual(await readNewest(source, FIRST_PAGE_SIZE), contents.firstPage);
  }
}

/** Returns the commit of the last change, if the checkout lacks it. After a destroy, no commit is live. */
function missingCommitIn({ lastChange }: Contents): LiveCommit | undefined {
  const { "git.head": commit = "", "git.author": author } = lastChange?.environment ?? {};
  if (lastChange?.kind !== "update" || !isCommitHash(commit) || hasCommit(".", commit)) return undefined;

  const time = lastChange.startTime.replace(/\.\d+Z$/, "Z");
  const details = `${author ? `written by ${author}, ` : ""}deployed at ${time}`;
  return { commit, description: describeLiveCommit({ commit, subject: lastChange.message }, details) };
}

async function readContents(source: Source): Promise<Contents> {
  const firstPage = await readNewest(source, FIRST_PAGE_SIZE);

  let entries = firstPage;
  for (let size = FIRST_PAGE_SIZE; entries.length === size && !entries.some(isChange);) {
    size *= 10;
    entries = await readNewest(source, size);
  }
  return { firstPage, lastChange: entries.find(isChange) };
}

/** A refresh counts the differences that it has found, but changes nothing in the account. */
function isChange({ kind, resourceChanges }: Entry): boolean {
  const counts = Object.entries(resourceChanges ?? {});
  return (
    (kind === "update" || kind === "destroy") &&
    counts.some(([operation, count]) => count > 0 && !PASSIVE_OPERATIONS.includes(operation))
  );
}

/** Returns up to `count` entries, the newest first. */
async function readNewest(source: Source, count: number): Promise<readonly Entry[]> {
  const args = ["stack", "history", "--json", `--page-size=${count}`];
  for (let attempt = 1; ; attempt++)
    try {
      const entries = parse(await pulumi(source, args), "Pulumi's history", "pulumi stack history --json");
      return Object.values(entries) as Entry[];
    } catch (error) {
      // A running update truncates a local state file before rewriting it.
      if (attempt === MAX_ATTEMPTS || !String(error).includes("failed to load checkpoint")) throw error;
    }
}
