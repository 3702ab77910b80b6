/** Streams the content of a volume, and reports the progress. */
import { type Readable, Writable } from "node:stream";
import { finished } from "node:stream/promises";

import { toFile } from "../../../components/common/advice";
import { CommandFailed } from "../../common/process";
import { bytesText } from "../../common/table";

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

/**
 * Returns the end of a transfer that writes a tar archive to `out`, and leaves `out` open. If `out` is a pipe, its reader
 * may exit before the zero bytes that pad the archive, as tar does. If other bytes are still to come, the transfer fails.
 */
export function archiveOutput(out: Writable): End & { readonly stdin: Writable } {
  let hasReaderExited = false;
  const stdin = new Writable({
    write(chunk: Buffer, _encoding, next) {
      if (!hasReaderExited)
        out.write(chunk, (error?: NodeJS.ErrnoException | null) => {
          hasReaderExited = error?.code === "EPIPE";
          next(hasReaderExited || !error ? null : writeFailure(error));
        });
      else if (chunk.every(byte => byte === 0)) next();
      else
        next(
          new CommandFailed(
            `the export is incomplete, because the program that reads the archive has exited. Check that program, or write to a file: \`${toFile("data.tar")}\``,
          ),
        );
    },
  });
  return { stdin, done: finished(stdin), kill: () => undefined };
}

function writeFailure({ code, message }: NodeJS.ErrnoException): CommandFailed {
  const reason =
    code === "ENOSPC" || code === "EDQUOT"
      ? "the disk that receives the archive is full. Free some space on that disk, or export to another disk"
      : `the archive could not be written: ${message}`;
  return new CommandFailed(`the export is incomplete, because ${reason}`);
}
