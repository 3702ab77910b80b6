/**
 * Builds an imitation of Docker's apt repository from Debian's packages. It is rebuilt only when the build scripts change.
 */
import { mkdir, readdir, readFile, rename, rm } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { messageOf } from "../engine/errors";
import { labHome } from "../engine/paths";
import { ensurePrerequisites, NEEDS, type Report, searchPath } from "../engine/prerequisites";
import { runBuild } from "../image/build";
import { hostMirror, hostProxyOptions } from "../image/mirror";
import { ownEngine } from "../image/own-engine";
import { recipeHash } from "../image/recipe";

const BUILD_MS = 15 * 60_000;
const PROBE_MS = 30_000;

/** The directory that holds the built package repositories, one for each version of the build scripts. */
export const repositoriesDirectory = (): string => path.join(labHome(), "_packages");

/** Returns the repository's directory for the current build scripts and custom engine. It may not have been built yet. */
export async function repositoryDirectory(): Promise<string> {
  const own = await ownEngine();
  // A custom engine is installed by one of the image's scripts.
  const suffix = own ? `-${own.hash}-${await recipeHash(path.join(__dirname, "..", "image"))}` : "";
  return path.join(repositoriesDirectory(), (await recipeHash(__dirname)) + suffix);
}

/** Returns whether the repository is built. Its directory gets its final name only when it is complete. */
export async function isRepositoryBuilt(): Promise<boolean> {
  return (await readdir(await repositoryDirectory()).catch(() => [])).length > 0;
}

let building: Promise<string> | undefined;

/**
 * Builds the repository unless it exists, and returns its directory, which has the layout of `https://download.docker.com`.
 * @throws If the build fails, for example because no mirror has the packages.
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
    .sort((a, b) => b.localeCompare(a, "en", { numeric: true }));
}

async function build(report: Report): Promise<string> {
  const directory = await repositoryDirectory();
  if (await isRepositoryBuilt()) return directory;
  await ensurePrerequisites([...NEEDS.image, ...NEEDS.packages], report);
  const partial = `${directory}.${process.pid}`;
  await mkdir(repositoriesDirectory(), { recursive: true, mode: 0o700 });
  report("building the Docker package repository for droplets (once, about a minute)");
  try {
    await runBuild({
      command: [path.join(__dirname, "build.sh"), partial],
      timeoutMs: BUILD_MS,
      environment: {
        LAB_MIRROR: (await hostMirror()) ?? "",
        LAB_APT_OPTIONS: await hostProxyOptions(),
        LAB_ENGINE_DIR: (await ownEngine())?.directory ?? "",
      },
      what: "the package repository",
      report,
    });
    await rename(partial, directory).catch(async (error: unknown) => {
      // The rename fails if another lab has built the same repository in the meantime. That repository is used instead.
      if (!(await isRepositoryBuilt())) throw error;
    });
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
  return directory;
}

/**
 * Checks whether droplets can install packages on this machine, which needs a Debian mirror and the Docker repository.
 * @returns A human-readable reason if they cannot; `undefined` if they can.
 */
export async function whyNoPackages(report: Report): Promise<string | undefined> {
  const mirror = (await hostMirror()) ?? "http://deb.debian.org/debian";
  const { exitCode, stderr } = await execa(
    "curl",
    ["--silent", "--show-error", "--fail", "--head", "--max-time", "20", `${mirror}/dists/trixie/InRelease`],
    { reject: false, timeout: PROBE_MS, env: { PATH: searchPath(), ...(await proxyEnvironment()) } },
  );
  if (exitCode !== 0)
    return `this machine cannot reach a Debian mirror (${mirror}: ${stderr.trim() || "no answer"})`;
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

/** Converts apt's proxy options, one per line, to the variables `http_proxy` and `https_proxy`. */
export function proxyVariables(options: string): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [, scheme = "", value = ""] of options.matchAll(/^Acquire::(https?)::Proxy "([^"]+)"$/gim))
    if (value !== "DIRECT") variables[`${scheme.toLowerCase()}_proxy`] = value;
  return variables;
}
