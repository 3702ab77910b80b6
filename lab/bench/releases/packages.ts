/** Compiles the versions that the benchmark compares, and installs them into Pulumi projects. */
import { existsSync } from "node:fs";
import { cp, mkdir, readFile, rename, rm, symlink } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { checkOut, revisionOf } from "../../../tests/upgrade/released-program";

const ROOT = path.resolve(__dirname, "../../..");
const BUILD_MS = 600_000;
/** The version in the working tree. Every other version is a commit. */
export const CURRENT = "current";
/** The folder of the CLI in a project. */
const COMMANDS = "node_modules/digitalocean-swarm/dist/commands";
export const DEPLOY = `node ${COMMANDS}/cli.js deploy`;

/** Returns whether a project's version has the command `deploy`, which 0.9.0 has introduced. */
export const hasDeploy = (project: string): boolean =>
  existsSync(path.join(project, COMMANDS, "verbs/deploy"));

/** Returns the folder of a compiled version. A commit is compiled only once, and is kept in `scratch`. */
export async function compile(version: string, scratch: string): Promise<string> {
  const build = (cwd: string) => execa("npm", ["run", "build"], { cwd, timeout: BUILD_MS });
  if (version === CURRENT) {
    await build(ROOT);
    return ROOT;
  }

  const { stdout: commit } = await execa("git", ["rev-parse", "--verify", revisionOf(version)], {
    cwd: ROOT,
  });
  const folder = path.join(scratch, "packages", commit);
  if (existsSync(folder)) return folder;

  const unfinished = `${folder}.unfinished`;
  await rm(unfinished, { recursive: true, force: true });
  checkOut(commit, unfinished);
  await build(unfinished);
  await rename(unfinished, folder);
  return folder;
}

/** Copies a compiled version into a project. All versions get links to this repository's dependencies. */
export async function install(compiled: string, project: string): Promise<void> {
  const modules = path.join(project, "node_modules");
  for (const name of ["dist", "components", "template", "package.json"])
    await cp(path.join(compiled, name), path.join(modules, "digitalocean-swarm", name), { recursive: true });

  const { dependencies, peerDependencies } = JSON.parse(
    await readFile(path.join(compiled, "package.json"), "utf8"),
  ) as Record<string, object>;
  for (const name of Object.keys({ ...dependencies, ...peerDependencies })) {
    await mkdir(path.dirname(path.join(modules, name)), { recursive: true });
    await symlink(path.join(ROOT, "node_modules", name), path.join(modules, name));
  }
}
