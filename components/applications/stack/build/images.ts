/**
 * Provides images for services that have a `build`. A preview only computes the image tags, and an update also builds the
 * missing images.
 *
 * A build is not a Pulumi resource, because it leaves nothing to delete, and its secrets must stay out of the state.
 */
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { raise, type ValidationError } from "../../../common/errors";
import { CLUSTER_REPOSITORY, storeRepository } from "../../../common/image-store";
import { describesChanges, log, logActivity, logMessage } from "../../../common/log";
import { stackChecks } from "../../../common/run";
import { record } from "../../../common/run-record";
import type { SavedImages, StackHistory } from "../../../last-state/stacks";
import type { ProgramCluster } from "../../../ssh/access";
import { surroundings } from "../../../surroundings/surroundings";
import type { Compose, Merged } from "../compose/compose";
import { HIDDEN } from "../compose/load/variables";
import type { Tree } from "../compose/tree";
import type { Hazard } from "../hazard";
import type { PlannedBuild } from "./ahead";
import { buildAll } from "./build-all";
import { type BuildRun, isDockerStopped, isPushed, runBuild, updateLocalCopy, whyNoBuildx } from "./buildx";
import { missingContentHazards } from "./checkout";
import { checkBuilds, unreadableError } from "./checks";
import { parentImageHazards } from "./parent-images";
import { readsOf } from "./reads";
import { type Rebuild, type TaggedImage, Tagger } from "./tags";
import { uncommittedFileWarnings } from "./uncommitted";
import { storeErrors, Upload } from "./upload";

/** Matches an image repository without a tag: https://github.com/distribution/reference/blob/v0.6.0/reference.go */
const REPOSITORY = /^[a-z\d][a-z\d.-]*(:\d+)?(\/[a-z\d]([\w.-]*[a-z\d])?)+$/;
const FRESH_OPTIONS = ["--pull", "--no-cache"];

/** The context shared by all image builds of a stack. */
export interface BuildSettings {
  readonly errorPrefix: string;
  /** The stack's name in the swarm. */
  readonly stack: string;
  readonly cluster?: ProgramCluster;
  readonly repository: string;
  /** Such as `stacks.shop.`, or empty in the user's own program. */
  readonly settingPrefix: string;
  readonly rebuild: Rebuild;
  readonly history: StackHistory;
  readonly commit: string;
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
  /** The image of each service that has a `build`. */
  readonly images: ReadonlyMap<string, TaggedImage>;
  readonly saved: SavedImages;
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
  { images }: NamedImages,
  settings: BuildSettings,
): Promise<ProvidedImages> {
  const { errorPrefix, repository, deployed, parent } = settings;
  for (const compose of [real, redacted]) setImages(compose, images);
  const runs = buildRunsOf(real, images, settings);
  const sources = Object.fromEntries(images.values().map(({ image, source }) => [image, source]));
  if (!surroundings().buildsImages) return { sources };

  const changed = runs.filter(({ image }) => !deployed.includes(`"${image}"`));
  const usesStore = repository === CLUSTER_REPOSITORY;
  for (const run of runs) if (!changed.includes(run)) run.onReuse();

  // Check that this machine can build the images that the last deployment did not have.
  if (surroundings().makesOptionalRequests && settings.history.isNew && changed.length > 0) {
    const check = requireDocker(changed, settings);
    stackChecks().push(check);
    await check;
  }
  const problem = changed.length > 0 && (await whyNoBuildx());
  raise(errorPrefix, problem ? [{ path: "build", reason: problem }] : []);

  for (const { service, build } of describesChanges() ? changed : [])
    for (const warning of uncommittedFileWarnings(service, build, images.get(service)?.sources.entries ?? []))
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
  for (const base of new Set(changed.flatMap(({ build, pulls }) => (pulls ? readsOf(build).images : [])))) {
    logActivity(parent, "pulling", base);
    if (!(await updateLocalCopy(base)))
      void log.warn(
        `this machine could not update its copy of ${base}, from which later builds start. Run \`docker pull ${base}\` to see why`,
        parent,
      );
  }

  // Unlike a registry, the store can lose a deployed image: with its only droplet.
  if (usesStore && runs.length > 0) {
    const upload = new Upload(runs, changed, errorPrefix, parent);
    if (settings.history.isNew) upload.startBuilds();
    else upload.startEarly();
    return { sources, upload };
  }

  await buildAll(errorPrefix, changed, run => push(run, parent));
  return { sources };
}

/** Checks the builds, and names their images. */
export async function nameImages(
  real: Compose,
  merged: Merged | undefined,
  settings: BuildSettings,
): Promise<NamedImages> {
  const { errorPrefix, stack, cluster, repository, commit, rebuild, history, masked, parent } = settings;
  const project = {
    folder: path.resolve(pulumi.getRootDirectory()),
    name: pulumi.getProject(),
    stack: pulumi.getStack(),
  };
  const { errors, hazards, reader } = checkBuilds(real, masked, text => void log.warn(text, parent), project);
  const usesStore = repository === CLUSTER_REPOSITORY;
  raise(errorPrefix, [
    ...(usesStore ? storeErrors(real.builds, cluster) : repositoryErrors(repository)),
    ...errors,
  ]);

  const prefix = usesStore ? storeRepository(stack) : repository;
  const tagger = new Tagger(reader, { repository: prefix, commit, rebuild, history });
  const results = await Promise.all(
    Object.entries(real.builds).map(([service, build]) =>
      tagger.tag(build).then(
        tagged => ({ service, build, tagged }),
        (error: unknown) => unreadableError(service, build, error),
      ),
    ),
  );
  raise(
    errorPrefix,
    results.filter(result => "reason" in result),
  );

  for (const base of surroundings().buildsImages ? tagger.baseImages.unanswered : [])
    void log.info(
      `neither this machine's Docker nor a registry shows whether ${base} has \`ONBUILD\` instructions, so the images that start from it are rebuilt for any change in their contexts`,
      parent,
    );

  const { saved } = tagger;
  const images = new Map<string, TaggedImage>();
  for (const { service, build, tagged } of results.filter(result => "tagged" in result)) {
    images.set(service, tagged);
    reader.record(build, tagged.sources);
    hazards.push(...missingContentHazards(service, build, tagged.sources, saved.formerlyMissing));
  }
  if (merged) hazards.push(...parentImageHazards(stack, real, merged, images));
  return { images, saved, hazards };
}

/** Returns a validation error unless `build.repository` is `cluster` or a valid repository name. */
export function repositoryErrors(repository: string): ValidationError[] {
  if (repository === CLUSTER_REPOSITORY) return [];
  if (REPOSITORY.test(repository) && repository === repository.toLowerCase()) return [];
  const reason =
    "must be a repository in lower case and without a tag, such as `ghcr.io/team/shop`. To use the cluster's image store instead of a registry, set the value `cluster`";
  return [{ path: "build.repository", reason }];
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
function setImages({ file: { services } }: Compose, images: NamedImages["images"]): void {
  const newImageByOld = new Map([...images].map(([name, { image }]) => [services[name]?.image, image]));
  newImageByOld.delete(undefined);
  for (const [name, service] of Object.entries(services)) {
    for (const hook of (service.pre_start ?? []) as Tree[])
      if (newImageByOld.has(hook.image)) hook.image = newImageByOld.get(hook.image);
    service.image = images.get(name)?.image ?? newImageByOld.get(service.image) ?? service.image;
  }
}

/**
 * Returns the settings for building each distinct image, with functions that mask secrets in the output and log the
 * progress. Several services may share an image.
 */
function buildRunsOf(real: Compose, images: NamedImages["images"], settings: BuildSettings): BuildRun[] {
  const { rebuild, secrets, settingPrefix, parent } = settings;
  const byImage = Map.groupBy(Object.entries(real.builds), ([service]) => images.get(service)?.image ?? "");

  return [...byImage].flatMap(([image, builds]) => {
    const [[service, first] = []] = builds;
    if (service === undefined || !first) return [];

    // Any of the services may ask for a fresh build.
    const fresh = builds.flatMap(([, { options }]) =>
      options.filter(option => FRESH_OPTIONS.includes(option)),
    );
    const build = { ...first, options: [...new Set([...first.options, ...fresh])] };
    const freshKeys = builds.flatMap(([name, { freshKeys: keys = [] }]) =>
      keys.map(key => `\`services.${name}.${key}\``),
    );
    const onReuse = () => {
      if (freshKeys.length > 0)
        void log.warn(
          `services.${service}.build: an image of the same sources exists, so no build runs, despite ${freshKeys.join(" and ")}. To rebuild the image, change \`${settingPrefix}redeploy\``,
          parent,
        );
    };

    const buildSecrets = Object.values(build.secrets).flatMap(secret =>
      "value" in secret ? secret.value : [],
    );
    const hide = (text: string) =>
      [...secrets, ...buildSecrets]
        .flatMap(secret => secret.split("\n"))
        .filter(secret => secret.length >= 4)
        .reduce((redacted, secret) => redacted.replaceAll(secret, HIDDEN), text);
    const onProgress = (step: string) => logActivity(parent, `building ${service}`, step);
    return { service, image, build, pulls: rebuild.pulls, hide, onProgress, onReuse };
  });
}

/** Builds and pushes an image, unless its registry already has the image, and `redeploy` is unchanged. */
async function push(run: BuildRun, parent: pulumi.Resource): Promise<void> {
  if (!run.pulls && (await isPushed(run.image))) {
    run.onReuse();
    return;
  }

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
