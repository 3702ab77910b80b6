/** Runs nodes-program/src/cli on a manager, and exchanges JSON lines with it over SSH. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { createInterface } from "node:readline";

import { IMPORTER, packModules } from "../../components/ssh/python-modules";
import { CommandFailed, type ExitStatus, waitForExit } from "../common/process";
import { Disk } from "./disk";
import { type Request, toPythonCall } from "./requests";
import type { Session } from "./session";
import { CONTROL } from "./ssh-files";

const LOADER = `${IMPORTER}
import os
os.environ.update(LOCK_SECONDS="120", WAIT_SECONDS=sys.argv[1])
from cli.main import main
main()`;
const ERROR_PREFIX = /^manager: error: /m;
/** The heartbeat interval. If the heartbeats stop, the script on the manager restarts the services that it stopped. */
const HEARTBEAT_MS = 5000;
/** The timeout for a response of the script, which may have to wait for the deployment lock or for services to start. */
const RESPONSE_SECONDS = 1800;

/** A request from the script on the manager to inspect a host's disk. */
interface DiskRequest {
  readonly inspect?: { readonly hostname: string; readonly names: string[]; readonly measure: boolean };
}

/** A connection to the Python script that handles one request on a manager. */
export class Manager {
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly exit: Promise<ExitStatus>;

  private constructor(
    private readonly session: Session,
    private readonly child: ChildProcessWithoutNullStreams,
  ) {
    this.exit = waitForExit(child);
    const reader = createInterface({ input: child.stdout });
    this.lines = reader[Symbol.asyncIterator]();
    // A shared SSH connection keeps the output of an aborted command open.
    child.on("error", () => {
      reader.close();
      child.stdout.destroy();
      child.stderr.destroy();
    });
  }

  /**
   * Starts the Python script for a request on a host, and calls `talk` to exchange messages with the script.
   * Sends heartbeats meanwhile. When `talk` returns or throws, waits for the script to undo unfinished work
   * and exit.
   */
  public static async with<T>(
    session: Session,
    request: Request,
    talk: (manager: Manager) => Promise<T>,
    host = CONTROL,
  ): Promise<T> {
    // How long the script waits for the managers to elect a leader.
    const seconds = ["status", "services", "releases"].includes(request.action) ? "15" : "60";
    const manager = new Manager(session, session.ssh.start(host, ["python3", "-BIS", "-c", LOADER, seconds]));
    const call = toPythonCall(request);
    manager.sendLine(packModules("cli.main", call.module));
    if (session.ready) await Promise.race([session.ready, manager.exit]);
    manager.sendLine(JSON.stringify(call));
    const heartbeat = setInterval(() => manager.sendLine(""), HEARTBEAT_MS);

    try {
      return await talk(manager);
    } finally {
      clearInterval(heartbeat);
      manager.child.stdin.end();
      // ssh cannot exit before its output is read.
      await manager.lines.return?.();
      manager.child.stdout.resume();
      await manager.withTimeout(manager.exit);
    }
  }

  /** Sends a request that has a single response. */
  public static request<Result>(session: Session, request: Request, host = CONTROL): Promise<Result> {
    return Manager.with(session, request, manager => manager.response<Result>(), host);
  }

  /**
   * Sends `word`, if given, to the script on the manager, and returns the script's next JSON response. Until
   * then, prints the script's progress messages, answers its requests to inspect a disk, and skips lines that
   * are not JSON.
   * @throws CommandFailed with the script's error, if the script exits without responding.
   */
  public async response<Result>(word?: "go" | "done" | "yes" | "no"): Promise<Result> {
    if (word) this.sendLine(word);
    const { value } = await this.withTimeout(this.lines.next());
    if (value !== undefined) {
      if (!value.startsWith("{")) return this.response();
      const message = JSON.parse(value) as Result & DiskRequest & { readonly progress?: string };
      if (message.progress !== undefined) {
        this.session.report(message.progress);
        return this.response();
      }
      if (!message.inspect) return message;
      const { hostname, names, measure } = message.inspect;
      this.sendLine(JSON.stringify(await new Disk(this.session, hostname).inspect(names, measure)));
      return this.response();
    }

    const { stderr } = await this.exit;
    throw new CommandFailed(stderr.replace(ERROR_PREFIX, "") || "the connection to the manager was lost");
  }

  /** Tells the script that the command is done, and waits for it to exit. @throws CommandFailed if the script failed. */
  public async finish(): Promise<void> {
    this.sendLine("done");
    const { code, stderr } = await this.withTimeout(this.exit);
    if (code !== 0) throw new CommandFailed(stderr.replace(ERROR_PREFIX, ""));
  }

  private sendLine(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  /** Waits for a promise, and closes the SSH connection if that takes longer than `RESPONSE_SECONDS`. */
  private async withTimeout<T>(awaited: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.child.kill(), RESPONSE_SECONDS * 1000);
    return awaited.finally(() => clearTimeout(timer));
  }
}
