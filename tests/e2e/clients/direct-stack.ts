/** Deploys stacks with the script of a `SwarmStack`, but without starting Pulumi. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { eachOf } from "../../../commands/common/process";
import { PLACE } from "../../../components/swarm/commands/script-copy";
import { ssh, type SshResult } from "../../../lab/ssh";
import { stackInput } from "../../stack-input";
import { type Contents, save } from "../../unit/helpers/compose/folder";
import { must } from "../faults/fault";
import { containerOf, containersOf, inContainer } from "../fixtures/data";
import { SelectionPassed } from "../runner/case-selection";
import { say } from "../runner/make-world";
import type { Scenario } from "../runner/scenario";
import type { OutputNode, World } from "../runner/world";
import { managers, workers } from "../scenarios/cluster/configs";

/** Enough for a deployment and its rollback. */
const LONGEST_SECONDS = 900;
const AT_A_TIME = 4;

export const THREE_NODES = { managers: managers(1), workers: workers(2) };

/** The content of a compose file, or its path. */
type File = object | string;
type Cases = Readonly<Record<string, (stack: DirectStack) => Promise<void>>>;

/**
 * @param args - Replaces some values of the script's input.
 * @param scripts - The folder of the scripts on the manager.
 */
export function deployDirectly(
  world: World,
  name: string,
  file: File,
  args?: object,
  scripts = PLACE,
): Promise<SshResult> {
  const line = `mkdir -p swarm-stacks/${name} && cd swarm-stacks/${name} && python3 -ES ~/${scripts}/deploy-stack.py ${name}`;
  return ssh(world.target(), line, stackInput(name, file, args), LONGEST_SECONDS * world.patience);
}

/** A stack on the world's cluster. Its methods take the keys of services. */
export class DirectStack {
  public constructor(
    public readonly world: World,
    public readonly name: string,
    /** The node to which all its services are tied, if any. */
    public readonly tiedTo?: string,
  ) {}

  /** The node of its containers, if they are tied to one, or the cluster has no other. */
  public get node(): OutputNode {
    return this.world.node(this.tiedTo ?? "manager-0");
  }

  /** Runs a script as root on that node, and returns its output. */
  public onHost(script: string): Promise<string> {
    return must(this.world, this.node, script);
  }

  /** Returns a compose file with the constraint for `tiedTo`. */
  public placed(file: object): object {
    if (!this.tiedTo) return file;
    const copy = structuredClone(file) as { services: Record<string, { deploy?: object }> };
    const placement = { constraints: [`node.labels.digitalocean-swarm.node == ${this.tiedTo}`] };
    for (const service of Object.values(copy.services)) service.deploy = { placement, ...service.deploy };
    return copy;
  }

  /** Saves a compose file beside other files in the stack's folder, and returns its path. */
  public save(file: object, beside: Contents = {}): string {
    const folder = path.join(this.world.dir, "stacks", this.name);
    return path.join(
      save(folder, { ...beside, "compose.yaml": JSON.stringify(this.placed(file)) }),
      "compose.yaml",
    );
  }

  /** Runs a deployment that may end either way. */
  public async attempt(file: File, args?: object): Promise<SshResult> {
    const placed = typeof file === "string" ? file : this.placed(file);
    const result = await deployDirectly(this.world, this.name, placed, args);
    this.world.report(result.stderr);
    return result;
  }

  /**
   * Returns the notes, warnings and refusals that the manager adds to a preview. Asks again while a busy node
   * misses the preview's time limit.
   */
  public async preview(file: object): Promise<string> {
    const line = `python3 -ES ~/${PLACE}/preview-stack.py ${this.name}`;
    let text = "";
    await this.world.eventually(180, "a complete preview", async () => {
      const input = stackInput(this.name, this.placed(file));
      const { code, stdout, stderr } = await ssh(this.world.target(), line, input, LONGEST_SECONDS);
      assert.equal(code, 0, stderr);
      text = Object.values(JSON.parse(stdout) as Record<string, string[]>)
        .flat()
        .join("\n");
      this.world.report(`${text}\n`);
      assert.doesNotMatch(text, /not all files outside volumes were checked|the requests to \S+[.,] /);
    });
    return text;
  }

  /** Runs a deployment that must succeed, and returns its log. */
  public deploy(file: File, args?: object): Promise<string> {
    return this.run(0, file, args);
  }

  /** Runs a deployment that must begin and then fail, and returns its log. */
  public async fails(file: File, args?: object): Promise<string> {
    const log = await this.run(1, file, args);
    assert.match(log, /the deployment failed/);
    return log;
  }

  /** Asserts that a deployment is refused for a reason and changes nothing. Returns its log. */
  public async refuses(file: File, reason: RegExp, args?: object): Promise<string> {
    const before = await this.state();
    const log = await this.run(1, file, args);
    assert.match(log, /nothing was changed/);
    assert.match(log, reason);
    assert.equal(await this.state(), before);
    return log;
  }

  /** Runs a script in the only container of a service, and returns its output. */
  public exec(service: string, script: string): Promise<string> {
    return inContainer(this.world, this.patternOf(service), script);
  }

  /** Runs a script in each container of a service, and returns their outputs. */
  public async execInAll(service: string, script: string): Promise<string[]> {
    const outputs = (await this.containers(service)).map(async ({ hostname, id }) => {
      const { stdout, stderr } = await this.world.lab.exec(hostname, [
        "docker",
        "exec",
        id,
        "sh",
        "-c",
        script,
      ]);
      return (stdout + stderr).trim();
    });
    return Promise.all(outputs);
  }

  /** Waits for the only container of a service. */
  public container(service: string): ReturnType<typeof containerOf> {
    return containerOf(this.world, this.patternOf(service));
  }

  public containers(service: string): ReturnType<typeof containersOf> {
    return containersOf(this.world, this.patternOf(service));
  }

  /** Returns an anchored pattern for a service's containers, because a name such as `api-on-sqlite` ends with `sqlite`. */
  private patternOf(service: string): string {
    return `^${this.name}_${service}`;
  }

  /** Returns the names of the stack's services or secrets, without the stack's name. */
  public async names(kind: "service" | "secret"): Promise<string[]> {
    const filter = `--filter label=com.docker.stack.namespace=${this.name}`;
    const names = await this.world.onControl(`docker ${kind} ls ${filter} --format '{{.Name}}'`);
    return (names.match(/.+/g) ?? []).map(name => name.slice(this.name.length + 1)).sort();
  }

  /** Returns the stack's tasks, specs, networks, configs and secrets, and the nodes' records of its volumes. */
  public state(): Promise<string> {
    const own = `--quiet --filter label=com.docker.stack.namespace=${this.name}`;
    return this.world.onControl(
      [
        `docker service ls ${own} | sort | xargs -r docker service inspect --format '{{json .Spec}}'`,
        `docker service ls ${own} | xargs -r docker service ps --quiet | sort`,
        ...["network", "config", "secret"].map(kind => `docker ${kind} ls ${own} | sort`),
        `docker node ls --quiet | xargs docker node inspect | sed -n '/volume\\.${this.name}[_-]/{s/,$//;p}'`,
      ].join(" && "),
    );
  }

  private async run(status: number, file: File, args?: object): Promise<string> {
    const { code, stderr } = await this.attempt(file, args);
    assert.equal(code, status, `${this.name} exited with ${code}:\n${stderr}`);
    return stderr;
  }
}

/** Returns a scenario on a cluster of three nodes, which the next such scenario uses as it is. */
export function onThreeNodes(name: string, run: Scenario["run"]): Scenario {
  return {
    name,
    async run(world) {
      await world.ensure(THREE_NODES);
      await run(world);
      await world.onControl("docker service ls --quiet | xargs -r docker service rm");
    },
  };
}

/**
 * Runs independent cases, each on a stack that is named by its key, and reports all that fail.
 * @param continues - Whether a later call has the second halves of these cases.
 */
export async function sideBySide(world: World, cases: Cases, { continues = false } = {}): Promise<void> {
  const { selection } = world;
  const selected = selection.cases(cases);
  const failures = await eachOf(selected, AT_A_TIME, async ([name, run]) => {
    try {
      await run(new DirectStack(world, name));
      say(`     ${name}: ok`);
      return [];
    } catch (error) {
      say(`     ${name}: FAILS\n${error instanceof Error ? error.stack : String(error)}`);
      selection.failed.push(`--case ${name}`);
      return [name];
    }
  });
  assert.deepEqual(failures.flat(), [], `these cases fail: ${failures.flat().join(", ")}`);
  if (selection.options.case && selected.length > 0 && !continues) throw new SelectionPassed();
}

/** Returns cases of one droplet with their services on the first worker. Their names begin with `worker-`. */
export const onWorker = (cases: Cases): Cases => onFirstNodeOf("worker", cases);

/** Returns cases of one droplet with their services on the first manager. Their names begin with `manager-`. */
export const onManager = (cases: Cases): Cases => onFirstNodeOf("manager", cases);

function onFirstNodeOf(pool: string, cases: Cases): Cases {
  return Object.fromEntries(
    Object.entries(cases).map(([key, run]) => [
      `${pool}-${key}`,
      ({ world, name }: DirectStack) => run(new DirectStack(world, name, `${pool}-0`)),
    ]),
  );
}

/** Returns the first group of a pattern in a log: the part of some advice that a user copies. */
export function advised(log: string, pattern: RegExp): string {
  return pattern.exec(log)?.[1] ?? assert.fail(`nothing matches ${String(pattern)}:\n${log}`);
}
