import { randomBytes } from "node:crypto";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import type { Client } from "ssh2";

import { messageOf } from "../engine/errors";
import { execute, login, NO_STATUS, type SshTarget } from "../ssh";
import { type Handler, type Props, text } from "./entry";
import { Unsupported } from "./unsupported";

/** Receives the output of a Command, line by line. */
export type Tell = (resource: string, line: string) => void;

interface Connection extends Omit<SshTarget, "user"> {
  readonly user?: string;
  readonly dialErrorLimit?: number;
  readonly perDialTimeout?: number;
}

/** Handles `command:remote:Command`. */
export function command(tell: Tell): Handler {
  const perform = async (line: string | undefined, inputs: Props, name: string): Promise<Props> => {
    if ("environment" in inputs) throw new Unsupported("cannot pass an environment to a Command");
    if (line === undefined) return { stdout: "", stderr: "" };
    return loggedIn(inputs, client => run(client, line, inputs, name, tell));
  };
  return {
    replaceOn: ["triggers"],
    volatile: true,
    create: async (inputs, name) => ({
      id: newId(name),
      outputs: await perform(text(inputs.create), inputs, name),
    }),
    update: ({ name }, inputs) => perform(text(inputs.update) ?? text(inputs.create), inputs, name),
    delete: ({ inputs, name }) => perform(text(inputs.delete), inputs, name),
  };
}

/** Handles `command:remote:CopyToRemote` for a file. */
export const copyToRemote: Handler = {
  replaceOn: ["triggers"],
  create: async (inputs, name) => {
    const [source, target] = [text(inputs.source) ?? "", text(inputs.remotePath) ?? ""];
    await loggedIn(inputs, client => copyFile(client, source, target));
    return { id: newId(name), outputs: {} };
  },
};

async function copyFile(client: Client, source: string, target: string): Promise<void> {
  const sftp = await promisify(client.sftp.bind(client))();
  const make = async (folder: string): Promise<void> => {
    if (folder === ".") return;
    await make(path.posix.dirname(folder));
    // The folder may exist already, so an error is ignored.
    await new Promise(resolve => sftp.mkdir(folder, resolve));
  };
  await make(path.posix.dirname(target));
  await promisify((done: (error?: Error | null) => void) => sftp.fastPut(source, target, done))();
}

async function loggedIn<T>(inputs: Props, work: (client: Client) => Promise<T>): Promise<T> {
  const client = await dial(inputs.connection as Connection);
  try {
    return await work(client);
  } finally {
    client.end();
  }
}

/** Handles `command:local:Command`. The program uses only Commands that run nothing. */
export const localCommand: Handler = {
  replaceOn: ["triggers"],
  create: (inputs, name) => {
    if (Object.keys(inputs).some(key => key !== "triggers"))
      throw new Unsupported("knows only local Commands that have nothing but triggers");
    return Promise.resolve({ id: newId(name), outputs: {} });
  },
};

/** Returns a new id each time, as the provider does. */
const newId = (name: string) => `${name}${randomBytes(4).toString("hex")}`;

/**
 * Connects, and retries until it succeeds or reaches the limit. As in the provider, the first wait is 100 ms, and each further
 * one is 1.5 times as long, up to 5 s.
 */
async function dial(connection: Connection): Promise<Client> {
  const { dialErrorLimit: limit = 10, perDialTimeout = 15, user = "root" } = connection;
  if (connection.proxy) throw new Unsupported("cannot connect through a bastion");
  const target = { ...connection, user };
  for (let tries = 1, wait = 100; ; tries++, wait = Math.min(wait * 1.5, 5000)) {
    try {
      return await login(target, perDialTimeout * 1000);
    } catch (error) {
      if (limit > 0 && tries >= limit)
        throw new Error(`after ${tries} failed attempts: ${messageOf(error)}`, {
          cause: error,
        });
      await sleep(wait);
    }
  }
}

/** Runs one command line. @throws Error With the line and its output, in the provider's words. */
async function run(client: Client, line: string, inputs: Props, name: string, tell: Tell): Promise<Props> {
  const logging = text(inputs.logging) ?? "stdoutAndStderr";
  const lines = (told: boolean) => new Lines(said => told && tell(name, said));
  const shown = { stdout: lines(logging.startsWith("stdout")), stderr: lines(/stderr/i.test(logging)) };
  const output: Buffer[] = [];
  const { code, signal, stdout, stderr } = await execute(
    client,
    line,
    text(inputs.stdin) ?? "",
    (of, chunk) => {
      output.push(chunk);
      shown[of].add(chunk);
    },
  );
  if (code === 0) return { stdout: stdout.replace(/\n$/, ""), stderr: stderr.replace(/\n$/, "") };
  const end =
    code !== null
      ? `Process exited with status ${code}`
      : signal
        ? `Process exited from signal ${signal}`
        : NO_STATUS;
  const said = Buffer.concat(output).toString();
  throw new Error(`${end}: running ${JSON.stringify(line)}:\n${said}`);
}

/** Splits the output into lines as it arrives. */
class Lines {
  private rest = "";
  public constructor(private readonly tell: (line: string) => void) {}

  public add(chunk: Buffer): void {
    const lines = (this.rest + chunk.toString()).split("\n");
    this.rest = lines.pop() ?? "";
    lines.forEach(this.tell);
  }
}
