/** The fixture for application benchmarks: one manager, two workers, and a Pulumi project that deploys a stack to them. */
import { rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import type { NodeOutput } from "../../../components";
import { labConfig, QUICK_IMAGE, type UpResult } from "../../drivers";
import { CliDriver } from "../../drivers/cli";
import { withLab } from "../../with-lab";
import { sshCommand } from "../readiness/hosts";

const SHOP = { name: "shop", main: path.join(__dirname, "../contenders/shop.ts") };
const TIMEOUT_MS = 20 * 60_000;

/** A compose service that only sleeps, and stops immediately when it is asked to. */
export const IDLE = { image: "lab/workload:1", command: "sleep 100000", stop_signal: "SIGKILL" };

export interface Site {
  readonly cluster: CliDriver;
  /** The manager, and then the workers. */
  readonly nodes: readonly [NodeOutput, NodeOutput, NodeOutput];
  /** Runs `pulumi up` for the stack `shop`. */
  readonly deploy: (compose: object) => Promise<UpResult>;
  /** Returns the `ssh` command and the arguments that log in to a node. */
  readonly ssh: (node: NodeOutput) => string[];
  /** Runs a command on a node over SSH, and returns its output. */
  readonly run: (node: NodeOutput, command: string, input?: string) => Promise<string>;
}

/** Starts a separate lab, creates the benchmark's cluster in it, calls `measure`, and then removes the lab. */
export function withSite(
  scratch: string,
  say: (line: string) => void,
  measure: (site: Site) => Promise<string>,
): Promise<string> {
  return withLab("bench", say, async lab => {
    const dir = path.join(scratch, "application");
    await rm(dir, { recursive: true, force: true });
    const cluster = new CliDriver(dir, "bench");
    const { outputs } = await cluster.up({
      ...(await labConfig(lab.endpoint)),
      "digitalocean-swarm:managers": { count: 1, image: QUICK_IMAGE },
      "digitalocean-swarm:workers": { worker: { count: 2, image: QUICK_IMAGE } },
    });
    const nodes = [outputs.managers, outputs.workers].flat() as [NodeOutput, NodeOutput, NodeOutput];
    await writeFile(path.join(dir, "key"), String(outputs.sshPrivateKey), { mode: 0o600 });
    const known = nodes.map(({ publicAddress, sshHostKey }) => `${publicAddress} ${sshHostKey}\n`);
    await writeFile(path.join(dir, "known_hosts"), known.join(""));
    const shop = new CliDriver(path.join(dir, "shop"), "bench", SHOP, path.join(dir, "state"));
    const ssh = (node: NodeOutput): string[] => [...sshCommand({ dir }), `root@${node.publicAddress}`];
    return measure({
      cluster,
      nodes,
      ssh,
      deploy: compose => shop.up({ "shop:compose": JSON.stringify(compose) }),
      async run(node, command, input = "") {
        const [program = "", ...args] = ssh(node);
        return (await execa(program, [...args, command], { input, timeout: TIMEOUT_MS })).stdout;
      },
    });
  });
}

/** Runs `act`, and returns its duration in seconds. */
export async function timed(act: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await act();
  return (performance.now() - started) / 1000;
}
