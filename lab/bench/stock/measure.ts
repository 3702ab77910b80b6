/**
 * Measures the time to create a swarm on new droplets with a stock Debian image. The simulated droplets take as long to
 * create as real ones, and install Docker from a mirror on this machine.
 */
import { mkdir, rm } from "node:fs/promises";
import * as path from "node:path";

import { ApiClient, POLL_MS } from "../../client";
import { labConfig, type RunResult } from "../../drivers";
import { CliDriver } from "../../drivers/cli";
import { waitFor } from "../../engine/wait";
import type { Lab } from "../../lab";
import { withLab } from "../../with-lab";
import { type Contender, contenders } from "../readiness/contenders";
import { createStockHosts, firstOf, PREPARED as MARKER } from "../readiness/hosts";
import { checkSwarm } from "../readiness/state";
import { markdownTable, median, spread } from "../table";

const STOCK = "debian-13-x64";
/** The name of a droplet snapshot in the lab that has Docker installed, like those that `digitalocean-swarm image` creates. */
const PREPARED = "lab-docker-newest";
/** Simulated delays until a new droplet is active, in ms, like those on DigitalOcean. The lab uses them in turn. */
const CREATION_MS = [32_000, 27_000, 40_000, 25_000, 35_000];
const DELETION_TIMEOUT_MS = 120_000;
const PARALLEL = 64;

/** Returns how many nodes of each role a cluster has. It has three managers, or five if it has 20 nodes or more. */
function countsOf(nodes: number): { readonly managers: number; readonly workers: number } {
  const managers = nodes < 20 ? 3 : 5;
  return { managers, workers: nodes - managers };
}

/** The times of one run, in seconds. */
interface Run {
  /** The time from the first command until all nodes are in the swarm. */
  readonly total: number;
  /** The time from requesting the droplets until Docker is installed on all of them. It is included in `total`. */
  readonly hosts: number;
}

/** The name of the benchmark variant that runs the Pulumi program on a droplet image with Docker preinstalled. */
const WITH_IMAGE = "with a prepared image";

/** One of the compared methods of creating droplets and forming a swarm from them. */
interface Trial {
  readonly name: string;
  run(lab: Lab, nodes: number): Promise<Run>;
}

/**
 * Compares this project, on a stock image and on an image with Docker preinstalled, with shell scripts and an Ansible
 * playbook that install Docker and create a swarm. Returns the results as a table.
 * @param runs - The number of runs for each number of nodes.
 */
export async function measureStock(
  runs: Readonly<Record<number, number>>,
  scratch: string,
  say: (line: string) => void,
): Promise<string> {
  await mkdir(scratch, { recursive: true, mode: 0o700 });
  const installing = (await contenders(scratch, say)).filter(contender => "install" in contender);
  const own = [
    program("this program", scratch, () => Promise.resolve(STOCK)),
    program(WITH_IMAGE, scratch, snapshotId),
  ];
  const sizes = Object.keys(runs).map(Number);
  const fewest = Math.min(...sizes);
  const all: { readonly nodes: number; readonly trial: Trial; readonly taken: Run[] }[] = [];
  await withLab("bench", say, async lab => {
    // These warm-up runs are not counted: the lab may have to build images and download packages first.
    for (const trial of own) {
      await trial.run(lab, fewest);
      await removeAll(lab);
    }
    for (const nodes of sizes) {
      const compared = installing
        .slice(0, nodes > fewest ? 1 : undefined)
        .map(contender => other(contender, scratch));
      const trials = [...own, ...compared].map(trial => ({ nodes, trial, taken: [] as Run[] }));
      all.push(...trials);
      for (let round = 0; round < (runs[nodes] ?? 0); round++)
        for (const { trial, taken } of trials) {
          // Restart the lab's sequence of droplet creation times, so that every trial gets the same delays.
          await lab.behave({ creationMs: CREATION_MS });
          const run = await trial.run(lab, nodes);
          taken.push(run);
          say(`${nodes} nodes: ${trial.name}: ${run.total.toFixed(1)} s, hosts ${run.hosts.toFixed(1)} s`);
          await removeAll(lab);
        }
    }
  });
  const ours = (nodes: number) =>
    all.find(result => result.nodes === nodes)?.taken.map(run => run.total) ?? [];
  return markdownTable(
    [
      "from nothing to a swarm",
      "nodes",
      "total time, s",
      "time until the hosts are ready, s",
      "speed relative to this program",
    ],
    all.map(({ nodes, trial, taken }) => {
      const totals = taken.map(run => run.total);
      const ratio = median(ours(nodes)) / median(totals);
      return [trial.name, nodes, spread(totals), spread(taken.map(run => run.hosts)), ratio.toFixed(2)];
    }),
  );
}

/** Returns a benchmark variant that creates the droplets and the swarm with this project's `pulumi up`. */
function program(name: string, scratch: string, imageOf: (lab: Lab) => Promise<string>): Trial {
  return {
    name,
    async run(lab, nodes) {
      const dir = path.join(scratch, "stock");
      await rm(dir, { recursive: true, force: true });
      const stack = new CliDriver(dir, "bench");
      const image = await imageOf(lab);
      const { managers, workers } = countsOf(nodes);
      const up = await stack.up(
        {
          ...(await labConfig(lab.endpoint)),
          "digitalocean-swarm:managers": { count: managers, image },
          "digitalocean-swarm:workers": { worker: { count: workers, image, labels: { tier: "web" } } },
          "digitalocean-swarm:dockerMirror": lab.dockerMirror,
        },
        { parallel: PARALLEL },
      );
      const hosts = ((await lastPrepared(lab)) - firstRequest(up)) / 1000;
      await stack.destroy();
      return { total: up.seconds, hosts };
    },
  };
}

function firstRequest({ steps }: RunResult): number {
  return Math.min(
    ...steps.filter(({ urn }) => urn.includes("droplet:Droplet")).map(({ started }) => started),
  );
}

/** Returns the time at which the last host finished its boot-time setup, in ms since the epoch. */
async function lastPrepared(lab: Lab): Promise<number> {
  const hosts = (await lab.droplets()).map(async ({ hostname }) => {
    const { stdout } = await lab.exec(hostname, ["stat", "--format", "%.3Y", MARKER]);
    return Number(stdout.trim()) * 1000;
  });
  return Math.max(...(await Promise.all(hosts)));
}

/**
 * Returns a benchmark variant that creates droplets through the API. `contender`, a shell script or an Ansible playbook, then
 * installs Docker and creates the swarm.
 */
function other(contender: Contender, scratch: string): Trial {
  return {
    name: contender.name,
    async run(lab, nodes) {
      const from = Date.now();
      const all = await createStockHosts(lab, countsOf(nodes), path.join(scratch, "hosts"), STOCK);
      const hosts = await firstOf(nodes, all);
      await contender.install?.(hosts, lab.dockerMirror);
      const installed = Date.now();
      const { to } = await contender.run(hosts);
      await checkSwarm(lab, hosts);
      return { total: (to - from) / 1000, hosts: (installed - from) / 1000 };
    },
  };
}

async function snapshotId(lab: Lab): Promise<string> {
  const api = new ApiClient(lab.endpoint, lab.token);
  const { images } = await api.call<{ images: { id: number; name: string }[] }>("GET", "images?private=true");
  const found = images.find(({ name }) => name === PREPARED);
  if (!found) throw new Error(`the lab has no snapshot ${PREPARED}`);
  return String(found.id);
}

/** Deletes the droplets and other resources that a run has created, so that the next run starts with an empty account. */
async function removeAll(lab: Lab): Promise<void> {
  const api = new ApiClient(lab.endpoint, lab.token);
  for (const { id } of await lab.droplets()) await api.call("DELETE", `droplets/${id}`);
  await waitFor(
    { what: "all droplets to be deleted", timeoutMs: DELETION_TIMEOUT_MS, intervalMs: POLL_MS },
    async () => ((await lab.droplets()).length === 0 ? true : undefined),
  );
  await lab.removeLeftovers();
}
