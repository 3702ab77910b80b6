/** Streams the content of a volume, and reports the progress. */
import type { Readable, Writable } from "node:stream";

import { bytesText } from "../table";

const REPORT_MS = 5000;

/** One end of a transfer: a program on a host, or a stream of this process. */
interface End {
  readonly done: Promise<unknown>;
  kill(): void;
}

/** Copies a whole stream. If one side fails, kills the other side and throws the first error. */
export async function transfer(
  from: End & { readonly stdout: Readable },
  to: End & { readonly stdin: Writable },
  report: (bytes: string) => void,
): Promise<void> {
  let bytes = 0;
  const timer = setInterval(() => report(bytesText(bytes)), REPORT_MS);
  from.stdout.on("data", (chunk: Buffer) => (bytes += chunk.length)).pipe(to.stdin);
  // tar stops reading at the end of the archive, so discard the padding that follows.
  void to.done.then(() => from.stdout.unpipe().resume()).catch(() => undefined);
  try {
    await Promise.all([from.done, to.done]);
  } catch (error) {
    for (const end of [from, to]) end.kill();
    throw error;
  } finally {
    clearInterval(timer);
  }
  report(bytesText(bytes));
}
