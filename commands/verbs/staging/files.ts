/** Finds the private files on this machine that production reads, and staging must not. */
import * as path from "node:path";

import { VariableSources } from "../../../components/applications/stack/variable-sources";
import { isCommitted, isIgnoredByGit } from "../../../components/common/git";
import type { Values } from "../../values/values";
import { textOf } from "../init/local-files";

/** Returns the values with a stored copy of each such file. The copy of a file that this machine lacks is empty. */
export function withPrivateFilesStored(values: Values): Values {
  const { sources, compose, merged } = values;
  const { variableFiles, disk, file } = merged;

  const envFiles = VariableSources.localFiles(sources);
  const mounted = compose.mountedFiles.filter(isIgnoredByGit);
  // These are named like keys, or contain a secret variable.
  const uploaded = compose.secretFiles.filter(local => !compose.envFiles.includes(local));
  const secrets = Object.values(file.secrets ?? {}).flatMap(secret => secret.file ?? []);

  const isShared = (local: string) => !disk.stored.has(local) && !isCommitted(local);
  // A `.env` that supplies nothing today may get production's secrets later.
  const isUnused = (local: string) => isShared(local) && !envFiles.includes(path.resolve(local));
  const readsNoFile = variableFiles.every(isUnused);

  const local = [
    ...[...envFiles, ...mounted, ...uploaded, ...(readsNoFile ? [] : variableFiles)].filter(isShared),
    ...[...secrets, ...compose.declaredSecrets].filter(secret => !disk.stored.has(secret)),
  ];
  const copies = local.map(name => [path.relative(".", name), textOf(name) || "\n"] as const);
  return values.with({
    storedFiles: { ...sources.storedFiles, ...Object.fromEntries(copies) },
    envFiles: readsNoFile ? [] : sources.envFiles,
  });
}

/** Returns the files of the configs that Git ignores, by the configs' names. A config cannot have a stored copy. */
export function ignoredConfigs({ compose, merged }: Values): [name: string, file: string][] {
  return Object.entries(merged.file.configs ?? {}).flatMap(([name, { file }]) =>
    file && name in compose.contents.configs && isIgnoredByGit(file) ? [[name, file]] : [],
  );
}
