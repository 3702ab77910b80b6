/** Loads a stack's inputs: its variables, its env files and its compose files. */
import * as path from "node:path";

import { git } from "../../../../common/git";
import type { ErrorCollector } from "../errors";
import { getOwnProperty, type Tree } from "../tree";
import { Disk, type Report } from "./disk";
import { Files, folderOf } from "./files";
import { StoredFiles } from "./stored-files";
import type { LookUp, Variables } from "./variables";

/** The inputs from which a stack is read. */
export interface Sources {
  readonly name: string;
  /** The compose files, each given as a path or as inline contents. */
  readonly files: readonly string[];
  readonly variables: Variables;
  readonly profiles: readonly string[];
  /** The files with further variables. @default the `.env` beside the first compose file */
  readonly envFiles?: readonly string[];
  /** The texts that are read instead of local files, indexed by path. @default none */
  readonly storedFiles?: Readonly<Record<string, string>>;
  /** The values that outrank each service's own `environment`. @default none */
  readonly environment?: Readonly<Record<string, Variables>>;
  /** The start of the stack's configuration keys, such as `stacks.shop.`. @default "", for a stack in a program */
  readonly settingPrefix?: string;
  /** The values of the secret variables. @default none */
  readonly secrets?: readonly string[];
  /** Whether services may have a `build` instead of an `image`. @default false */
  readonly builds?: boolean;
  /** Whether to mask the values from `.env` and each `env_file`. @default false */
  readonly hides?: boolean;
  /** The keys of the volumes that the last deployment mounted in place of local folders. @default none */
  readonly folders?: readonly string[];
  /** The last deployed compose file as JSON, with secrets masked. @default "" */
  readonly deployed?: string;
}

/** The variable that contains the hash of the current Git commit. */
export const COMMIT_VARIABLE = "DIGITALOCEAN_SWARM_COMMIT";

export interface Loaded {
  /** The merged compose files, not yet validated. */
  readonly tree: Tree;
  readonly project: string;
  readonly disk: Disk;
  readonly files: Files;
  readonly lookUp: LookUp;
  /** The names of the variables that have been looked up so far. */
  readonly used: ReadonlySet<string>;
}

/**
 * Reads a stack's variables and env files, and merges its compose files without validating them. With
 * `keepsReferences`, the values that are passed to a service's processes or its build stay uninterpolated.
 */
export function loadSources(
  sources: Sources,
  errors: ErrorCollector,
  { keepsReferences = false } = {},
): Loaded {
  const variables = { COMPOSE_PROJECT_NAME: sources.name, ...sources.variables };
  const used = new Set<string>();
  let commit: string | undefined;
  const lookUpStackVariable: LookUp = name => {
    used.add(name);
    if (name === COMMIT_VARIABLE && !getOwnProperty(variables, name))
      return (commit ??= git(folderOf(sources.files), "rev-parse", "HEAD")?.trim());
    return getOwnProperty(variables, name);
  };

  const stored = new StoredFiles(sources.storedFiles, name =>
    Object.hasOwn(sources.variables, name) ? lookUpStackVariable(name) : undefined,
  );
  for (const key of Object.keys(sources.storedFiles ?? {}))
    if (stored.keys.get(path.resolve(key)) !== key)
      errors.add("", stored.settingOf(key), `is the same file as "${key}"; remove one of the copies`);

  const project = folderOf(sources.files);
  const disk = new Disk(errors, sources.hides ?? false, stored);
  const files = new Files(project, disk, errors, keepsReferences);
  const report: Report = (reason, details) => errors.add("", "envFiles", reason, details);
  const envFiles = sources.envFiles?.map(envFile => ({ path: envFile, report }));
  const lookUp = files.variables(lookUpStackVariable, project, envFiles);

  return { tree: files.load(sources.files, project, lookUp), project, disk, files, lookUp, used };
}
