/** Compares the releases of the current code with those of released commits. Each version has a cluster, and all share a lab. */
import * as assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { provideProxy } from "../../../tests/e2e/clients/https";
import { Outside } from "../../../tests/e2e/fixtures/outside";
import { say, withWorlds } from "../../../tests/e2e/runner/make-world";
import type { World } from "../../../tests/e2e/runner/world";
import { type Case, CASES } from "./cases";
import { LATENCY_MS, withLatency } from "./latency";
import { compile, CURRENT } from "./packages";
import { Project } from "./project";
import { type Comparison, comparisonTable, describeSample } from "./results";
import { sampleRelease } from "./sample";

export interface ReleaseOptions {
  readonly lab: string;
  readonly cases: readonly (keyof typeof CASES)[];
  readonly rounds: number;
  readonly latencyRounds: number;
  readonly workerRounds: number;
}

/** The projects, by the version of their package. */
type Projects = ReadonlyMap<string, Project>;

export async function measureReleases(options: ReleaseOptions, scratch: string): Promise<string> {
  const { lab, rounds, latencyRounds, workerRounds } = options;
  const cases = options.cases.map(name => CASES[name]);
  const versions = [CURRENT, ...new Set(cases.map(({ baseline }) => baseline))];

  const tables: string[] = [];
  await withProjects(lab, versions, scratch, async (world, projects) => {
    const measure = async (variant: string, count: number) => {
      const table = await compare(projects, cases, variant, count);
      say(table);
      tables.push(table);
    };

    if (rounds > 0) await measure("one droplet", rounds);
    if (latencyRounds > 0) {
      const addresses = [...projects.values()].map(({ site }) => site.address);
      await withLatency(world.lab, addresses, () => measure(`${LATENCY_MS} ms of latency`, latencyRounds));
    }
    if (workerRounds > 0) {
      say("adding a worker to each cluster");
      await Promise.all([...projects.values()].map(project => project.moveToWorker()));
      await measure("on a worker", workerRounds);
    }
  });
  return tables.join("\n");
}

async function withProjects(
  lab: string,
  versions: readonly string[],
  scratch: string,
  act: (world: World, projects: Projects) => Promise<void>,
): Promise<void> {
  say(`compiling ${versions.join(", ")}`);
  const packages = await Promise.all(
    versions.map(async version => ({ version, folder: await compile(version, scratch) })),
  );

  await withWorlds(lab, 1, { emptyAccount: true }, async ([world = assert.fail()]) => {
    // Inside the repository, Node.js would find the repository's packages.
    const dir = await mkdtemp(path.join(tmpdir(), "bench-"));
    try {
      await provideProxy(world, /manager/);
      await Outside.with(world, async outside => {
        say("creating a cluster for each version");
        const creations = packages.map(async ({ version, folder }) => {
          // A cluster's name becomes part of its hostnames, which allow no dot.
          const name = `v-${version.replaceAll(".", "-")}`;
          const project = new Project(world, outside, path.join(dir, version), name);
          await project.create(folder);
          return [version, project] as const;
        });
        const projects = new Map(await Promise.all(creations));

        // Stop looking for droplets that need images, because that takes CPU time.
        await world.tidy();
        await act(world, projects);
      });
    } finally {
      await world.tidy();
      await rm(dir, { recursive: true, maxRetries: 3 });
    }
  });
}

/** Measures the versions in turns, and returns a table. The version that goes first changes with each round. */
async function compare(
  projects: Projects,
  cases: readonly Case[],
  variant: string,
  rounds: number,
): Promise<string> {
  const comparisons = cases.map((release): Case & Comparison => ({ ...release, released: [], current: [] }));
  for (let round = 1; round <= rounds; round++)
    for (const comparison of comparisons) {
      const { title, baseline, released, current } = comparison;
      for (const version of round % 2 === 1 ? [baseline, CURRENT] : [CURRENT, baseline]) {
        const sample = await sampleRelease(projects.get(version) ?? assert.fail(), comparison);
        (version === CURRENT ? current : released).push(sample);
        say(`${variant}, round ${round}, ${title}, ${version}: ${describeSample(sample)}`);
      }
    }

  return comparisonTable(`${variant}, ${rounds} ${rounds === 1 ? "round" : "rounds"}`, comparisons);
}
