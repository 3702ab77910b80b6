/** Finds the private files on this machine that production reads, and staging must not. */
import * as path from "node:path";

import { within } from "../../../components/applications/stack/compose/load/disk";
import { folderOf, isFile } from "../../../components/applications/stack/compose/load/files";
import { isLocal } from "../../../components/applications/stack/compose/translate/folder-kinds";
import { VariableSources } from "../../../components/applications/stack/variable-sources";
import { isCommitted, isIgnoredByGit } from "../../../components/common/git";
import type { Values } from "../../values/values";
import { textOf } from "../init/local-files";

const SECRET_FILE = /key|secret|credential|passw|token|\.(pem|p12|pfx)$/i;

/** Returns the values with a stored copy of each such file. The copy of a file that this machine lacks is empty. */
export function withPrivateFilesStored(values: Values): Values {
  const { sources, compose, merged } = values;
  const { variableFiles, disk, file } = merged;

  const envFiles = VariableSources.localFiles(sources);
  const mounted = Object.values(file.services ?? {})
    .flatMap(({ volumes = [] }) => volumes.filter(isLocal))
    .map(({ source = "" }) => path.resolve(within(folderOf(sources.files), source)))
    .filter(source => isFile(source) && (SECRET_FILE.test(path.basename(source)) || isIgnoredByGit(source)));
  // These include the keys in a mounted folder.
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
