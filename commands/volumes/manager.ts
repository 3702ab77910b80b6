/** Runs components/scripts/volumes on a manager, and exchanges JSON lines with it over SSH. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { createInterface } from "node:readline";
import { gzipSync } from "node:zlib";

import { BYTES } from "../../components/swarm/commands/script-archive";
import { CommandFailed, type ExitStatus, waitForExit } from "../process";
import { CONTROL } from "../ssh-files";
import { Disk, type Session } from "./disk";

/**
 * Unpacks the Python scripts from the first line of stdin and runs them, so the command does not depend on the version of
 * the scripts installed on the cluster. They are unpacked in memory, because the disk may be full.
 */
const LOADER = `import base64, os, subprocess, sys, tempfile
os.environ["LOCK_SECONDS"] = "120"
os.environ["WAIT_SECONDS"] = sys.argv[1]
with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
    subprocess.run(["tar", "-xzmf", "-", "-C", folder], input=base64.b64decode(sys.stdin.readline()), check=True)
    sys.path.insert(0, folder)
    from volumes.main import main
main()`;
/** The heartbeat interval. If the heartbeats stop, the script on the manager restarts the services that it stopped. */
const HEARTBEAT_MS = 5000;
/** The timeout for a response of the script, which may have to wait for the deployment lock or for services to start. */
const RESPONSE_SECONDS = 1800;

/** The names of volumes and paths, by hostname. */
export type Places = Readonly<Record<string, readonly string[]>>;

/** A request to the script on the manager. */
export type Request =
  | { readonly action: "look" | "status" | "publish" }
  | { readonly action: "backup"; readonly may_wait: boolean }
  | { readonly action: "backups"; readonly names: readonly string[]; readonly prefix: string }
  | {
      readonly action: "fetch";
      readonly backup: object;
      readonly name: string;
      readonly prefix: string;
      readonly without: readonly string[];
    }
  | { readonly action: "check-restore"; readonly names: readonly string[]; readonly places: Places }
  | { readonly action: "stop-for-swap"; readonly places: Places }
  | { readonly action: "swap"; readonly swaps: readonly object[] }
  | { readonly action: "run"; readonly name: string }
  | { readonly action: "remove"; readonly name: string; readonly source: string }
  | { readonly action: "move"; readonly name: string; readonly to: string; readonly source: string }
  | { readonly action: "export"; readonly name: string; readonly source: string; readonly stop: boolean }
  | { readonly action: "import"; readonly name: string; readonly to: string }
  | { readonly action: "forget"; readonly name: string; readonly hostname: string };

/** A request from the script on the manager to inspect a host's disk. */
interface DiskRequest {
  readonly inspect?: { readonly hostname: string; readonly names: string[]; readonly measure: boolean };
}

/** The message that the script on the manager sends once it has begun to stop the services that use the data. */
export interface Hold {
  readonly stopped: readonly string[];
  /** How long the services may take to stop. */
  readonly seconds: number;
  /** The one-off (run-once) services that had already completed. They were scaled to 0, so that they do not run again. */
  readonly completed: readonly string[];
}

/** Tells the user which completed one-off services were scaled to 0. */
export function reportCompleted({ report }: Session, completed: Hold["completed"]): void {
  for (const name of completed)
    report(`${name} has completed, and is scaled to 0 so that it does not run again`);
}

/** Waits until the services in `Hold.stopped` have stopped, and no container writes to the data. */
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

/** A connection to the Python script that handles one `volumes` request on a manager. */
export class Manager {
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly exit: Promise<ExitStatus>;

  private constructor(
    private readonly session: Session,
    private readonly child: ChildProcessWithoutNullStreams,
  ) {
    this.exit = waitForExit(child);
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  /**
   * Starts the script and calls `talk`. When `talk` returns or throws, waits for the script to roll back unfinished work
   * and exit.
   */
  public static async with<T>(
    session: Session,
    request: Request,
    talk: (manager: Manager) => Promise<T>,
    host = CONTROL,
  ): Promise<T> {
    // How long the script waits for the managers to elect a leader.
    const seconds = request.action === "status" ? "15" : "60";
    const manager = new Manager(session, session.ssh.start(host, ["python3", "-BIS", "-c", LOADER, seconds]));
    manager.say(gzipSync(BYTES, { level: 1 }).toString("base64"));
    manager.say(JSON.stringify(request));
    const heartbeat = setInterval(() => manager.say(""), HEARTBEAT_MS);
    try {
      return await talk(manager);
    } finally {
      clearInterval(heartbeat);
      manager.child.stdin.end();
      await manager.bounded(manager.exit);
    }
  }

  /** Sends a request that has a single response. */
  public static request<Answer>(session: Session, request: Request, host = CONTROL): Promise<Answer> {
    return Manager.with(session, request, manager => manager.answer<Answer>(), host);
  }

  /**
   * Sends `word`, if given, and returns the script's next response.
   * @throws CommandFailed with the script's error, if the script exits without responding.
   */
  public async answer<Answer>(word?: "go" | "done"): Promise<Answer> {
    if (word) this.say(word);
    const { value } = await this.bounded(this.lines.next());
    if (value !== undefined) {
      if (!value.startsWith("{")) return this.answer();
      const answer = JSON.parse(value) as Answer & DiskRequest & { readonly progress?: string };
      if (answer.progress !== undefined) {
        this.session.report(answer.progress);
        return this.answer();
      }
      if (!answer.inspect) return answer;
      const { hostname, names, measure } = answer.inspect;
      this.say(JSON.stringify(await new Disk(this.session, hostname).inspect(names, measure)));
      return this.answer();
    }
    const { stderr } = await this.exit;
    throw new CommandFailed(
      stderr.replace(/^volumes: error: /m, "") || "the connection to the manager was lost",
    );
  }

  /** Tells the script that the command is done, and waits for it to exit. @throws CommandFailed if the script failed. */
  public async finish(): Promise<void> {
    this.say("done");
    const { code, stderr } = await this.bounded(this.exit);
    if (code !== 0) throw new CommandFailed(stderr.replace(/^volumes: error: /m, ""));
  }

  private say(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  private async bounded<T>(awaited: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.child.kill(), RESPONSE_SECONDS * 1000);
    return awaited.finally(() => clearTimeout(timer));
  }
}
