import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { stacks, WITH_STACKS } from "../e2e/fixtures/with-stacks";
import { managers, workers } from "../e2e/scenarios/cluster/configs";

const ROOT = path.join(__dirname, "../..");

/**
 * The commit of each released version, oldest first. What these versions have stored must stay
 * readable. All other code calls a release by its version.
 */
const COMMITS = {
  "0.1.0": "6a7ebbe",
  "0.2.0": "05cfbd2",
  "0.3.0": "730d06d",
  "0.4.0": "fc6bd78",
  "0.5.0": "d403bee4",
  "0.6.0": "c2302c0a",
  "0.7.0": "b64a5605",
  "0.8.0": "3fa4e2bd",
  "0.9.0": "a15101f3",
  "0.10.0": "52a2b0a6",
  "0.11.0": "3334d852",
  "0.12.0": "b4466d17",
  "0.13.0": "c75e1ab6",
} as const;

export type Version = keyof typeof COMMITS;

export const RELEASED = Object.keys(COMMITS) as readonly Version[];

export const commitOf = (version: Version): string => COMMITS[version];

export const isBefore = (version: Version, other: Version): boolean =>
  RELEASED.indexOf(version) < RELEASED.indexOf(other);

/** Returns the commit of a released version. Returns any other Git revision unchanged. */
export function revisionOf(versionOrRevision: string): string {
  const version = RELEASED.find(released => released === versionOrRevision);
  return version ? commitOf(version) : versionOrRevision;
}

/** Returns the folder of the nodes' program in a version or a commit. Versions up to 0.12.0 have it in `components/`. */
export function scriptsFolderOf(version: string): string {
  const folders = ["nodes-program/src", "components/scripts"];
  const args = ["ls-tree", "--name-only", revisionOf(version), ...folders];
  return execFileSync("git", args, { cwd: ROOT, encoding: "utf8" }).trim();
}

/** The folder that a stack is built from, relative to the program's folder. */
export const BUILD_CONTEXT = "tests/upgrade/app";

/** Returns a service that notes each of its starts in a file of its data. */
const diarist = (volume: string, more: object = {}) => ({
  image: "lab/workload:1",
  init: true,
  command: ["sh", "-c", "echo started >>/data/diary; exec sleep 100000"],
  volumes: [`${volume}:/data`],
  ...more,
});
const ends = { command: ["sh", "-c", "echo ran >>/data/diary"] };
const onDb = { placement: { constraints: ["node.labels.digitalocean-swarm.node == db-0"] } };

/**
 * Returns a cluster with a stack that has a named volume, a path on a block volume, a job and a service that ends.
 *
 * @param more - More arguments of the stack.
 * @param jobs - The `jobs` of its compose file.
 */
export const withData = (more: object = {}, jobs?: object) => ({
  managers: managers(1),
  workers: { ...workers(2), db: { count: 1, volumes: { data: { size: 1 } } } },
  ...stacks({
    shop: {
      compose: {
        services: {
          plain: diarist("rows", { deploy: { placement: { constraints: ["node.labels.tier == web"] } } }),
          block: diarist("/mnt/data", { deploy: onDb }),
          job: diarist("jobs", { ...ends, deploy: { mode: "replicated-job" } }),
          once: diarist("once", { ...ends, restart: "no" }),
        },
        jobs,
        volumes: { rows: null, jobs: null, once: null },
      },
      ...more,
    },
  }),
});

/** Returns whether git has the commit of a release: a shallow clone has none. */
export function hasReleased(version: Version): boolean {
  return spawnSync("git", ["cat-file", "-e", `${commitOf(version)}^{commit}`], { cwd: ROOT }).status === 0;
}

/** Puts the sources of a released version, or of any commit, into a new directory, with a link to the current packages. */
export function checkOut(version: string, dir: string): void {
  mkdirSync(dir, { recursive: true });
  const script =
    "set -o pipefail; git archive \"$1\" ':(exclude)tests' ':(exclude)docs' ':(exclude)lab' | tar -x -C \"$2\"";
  const { status, stderr } = spawnSync("bash", ["--norc", "-c", script, "bash", revisionOf(version), dir], {
    cwd: ROOT,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`git did not give the program of ${version}: ${stderr}`);
  symlinkSync(path.join(ROOT, "node_modules"), path.join(dir, "node_modules"));
  // The build of a version up to 0.12.0 calls execa 5.
  const build = path.join(dir, "tools/build.ts");
  if (existsSync(build))
    writeFileSync(
      build,
      readFileSync(build, "utf8")
        .replace("import execa ", "import { execaSync } ")
        .replace("execa.sync(", "execaSync("),
    );
}

/**
 * Puts the program of a released version, or of any commit, into a directory. It runs with the current packages.
 *
 * @param dir - The directory to create.
 * @returns The program's entry file.
 */
export function releasedProgram(version: string, dir: string): string {
  checkOut(version, dir);
  cpSync(WITH_STACKS, programFor(withData(), dir));
  // That program imports the reader of the configuration, which was in the top of components/ until 0.10.0.
  if (existsSync(path.join(dir, "components/config.ts"))) {
    mkdirSync(path.join(dir, "components/program"));
    writeFileSync(path.join(dir, "components/program/config.ts"), 'export * from "../config";\n');
  }
  cpSync(path.join(ROOT, BUILD_CONTEXT), path.join(dir, BUILD_CONTEXT), { recursive: true });
  return programFor({}, dir);
}

/** Returns the entry file of the program that takes a configuration, in the folder of a released version or in this one. */
export function programFor(config: object = {}, dir = ROOT): string {
  return path.join(dir, "app:stacks" in config ? path.relative(ROOT, WITH_STACKS) : "index.ts");
}
