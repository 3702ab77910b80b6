/**
 * A writable bind mount of a local folder cannot work on a swarm, so it is replaced by a named volume. This file
 * describes those replacements for the preview and for the deployment script. Only that script, which runs on the manager,
 * can see which of the volumes already exist.
 */
import { quote } from "../../common/quote";
import type { Compose } from "./compose/compose";
import { exportAdvice, REMOVE_SOURCE } from "./compose/translate/source-mounts";

/**
 * Returns the preview's messages about the bind mounts of local folders that are replaced by named volumes.
 * @param former - The keys of the volumes that the last deployment mounted in place of local folders.
 */
export function describeFolders(
  stack: string,
  { folders }: Pick<Compose, "folders">,
  former: readonly string[],
): Pick<Compose, "notes" | "warnings" | "advice"> {
  const notes: string[] = [];
  const warnings: string[] = [];
  const advice: string[] = [];
  for (const [key, { at, path, absolutePath, hasFiles, isSource }] of Object.entries(folders)) {
    const line = `${at}: ${path} is the volume ${stack}_${key}`;
    const fix = former.includes(key)
      ? "If the service needs those files, move them to another folder, and mount that folder with `:ro`"
      : `So \`pulumi up\` refuses this mount unless the swarm already has that volume. Add \`:ro\` to upload the files, or import them: ${importCommand(stack, key, absolutePath)}`;

    if (isSource)
      warnings.push(
        former.includes(key)
          ? `${line}, so releases do not update the code in that volume. ${REMOVE_SOURCE}. ${exportAdvice(`${stack}_${key}`)}`
          : `${at}: \`pulumi up\` refuses the mount of ${path}, unless that mount is already deployed. ${REMOVE_SOURCE}`,
      );
    else if (hasFiles) advice.push(`${line}, which does not get the folder's local files. ${fix}`);
    else notes.push(line);
  }
  return { notes, warnings: [...warnings, ...advice], advice };
}

/**
 * Describes the stack's bind mounts of local folders for nodes-program/src/deploy/plan/folders.py, which runs on a
 * manager and cannot read those folders. In the result, `key` is a volume's key, and `at` is the mount's
 * location in the compose file.
 * - `folders`: the keys of the volumes that replace local folders.
 * - `filled`: the folders whose local files the volume does not get, with the command that imports the files.
 * - `nested`: the folders inside another mounted folder, whose volume has the key `outer`.
 * - `uploaded`: the mounts of folders whose files are uploaded.
 */
export function foldersForManager(
  stack: string,
  { folders, uploaded }: Pick<Compose, "folders" | "uploaded">,
): object {
  const entries = Object.entries(folders);
  return {
    folders: Object.keys(folders),
    filled: entries
      .filter(([, { hasFiles }]) => hasFiles)
      .map(([key, { at, path, absolutePath, isSource }]) => ({
        key,
        at,
        path,
        command: importCommand(stack, key, absolutePath),
        ...(isSource && { advice: REMOVE_SOURCE }),
      })),
    nested: entries.flatMap(([key, { at, path, inside }]) => inside.map(outer => ({ key, at, path, outer }))),
    uploaded,
  };
}

/**
 * Returns the shell command that imports a local folder into a volume. COPYFILE_DISABLE stops macOS's tar from adding `._`
 * files.
 */
const importCommand = (stack: string, key: string, folder: string): string =>
  `COPYFILE_DISABLE=1 tar -C ${quote(folder)} --numeric-owner -c . | digitalocean-swarm volumes import ${stack}_${key}`;
