/** Converts ordinary Docker Compose files into a single file that contains only what Swarm supports. */
import * as path from "node:path";

import { reportMarkers } from "./error-markers";
import { type ComposeError, ErrorCollector } from "./errors";
import { TooLarge } from "./limits";
import type { Disk } from "./load/disk";
import { overridesBeside } from "./load/files";
import { loadSources, type Sources } from "./load/sources";
import { ADD_VARIABLE, type LookUp, passwordsIn, plainValues } from "./load/variables";
import { emptyOptionalVariables } from "./optional-variables";
import { type ComposeFile, FILE, type Service } from "./table";
import { type Build, buildsOf } from "./translate/builds";
import { checkService } from "./translate/checks";
import { type Kind, readContents, withName } from "./translate/contents";
import type { TranslationContext } from "./translate/context";
import { reportUnmatched, warnOfDiscarded } from "./translate/discarded";
import { FolderKinds } from "./translate/folder-kinds";
import { withJobs } from "./translate/jobs";
import { warnOfLabels } from "./translate/labels";
import { awaitedIn, checkLifecycle } from "./translate/lifecycle";
import { type Folder, LocalMounts, type UploadedMount } from "./translate/local-mounts";
import { LocalVariables } from "./translate/local-variables";
import { type Release, releaseOf } from "./translate/release";
import { Routes } from "./translate/routes";
import { translate } from "./translate/service";
import { deployedName, withLoopbackHostEntry, withoutDots } from "./translate/service-names";
import { buildFor, sourceMountsOf, warnOfFrozenCode } from "./translate/source-mounts";
import { mountedCopies, setValue, warnOfStoredFiles, warnOfUnknownServices } from "./translate/stored-copies";
import { Uploads } from "./translate/uploads";
import {
  warnOfExtensions,
  warnOfHostMounts,
  warnOfPrivateFiles,
  warnOfTopLevelExtensions,
} from "./translate/warnings";
import { getOwnProperty, isTree, listOf, mapValues, type Tree, treeOf } from "./tree";

export type { Sources };

/** A stack in the form that is sent to a manager. It is valid only if no validation errors were found. */
export interface Compose {
  readonly file: { readonly services: Record<string, Tree>; readonly volumes: Record<string, unknown> };
  /** The contents of the configs and secrets that are not external, in base64. */
  readonly contents: Record<Kind, Record<string, string>>;
  /** Values that must be masked in messages. */
  readonly hidden: string[];
  /** The values in `hidden` that messages may show anyway, because they are clearly not secrets. */
  readonly plain: string[];
  /** The env file entries whose names suggest a password. */
  readonly passwords: (readonly [name: string, value: string])[];
  /** The absolute paths of the local files that contain secrets. */
  readonly secretFiles: string[];
  readonly composeFiles: string[];
  readonly release: Record<string, Release>;
  readonly builds: Record<string, Build>;
  /** The local folders that become volumes, indexed by volume key. */
  readonly folders: Record<string, Folder>;
  /**
   * The mounts of local folders whose files are uploaded. If the swarm already has a volume for such a folder, that
   * volume is mounted instead.
   */
  readonly uploaded: UploadedMount[];
  /** Messages for the preview, one for each key that had to be translated or dropped for Swarm. */
  readonly notes: string[];
  readonly warnings: string[];
  /** Maps each `x-ports` URL, without its scheme, to the service that serves it. */
  readonly urls: Record<string, string>;
  readonly errors: ComposeError[];
}

/** The merged compose files before their translation. */
export interface Merged {
  /** The valid keys, with the services of the active profiles. */
  readonly file: ComposeFile;
  /** All keys of the services of all profiles. */
  readonly written: Tree;
  /** The services that are written under `jobs`. */
  readonly jobs: readonly string[];
  /** The names of the variables that the files refer to. */
  readonly used: ReadonlySet<string>;
  readonly lookUp: LookUp;
  readonly disk: Disk;
  /** The absolute paths of the stored files that each service mounts. */
  readonly mountedCopies: Readonly<Record<string, readonly string[]>>;
}

const EMPTY_STACK: Omit<Compose, "errors"> = {
  file: { services: {}, volumes: {} },
  contents: { configs: {}, secrets: {} },
  hidden: [],
  plain: [],
  passwords: [],
  secretFiles: [],
  composeFiles: [],
  release: {},
  builds: {},
  folders: {},
  uploaded: [],
  notes: [],
  warnings: [],
  urls: {},
};

/** Reads and translates a stack's compose files, collecting all validation errors instead of stopping at the first. */
export const readCompose = (sources: Sources): Compose => inspectCompose(sources).compose;

/**
 * Reads a stack's compose files. Returns their translation for Swarm with all validation errors (`compose`), and the
 * untranslated files (`merged`). If the files exceed a size limit, returns an empty stack with that one error.
 */
export function inspectCompose(sources: Sources): { compose: Compose; merged?: Merged } {
  const collector = new ErrorCollector();
  try {
    const { merged, ...compose } = loadAndTranslate(sources, collector);

    // For a stack in Pulumi's configuration, an error about an unset variable names the command that sets the
    // variable.
    const errors = collector.all.map(error =>
      sources.settingPrefix && error.variable
        ? { ...error, reason: error.reason.replace(ADD_VARIABLE, setValue(error.variable, sources)) }
        : error,
    );
    return { compose: { ...compose, errors }, merged };
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
    return { compose: { ...EMPTY_STACK, errors: [{ path: "compose", reason: error.message }] } };
  }
}

/** Loads, validates and translates a stack's compose files. Validation errors are added to `collector`. */
function loadAndTranslate(
  sources: Sources,
  collector: ErrorCollector,
): Omit<Compose, "errors"> & { merged: Merged } {
  const { name: stack, variables, environment = {}, settingPrefix = "" } = sources;
  const { tree: loaded, project, disk, files, lookUp, used } = loadSources(sources, collector);
  const notes = new Set<string>();
  const note = (at: string, text: string) => void notes.add(`${collector.asWritten(at)}: ${text}`);
  const warnings = new Set<string>();
  const warn = (at: string, text: string) => void warnings.add(`${collector.asWritten(at)}: ${text}`);
  const translation: TranslationContext = {
    stack,
    settingPrefix,
    project,
    lookUp,
    variables,
    environment,
    disk,
    addError: collector.addError,
    note,
    warn,
  };

  // `docker compose` loads compose.override.yaml automatically. It is skipped here, because it is usually meant for local
  // development.
  for (const overrideFile of overridesBeside(sources.files))
    note(overrideFile, "is not read unless you list it in `overrides`");

  const { jobs, ...tree } = loaded;
  collector.jobs = Object.keys(treeOf(jobs));
  if (jobs) tree.services = withJobs(treeOf(tree.services), jobs, translation);

  // Parse the services of all profiles, and ignore errors for now. Only the services in active profiles are validated
  // later.
  const allServices = FILE({ services: tree.services }, "", () => undefined)?.services ?? {};
  const written = treeOf(tree.services);
  if (isTree(tree.services))
    tree.services = collector.services = inActiveProfiles(tree.services, sources.profiles, translation);
  for (const [name, service] of Object.entries(treeOf(tree.services)))
    warnOfExtensions(name, treeOf(service), translation);
  warnOfTopLevelExtensions(tree, translation);
  reportUnmatched(files.removals, collector, translation);

  const file = withoutDots(validateFile(emptyOptionalVariables(tree, translation), translation), translation);
  if (Object.keys(file.services ?? {}).length === 0 && collector.all.length === 0)
    collector.addError(
      "services",
      "there is no service to deploy; add a service. If every service has a profile, list the profiles to deploy in the stack's `profiles`",
      {
        kind: "no-service",
      },
    );

  const contents = {
    configs: readContents("configs", file, translation),
    secrets: readContents("secrets", file, translation),
  };

  // Skip short secrets when searching uploaded files, because they would match almost any file by chance.
  const secrets = (sources.secrets ?? []).filter(value => value.length >= 6);
  const uploads = new Uploads(contents, secrets, translation);
  const deployed = Object.values(file.services ?? {});
  const kinds = new FolderKinds(translation, deployed, Object.values(allServices), sources.folders ?? []);
  const localMounts = new LocalMounts(file, kinds, uploads, translation);
  const routes = new Routes(translation);
  const builds = sources.builds ? buildsOf(file, translation) : {};

  // From here on, `used` also gets the names that the lines of an `env_file` refer to.
  const referenced = new Set([...used, ...deployed.flatMap(inheritedNames)]);

  // Check and translate each service.
  const awaited = awaitedIn(file);
  const services = mapValues(file.services ?? {}, (service, name) => {
    if (!service.image && !getOwnProperty(builds, name))
      collector.addError(
        `services.${name}.image`,
        service.build
          ? "is missing; set `build.repository` on the stack, so that the image is built from the service's `build`"
          : "is missing; set an image, or give the service a `build`",
      );
    checkService(name, service, file, translation);
    checkLifecycle(name, service, awaited, translation);
    warnOfHostMounts(name, service, sources.deployed ?? "", translation);

    const sourceMounts = sourceMountsOf(service, buildFor(name, file, builds), project);
    warnOfFrozenCode(name, sourceMounts.keys(), file, translation);
    const reachable = routes.of(name, withLoopbackHostEntry(name, service, translation));
    const mounted = localMounts.of(name, reachable, sourceMounts);
    warnOfPrivateFiles(name, mounted, translation);
    return translate(name, mounted, awaited.completed.has(name), translation);
  });

  // Warn about the mounts, ports and variables that exist locally, but do not reach production.
  const deployedServices = Object.entries(file.services ?? {}).map(([name, declared]) => ({
    name,
    declared,
    environment: treeOf(services[name]?.environment),
    build: buildFor(name, file, builds),
    discarded: files.removals.discarded.filter(({ service }) => deployedName(service) === name),
  }));
  for (const service of deployedServices) warnOfDiscarded(service, file, translation);
  warnOfStoredFiles(deployedServices, file, translation);
  warnOfUnknownServices(Object.keys(written).map(deployedName), translation);
  new LocalVariables(deployedServices, file, translation).report(referenced, files.variableFiles);

  const folders = Object.fromEntries(localMounts.folders);
  const forSwarm = {
    services,
    // A bridge network cannot span nodes, so it becomes an overlay network.
    networks: {
      ...mapValues(file.networks ?? {}, network =>
        withName(network.driver === "bridge" ? { ...network, driver: "overlay" } : network),
      ),
      ...routes.networks,
    },
    volumes: { ...mapValues(file.volumes ?? {}, withName), ...mapValues(folders, () => ({})) },
    configs: contents.configs.declared,
    secrets: contents.secrets.declared,
  };
  warnOfLabels(forSwarm, translation);

  return {
    merged: {
      file,
      written,
      jobs: collector.jobs,
      used: new Set(used),
      lookUp,
      disk,
      mountedCopies: Object.fromEntries(
        deployedServices.map(service => [service.name, mountedCopies(service, file, translation)]),
      ),
    },
    file: forSwarm,
    contents: { configs: contents.configs.data, secrets: contents.secrets.data },
    hidden: disk.values.map(([, value]) => value),
    plain: plainValues(disk.values),
    passwords: passwordsIn(disk.values),
    secretFiles: [
      ...disk.envPaths,
      ...Object.values(file.secrets ?? {}).flatMap(secret => secret.file ?? []),
      ...uploads.secretFiles,
    ].map(secretFile => path.resolve(secretFile)),
    composeFiles: files.composeFiles,
    release: releaseOf(file, awaited),
    builds,
    folders,
    uploaded: localMounts.uploaded,
    notes: [...notes],
    warnings: [...warnings],
    urls: routes.urls,
  };
}

const inheritedNames = ({ environment = {} }: Service): string[] =>
  Object.keys(environment).filter(name => environment[name] === null);

/**
 * Returns the services that have no profile or an active one. If the stack sets no `profiles`, COMPOSE_PROFILES selects
 * them.
 */
function inActiveProfiles(
  services: Tree,
  requested: readonly string[],
  { lookUp, addError }: TranslationContext,
): Tree {
  const profilesOf = (service: unknown) => listOf(treeOf(service).profiles).map(String);
  const declaredProfiles = new Set(Object.values(services).flatMap(profilesOf));
  // Reject unknown profiles. Otherwise a misspelled profile name would silently remove that profile's services from the
  // swarm.
  for (const profile of requested)
    if (!declaredProfiles.has(profile) && profile !== "*")
      addError("profiles", `no service has the profile "${profile}"; correct or remove that name`);

  const profiles =
    requested.length > 0
      ? requested
      : (lookUp("COMPOSE_PROFILES") ?? "").split(",").map(profile => profile.trim());
  for (const profile of [...profiles, ...declaredProfiles]) reportMarkers(profile, "profiles", addError);

  const isActive = (profile: string) => profiles.includes(profile) || profiles.includes("*");
  return Object.fromEntries(
    Object.entries(services).filter(
      ([, service]) => profilesOf(service).length === 0 || profilesOf(service).some(isActive),
    ),
  );
}

/**
 * Validates the merged compose files. Errors in networks, volumes, configs and secrets that no deployed service uses are
 * ignored.
 */
function validateFile(tree: Tree, { addError }: TranslationContext): ComposeFile {
  const { services = {} } = FILE({ services: tree.services }, "", addError) ?? {};
  const used = new Set(["networks.default"]);
  for (const service of Object.values(services)) {
    for (const name of Object.keys(service.networks ?? {})) used.add(`networks.${name}`);
    for (const kind of ["volumes", "configs", "secrets"] as const)
      for (const { source } of service[kind] ?? []) used.add(`${kind}.${source}`);
  }

  const others = mapValues({ ...tree, services: null }, (objects, kind) => {
    if (!isTree(objects) || !["networks", "volumes", "configs", "secrets"].includes(kind)) return objects;

    const isUsedOrValid = ([name, declaration]: [string, unknown]) => {
      const errors: string[] = [];
      FILE({ [kind]: { [name]: declaration } }, "", at => errors.push(at));
      return used.has(`${kind}.${name}`) || errors.length === 0;
    };
    return Object.fromEntries(Object.entries(objects).filter(isUsedOrValid));
  });
  return { ...FILE(others, "", addError), services };
}
