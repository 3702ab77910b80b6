/**
 * Converts ordinary Docker Compose files into a single file that contains only what Swarm supports.
 *
 * The program parses the files itself, so that a preview finds mistakes without Docker. An unset variable is an error
 * only if its field survives overrides and profiles.
 */
import * as path from "node:path";

import type { Hazard } from "../hazard";
import { type ComposeError, ErrorCollector } from "./errors";
import { TooLarge } from "./limits";
import type { Disk } from "./load/disk";
import { type Loaded, loadSources, type Sources } from "./load/sources";
import type { LookUp } from "./load/variables";
import { passwordsIn, plainValues } from "./secrecy";
import { selectServices } from "./select";
import type { ComposeFile, Service } from "./table";
import type { Build } from "./translate/builds";
import type { Kind } from "./translate/contents";
import type { TranslationContext } from "./translate/context";
import { type DeployedService, warnOfDiscarded } from "./translate/discarded";
import {
  type FileTranslation,
  startFileTranslation,
  translateObjects,
  translateServices,
} from "./translate/file";
import { reportLabels } from "./translate/labels";
import type { Folder, UploadedMount } from "./translate/local-mounts";
import { LocalVariables } from "./translate/local-variables";
import { type Release, releaseOf } from "./translate/release";
import { deployedName } from "./translate/service-names";
import { buildFor } from "./translate/source-mounts";
import { mountedCopies, reportUnknownServices, setValue, warnOfStoredFiles } from "./translate/stored-copies";
import { type Tree, treeOf } from "./tree";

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
  /** The absolute paths of the local files that are mounted, alone or with their folder. */
  readonly mountedFiles: string[];
  /** Those of `secretFiles` that were read as env files. */
  readonly envFiles: string[];
  /** Those of `secretFiles` that are the `file` of a secret. */
  readonly declaredSecrets: string[];
  /** The variables of all env files. */
  readonly envEntries: (readonly [name: string, value: string])[];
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
  /** Those of the `warnings` that may need no action. */
  readonly advice: string[];
  readonly hazards: Hazard[];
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
  /** The top-level `name`, with which Compose names the images that it builds. */
  readonly projectName?: string;
  /** The services that are written under `jobs`. */
  readonly jobs: readonly string[];
  /** The names of the variables that the files refer to. */
  readonly used: ReadonlySet<string>;
  readonly lookUp: LookUp;
  readonly disk: Disk;
  /** The env files that `${NAME}` is read from. */
  readonly variableFiles: readonly string[];
  /** The default `.env` files that do not exist. That of the first compose file comes first. */
  readonly missingFiles: readonly string[];
  /** Whether the first compose file would get its variables from a `.env`, which does not exist. */
  readonly lacksDotEnv: boolean;
  /** The local env files of which a warning says that production does not read them. */
  readonly warnedEnvFiles: ReadonlySet<string>;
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
  mountedFiles: [],
  envFiles: [],
  declaredSecrets: [],
  envEntries: [],
  composeFiles: [],
  release: {},
  builds: {},
  folders: {},
  uploaded: [],
  notes: [],
  warnings: [],
  advice: [],
  hazards: [],
  urls: {},
};

/** Reads and translates a stack's compose files, collecting all validation errors instead of stopping at the first. */
export const readCompose = (sources: Sources): Compose => inspectCompose(sources).compose;

/**
 * Reads a stack's compose files. Returns their translation for Swarm with all validation errors (`compose`), and the
 * untranslated files (`merged`). If the files exceed a size limit, returns an empty stack with that one error.
 */
export function inspectCompose(sources: Sources): { compose: Compose; merged?: Merged } {
  const collector = new ErrorCollector(
    // For a stack in Pulumi's configuration, the advice names the command that sets the variable.
    sources.settingPrefix ? name => setValue(name, sources) : undefined,
  );
  try {
    const { merged, ...compose } = loadAndTranslate(sources, collector);
    return { compose: { ...compose, errors: collector.all }, merged };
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
  const loaded = loadSources(sources, collector);
  const { disk, files, lookUp, used } = loaded;
  const messages: Messages = { notes: new Set(), warnings: new Set(), advice: new Set(), hazards: [] };
  const translation = contextOf(sources, loaded, collector, messages);

  const { file, written, allServices } = selectServices(sources, loaded, collector, translation);
  const parts = startFileTranslation(file, allServices, sources, translation);
  // From here on, `used` also gets the names that the lines of an `env_file` refer to.
  const referenced = new Set([...used, ...Object.values(file.services ?? {}).flatMap(inheritedNames)]);
  const services = translateServices(parts, sources.deployed ?? "", translation);

  // Warn about the mounts, ports and variables that exist locally, but do not reach production.
  const deployed = deployedServices(parts, services, loaded);
  for (const service of deployed) warnOfDiscarded(service, file, translation);
  warnOfStoredFiles(deployed, file, translation);
  reportUnknownServices(Object.keys(written).map(deployedName), Object.keys(services), translation);
  const warnedEnvFiles = new LocalVariables(deployed, file, translation).report(
    referenced,
    files.variableFiles,
  );

  const forSwarm = { services, ...translateObjects(parts) };
  reportLabels(forSwarm, translation);

  return {
    merged: {
      file,
      written,
      projectName: typeof loaded.tree.name === "string" ? loaded.tree.name : undefined,
      jobs: collector.jobs,
      used: new Set(used),
      lookUp,
      disk,
      variableFiles: files.variableFiles,
      missingFiles: files.missingFiles,
      lacksDotEnv: !sources.envFiles && files.missingFiles[0] === path.join(loaded.project, ".env"),
      warnedEnvFiles,
      mountedCopies: Object.fromEntries(
        deployed.map(service => [service.name, mountedCopies(service, file, translation)]),
      ),
    },
    file: forSwarm,
    contents: { configs: parts.contents.configs.data, secrets: parts.contents.secrets.data },
    ...secretsOf(parts, disk),
    composeFiles: files.composeFiles,
    release: releaseOf(file, parts.awaited),
    builds: parts.builds,
    folders: Object.fromEntries(parts.localMounts.folders),
    uploaded: parts.localMounts.uploaded,
    notes: [...messages.notes],
    warnings: [...messages.warnings],
    advice: [...messages.advice],
    hazards: messages.hazards,
    urls: parts.routes.urls,
  };
}

interface Messages {
  readonly notes: Set<string>;
  readonly warnings: Set<string>;
  readonly advice: Set<string>;
  readonly hazards: Hazard[];
}

/** Returns the context whose functions add errors to `collector`, and all other findings to the messages. */
function contextOf(
  { name: stack, variables, environment = {}, settingPrefix = "" }: Sources,
  { project, lookUp, disk }: Loaded,
  collector: ErrorCollector,
  { notes, warnings, advice, hazards }: Messages,
): TranslationContext {
  return {
    stack,
    settingPrefix,
    project,
    lookUp,
    variables,
    environment,
    disk,
    addError: collector.addError,
    note: (at, text) => void notes.add(`${collector.asWritten(at)}: ${text}`),
    warn: (at, text) => void warnings.add(`${collector.asWritten(at)}: ${text}`),
    advise: (at, text) => {
      for (const messages of [warnings, advice]) messages.add(`${collector.asWritten(at)}: ${text}`);
    },
    addHazard: hazard => void hazards.push({ ...hazard, path: collector.asWritten(hazard.path) }),
  };
}

/** Describes each service as it was declared, with the environment of its translation in `services`. */
function deployedServices(
  { file, builds }: FileTranslation,
  services: Record<string, Tree>,
  { files }: Loaded,
): DeployedService[] {
  return Object.entries(file.services ?? {}).map(([name, declared]) => ({
    name,
    declared,
    environment: treeOf(services[name]?.environment),
    build: buildFor(name, file, builds),
    discarded: files.removals.discarded.filter(({ service }) => deployedName(service) === name),
  }));
}

/** Returns the values and the local files that may be secret. */
function secretsOf(
  { file, uploads }: FileTranslation,
  disk: Disk,
): Pick<
  Compose,
  | "hidden"
  | "plain"
  | "passwords"
  | "secretFiles"
  | "mountedFiles"
  | "envFiles"
  | "declaredSecrets"
  | "envEntries"
> {
  const envFiles = [...disk.envPaths];
  const declaredSecrets = Object.values(file.secrets ?? {}).flatMap(secret =>
    secret.file ? path.resolve(secret.file) : [],
  );
  return {
    hidden: disk.values.map(([, value]) => value),
    plain: plainValues(disk.values),
    passwords: passwordsIn(disk.values),
    secretFiles: [
      ...envFiles,
      ...declaredSecrets,
      ...[...uploads.secretFiles].map(upload => path.resolve(upload)),
    ],
    mountedFiles: uploads.files.map(upload => path.resolve(upload)),
    envFiles,
    declaredSecrets,
    envEntries: disk.values,
  };
}

const inheritedNames = ({ environment = {} }: Service): string[] =>
  Object.keys(environment).filter(name => environment[name] === null);
