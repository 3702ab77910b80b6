/** Runs components/scripts/volumes on a manager, and talks to it. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { createInterface } from "node:readline";
import { gzipSync } from "node:zlib";

import { BYTES } from "../../components/swarm/commands/script-archive";
import { CommandFailed, ended, type Ending } from "../process";
import { CONTROL } from "../ssh-files";
import { Disk, type Session } from "./disk";

/** Unpacks the scripts from the first line of stdin. So the command works on a cluster that has another version's scripts. */
const LOADER = `import base64, os, subprocess, sys, tempfile
os.environ["LOCK_SECONDS"] = "120"
with tempfile.TemporaryDirectory() as folder:
    subprocess.run(["tar", "-xzmf", "-", "-C", folder], input=base64.b64decode(sys.stdin.readline()), check=True)
    sys.path.insert(0, folder)
    from volumes.main import main
main()`;
/** The time between two signs of life. Without them the manager starts stopped services again. */
const BEAT_MS = 5000;
/** The longest wait for an answer: that for the lock, or for services to start. */
const ANSWER_SECONDS = 900;

/** What the script is asked for. */
export type Request =
  | { readonly action: "look" }
  | { readonly action: "move"; readonly name: string; readonly to: string; readonly source: string }
  | { readonly action: "export"; readonly name: string; readonly source: string; readonly stop: boolean }
  | { readonly action: "import"; readonly name: string; readonly to: string }
  | { readonly action: "forget"; readonly name: string; readonly hostname: string };

/** The script's question about a host's disk. */
interface Question {
  readonly inspect?: { readonly hostname: string; readonly names: string[]; readonly measure: boolean };
}

/** What the script says once it has told services to stop. */
export interface Hold {
  readonly stopped: readonly string[];
  /** The time that they may take. */
  readonly seconds: number;
  /** The one-offs that were scaled to 0. */
  readonly completed: readonly string[];
}

/** Says which one-offs the script has scaled to 0. */
export function reportCompleted({ report }: Session, completed: Hold["completed"]): void {
  for (const name of completed)
    report(`${name} has completed, and is scaled to 0 so that it does not run again`);
}

/** Waits until the services of a hold have stopped, and nothing writes to the data. */
export async function awaitStop(
  session: Session,
  origin: Disk,
  names: readonly string[],
  { stopped, seconds, completed }: Hold,
): Promise<void> {
  reportCompleted(session, completed);
  if (stopped.length > 0) session.report(`stopping ${stopped.join(", ")}`);
  await origin.run("await_stop", String(seconds), stopped.join(" "), ...names);
}

/** One run of the script. */
export class Manager {
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly ending: Promise<Ending>;

  private constructor(
    private readonly session: Session,
    private readonly child: ChildProcessWithoutNullStreams,
  ) {
    this.ending = ended(child);
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  /** Starts the script for `talk`. When that ends or fails, the script undoes what is not complete, and this waits for it. */
  public static async with<T>(
    session: Session,
    request: Request,
    talk: (manager: Manager) => Promise<T>,
    host = CONTROL,
  ): Promise<T> {
    const manager = new Manager(session, session.ssh.start(host, ["python3", "-BIS", "-c", LOADER]));
    manager.say(gzipSync(BYTES, { level: 1 }).toString("base64"));
    manager.say(JSON.stringify(request));
    const beat = setInterval(() => manager.say(""), BEAT_MS);
    try {
      return await talk(manager);
    } finally {
      clearInterval(beat);
      manager.child.stdin.end();
      await manager.bounded(manager.ending);
    }
  }

  /** Returns the script's next answer, after it was told a word. @throws CommandFailed with its error if it ends instead. */
  public async answer<Answer>(word?: "go" | "done"): Promise<Answer> {
    if (word) this.say(word);
    const { value } = await this.bounded(this.lines.next());
    if (value !== undefined) {
      if (!value.startsWith("{")) return this.answer();
      const answer = JSON.parse(value) as Answer & Question;
      if (!answer.inspect) return answer;
      const { hostname, names, measure } = answer.inspect;
      this.say(JSON.stringify(await new Disk(this.session, hostname).inspect(names, measure)));
      return this.answer();
    }
    const { stderr } = await this.ending;
    throw new CommandFailed(
      stderr.replace(/^volumes: error: /m, "") || "the connection to the manager was lost",
    );
  }

  /** Tells the script that the command is done, and waits for its end. @throws CommandFailed if it has ended before. */
  public async finish(): Promise<void> {
    this.say("done");
    const { code, stderr } = await this.bounded(this.ending);
    if (code !== 0) throw new CommandFailed(stderr.replace(/^volumes: error: /m, ""));
  }

  private say(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  private async bounded<T>(awaited: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.child.kill(), ANSWER_SECONDS * 1000);
    return awaited.finally(() => clearTimeout(timer));
  }
}
