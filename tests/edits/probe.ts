/** Runs node/probe.py on a node. One SSH session carries all requests, as a login for each would cost more than the request. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";

import type { Client, ClientChannel } from "ssh2";

import { login, type SshResult, type SshTarget } from "../../lab/ssh";
import { unlessOvertaken } from "../e2e/clients/refused";
import { NODE_FOLDER } from "./compose";

const DEFAULT_SECONDS = 120;
/** How much longer than a command's own time limit its answer may take. */
const ANSWER_SECONDS = 30;

interface Answer {
  readonly id: number;
  readonly result?: unknown;
  readonly error?: string;
}

const source = (file: string) => readFileSync(path.join(__dirname, "node", file), "utf8");

export class Probe {
  private readonly waiting = new Map<number, (answer: Omit<Answer, "id">) => void>();
  private requests = 0;
  private stderr = "";

  private constructor(
    private readonly node: string,
    private readonly client: Client,
    private readonly channel: ClientChannel,
  ) {
    channel.stderr.on("data", (chunk: Buffer) => (this.stderr += chunk.toString()));
    createInterface({ input: channel }).on("line", line => {
      const answer = JSON.parse(line) as Answer;
      this.waiting.get(answer.id)?.(answer);
    });
    channel.on("close", () => {
      for (const settle of this.waiting.values()) settle({ error: "the probe has exited" });
    });
  }

  /** Starts the probe on a node, and puts the workload's script there. */
  public static async start(node: string, target: SshTarget): Promise<Probe> {
    const client = await login(target);
    const program = Buffer.from(source("probe.py")).toString("base64");
    const command = `exec python3 -c "$(echo ${program} | base64 -d)" ${NODE_FOLDER}`;
    const exec = promisify<string, ClientChannel>(client.exec.bind(client));
    const probe = new Probe(node, client, await exec(command));
    await probe.must(`cat >${NODE_FOLDER}/workload.sh`, source("workload.sh"));
    return probe;
  }

  public stop(): void {
    this.client.end();
  }

  /** Calls an action of the probe. */
  public request<Result>(
    action: "node" | "swarm" | "run",
    args: readonly unknown[],
    seconds = DEFAULT_SECONDS,
  ): Promise<Result> {
    const id = this.requests++;
    const limit = seconds + ANSWER_SECONDS;
    return new Promise((resolve, reject) => {
      const settle = ({ result, error }: Omit<Answer, "id">) => {
        clearTimeout(timer);
        this.waiting.delete(id);
        if (error === undefined) resolve(result as Result);
        else reject(new Error(`${this.node}, request "${action}": ${error}\n${this.stderr}`));
      };
      const timer = setTimeout(() => settle({ error: `waited ${limit} s for the answer` }), limit * 1000);
      this.waiting.set(id, settle);
      this.channel.write(`${JSON.stringify({ id, action, args })}\n`);
    });
  }

  /** Runs a bash command, which may fail. Its exit status is 124 if it takes longer than `seconds`. */
  public run(command: string, stdin = "", seconds = DEFAULT_SECONDS): Promise<SshResult> {
    return this.request("run", [command, stdin, seconds], seconds);
  }

  /** Runs a bash command that must succeed, and returns its output. */
  public async must(command: string, stdin = ""): Promise<string> {
    const { code, stdout, stderr } = await unlessOvertaken(() => this.run(command, stdin));
    assert.equal(code, 0, `"${command}" on ${this.node} exited with ${code}: ${stderr}`);
    return stdout.trim();
  }
}
