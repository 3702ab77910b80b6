/**
 * Sorts log entries by time. That happens on this machine, because a manager may have no disk space or memory left in an
 * incident. Entries that do not fit into memory go to a temporary file in sorted runs, which are then merged.
 */
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { CommandFailed, messageOf } from "../common/process";
import type { Entry } from "./entries";

const RUN_BYTES = 16 * 2 ** 20;
const READ_BYTES = 32_768;
/** Roughly what an entry needs in memory besides its text. */
const ENTRY_BYTES = 250;

type Run = Iterator<Entry, undefined>;

export class Backlog {
  private entries: Entry[] = [];
  private bytes = 0;
  private readonly runs: Run[] = [];
  private file?: number;
  private fileBytes = 0;

  public constructor(private readonly runBytes = RUN_BYTES) {}

  /** Adds a log entry. Once the entries exceed the memory limit, moves them to the temporary file. */
  public add(entry: Entry): void {
    this.entries.push(entry);
    this.bytes += ENTRY_BYTES + entry.text.length;
    if (this.bytes > this.runBytes) this.moveToFile();
  }

  /**
   * Yields all entries in order of time, by merging the sorted runs. Entries with the same time keep their
   * order. Call it only once.
   */
  public *drain(): Generator<Entry> {
    const heads = [...this.runs, this.takeSorted().values()].flatMap(run => {
      const entry = run.next().value;
      return entry ? [{ run, entry }] : [];
    });

    while (heads.length > 0) {
      const oldest = heads.reduce((best, head) => (head.entry.time < best.entry.time ? head : best));
      yield oldest.entry;

      const next = oldest.run.next().value;
      if (next) oldest.entry = next;
      else heads.splice(heads.indexOf(oldest), 1);
    }
    if (this.file !== undefined) closeSync(this.file);
  }

  /** Removes the entries from memory, and returns them sorted by time. */
  private takeSorted(): Entry[] {
    const { entries } = this;
    this.entries = [];
    this.bytes = 0;
    return entries.sort((a, b) => (a.time < b.time ? -1 : Number(a.time > b.time)));
  }

  /** Moves the entries from memory to the temporary file, as one sorted run. */
  private moveToFile(): void {
    const text = this.takeSorted()
      .map(entry => `${JSON.stringify(entry)}\n`)
      .join("");

    try {
      this.file ??= openUnlinkedFile();
      writeFileSync(this.file, text, "latin1");
    } catch (error) {
      throw new CommandFailed(
        `the log cannot be sorted in ${tmpdir()} (${messageOf(error)}). Request fewer lines with --tail or --since, or set TMPDIR to a folder with free space`,
      );
    }

    this.runs.push(readRun(this.file, this.fileBytes, this.fileBytes + text.length));
    this.fileBytes += text.length;
  }
}

/**
 * Opens a temporary file and unlinks it at once, so that no secret of a log stays on disk if the process is
 * killed.
 */
function openUnlinkedFile(): number {
  const folder = mkdtempSync(path.join(tmpdir(), "swarm-logs-"));
  try {
    return openSync(path.join(folder, "runs"), "w+", 0o600);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Yields the entries between two byte offsets of the temporary file. */
function* readRun(file: number, start: number, end: number): Generator<Entry, undefined> {
  const buffer = Buffer.alloc(READ_BYTES);
  let partialLine = "";
  for (let position = start; position < end; position += READ_BYTES) {
    const count = readSync(file, buffer, 0, Math.min(READ_BYTES, end - position), position);
    const lines = (partialLine + buffer.toString("latin1", 0, count)).split("\n");
    partialLine = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line) as Entry;
  }
  return undefined;
}
