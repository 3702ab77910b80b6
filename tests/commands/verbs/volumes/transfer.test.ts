import { spawn } from "node:child_process";
import { Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { finished } from "node:stream/promises";

import { archiveOutput, transfer } from "../../../../commands/verbs/volumes/transfer";

const CHUNK = 65536;
const chunks = (count: number, byte: number) =>
  Array.from({ length: count }, () => Buffer.alloc(CHUNK, byte));

function send(archive: Buffer[], out: Writable) {
  const stdout = Readable.from(archive);
  const kill = jest.fn();
  // The write's callback gets the same error.
  out.on("error", () => undefined);
  return { kill, done: transfer({ stdout, done: finished(stdout), kill }, archiveOutput(out), jest.fn()) };
}

/** Returns a stream that accepts one chunk, and then fails with this code. */
function failingWith(code: string) {
  let count = 0;
  return new Writable({
    write: (_chunk, _encoding, next) => next(count++ ? Object.assign(new Error(code), { code }) : null),
  });
}

test("a reader gets the whole archive, with its padding", async () => {
  const reader = spawn("wc", ["-c"]);
  await send([...chunks(16, 1), ...chunks(16, 0)], reader.stdin).done;
  reader.stdin.end();
  expect(Number(await text(reader.stdout))).toBe(32 * CHUNK);
});

test("a reader may exit before the padding", async () => {
  const { done, kill } = send([...chunks(1, 1), ...chunks(15, 0)], failingWith("EPIPE"));
  await done;
  expect(kill).not.toHaveBeenCalled();
});

test.each([
  ["EPIPE", chunks(16, 1), /the export is incomplete/],
  ["EPIPE", [...chunks(15, 0), ...chunks(1, 1)], /the export is incomplete/],
  ["ENOSPC", chunks(16, 0), /incomplete, because the disk that receives the archive is full/],
  ["EFBIG", chunks(16, 0), /incomplete, because the archive could not be written: EFBIG/],
])("%s within the archive fails the export, and stops the sender", async (code, archive, message) => {
  const { done, kill } = send(archive, failingWith(code));
  await expect(done).rejects.toThrow(message);
  expect(kill).toHaveBeenCalled();
});
