/**
 * Provides images for services that have a `build`. A preview only computes the image tags, and an update also builds the
 * missing images.
 */
import * as pulumi from "@pulumi/pulumi";

import { type Fault, raise, UserError } from "../../common/errors";
import type { Compose } from "../compose/compose";
import { HIDDEN } from "../compose/load/variables";
import type { Build } from "../compose/translate/builds";
import type { Tree } from "../compose/tree";
import { buildAndPush, isPushed, whyNoBuildx } from "./buildx";
import { ignoreFileOf } from "./context";
import { InvalidPattern } from "./dockerignore";
import { Hasher } from "./hash";
import { likelyPasswordsIn, privateFilesIn, secretsIn } from "./leaks";

/** Matches an image repository without a tag: https://github.com/distribution/reference/blob/v0.6.0/reference.go */
const REPOSITORY = /^[a-z\d][a-z\d.-]*(:\d+)?(\/[a-z\d]([\w.-]*[a-z\d])?)+$/;

/** The context shared by all image builds of a stack. */
export interface BuildSettings {
  readonly subject: string;
  readonly repository: string;
  readonly redeploy: string;
  /** Values that must be masked in the build output. */
  readonly secrets: readonly string[];
  /** A copy of the build settings in which each secret variable is replaced by the placeholder `HIDDEN`. */
  readonly masked: Compose["builds"];
  /** The last deployed compose file, as JSON. Images that it names are known to be in the registry. */
  readonly deployed: string;
  readonly parent: pulumi.Resource;
}

/**
 * Writes the names of the built images into both copies of the stack (with real and with masked secrets), and returns
 * the names. Except in a preview, also builds and pushes the images that the registry lacks.
 * @throws UserError if an image cannot be built or pushed.
 */
export async function provideImages(
  real: Compose,
  shown: Compose,
  building: BuildSettings,
): Promise<string[]> {
  const images = nameImages(real, building);
  for (const compose of [real, shown]) setImages(compose, images);
  await buildMissing(real, images, building);
  return [...new Set(images.values())];
}

async function buildMissing(
  real: Compose,
  images: ReadonlyMap<string, string>,
  building: BuildSettings,
): Promise<void> {
  const { subject, deployed, parent } = building;
  // An image that several services share is named after the first of them.
  const missing = new Map(
    [...images]
      .reverse()
      .filter(([, image]) => !deployed.includes(`"${image}"`))
      .map(([name, image]) => [image, name]),
  );
  if (missing.size === 0) return;
  const problem = await whyNoBuildx();
  raise(subject, problem ? [{ path: "build", reason: problem }] : []);
  if (pulumi.runtime.isDryRun()) {
    for (const [image, name] of missing)
      void pulumi.log.info(
        `services.${name}.build: will build ${image}, unless the registry already has it`,
        parent,
      );
    return;
  }
  const faults = await Promise.all(
    Object.entries(real.builds).flatMap(([name, build]) => {
      const image = images.get(name) ?? "";
      return missing.get(image) === name ? provide(image, name, build, building) : [];
    }),
  );
  const lines = faults.flat().map(({ path, reason }) => `\n  - ${path}: ${reason}`);
  if (lines.length > 0)
    throw new UserError(`${subject}: a build has failed, so the stack was not changed${lines.join("")}`);
}

/** Returns the image name, tagged with its content hash, for each service that has a `build`. */
function nameImages(real: Compose, building: BuildSettings): Map<string, string> {
  const { subject, repository, redeploy, masked, parent } = building;
  const { tags, faults } = checkBuilds(real, masked, redeploy, text => void pulumi.log.warn(text, parent));
  raise(subject, [...repositoryErrors(repository), ...faults]);
  return new Map([...tags].map(([name, tag]) => [name, `${repository}:${tag}`]));
}

export function repositoryErrors(repository: string): Fault[] {
  if (REPOSITORY.test(repository) && repository === repository.toLowerCase()) return [];
  const reason = "must be a repository in lower case and without a tag, such as `ghcr.io/team/shop`";
  return [{ path: "build.repository", reason }];
}

/** Reads each build's files. Returns the content hashes by service, and the validation errors. */
export function checkBuilds(
  real: Compose,
  masked: Compose["builds"],
  redeploy: string,
  warn: (text: string) => void,
): { tags: Map<string, string>; faults: Fault[] } {
  const faults: Fault[] = [];
  const hasher = new Hasher(redeploy);
  const tags = new Map<string, string>();
  for (const [name, build] of Object.entries(real.builds)) {
    faults.push(...secretsIn(name, build, masked[name], real));
    try {
      tags.set(name, hasher.of(build));
      const { entries } = hasher.contextOf(build);
      for (const warning of [
        ...likelyPasswordsIn(name, build, real),
        ...privateFilesIn(name, build, entries, real),
      ])
        warn(warning);
    } catch (error) {
      faults.push({ path: `services.${name}.build`, reason: whyUnreadable(error, build) });
    }
  }
  return { tags, faults };
}

function whyUnreadable(error: unknown, build: Build): string {
  if (error instanceof InvalidPattern) return `${ignoreFileOf(build)}, ${error.message}`;
  const { code, path: file } = error as NodeJS.ErrnoException;
  if (!code) throw error;
  return code === "ENOENT"
    ? `${file} does not exist`
    : `${file} cannot be read (${code}); add it to .dockerignore`;
}

/**
 * Sets `image` to the built image's name for each service that has a `build`. Other services and `pre_start` steps that
 * referred to the same `image` get the new name too.
 */
function setImages({ file: { services } }: Compose, images: ReadonlyMap<string, string>): void {
  const built = new Map([...images].map(([name, image]) => [services[name]?.image, image]));
  built.delete(undefined);
  for (const [name, service] of Object.entries(services)) {
    for (const step of (service.pre_start ?? []) as Tree[])
      if (built.has(step.image)) step.image = built.get(step.image);
    service.image = images.get(name) ?? built.get(service.image) ?? service.image;
  }
}

async function provide(image: string, name: string, build: Build, building: BuildSettings): Promise<Fault[]> {
  const { redeploy, secrets, parent } = building;
  const path = `services.${name}.build`;
  if (await isPushed(image)) return [];
  const values = Object.values(build.secrets).flatMap(secret => ("value" in secret ? secret.value : []));
  const hide = (text: string) =>
    [...secrets, ...values]
      .flatMap(secret => secret.split("\n"))
      .filter(secret => secret.length >= 4)
      .reduce((all, secret) => all.replaceAll(secret, HIDDEN), text);
  const onLine = (line: string) =>
    void pulumi.log.info(`building ${name}: ${hide(line)}`, parent, undefined, true);
  const failure = await buildAndPush(image, build, redeploy !== "", onLine);
  if (failure) return [{ path, reason: hide(failure) }];
  void pulumi.log.info(`${path}: built and pushed ${image}`, parent);
  return [];
}
