/** Prints logs in the format of `docker service logs`. All texts are in latin1, which keeps any bytes as they are. */
import { printable } from "../../components/common/advice";
import { report } from "../common/print";
import type { Manager } from "../remote/manager";

export type Stream = "stdout" | "stderr";

/** A line of a log, or a part of it: Docker splits lines at 16 KiB. */
export interface Entry {
  /** In UTC and with nine decimals, so it can be compared as text. */
  readonly time: string;
  /** The task and its node, as in `shop_web.1.0123456789ab@worker-0`. */
  readonly task: string;
  readonly stream: Stream;
  readonly text: string;
}

const BATCH_BYTES = 65_536;

/**
 * Passes each batch of log entries from a node's script to `onEntries`, and returns the summary that follows
 * them.
 */
export async function receive<Summary>(
  script: Manager,
  onEntries: (entries: Entry[]) => Promise<void> | void,
): Promise<Summary> {
  for (;;) {
    const {
      entries = [],
      warning,
      summary,
    } = await script.response<{
      entries?: unknown[][];
      warning?: string;
      summary?: Summary;
    }>();
    if (summary) return summary;
    if (warning) report(`warning: ${printable(warning)}`);
    await onEntries(
      entries.map(([time, task, stream, text]) => ({
        time: String(time),
        task: String(task),
        stream: stream === "stderr" ? stream : "stdout",
        text: String(text),
      })),
    );
  }
}

/** Prints each entry to the stream that its task has written it to. */
export class Printer {
  /** The last entry, if its line is unfinished. */
  private open?: Entry;

  public constructor(private readonly showsTime: boolean) {}

  /**
   * Prints entries in batches, and waits for a slow reader.
   * @throws EPIPE if the reader has exited.
   */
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

  /** Prefixes each line with its task, and joins the parts of a line that Docker has split. */
  private *format(entries: Iterable<Entry>): Generator<Pick<Entry, "stream" | "text">> {
    for (const entry of entries) {
      const { time, task, stream, text } = entry;
      const { open } = this;
      this.open = text.endsWith("\n") ? undefined : entry;

      const continues = open?.task === task && open.stream === stream;
      if (open && !continues) yield { stream: open.stream, text: "\n" };
      const header = `${this.showsTime ? `${time} ` : ""}${task}    | `;
      yield { stream, text: continues ? text : header + text };
    }
  }
}

/** Writes to stdout or stderr, and waits until the text is flushed. */
function write(stream: Stream, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    if (text) process[stream].write(text, "latin1", error => (error ? reject(error) : resolve()));
    else resolve();
  });
}
