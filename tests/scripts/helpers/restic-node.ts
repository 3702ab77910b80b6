/**
 * Runs `volumes restore` against the node of nodes-program/tests/helpers/backup_node.py, which has the real restic. The command line,
 * the choice of backups and the node's code are real. The manager's part, which labels nodes and starts services, is not.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";

import { Command } from "@commander-js/extra-typings";

import { CommandFailed } from "../../../commands/common/process";
import { Manager } from "../../../commands/remote/manager";
import { type Request, toPythonCall } from "../../../commands/remote/requests";
import type { Session } from "../../../commands/remote/session";
import { addVolumes } from "../../../commands/usage/volumes";
import type { Backup } from "../../../commands/verbs/volumes/backups";
import type { RestoreOptions } from "../../../commands/verbs/volumes/choose-backup";
import { restore, restoreMissing } from "../../../commands/verbs/volumes/restore";

const ROOT = path.join(__dirname, "../../..");
export const PREFIX = "shop/prod/swarm";
export const DAY = 86_400;

export interface Outcome {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}
export interface StoredObject {
  readonly key: string;
  readonly size: number;
}
/** The SHA-256 of each file, by its path. */
export type Files = Record<string, string>;

/** The objects of an empty repository, which all nodes of a test file copy. */
let probe: Promise<object> | undefined;

export class ResticNode {
  /** The volumes that a restore has put on the node since its droplet was lost. */
  private readonly restored = new Set<string>();
  private readonly child;
  private readonly lines;
  private readonly errors;

  private constructor(scripts: string) {
    const PYTHONPATH = [path.join(ROOT, "nodes-program/tests"), scripts].join(":");
    this.child = spawn("python3", ["-B", "-m", "helpers.remote_node"], {
      env: { ...process.env, PYTHONPATH },
    });
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
    this.errors = text(this.child.stderr);
  }

  /** Calls `act` with a node that is set up. @param scripts - The folder of the node's code. */
  public static async with<T>(
    act: (node: ResticNode) => Promise<T>,
    scripts = path.join(ROOT, "nodes-program/src"),
  ): Promise<T> {
    const node = new ResticNode(scripts);
    const closed = once(node.child, "close");
    try {
      await node.call("add_probe", await (probe ??= node.call("add_probe")));
      await node.succeed("set_up");
      return await act(node);
    } finally {
      node.child.stdin.end();
      await closed;
    }
  }

  /** Calls a method of `Remote` in remote_node.py. */
  public async call<T = void>(method: string, ...values: unknown[]): Promise<T> {
    this.child.stdin.write(`${JSON.stringify([method, ...values])}\n`);
    const line = await this.lines.next();
    if (line.done) throw new Error(await this.errors);
    return JSON.parse(line.value) as T;
  }

  public async succeed(method: string, ...values: unknown[]): Promise<void> {
    const { status, stderr } = await this.call<Outcome>(method, ...values);
    if (status !== 0) throw new Error(`${method} has failed: ${stderr}`);
  }

  public readonly files = (name: string): Promise<Files> => this.call("hashes", name);
  public readonly backups = (name: string): Promise<Backup[]> => this.call("backups", name);
  public readonly objects = (): Promise<StoredObject[]> => this.call("objects");

  /** Replaces the droplet as docs/recovery.md says. Returns the outcome of the new droplet's set-up. */
  public async loseDroplet(): Promise<Outcome> {
    this.restored.clear();
    await this.call("lose_droplet");
    await this.call("configure", { generation: 1 }, {});
    return this.call("set_up");
  }

  /** Runs a command line that begins with `volumes restore`. `error` is empty after a success. */
  public async run(line: string): Promise<{ printed: string; error: string }> {
    const lines: string[] = [];
    const cluster = { nodes: [{ name: "n0", hostname: "n0" }] };
    const session = {
      cluster,
      report: (report: string) => lines.push(report),
      node: this,
    } as unknown as Session;

    const program = new Command().enablePositionalOptions().exitOverride();
    addVolumes(program);
    const command = program.commands[0]?.commands.find(verb => verb.name() === "restore") as Command<
      [string[] | undefined]
    >;
    command.action((words = [], options: RestoreOptions) =>
      words.length > 0 ? restore(session, words, options) : restoreMissing(session, options),
    );

    try {
      await program.parseAsync(line.trim().split(/ +/), { from: "user" });
      return { printed: lines.join("\n"), error: "" };
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
      return { printed: lines.join("\n"), error: error.message };
    }
  }

  public async respond(request: Request): Promise<object> {
    if (request.action === "check-restore")
      return { staying: [], databaseData: [], withoutWriters: [], oneOffs: [], withPreStart: [] };
    if (request.action === "await-users") return { failures: [] };
    if (request.action === "look")
      return {
        copies: [...this.restored].map(name => ({ name, hostname: "n0", state: "current" })),
        missed: [],
      };
    if (request.action === "record-origins") {
      for (const { name } of request.origins) this.restored.add(name);
      return {};
    }

    const { status, stdout, stderr } = await this.call<Outcome>("request", toPythonCall(request));
    if (status !== 0) throw new CommandFailed(stderr.trim());
    return JSON.parse(stdout.trim().split("\n").at(-1) ?? "") as object;
  }
}

/** Sends the requests of each session to its `ResticNode`. */
export function connectResticNodes(): void {
  jest
    .spyOn(Manager, "request")
    .mockImplementation((session, request) =>
      (session as Session & { node: ResticNode }).node.respond(request),
    );
  jest.spyOn(Manager, "with").mockImplementation((_session, _request, talk) => {
    const response = () => Promise.resolve({ to: "n0", completed: [] });
    return talk({ response } as unknown as Manager);
  });
}

/** Returns the `volumes restore` commands that a message advises, in their order. */
export const advisedRestores = (message: string): string[] =>
  [...message.matchAll(/`digitalocean-swarm (volumes restore [^`]*)`/g)].map(([, line = ""]) => line);
