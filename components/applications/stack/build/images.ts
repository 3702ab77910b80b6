/**
 * Provides images for services that have a `build`. A preview only computes the image tags, and an update also builds the
 * missing images.
 *
 * A build is not a Pulumi resource, because it leaves nothing to delete, and its secrets must stay out of the state.
 */
import * as pulumi from "@pulumi/pulumi";

import { raise, type ValidationError } from "../../../common/errors";
import { CLUSTER_REPOSITORY, storeRepository } from "../../../common/image-store";
import { describesChanges, log, logActivity, logMessage } from "../../../common/log";
import { stackChecks } from "../../../common/run";
import { record } from "../../../common/run-record";
import type { ProgramCluster } from "../../../ssh/access";
import { surroundings } from "../../../surroundings/surroundings";
import type { Compose } from "../compose/compose";
import { HIDDEN } from "../compose/load/variables";
import type { Build } from "../compose/translate/builds";
import type { Tree } from "../compose/tree";
import type { Hazard } from "../hazard";
import type { PlannedBuild } from "./ahead";
import { buildAll } from "./build-all";
import { type BuildRun, isDockerStopped, isPushed, runBuild, whyNoBuildx } from "./buildx";
import { ignoreFileOf } from "./context";
import { InvalidPattern } from "./dockerignore";
import { Hasher } from "./hash";
import { copiedSecretHazards, copiedSecretsOf } from "./known-secrets";
import { privateFileWarnings, secretLeakErrors } from "./leaks";
import { platformWarnings } from "./platform";
import { uncommittedFileWarnings } from "./uncommitted";
import { storeErrors, Upload } from "./upload";

/** Matches an image repository without a tag: https://github.com/distribution/reference/blob/v0.6.0/reference.go */
const REPOSITORY = /^[a-z\d][a-z\d.-]*(:\d+)?(\/[a-z\d]([\w.-]*[a-z\d])?)+$/;

/** The context shared by all image builds of a stack. */
export interface BuildSettings {
  readonly errorPrefix: string;
  /** The stack's name in the swarm. */
  readonly stack: string;
  readonly cluster?: ProgramCluster;
  readonly repository: string;
  readonly redeploy: string;
  readonly commit: string;
  readonly isNew: boolean;
  /** Values that must be masked in the build output. */
  readonly secrets: readonly string[];
  /** A copy of the build settings in which each secret variable is replaced by the placeholder `HIDDEN`. */
  readonly masked: Compose["builds"];
  /** The last deployed compose file, as JSON. Images that it names are known to be in the registry. */
  readonly deployed: string;
  readonly parent: pulumi.Resource;
}

export interface ProvidedImages {
  /** The hash of each built image's sources, by its name. */
  readonly sources: Record<string, string>;
  /** Set if the images go to the cluster's store. */
  readonly upload?: Upload;
}

/** The images of a stack, before any of them is built. */
export interface NamedImages {
  /** The name of each service's image, tagged with its content hash. */
  readonly images: ReadonlyMap<string, string>;
  readonly hasher: Hasher;
  readonly hazards: readonly Hazard[];
}

/**
 * Writes the names of the built images into both copies of the stack (with real and with masked secrets). Except in a
 * preview or a unit test, also builds and pushes the images that their registry lacks.
 * @throws UserError if an image cannot be built or pushed.
 * @returns The hash of each image's sources. If the images go to the cluster's image store instead of a registry, also
 * returns the `Upload` that builds and sends them.
 */
export async function provideImages(
  real: Compose,
  redacted: Compose,
  { images, hasher }: NamedImages,
  settings: BuildSettings,
): Promise<ProvidedImages> {
  const { errorPrefix, repository, deployed, parent } = settings;
  for (const compose of [real, redacted]) setImages(compose, images);
  const runs = buildRunsOf(real, images, settings);
  const sources = Object.fromEntries(
    runs.map(({ image, build }) => [image, hasher.sourceOf(build, settings.commit)]),
  );
  if (!surroundings().buildsImages) return { sources };

  const changed = runs.filter(({ image }) => !deployed.includes(`"${image}"`));
  const usesStore = repository === CLUSTER_REPOSITORY;

  // Check that this machine can build the images that the last deployment did not have.
  if (surroundings().makesOptionalRequests && settings.isNew && changed.length > 0) {
    const check = requireDocker(changed, settings);
    stackChecks().push(check);
    await check;
  }
  const problem = changed.length > 0 && (await whyNoBuildx());
  raise(errorPrefix, problem ? [{ path: "build", reason: problem }] : []);

  for (const { service, build } of describesChanges() ? changed : [])
    for (const warning of uncommittedFileWarnings(service, build, hasher.contextOf(build).entries))
      void log.warn(warning, parent);
  if (pulumi.runtime.isDryRun()) {
    for (const { service, image, build, pulls } of changed) {
      const planned: PlannedBuild = { service, image, build, pulls, usesRegistry: !usesStore };
      record({ kind: "planned-build", planned });
      const text = `services.${service}.build: will build ${image}, unless the ${usesStore ? "cluster" : "registry"} already has it`;
      logMessage(parent, { kind: "plan", text }, text);
    }
    return { sources };
  }
  // Unlike a registry, the store can lose a deployed image: with its only droplet.
  if (usesStore && runs.length > 0) {
    const upload = new Upload(runs, errorPrefix, parent);
    if (settings.isNew) upload.startBuilds();
    else upload.startEarly(changed);
    return { sources, upload };
  }

  await buildAll(errorPrefix, changed, run => push(run, parent));
  return { sources };
}

/** Checks the builds, and names their images. */
export function nameImages(real: Compose, settings: BuildSettings): NamedImages {
  const { errorPrefix, stack, cluster, repository, redeploy, masked, parent } = settings;
  const { tags, errors, hazards, hasher } = checkBuilds(
    real,
    masked,
    redeploy,
    text => void log.warn(text, parent),
  );
  const usesStore = repository === CLUSTER_REPOSITORY;
  raise(errorPrefix, [
    ...(usesStore ? storeErrors(real.builds, cluster) : repositoryErrors(repository)),
    ...errors,
  ]);

  const prefix = usesStore ? storeRepository(stack) : repository;
  return { images: new Map([...tags].map(([name, tag]) => [name, `${prefix}:${tag}`])), hasher, hazards };
}

/** Returns a validation error unless `build.repository` is `cluster` or a valid repository name. */
export function repositoryErrors(repository: string): ValidationError[] {
  if (repository === CLUSTER_REPOSITORY) return [];
  if (REPOSITORY.test(repository) && repository === repository.toLowerCase()) return [];
  const reason =
    "must be a repository in lower case and without a tag, such as `ghcr.io/team/shop`. To use the cluster's image store instead of a registry, set the value `cluster`";
  return [{ path: "build.repository", reason }];
}

/**
 * Reads each build's files. Returns the content hashes by service, the validation errors, and the secrets
 * that would be copied into images. Warns about other private files and mismatched platforms.
 * @param real - The stack with its secret values.
 * @param masked - The same builds with each secret variable replaced by a placeholder.
 * @param redeploy - The stack's `redeploy` argument, which is part of each hash.
 */
export function checkBuilds(
  real: Compose,
  masked: Compose["builds"],
  redeploy: string,
  warn: (text: string) => void,
): { tags: Map<string, string>; errors: ValidationError[]; hazards: Hazard[]; hasher: Hasher } {
  const hazards: Hazard[] = [];
  const errors: ValidationError[] = [];
  const hasher = new Hasher(redeploy, real.composeFiles);
  const tags = new Map<string, string>();
  for (const [name, build] of Object.entries(real.builds)) {
    errors.push(...secretLeakErrors(name, build, masked[name], real));
    try {
      tags.set(name, hasher.of(build));
      const { entries } = hasher.contextOf(build);
      const copied = copiedSecretsOf(build, entries, real);
      const sharing = Object.keys(real.builds).filter(other => real.builds[other]?.context === build.context);
      hazards.push(...copied.flatMap(secret => copiedSecretHazards(secret, build, sharing, real)));

      const others = entries.filter(entry => !copied.some(secret => secret.name === entry.name));
      for (const warning of [
        ...privateFileWarnings(name, build, others, real),
        ...platformWarnings(name, build),
      ])
        warn(warning);
    } catch (error) {
      errors.push({ path: `services.${name}.build`, reason: whyUnreadable(error, build) });
    }
  }
  return { tags, errors, hazards, hasher };
}

/** Returns the message for an error in reading a build's files. Rethrows any other kind of error. */
function whyUnreadable(error: unknown, build: Build): string {
  if (error instanceof InvalidPattern) return `${ignoreFileOf(build)}, ${error.message}`;
  const { code, path: file } = error as NodeJS.ErrnoException;
  if (!code) throw error;
  return code === "ENOENT"
    ? `${file} does not exist`
    : `${file} cannot be read (${code}); add it to .dockerignore`;
}

/** Returns a copy of a stack in which the services have the names of their built images. */
export function withImages(compose: Compose, { images }: NamedImages): Compose {
  const copy = { ...compose, file: structuredClone(compose.file) };
  setImages(copy, images);
  return copy;
}

/**
 * Sets `image` to the built image's name for each service that has a `build`. Other services and `pre_start` hooks that
 * referred to the same `image` get the new name too.
 */
function setImages({ file: { services } }: Compose, images: ReadonlyMap<string, string>): void {
  const newImageByOld = new Map([...images].map(([name, image]) => [services[name]?.image, image]));
  newImageByOld.delete(undefined);
  for (const [name, service] of Object.entries(services)) {
    for (const hook of (service.pre_start ?? []) as Tree[])
      if (newImageByOld.has(hook.image)) hook.image = newImageByOld.get(hook.image);
    service.image = images.get(name) ?? newImageByOld.get(service.image) ?? service.image;
  }
}

/**
 * Returns the settings for building each distinct image, with functions that mask secrets in the output and log the
 * progress. Several services may share an image.
 * @param images - Maps each service to the name of its image.
 */
function buildRunsOf(
  real: Compose,
  images: ReadonlyMap<string, string>,
  settings: BuildSettings,
): BuildRun[] {
  const { redeploy, secrets, parent } = settings;
  const runs = new Map<string, BuildRun>();
  for (const [service, build] of Object.entries(real.builds)) {
    const image = images.get(service) ?? "";
    const buildSecrets = Object.values(build.secrets).flatMap(secret =>
      "value" in secret ? secret.value : [],
    );
    const hide = (text: string) =>
      [...secrets, ...buildSecrets]
        .flatMap(secret => secret.split("\n"))
        .filter(secret => secret.length >= 4)
        .reduce((redacted, secret) => redacted.replaceAll(secret, HIDDEN), text);
    const onProgress = (step: string) => logActivity(parent, `building ${service}`, step);
    if (!runs.has(image))
      runs.set(image, { service, image, build, pulls: redeploy !== "", hide, onProgress });
  }
  return [...runs.values()];
}

/** Builds and pushes an image, unless its registry already has the image. */
async function push(run: BuildRun, parent: pulumi.Resource): Promise<void> {
  if (await isPushed(run.image)) return;

  await runBuild(run, ["--push", `--tag=${run.image}`]);
  logMessage(
    parent,
    { kind: "activity", text: `built and pushed ${run.service}` },
    `services.${run.service}.build: built and pushed ${run.image}`,
  );
}

/**
 * Checks that this machine can build images.
 * @throws UserError if Docker is stopped, unless a registry already has all the images.
 */
async function requireDocker(
  runs: readonly BuildRun[],
  { errorPrefix, repository }: BuildSettings,
): Promise<void> {
  if (!isDockerStopped()) return;
  if (
    repository !== CLUSTER_REPOSITORY &&
    (await Promise.all(runs.map(({ image }) => isPushed(image)))).every(Boolean)
  )
    return;

  raise(errorPrefix, [
    {
      path: "build",
      reason: "Docker does not respond on this machine. Start Docker, and check with `docker version`",
    },
  ]);
}
