/** Passes the bytes of a volume on, and shows how far that is. */
import type { Readable, Writable } from "node:stream";

import { bytesText } from "../table";

const REPORT_MS = 5000;

/** One end of a transfer: a program on a host, or a stream of this process. */
interface End {
  readonly done: Promise<unknown>;
  kill(): void;
}

/** Copies a stream to its end. If one side fails, the other is ended, and the first failure is thrown. */
export async function transfer(
  from: End & { readonly stdout: Readable },
  to: End & { readonly stdin: Writable },
  report: (bytes: string) => void,
): Promise<void> {
  let bytes = 0;
  const timer = setInterval(() => report(bytesText(bytes)), REPORT_MS);
  from.stdout.on("data", (chunk: Buffer) => (bytes += chunk.length)).pipe(to.stdin);
  // tar stops reading at the archive's end, and the padding after that is of no use.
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
