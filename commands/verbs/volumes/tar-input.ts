/** Reads the archive of `volumes import`, and rejects wrong input as early as possible. */
import { fstatSync, read } from "node:fs";
import { PassThrough, Readable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGunzip } from "node:zlib";

import { CommandFailed, messageOf } from "../../common/process";
import { BLOCK_BYTES, parseHeader } from "./tar-header";

/**
 * The length of the block of zero bytes at the end of every tar archive. The import checks for that block itself, because
 * tar accepts an archive that was truncated between two files.
 */
const END_BYTES = 1024;
const GZIP = Buffer.from([0x1f, 0x8b]);
const CHUNK_BYTES = 2 ** 18;
const REPORT_MS = 5000;

/** A stream, with its file descriptor if it has one. */
type Input = Readable & { readonly fd?: number };

/**
 * Returns the bytes of a tar archive, decompressed if it is gzipped. A file is first checked completely. A pipe can be read
 * only once, so only its beginning is checked, and the returned stream fails at its end if the archive is truncated.
 * @throws CommandFailed if a check fails.
 */
export async function openTar(input: Input, report: (line: string) => void): Promise<AsyncIterable<Buffer>> {
  const { fd } = input;
  const isFile = fd !== undefined && fstatSync(fd).isFile();
  const timer = setTimeout(
    () => report(`${isFile ? "checking" : "waiting for"} the archive on stdin`),
    REPORT_MS,
  );

  try {
    if (isFile) await finished(Readable.from(readTar(contentOf(fd))).resume());
    return (await peek(readTar(input), 1)).all;
  } catch (error) {
    input.destroy();
    throw new CommandFailed(`${messageOf(error)}. Nothing was imported`);
  } finally {
    clearTimeout(timer);
  }
}

/** Yields the bytes of an open file. Unlike a stream, this neither moves nor closes the descriptor. */
async function* contentOf(fd: number): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const { bytesRead, buffer } = await promisify(read)(
      fd,
      Buffer.alloc(CHUNK_BYTES),
      0,
      CHUNK_BYTES,
      position,
    );
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Yields the bytes of a tar archive. @throws CommandFailed if its first header or its end is wrong. */
async function* readTar(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const { start, all } = await peek(decompressed(input), BLOCK_BYTES);
  if (!parseHeader(start)) throw notATar();

  let end: Buffer = Buffer.alloc(0);
  for await (const chunk of all) {
    end = Buffer.concat([end, chunk.subarray(-END_BYTES)]).subarray(-END_BYTES);
    yield chunk;
  }
  if (!end.equals(Buffer.alloc(END_BYTES))) throw notATar();
}

/** Yields the bytes of a stream, decompressed if it is gzipped. */
async function* decompressed(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const { start, all } = await peek(input, GZIP.length);
  const plain = start.subarray(0, GZIP.length).equals(GZIP) ? createGunzip() : new PassThrough();

  // Errors can be ignored here, because reading `plain` throws them too.
  pipeline(all, plain).catch(() => undefined);
  try {
    yield* plain as AsyncIterable<Buffer>;
  } catch (error) {
    throw notATar(` (${messageOf(error)})`);
  }
}

/** Reads at least `bytes` bytes, unless the stream is shorter. `all` still yields the whole stream. */
async function peek(
  stream: AsyncIterable<Buffer>,
  bytes: number,
): Promise<{ start: Buffer; all: AsyncIterable<Buffer> }> {
  const chunks = stream[Symbol.asyncIterator]();
  let start = Buffer.alloc(0);
  while (start.length < bytes) {
    const next = await chunks.next();
    if (next.done) break;
    start = Buffer.concat([start, next.value]);
  }

  async function* all(): AsyncGenerator<Buffer> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  return { start, all: all() };
}

function notATar(detail = ""): CommandFailed {
  return new CommandFailed(
    `stdin is not a complete tar archive, plain or gzipped${detail}. Check the file with \`tar -tf\``,
  );
}
