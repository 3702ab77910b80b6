/** Names the volumes that `init` adds. */
import { keyOf } from "../../../../components/applications/stack/compose/translate/folder-kinds";

/**
 * Returns a different key for each folder, even for `data` and `.data`. A key that is in use gets the suffix `-files`.
 * @param taken - The keys of the volumes that the compose files already have.
 */
export function volumeKeys(folders: readonly string[], taken: readonly string[]): Map<string, string> {
  const keys = new Map<string, string>();
  for (const folder of new Set(folders)) {
    let key = keyOf(folder);
    while ([...taken, ...keys.values()].includes(key)) key += "-files";
    keys.set(folder, key);
  }
  return keys;
}
