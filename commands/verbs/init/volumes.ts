/** Asks which paths below a removed source mount need a volume. */
import * as path from "node:path";

import { isFile } from "../../../components/stack/compose/load/files";
import { keyOf } from "../../../components/stack/compose/translate/folder-kinds";
import { hasCode, isFolder, isInside } from "../../../components/stack/compose/translate/folders";
import type { Draft, View } from "./draft";
import { DATA_FOLDER, DATABASE_FILE, DEVELOPMENT } from "./guesses";
import { pathsIn, shown } from "./local-files";
import { itemsOf, type Questions, refuse, say, warn } from "./questions";
import { replaceMounts } from "./review/mounts";

/** A volume's path in one service. Services that had the same local folder share the volume. */
interface Use {
  readonly service: string;
  readonly target: string;
  readonly local: string;
}

export async function askVolumes(questions: Questions, draft: Draft): Promise<void> {
  if (draft.unmounted.length === 0) {
    if (questions.flags.volumes)
      warn("--volumes is ignored, because no source mount is removed. Add volumes to the compose file");
    return;
  }
  const view = draft.read();
  const targets = [...new Set(draft.unmounted.map(({ target }) => target))];
  const usesOf = (typed: string) =>
    /^(none|no|n)$/i.test(typed) ? [] : itemsOf(typed).flatMap(item => usesAt(item, draft));
  const answer = await questions.ask({
    text: `Which folders need a volume, such as ${targets[0]}/uploads`,
    flag: "volumes",
    byDefault: likelyData(view, draft).join(", ") || "none",
    parse: typed => (usesOf(typed), typed),
  });
  const uses = usesOf(answer);
  for (const service of view.services) {
    const { volumes = [] } = service.declared;
    const added = uses
      .filter(use => use.service === service.name && !volumes.some(({ target }) => target === use.target))
      .map(({ local, target }) => ({
        type: "volume" as const,
        source: volumeFor(local, view, draft),
        target,
      }));
    if (added.length > 0) replaceMounts(service, [...volumes, ...added], draft);
    for (const { source, target } of added) {
      draft.override.set(["volumes", source], {}, "Keeps its files from one release to the next.");
      say(
        `${service.name} gets the volume ${draft.name}_${source} at ${target}. It starts with the image's files of that folder.`,
      );
    }
  }
}

function volumeFor(local: string, { compose }: View, { folder }: Draft): string {
  let key = keyOf(path.relative(folder, local));
  while (key in compose.file.volumes) key += "-files";
  return key;
}

/** @param typed - `[SERVICE:]PATH`, where the path is in the container, or relative to the removed mount. */
function usesAt(typed: string, { unmounted }: Draft): Use[] {
  const [, name, written = ""] = /^(?:([\w.-]+):)?(.*)$/.exec(typed) ?? [];
  if (/^y(es)?$/i.test(typed)) refuse("name the folders, or answer none");
  const uses = unmounted.flatMap(({ service, folder, target: mounted }) => {
    const isLocalPath = !path.isAbsolute(written) && isInside(path.resolve(written), folder);
    const target = path.resolve(mounted, isLocalPath ? path.relative(folder, written) : written);
    const isOnly = new Set(unmounted.map(other => other.service)).size === 1;
    if (name ? name !== service : !isOnly && !isInside(target, mounted)) return [];
    const local = path.join(folder, isInside(target, mounted) ? path.relative(mounted, target) : target);
    if (isFile(local) || DATABASE_FILE.test(target))
      refuse(
        `${target} is a file. Have the application keep it in a folder of its own, and name that folder`,
      );
    if (isInside(mounted, target) || isCode(local))
      refuse(
        `${target} has code, which a volume would freeze at the first release. Name a folder that has only data`,
      );
    return { service, target, local };
  });
  if (uses.length === 0)
    refuse(
      `${typed} is not below a removed mount. Write SERVICE:PATH, such as ${unmounted[0]?.service}:/data`,
    );
  return [...new Map(uses.map(use => [use.service, use])).values()];
}

/** Frameworks cache generated code deeper in their data folders, so only the top level of those counts. */
const isCode = (folder: string): boolean =>
  DATA_FOLDER.test(path.basename(folder)) ? pathsIn(folder).filter(isFile).some(hasCode) : hasCode(folder);

/** Returns the container paths of the folders that look like data, and warns of a database that no volume can keep. */
function likelyData({ services }: View, { unmounted }: Draft): string[] {
  const [found, stranded] = [new Set<string>(), new Set<string>()];
  for (const { service, folder, target } of unmounted) {
    const mounts = services.find(({ name }) => name === service)?.declared.volumes ?? [];
    for (const local of pathsIn(folder, 3)) {
      const inner = path.relative(folder, local);
      const isDatabase = DATABASE_FILE.test(local) && !DEVELOPMENT.test(path.dirname(inner));
      if (!isDatabase && !(DATA_FOLDER.test(inner.replace(/^.*\/(?=uploads?$)/, "")) && isFolder(local)))
        continue;
      const data = isDatabase ? path.dirname(local) : local;
      const inContainer = path.join(target, path.relative(folder, data));
      if ([...found, ...mounts.map(mount => mount.target)].some(outer => isInside(inContainer, outer)))
        continue;
      const hasSchema = pathsIn(data).some(file => /\/migrat\w+$|\.prisma$/.test(file));
      if (data !== folder && !isCode(data) && !hasSchema) found.add(inContainer);
      else if (isDatabase) stranded.add(local);
    }
  }
  for (const file of stranded)
    warn(
      `${shown(file)} lies among the code, so its data is lost at each release. Have the application keep it in a folder of its own, with a volume`,
    );
  return [...found];
}
