/**
 * Prints the logs of services in order of time. Docker sends its tasks' logs in any order, and does not mark where their
 * old lines end: https://github.com/docker/cli/issues/6068. So the backlog is one request, and following is another.
 */
import type { ChildProcessWithoutNullStreams } from "node:child_process";

import { addStackFlag } from "../../components/common/advice";
import { announcedStack, EXIT_PROBLEM, report } from "../common/print";
import { eachOf, waitForExit } from "../common/process";
import { Backlog } from "./backlog";
import { type Entry, Printer, readEntries } from "./entries";

/** sshd allows ten sessions for each login. */
const AT_A_TIME = 6;
/** Docker waits without limit for a node that has stopped responding. */
const SILENT_SECONDS = 15;
/** The first entry may take this many times longer, because a busy node searches its whole logs for `--since`. */
const FIRST_ENTRY_FACTOR = 4;
const SLOW_MS = 10_000;
/** How many lines a task may write between both requests. Without a limit, Docker would read its whole log again. */
const OVERLAP = "--tail=100000";
const STALLED =
  "warning: the log may be incomplete, because Docker has not finished it. Ask for fewer lines, or check with `digitalocean-swarm status` whether a node is down\n";
const LOGS = ["docker", "service", "logs", "--timestamps"];

/** The options of `docker service logs`. */
export interface LogOptions {
  readonly follow?: boolean;
  readonly tail: string;
  readonly since?: string;
  readonly timestamps?: boolean;
}

/** Starts a program on a manager. */
type Start = (words: readonly string[]) => ChildProcessWithoutNullStreams;

export class ServiceLogs {
  private readonly backlog = new Backlog();
  /** The messages of Docker and SSH, which follow the backlog. */
  private readonly messages: Entry[] = [];
  /** The time of the backlog's last entry, for each stream of each task. */
  private readonly newest = new Map<string, string>();
  /** The manager's Unix time before it read each service's backlog. */
  private readonly began = new Map<string, string>();

  public constructor(
    private readonly start: Start,
    private readonly options: LogOptions,
    private readonly silentSeconds = SILENT_SECONDS,
  ) {}

  /** @returns the exit status. */
  public async print(ids: readonly string[]): Promise<number> {
    const slow = setTimeout(() => {
      if (process.stderr.isTTY) report("waiting for the nodes to send their logs");
    }, SLOW_MS);
    const codes = await eachOf(ids, AT_A_TIME, id => this.readBacklog(id)).finally(() => clearTimeout(slow));
    const code = Math.max(0, ...codes);
    const printer = new Printer(this.options.timestamps ?? false);
    try {
      await printer.print(this.backlog.drain());
      await printer.print(this.messages);
      // A node that is down does not keep the others from being followed, but a refused option does.
      const isRefused = this.messages.some(({ text }) => /\b(since|tail)\b/.test(text));
      return this.options.follow && this.began.size > 0 && !isRefused ? await this.follow(printer) : code;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EPIPE") throw error;
      return code;
    }
  }

  private async readBacklog(id: string): Promise<number> {
    const code = await this.request(id, [], entry => {
      this.keep(id, entry);
      return true;
    });
    if (code !== undefined) return code;

    // Docker may stall in a long log: https://github.com/moby/moby/issues/38640. A request that follows gets the rest.
    const began = 1000 * Number(this.began.get(id));
    const known = new Map(this.newest);
    await this.request(id, ["--follow"], entry => {
      const isOld = Date.parse(entry.time) <= began;
      if (isOld && isAfter(known, entry)) this.keep(id, entry);
      return isOld;
    });
    this.messages.push({
      time: "",
      task: "",
      stream: "stderr",
      text: addStackFlag(STALLED, announcedStack()),
    });
    return EXIT_PROBLEM;
  }

  /**
   * @param take - Returns whether an entry belongs to the backlog.
   * @returns the exit status, or nothing if no such entry has come for too long.
   */
  private async request(
    id: string,
    more: readonly string[],
    take: (entry: Entry) => boolean,
  ): Promise<number | undefined> {
    const { tail, since } = this.options;
    const flags = [`--tail=${tail}`, ...(since === undefined ? [] : [`--since=${since}`]), ...more];
    const child = this.start(["sh", "-c", 'date +%s.%N; exec "$@"', "sh", ...LOGS, ...flags, id]);

    const silence = new Error("silence");
    const giveUpIn = (seconds: number) =>
      setTimeout(() => child.stdout.destroy(silence), 1000 * seconds).unref();
    let timer: NodeJS.Timeout | undefined;
    try {
      return await consume(child, entries => {
        timer ??= giveUpIn(FIRST_ENTRY_FACTOR * this.silentSeconds);
        if (!entries.filter(take).some(({ time }) => time)) return;
        clearTimeout(timer);
        timer = giveUpIn(this.silentSeconds);
      });
    } catch (error) {
      if (error !== silence) throw error;
      return undefined;
    } finally {
      clearTimeout(timer);
    }
  }

  private keep(id: string, entry: Entry): void {
    if (entry.time) {
      this.backlog.add(entry);
      this.newest.set(sourceOf(entry), entry.time);
    } else if (/^\d+\.\d{9}\n$/.test(entry.text)) this.began.set(id, entry.text.trim());
    else this.messages.push(entry);
  }

  /** Begins before the backlog's end, and leaves out what that had. */
  private follow(printer: Printer): Promise<number> {
    // `docker service logs` accepts only one service.
    const pairs = [...this.began].map(([id, time]) => `--since=${time} ${id}`);
    const each = `echo ${pairs.join(" ")} | xargs -n 2 -P 0 "$@" || exit 1`;
    const isNew = (entry: Entry) => !entry.time || isAfter(this.newest, entry);
    return consume(this.start(["sh", "-c", each, "sh", ...LOGS, OVERLAP, "--follow"]), entries =>
      printer.print(entries.filter(isNew)),
    );
  }
}

const sourceOf = ({ stream, task }: Entry): string => stream + task;
const isAfter = (newest: ReadonlyMap<string, string>, entry: Entry): boolean =>
  entry.time > (newest.get(sourceOf(entry)) ?? "");

/** Passes on the entries that a program prints, and returns its exit status. */
async function consume(
  child: ChildProcessWithoutNullStreams,
  take: (entries: Entry[]) => Promise<void> | void,
): Promise<number> {
  const exit = waitForExit(child);
  child.stdin.end();
  try {
    await Promise.all(
      (["stdout", "stderr"] as const).map(async stream => {
        for await (const entries of readEntries(child[stream], stream)) await take(entries);
      }),
    );
    return (await exit).code ?? EXIT_PROBLEM;
  } finally {
    child.kill();
    // A shared SSH connection would keep them open.
    child.stdout.destroy();
    child.stderr.destroy();
  }
}
