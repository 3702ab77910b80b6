import { randomBytes } from "node:crypto";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import type { Client } from "ssh2";

import { messageOf } from "../engine/errors";
import { execute, login, NO_STATUS, type SshTarget } from "../ssh";
import { asString, type Handler, type Props } from "./entry";
import { Unsupported } from "./unsupported";

/** Receives the output of a Command, line by line. */
export type OutputListener = (resource: string, line: string) => void;

interface Connection extends Omit<SshTarget, "user"> {
  readonly user?: string;
  readonly dialErrorLimit?: number;
  readonly perDialTimeout?: number;
}

/** Handles `command:remote:Command`. */
export function command(onLine: OutputListener): Handler {
  const perform = async (line: string | undefined, inputs: Props, name: string): Promise<Props> => {
    if ("environment" in inputs)
      throw new Unsupported("cannot pass environment variables to a remote Command");
    if (line === undefined) return { stdout: "", stderr: "" };
    return withConnection(inputs, client => run(client, line, inputs, name, onLine));
  };
  return {
    replaceOn: ["triggers"],
    volatile: true,
    create: async (inputs, name) => ({
      id: newId(name),
      outputs: await perform(asString(inputs.create), inputs, name),
    }),
    update: ({ name }, inputs) => perform(asString(inputs.update) ?? asString(inputs.create), inputs, name),
    delete: ({ inputs, name }) => perform(asString(inputs.delete), inputs, name),
  };
}

/** Handles `command:remote:CopyToRemote` for a file. */
export const copyToRemote: Handler = {
  replaceOn: ["triggers"],
  create: async (inputs, name) => {
    const [source, target] = [asString(inputs.source) ?? "", asString(inputs.remotePath) ?? ""];
    await withConnection(inputs, client => copyFile(client, source, target));
    return { id: newId(name), outputs: { stdout: "", stderr: "" } };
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

async function withConnection<T>(inputs: Props, work: (client: Client) => Promise<T>): Promise<T> {
  const client = await dial(inputs.connection as Connection);
  try {
    return await work(client);
  } finally {
    client.end();
  }
}

/** Handles `command:local:Command`. This project's local Commands have only triggers, so nothing is executed. */
export const localCommand: Handler = {
  replaceOn: ["triggers"],
  create: (inputs, name) => {
    if (Object.keys(inputs).some(key => key !== "triggers" && key !== "stdin"))
      throw new Unsupported("supports a local Command only if `triggers` and `stdin` are its only inputs");
    return Promise.resolve({ id: newId(name), outputs: {} });
  },
  update: () => Promise.resolve({ stdout: "", stderr: "" }),
};

/** Returns a resource ID with a random suffix, as Pulumi's command provider does. */
const newId = (name: string) => `${name}${randomBytes(4).toString("hex")}`;

/**
 * Opens an SSH connection, and retries up to `dialErrorLimit` attempts. As in Pulumi's command provider, the delay between
 * attempts starts at 100 ms and grows by a factor of 1.5, up to 5 s.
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

/** Runs one command over SSH. @throws Error If the command fails. The message has the format of Pulumi's command provider. */
async function run(
  client: Client,
  line: string,
  inputs: Props,
  name: string,
  onLine: OutputListener,
): Promise<Props> {
  const logging = asString(inputs.logging) ?? "stdoutAndStderr";
  const lines = (isLogged: boolean) => new Lines(outputLine => isLogged && onLine(name, outputLine));
  const shown = { stdout: lines(logging.startsWith("stdout")), stderr: lines(/stderr/i.test(logging)) };
  const output: Buffer[] = [];
  const { code, signal, stdout, stderr } = await execute(
    client,
    line,
    asString(inputs.stdin) ?? "",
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
  const printed = Buffer.concat(output).toString();
  throw new Error(`${end}: running ${JSON.stringify(line)}:\n${printed}`);
}

/** Splits the output into lines as it arrives. */
class Lines {
  private rest = "";
  public constructor(private readonly onLine: (line: string) => void) {}

  public add(chunk: Buffer): void {
    const lines = (this.rest + chunk.toString()).split("\n");
    this.rest = lines.pop() ?? "";
    lines.forEach(this.onLine);
  }
}
