/** One sequence of steps in a namespace of its own: deploys each edit, follows the advice of refusals, and asks the oracle. */
import { setTimeout as sleep } from "node:timers/promises";

import { poll } from "../e2e/clients/poller";
import { remedyFor } from "./advice";
import { composeFile } from "./compose";
import type { Edit, Situation } from "./edits";
import { type Files, SERVICES, type StackFile, type StackKey, STACKS, START } from "./model";
import type { Namespace } from "./namespace";
import type { Observation, Report } from "./observation";
import { Oracle } from "./oracle/oracle";
import { checkRecord } from "./oracle/record";
import { Violation } from "./oracle/violation";
import { type Outcome, readOutcome, type Reason } from "./outcome";
import { HAND_MARKER, type Swarm, TIMEOUT_SECONDS } from "./swarm";

const VISIT_MS = 1500;
const POLL_MS = 1000;
/** How often one edit may be refused. Each remedy can bring another conflict to light. */
const MOST_REFUSALS = 8;

export class Sequence {
  /** The output of the scripts and commands in the current step. */
  public transcript = "";
  private readonly oracle: Oracle;
  /** The reports that the oracle has not checked yet. */
  private readonly unchecked: Report[] = [];
  private readonly reported = new Set<string>();
  private readonly lastNodes = new Map<string, string>();

  private constructor(
    private readonly swarm: Swarm,
    private readonly namespace: Namespace,
  ) {
    this.oracle = new Oracle(namespace, swarm.nodes);
  }

  public static async create(swarm: Swarm): Promise<Sequence> {
    const sequence = new Sequence(swarm, await swarm.newNamespace());
    await sequence.createVolume(swarm.manager, sequence.namespace.data("a", "db", "archive"));
    return sequence;
  }

  public get situation(): Situation {
    return { files: this.oracle.deployed, nodes: this.swarm.nodes, nodeOf: id => this.lastNodes.get(id) };
  }

  /** Returns the services whose last task has started on a node. */
  public servicesOn(node: string): string[] {
    const ids = STACKS.flatMap(stack => SERVICES.map(key => `${stack}.${key}`));
    return ids.filter(id => this.lastNodes.get(id) === node);
  }

  /** Deploys the first file. */
  public async start(): Promise<void> {
    await this.apply({ text: "start", stack: "a", file: START });
  }

  /** Returns what happened, such as `refused, mark uploads external, green`. */
  public async apply(edit: Edit): Promise<string> {
    this.transcript = "";
    const { stack, file, incident } = edit;
    if (!incident) return this.deployEdit(edit);

    const name = this.namespace.stack(stack);
    const service = `${name}_${incident.key}`;
    const before = this.oracle.deployed;
    if (this.oracle.mayBePending(service, await this.observe())) return "left out during the drain";
    if (incident.kind === "restart") {
      await this.command("restart", service);
      await this.checkCommand(stack, before);
      return "restarted";
    }
    if (incident.kind === "takeover") return this.deployEdit(edit);

    const events = await this.deployEdit(edit);
    if (events !== "green") return events;
    const after = this.oracle.deployed;
    const rejected = await this.swarm.liveRecord(name);
    await this.command(
      "rollback",
      name,
      "--yes",
      "--include",
      service,
      "--to",
      String(Number(rejected?.number) - 1),
    );
    await this.checkCommand(stack, before);

    const { code, stderr } = await this.swarm.deploy(name, composeFile(this.namespace, stack, file));
    if (code !== 0 || !stderr.includes("keeps the rollback"))
      throw new Violation("rollback does not hold", stderr);
    await this.checkCommand(stack, before);

    await this.command("rollback", name, "--yes", "--to", String(rejected?.number));
    await this.checkCommand(stack, after);
    return "green, rolled back, held, undone";
  }

  private async command(...args: string[]): Promise<void> {
    const { failed, all } = await this.swarm.command(...args);
    this.transcript += `$ digitalocean-swarm ${args.join(" ")}\n${all}\n`;
    if (failed) throw new Violation("command fails", args.join(" "));
  }

  private async checkCommand(stack: StackKey, files: Files): Promise<void> {
    const observation = await this.observeReported();
    this.oracle.checkCommand(files, observation, this.unchecked.splice(0));
    await this.checkRecord(stack, observation);
  }

  private async checkRecord(stack: StackKey, observation: Observation): Promise<void> {
    const record = await this.swarm.liveRecord(this.namespace.stack(stack));
    if (record) checkRecord(stack, record, observation);
  }

  /** Deploys an edit until it is green or taken back. */
  private async deployEdit({ stack, file: edited, afterFailure }: Edit): Promise<string> {
    const events: string[] = [];
    const followed = new Set<string>();
    let file: StackFile | undefined = edited;
    for (let refusals = 0; file; refusals++) {
      const { status, reasons } = await this.deploy(stack, file);
      events.push(status);
      if (status === "green") return events.join(", ");
      if (status === "failed") break;
      const repeated = reasons.find(reason => followed.has(subjectOf(reason)));
      if (repeated ?? refusals === MOST_REFUSALS)
        throw new Violation(
          "advice does not work",
          `${events.join(", ")}: ${(repeated ?? reasons[0])?.line}`,
        );
      file = await this.follow(reasons, stack, file, (reason, text) => {
        followed.add(subjectOf(reason));
        events.push(text);
      });
    }
    await this.takeBack(stack, events.join() === "failed" ? afterFailure : undefined);
    return [...events, "taken back"].join(", ");
  }

  public async checkNodeStep(): Promise<void> {
    this.transcript = "";
    const observation = await this.settle();
    this.oracle.checkNodeStep(observation, this.unchecked.splice(0));
  }

  /** Removes the stacks. Their volumes stay until the end of the run. */
  public remove(): Promise<void> {
    return this.swarm.removeStacks(this.namespace.name);
  }

  /** Follows the advice of a refusal. Returns the file to deploy next; nothing if a reason has no remedy. */
  private async follow(
    reasons: readonly Reason[],
    stack: StackKey,
    refused: StackFile,
    onFollowed: (reason: Reason, text: string) => void,
  ): Promise<StackFile | undefined> {
    const context = { namespace: this.namespace, stack, deployed: this.oracle.deployed[stack] };
    if (!reasons.every(reason => remedyFor(reason, { ...context, file: refused }))) return undefined;
    let file = refused;
    const done = new Set<string>();
    for (const reason of reasons) {
      const remedy = remedyFor(reason, { ...context, file });
      // Several reasons may have the same advice.
      if (!remedy || done.has(remedy.text)) continue;
      done.add(remedy.text);
      onFollowed(reason, remedy.text);
      if ("file" in remedy) file = remedy.file;
      else if ("create" in remedy) await this.createVolume(this.swarm.manager, remedy.create);
      else {
        await this.move(remedy.move, remedy.hostname);
        // A move takes other volumes along, so the remaining advice may be out of date.
        break;
      }
    }
    return file;
  }

  private async takeBack(stack: StackKey, file = this.oracle.deployed[stack]): Promise<void> {
    if (!file) return;
    const { status } = await this.deploy(stack, file);
    if (status !== "green")
      throw new Violation("taking back does not work", `the previous file is ${status}`);
  }

  private async deploy(stack: StackKey, file: StackFile): Promise<Outcome> {
    const before = await this.observe();
    const visits: Observation[] = [];
    const hanging = SERVICES.find(key => file.services[key].fault === "hang");
    let takeover: Promise<unknown> | undefined;
    const visitor = poll(VISIT_MS, async () => {
      visits.push(await this.observe());
      if (
        hanging &&
        this.unchecked.some(({ service, role }) => service === `${stack}.${hanging}` && role === "server")
      )
        takeover ??= this.command("rollback", this.namespace.stack(stack), "--yes").catch(
          (error: unknown) => error,
        );
    });
    const result = await this.swarm
      .deploy(this.namespace.stack(stack), composeFile(this.namespace, stack, file))
      .finally(() => visitor.stop());
    this.transcript += `$ deploy-stack.py ${this.namespace.stack(stack)}\n${result.stderr}exit status ${result.code}\n`;
    const error = await takeover;
    if (error instanceof Error) throw error;
    const outcome = readOutcome(result);
    // A green deployment has promised that its servers run already.
    const after = outcome.status === "failed" ? await this.settle() : await this.observeReported();
    const files = { ...this.oracle.deployed, [stack]: file };
    this.oracle.checkDeployment({
      stack,
      files,
      outcome,
      before,
      visits,
      after,
      reports: this.unchecked.splice(0),
    });
    await this.checkRecord(stack, after);
    return outcome;
  }

  private async createVolume(node: string, name: string): Promise<void> {
    await this.swarm.createVolume(node, name);
    this.oracle.markers.addByHand(name, node, HAND_MARKER);
  }

  private async move(name: string, hostname: string): Promise<void> {
    const { failed, output } = await this.swarm.move(name, hostname);
    this.transcript += `$ digitalocean-swarm volumes move ${name} ${hostname}\n${output}\n`;
    if (failed) throw new Violation("advice does not work", `volumes move ${name} ${hostname} has failed`);
    const observation = await this.settle(true);
    this.oracle.checkMove(name, this.swarm.nodeNamed(hostname), observation, this.unchecked.splice(0));
  }

  private async observe(): Promise<Observation> {
    const { observation, reports } = await this.swarm.observe(this.namespace);
    this.unchecked.push(...reports);
    for (const { service, task, node } of reports.sort((x, y) => x.began - y.began)) {
      this.reported.add(task);
      this.lastNodes.set(service, node);
    }
    return observation;
  }

  private observeReported(): Promise<Observation> {
    return this.waitFor("running tasks to report", ({ running }) =>
      running.filter(({ task }) => !this.reported.has(task)).map(({ service }) => service),
    );
  }

  /** Waits until each task that the swarm wants runs, or waits for a node that it may lack. */
  private settle(mayAllBePending = false): Promise<Observation> {
    return this.waitFor("tasks to run", observation =>
      observation.desired
        .filter(({ swarmName, task, state }) =>
          state === "pending"
            ? !mayAllBePending && !this.oracle.mayBePending(swarmName, observation)
            : state !== "running" ||
              !this.reported.has(task) ||
              !observation.running.some(view => view.task === task),
        )
        .map(({ swarmName, state, error }) => `${swarmName} is ${state}${error && ` (${error})`}`),
    );
  }

  private async waitFor(what: string, lacking: (observation: Observation) => string[]): Promise<Observation> {
    const deadline = Date.now() + TIMEOUT_SECONDS * 1000;
    for (;;) {
      const observation = await this.observe();
      const missing = lacking(observation);
      if (missing.length === 0) return observation;
      if (Date.now() > deadline)
        throw new Violation(
          "server does not run",
          `waited ${TIMEOUT_SECONDS} s for ${what}: ${missing.join(", ")}`,
        );
      await sleep(POLL_MS);
    }
  }
}

/** Returns what a reason is about, without its wording. */
function subjectOf(reason: Reason): string {
  return JSON.stringify({ ...reason, line: undefined });
}
