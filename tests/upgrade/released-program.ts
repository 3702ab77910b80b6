import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";

import { managers, workers } from "../e2e/scenarios/configs";
import { stacks, WITH_STACKS } from "../e2e/with-stacks";

const ROOT = path.join(__dirname, "../..");

/** The commits that count as released: their programs, configurations and stacks must keep working. */
export const RELEASED = ["6a7ebbe", "05cfbd2", "730d06d"] as const;

const BY_DEFAULT = { managers: managers(3), workers: workers(2) };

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

/** A cluster with a stack that has a named volume, a path on a block volume, a job and a service that ends. */
export const WITH_DATA = {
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
        volumes: { rows: null, jobs: null, once: null },
      },
    },
  }),
};

/**
 * Returns the clusters that upgrades from a released commit are tested with, by name. Each is a list of configurations, one for
 * each `up`.
 *
 * @param operator - The CIDR range of the machine that runs `up`.
 */
export function clustersOf(
  commit: string,
  operator: string,
): Readonly<Record<string, readonly Readonly<Record<string, unknown>>[]>> {
  const firewall = { sshFrom: [operator], dockerApiFrom: [operator], publish: ["80/tcp"] };
  const rotated = { autolock: true, unlockKeyRotation: 1, caRotation: 1, workerTokenRotation: 1 };
  const small = { managers: managers(1), workers: workers(2), controlEndpoint: "firstManager" };
  return {
    default: [BY_DEFAULT],
    // With the Docker API, autolock, and everything rotated.
    secured: [{ autolock: true }, rotated].map(swarm => ({ ...BY_DEFAULT, firewall, swarm })),
    // 05cfbd2 had no such key.
    ...(commit === "05cfbd2" ? {} : { "first manager's": [small] }),
    ...(commit === "730d06d" ? { data: [WITH_DATA] } : {}),
  };
}

/** Returns whether git has a released commit: a shallow clone has none. */
export function hasReleased(commit: string): boolean {
  return spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: ROOT }).status === 0;
}

/**
 * Puts the program of a released commit into a directory. It runs with the current packages; `zod` is installed only for it.
 *
 * @param dir - The directory to create.
 * @returns The program's entry file.
 */
export function releasedProgram(commit: string, dir: string): string {
  mkdirSync(dir, { recursive: true });
  const script =
    "set -o pipefail; git archive \"$1\" ':(exclude)tests' ':(exclude)docs' ':(exclude)lab' | tar -x -C \"$2\"";
  const { status, stderr } = spawnSync("bash", ["-c", script, "bash", commit, dir], {
    cwd: ROOT,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`git did not give the program of ${commit}: ${stderr}`);
  symlinkSync(path.join(ROOT, "node_modules"), path.join(dir, "node_modules"));
  cpSync(WITH_STACKS, programFor(WITH_DATA, dir));
  return programFor({}, dir);
}

/** Returns the entry file of the program that takes a configuration, in the folder of a released commit or in this one. */
export function programFor(config: object = {}, dir = ROOT): string {
  return path.join(dir, "app:stacks" in config ? path.relative(ROOT, WITH_STACKS) : "index.ts");
}
