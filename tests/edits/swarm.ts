/** The standing swarm: deploys stacks on it as a `SwarmStack` does, inspects it, and drains and restarts its nodes. */
import * as assert from "node:assert/strict";
import { inflateSync } from "node:zlib";

import { execa } from "execa";

import type { SshResult } from "../../lab/ssh";
import { withCleanup } from "../../lab/with-lab";
import { cli, type StartedCommand } from "../e2e/clients/commands";
import { say } from "../e2e/runner/make-world";
import type { OutputNode, World } from "../e2e/runner/world";
import { FULL_NODE, NEWEST_FORMAT, SERVICES, STACKS } from "./model";
import { Namespace, PATHS, PREFIX } from "./namespace";
import { hex, type Observation, type Report, type View } from "./observation";
import type { LiveRecord } from "./oracle/record";
import type { NodeStep } from "./plan";
import { Probe } from "./probe";
import type { Program } from "./program";

/** The stacks' `timeoutSeconds`, and the limit of the test's own waits. */
export const TIMEOUT_SECONDS = 180;
/** The marker in a volume that was made by hand. */
export const HAND_MARKER = "by-hand";
const BALLAST = "ballast";
const SCRIPTS = `${PREFIX}-scripts.tar`;

interface NodeAnswer {
  readonly reports: readonly Omit<Report, "node">[];
  readonly running: readonly Omit<View, "node">[];
  readonly volumes: readonly string[];
}

interface SwarmAnswer extends Pick<Observation, "specs" | "desired"> {
  /** By node ID. */
  readonly labels: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const isOfTest = (key: string, name: string) => key.includes(name) || key.includes(hex(name));

export class Swarm {
  /** The names of the nodes, managers first. */
  public readonly nodes: readonly string[];
  public readonly workers: readonly string[];
  public readonly manager: string;
  public drained?: string;
  private namespaces = 0;
  private lastMove: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly world: World,
    private readonly program: Program,
    private readonly probes: ReadonlyMap<string, Probe>,
  ) {
    this.nodes = world.nodes.map(({ name }) => name);
    this.workers = (world.outputs.workers as OutputNode[]).map(({ name }) => name);
    this.manager = this.nodes[0] ?? assert.fail("the cluster has no node");
  }

  /** Calls `act` with the world's cluster. Afterwards it removes all that the test has made, unless `keep` is set. */
  public static async with<Result>(
    world: World,
    program: Program,
    act: (swarm: Swarm) => Promise<Result>,
    keep = false,
  ): Promise<Result> {
    const probes = new Map<string, Probe>();
    try {
      for (const { name, publicAddress } of world.nodes)
        probes.set(name, await Probe.start(name, { ...world.target(publicAddress), hostKey: undefined }));
      const swarm = new Swarm(world, program, probes);
      await swarm.control.must(`base64 -d >${SCRIPTS}`, program.scripts.toString("base64"));
      for (const probe of probes.values())
        await probe.must(`seq ${NEWEST_FORMAT} | xargs -I N docker tag lab/workload:1 lab/workload:format-N`);
      const memory = await swarm.probe(FULL_NODE).must("docker info --format '{{.MemTotal}}'");
      await swarm.occupy("memory", `--reserve-memory ${memory}b`);
      return await withCleanup(
        () => act(swarm),
        () => (keep ? Promise.resolve() : swarm.clear()),
        say,
      );
    } finally {
      for (const probe of probes.values()) probe.stop();
    }
  }

  /** Makes a namespace, with its host paths and a copy of the scripts for each stack. */
  public async newNamespace(): Promise<Namespace> {
    const namespace = new Namespace(++this.namespaces);
    const paths = STACKS.flatMap(stack => SERVICES.map(key => namespace.data(stack, key, "path")));
    await Promise.all(this.nodes.map(node => this.probe(node).must(`mkdir -p ${paths.join(" ")}`)));
    for (const folder of STACKS.map(stack => `swarm-stacks/${namespace.stack(stack)}`))
      await this.control.must(`mkdir -p ${folder} && tar -xmf ${SCRIPTS} -C ${folder}`);
    const ports = STACKS.flatMap(stack => SERVICES.map(key => namespace.port(stack, key, "host")));
    await this.occupy(
      `ports-${namespace.name}`,
      ports.map(port => `--publish mode=host,target=${port},published=${port}`).join(" "),
    );
    return namespace;
  }

  /** Starts a service that takes up room on {@link FULL_NODE}. In the host's network, its ports cost nothing. */
  private async occupy(name: string, flags: string): Promise<void> {
    const place = `--network host --constraint node.id==${this.world.node(FULL_NODE).nodeId}`;
    await this.control.must(
      `docker service create --quiet --detach --no-resolve-image --init --name ${BALLAST}-${name} ${place} ${flags} lab/workload:1 sleep 100000`,
    );
  }

  /** Returns the name of the node that has this name or hostname. */
  public nodeNamed(name: string): string {
    const node = this.world.nodes.find(known => known.name === name || known.hostname === name);
    return node?.name ?? assert.fail(`there is no node "${name}"`);
  }

  /** Makes a volume by hand, with {@link HAND_MARKER} in it. */
  public async createVolume(node: string, name: string): Promise<void> {
    await this.probe(node).must(
      `docker volume create ${name} && touch /var/lib/docker/volumes/${name}/_data/${HAND_MARKER}`,
    );
  }

  public deploy(stack: string, compose: object): Promise<SshResult> {
    return this.control.run(
      `cd swarm-stacks/${stack} && python3 -ES deploy-stack.py ${stack}`,
      this.program.stackInput(stack, compose, { seconds: TIMEOUT_SECONDS }),
      3 * TIMEOUT_SECONDS,
    );
  }

  /** Runs `digitalocean-swarm volumes move`. The seeds take turns, because a move waits only a limited time for another one. */
  public async move(name: string, hostname: string): Promise<{ failed: boolean; output: string }> {
    const move = this.lastMove.then(() => this.command("volumes", "move", name, hostname));
    this.lastMove = move;
    const { failed, all } = await move;
    return { failed, output: all };
  }

  public async liveRecord(stack: string): Promise<LiveRecord | undefined> {
    const name = await this.control.must(
      `docker config ls --format '{{.Name}}' --filter name=release- --filter label=com.docker.stack.namespace=${stack} | sort -V | tail -1`,
    );
    if (!name) return undefined;
    const data = await this.control.must(`docker config inspect --format '{{json .Spec.Data}}' ${name}`);
    const body = JSON.parse(inflateSync(Buffer.from(data, "base64")).toString()) as LiveRecord;
    return { ...body, number: Number(name.split("-")[1]) };
  }

  public command(...args: string[]): StartedCommand {
    return execa(process.execPath, [...cli().slice(0, -1), this.program.cli, "--outputs", "-", ...args], {
      input: JSON.stringify(this.world.outputs),
      all: true,
      reject: false,
      timeout: 3 * TIMEOUT_SECONDS * 1000,
    });
  }

  /** Returns the state of a namespace, and the reports that its tasks have made since the last call. */
  public async observe(namespace: Namespace): Promise<{ observation: Observation; reports: Report[] }> {
    const stacks = STACKS.map(stack => namespace.stack(stack));
    const { specs, desired, labels } = await this.control.request<SwarmAnswer>("swarm", [stacks]);
    const answers = await Promise.all(
      this.nodes.map(async node => ({
        node,
        ...(await this.probe(node).request<NodeAnswer>("node", [namespace.name])),
      })),
    );
    const observation: Observation = {
      specs,
      desired,
      nodes: this.nodes,
      drained: this.drained,
      running: answers
        .flatMap(({ node, running }) => running.map(view => ({ ...view, node })))
        .filter(view => desired.some(({ task }) => task === view.task)),
      volumes: answers.flatMap(({ node, volumes }) => volumes.map(name => ({ node, name }))),
      labels: this.nodes.flatMap(node =>
        Object.entries(labels[this.world.node(node).nodeId] ?? {})
          .filter(([key]) => isOfTest(key, namespace.name))
          .map(([key, value]) => ({ node, key, value })),
      ),
    };
    return {
      observation,
      reports: answers.flatMap(({ node, reports }) => reports.map(report => ({ ...report, node }))),
    };
  }

  /** Performs a node step. No deployment may run meanwhile. */
  public async perform({ action, node }: NodeStep): Promise<void> {
    if (action === "restart") return this.restartEngine(node);
    if (this.drained) await this.setAvailability(this.drained, "active");
    this.drained = action === "drain" ? node : undefined;
    if (!this.drained) return;
    await this.setAvailability(node, "drain");
    await this.eventually(`the tasks on ${node} to stop`, async () =>
      assert.equal(await this.probe(node).must(`docker ps --quiet --filter name=${PREFIX}`), ""),
    );
  }

  /** Removes the services whose names begin with a prefix. */
  public async removeStacks(prefix: string): Promise<void> {
    await this.control.must(`docker service ls --quiet --filter name=${prefix} | xargs -r docker service rm`);
  }

  private async clear(): Promise<void> {
    for (const prefix of [PREFIX, BALLAST]) await this.removeStacks(prefix);
    await this.perform({ action: "activate", node: "" });
    await this.control.must(`rm -rf ${SCRIPTS} swarm-stacks/${PREFIX}*`);
    const { labels } = await this.control.request<SwarmAnswer>("swarm", [[]]);
    for (const { name, nodeId } of this.world.nodes) {
      await this.eventually(`the volumes on ${name} to be removed`, () =>
        this.probe(name).must(
          `docker volume ls --quiet --filter name=${PREFIX} | xargs -r docker volume rm; rm -rf ${PATHS}`,
        ),
      );
      const records = Object.keys(labels[nodeId] ?? {}).filter(key => isOfTest(key, PREFIX));
      if (records.length > 0)
        await this.control.must(
          `docker node update ${records.map(key => `--label-rm ${key}`).join(" ")} ${nodeId}`,
        );
    }
  }

  private async restartEngine(node: string): Promise<void> {
    const { code, stderr } = await this.probe(node).run("systemctl restart docker", "", TIMEOUT_SECONDS);
    assert.equal(code, 0, `the engine of ${node} did not restart: ${stderr}`);
    await this.eventually(`all nodes to be ready after the restart of ${node}`, async () => {
      assert.equal(await this.probe(node).must("docker info --format '{{.Swarm.LocalNodeState}}'"), "active");
      assert.equal(await this.control.must("docker node ls --format '{{.Status}}' | sort -u"), "Ready");
    });
  }

  private async setAvailability(node: string, availability: string): Promise<void> {
    await this.control.must(
      `docker node update --availability ${availability} ${this.world.node(node).nodeId}`,
    );
  }

  private eventually(what: string, attempt: () => Promise<unknown>): Promise<void> {
    return this.world.eventually(TIMEOUT_SECONDS, what, attempt);
  }

  private get control(): Probe {
    return this.probe(this.manager);
  }

  private probe(node: string): Probe {
    return this.probes.get(node) ?? assert.fail(`there is no node "${node}"`);
  }
}
