/**
 * Parses and prints the output of `docker service logs --timestamps`. All texts are in latin1, which keeps any bytes as
 * they are.
 */
import type { Readable } from "node:stream";

export type Stream = "stdout" | "stderr";

/** A line of a log, or a part of it: Docker splits lines at 16 KiB. */
export interface Entry {
  /** In UTC and with nine decimals, so it can be compared as text. Empty for a message of Docker or SSH. */
  readonly time: string;
  /** Docker's prefix, which names the task and its node. */
  readonly task: string;
  readonly stream: Stream;
  readonly text: string;
}

/** It may stand anywhere in a line, because the entry before it need not end with a newline. */
const HEADER = /(\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}Z) (\S+\.\d+\.\w{12}@\S* {4,}\| )/g;
/** How long an entry without a newline waits for its rest. */
const REST_MS = 1000;
const BATCH_BYTES = 65_536;

/** Yields the entries of a stream as they arrive. */
export async function* readEntries(input: Readable, stream: Stream): AsyncGenerator<Entry[]> {
  const chunks = input.setEncoding("latin1")[Symbol.asyncIterator]() as AsyncIterator<string, undefined>;
  let open: Entry = { time: "", task: "", stream, text: "" };
  for (;;) {
    const next = chunks.next();
    if (open.time && open.text && !(await settlesWithin(next, REST_MS))) {
      yield [open];
      open = { ...open, text: "" };
    }

    const { value } = await next;
    if (value === undefined) break;
    const entries = split({ ...open, text: open.text + value });
    open = entries.pop() ?? open;
    yield entries.filter(({ text }) => text);
  }
  if (open.text) yield [open];
}

/** Splits an entry at the newlines and headers in its text. The last part is unfinished. */
function split(first: Entry): Entry[] {
  const { stream } = first;
  const lines = first.text.split("\n");
  return lines.flatMap((line, number) => {
    const [before = "", ...parts] = (number < lines.length - 1 ? `${line}\n` : line).split(HEADER);
    const entries = [
      number === 0 ? { ...first, text: before } : { time: "", task: "", stream, text: before },
    ];
    while (parts.length > 0) {
      const [time = "", task = "", text = ""] = parts.splice(0, 3);
      entries.push({ time, task, stream, text });
    }
    return entries;
  });
}

function settlesWithin(promise: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise(resolve => {
    const timer = setTimeout(() => resolve(false), ms);
    const settle = () => {
      clearTimeout(timer);
      resolve(true);
    };
    promise.then(settle, settle);
  });
}

/** Prints each entry to the stream that its task has written it to. */
export class Printer {
  /** The last entry, if its line is unfinished. */
  private open?: Entry;

  public constructor(private readonly showsTime: boolean) {}

  /** Waits for a slow reader. @throws EPIPE if the reader has exited. */
  public async print(entries: Iterable<Entry>): Promise<void> {
    let stream: Stream = "stdout";
    let batch = "";
    for (const entry of this.format(entries)) {
      if (entry.stream !== stream || batch.length > BATCH_BYTES) {
        await write(stream, batch);
        stream = entry.stream;
        batch = "";
      }
      batch += entry.text;
    }
    await write(stream, batch);
  }

  private *format(entries: Iterable<Entry>): Generator<Pick<Entry, "stream" | "text">> {
    for (const entry of entries) {
      const { time, task, stream, text } = entry;
      const { open } = this;
      this.open = text.endsWith("\n") ? undefined : entry;

      const continues = open?.task === task && open.stream === stream;
      if (open && !continues) yield { stream: open.stream, text: "\n" };
      const header = this.showsTime && time ? `${time} ${task}` : task;
      yield { stream, text: continues ? text : header + text };
    }
  }
}

function write(stream: Stream, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    if (text) process[stream].write(text, "latin1", error => (error ? reject(error) : resolve()));
    else resolve();
  });
}
