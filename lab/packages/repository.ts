/** A package repository like Docker's. It is made from Debian's packages, once per recipe. */
import { mkdir, readdir, readFile, rename, rm } from "node:fs/promises";
import * as path from "node:path";

import execa from "execa";

import { messageOf } from "../engine/errors";
import { labHome } from "../engine/paths";
import { ensurePrerequisites, NEEDS, type Report, searchPath } from "../engine/prerequisites";
import { runBuild } from "../image/build";
import { hostMirror, hostProxyOptions } from "../image/mirror";
import { recipeHash } from "../image/recipe";

const BUILD_MS = 15 * 60_000;
const LOOK_MS = 30_000;

/** The directory of this machine's repositories, one per recipe. */
export const repositoriesDirectory = (): string => path.join(labHome(), "_packages");

/** Returns the directory of the repository for the current recipe. The repository may not have been built yet. */
export async function repositoryDirectory(): Promise<string> {
  return path.join(repositoriesDirectory(), await recipeHash(__dirname));
}

/** Returns whether the repository is built. Its directory gets its final name only when it is complete. */
export async function isRepositoryBuilt(): Promise<boolean> {
  return (await readdir(await repositoryDirectory()).catch(() => [])).length > 0;
}

let building: Promise<string> | undefined;

/**
 * Builds the repository unless it exists, and returns its directory. The directory has what
 * `https://download.docker.com` has at its root.
 * @throws If it cannot be built, for example because no mirror has the packages.
 */
export function ensureRepository(report: Report): Promise<string> {
  building ??= build(report).finally(() => (building = undefined));
  return building;
}

/** Returns the versions of a package that a repository has for a release, newest first: `5:28.5.2-1~debian.12~bookworm`. */
export async function packageVersions(
  directory: string,
  release: string,
  name = "docker-ce",
): Promise<string[]> {
  const dist = path.join(directory, "linux/debian/dists", release, "stable");
  const indices = (await readdir(dist)).map(name => path.join(dist, name, "Packages"));
  const texts = await Promise.all(indices.map(file => readFile(file, "utf8")));
  return versionsOf(texts.join("\n\n"), name);
}

/** Returns the versions of a package that a `Packages` file lists, newest first. */
function versionsOf(packages: string, name: string): string[] {
  return packages
    .split("\n\n")
    .filter(entry => entry.split("\n").includes(`Package: ${name}`))
    .flatMap(entry => /^Version: (.+)$/m.exec(entry)?.[1] ?? [])
    .sort((one, other) => other.localeCompare(one, "en", { numeric: true }));
}

async function build(report: Report): Promise<string> {
  const directory = await repositoryDirectory();
  if (await isRepositoryBuilt()) return directory;
  await ensurePrerequisites([...NEEDS.image, ...NEEDS.packages], report);
  const partial = `${directory}.${process.pid}`;
  await mkdir(repositoriesDirectory(), { recursive: true, mode: 0o700 });
  report("building the package repository of stock droplets (once, about a minute)");
  try {
    await runBuild({
      command: [path.join(__dirname, "build.sh"), partial],
      timeoutMs: BUILD_MS,
      environment: { LAB_MIRROR: (await hostMirror()) ?? "", LAB_APT_OPTIONS: await hostProxyOptions() },
      what: "the package repository",
      report,
    });
    await rename(partial, directory).catch(async (error: unknown) => {
      // The server of another lab may have been faster. It has built the same repository.
      if (!(await isRepositoryBuilt())) throw error;
    });
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
  return directory;
}

/**
 * Checks whether stock droplets can have packages on this machine.
 * @returns The reason why not, for a person to read; `undefined` if they can.
 */
export async function whyNoPackages(report: Report): Promise<string | undefined> {
  const mirror = (await hostMirror()) ?? "http://deb.debian.org/debian";
  const { exitCode, stderr } = await execa(
    "curl",
    ["--silent", "--show-error", "--fail", "--head", "--max-time", "20", `${mirror}/dists/trixie/InRelease`],
    { reject: false, timeout: LOOK_MS, env: { PATH: searchPath(), ...(await proxyEnvironment()) } },
  );
  if (exitCode !== 0)
    return `this machine reaches no Debian mirror (${mirror}: ${stderr.trim() || "no answer"})`;
  try {
    await ensureRepository(report);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Returns apt's proxy settings as the environment variables that curl reads. */
export async function proxyEnvironment(): Promise<Record<string, string>> {
  return proxyVariables(await hostProxyOptions());
}

/** Translates apt's options, one per line, for {@link proxyEnvironment}. */
export function proxyVariables(options: string): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [, scheme = "", value = ""] of options.matchAll(/^Acquire::(https?)::Proxy "([^"]+)"$/gim))
    if (value !== "DIRECT") variables[`${scheme.toLowerCase()}_proxy`] = value;
  return variables;
}
