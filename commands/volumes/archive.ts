/** `volumes export` and `volumes import`: data as tar on stdout and stdin. */
import { PassThrough, Readable, type Writable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";

import { nodeOf } from "../cluster";
import { CommandFailed, messageOf } from "../process";
import { Disk, FilesChanged, type Session } from "./disk";
import { ANONYMOUS, findAnonymous } from "./list";
import { awaitStop, type Hold, Manager, reportCompleted } from "./manager";
import { transfer } from "./transfer";

/** A tar file ends with so many zeros. tar itself takes one that was cut between two files for complete. */
const END_BYTES = 1024;
const GZIP = Buffer.from([0x1f, 0x8b]);

/** Options of `volumes export`. */
export interface ExportOptions {
  /** The node whose copy is meant, if there are several. */
  readonly from?: string;
  /** Whether its services are stopped meanwhile. */
  readonly stop?: boolean;
}

/** Writes a volume or a path as tar. */
export async function exportData(
  session: Session,
  asked: string,
  { from, stop = false }: ExportOptions,
  out: Writable,
): Promise<void> {
  const { cluster, report } = session;
  const hostname = from === undefined ? "" : nodeOf(cluster, from).hostname;
  const { name, hostname: source } = (await findAnonymous(session, asked, hostname)) ?? {
    name: asked,
    hostname,
  };
  await Manager.with(session, { action: "export", name, source, stop }, async manager => {
    const plan = await manager.answer<{ from: string; writers: string[]; hold?: Hold }>();
    const { writers, hold } = plan;
    const origin = new Disk(session, plan.from);
    if (hold) await awaitStop(session, origin, [name], hold);
    if (writers.length > 0)
      report(
        `warning: ${writers.join(", ")} may write to ${asked} meanwhile. For a database, ${ANONYMOUS.test(name) ? "" : "add --stop or "}make a dump`,
      );
    const stdin = new PassThrough();
    stdin.pipe(out, { end: false });
    const to = { stdin, done: finished(stdin), kill: () => undefined };
    const sending = origin.start("send", name);
    const done = sending.done.catch((error: unknown) => {
      if (stop || !(error instanceof FilesChanged)) throw error;
      report(`warning: ${error.message}, so the archive may have them in an inconsistent state`);
    });
    await transfer({ ...sending, done }, to, bytes =>
      report(`exporting ${asked} from ${origin.name}: ${bytes}`),
    );
    if (hold) await manager.finish();
  });
}

/** Makes a volume or a path of a tar, which may be compressed by gzip. It is recorded only once it is complete. */
export async function importData(
  session: Session,
  name: string,
  to: string | undefined,
  input: Readable,
): Promise<void> {
  const { cluster, report } = session;
  if (!/^(\/.|[a-z\d][\w.-]+$)/i.test(name))
    throw new CommandFailed(`"${name}" is neither a path nor a volume's name, such as shop_rows`);
  const request = {
    action: "import",
    name,
    to: to === undefined ? "" : nodeOf(cluster, to).hostname,
  } as const;
  await Manager.with(session, request, async manager => {
    const plan = await manager.answer<{ to: string }>();
    const target = new Disk(session, plan.to);
    reportCompleted(session, (await manager.answer<Pick<Hold, "completed">>("go")).completed);
    const stdout = Readable.from(wholeTar(input), { objectMode: false });
    const from = { stdout, done: finished(stdout), kill: () => void input.destroy() };
    await transfer(from, target.start("receive", name), bytes =>
      report(`importing ${name} to ${target.name}: ${bytes}`),
    ).catch((error: unknown) => {
      throw new CommandFailed(`${messageOf(error)}\nNo service gets what has arrived. Import ${name} again`);
    });
    await manager.answer("done");
    report(`${name} is on ${target.name}`);
  });
}

/** Yields the bytes of a tar, without gzip. @throws CommandFailed if it lacks its end. */
async function* wholeTar(input: Readable): AsyncGenerator<Buffer> {
  const chunks = input[Symbol.asyncIterator]() as NodeJS.AsyncIterator<Buffer, undefined>;
  const { value: first = Buffer.alloc(0) } = await chunks.next();
  const plain = first.subarray(0, GZIP.length).equals(GZIP) ? createGunzip() : new PassThrough();
  plain.write(first);
  // A failure reaches the loop below, too.
  pipeline(chunks, plain).catch(() => undefined);
  let end: Buffer = Buffer.alloc(0);
  for await (const chunk of plain as AsyncIterable<Buffer>) {
    end = Buffer.concat([end, chunk.subarray(-END_BYTES)]).subarray(-END_BYTES);
    yield chunk;
  }
  if (!end.equals(Buffer.alloc(END_BYTES)))
    throw new CommandFailed("stdin is not a whole tar file, plain or with gzip");
}
