/** Asks which folders of a service's code need a volume, and which of its volumes only have the image's files. */
import * as path from "node:path";

import { isFile } from "../../../components/applications/stack/compose/load/files";
import {
  DATABASE_FILE,
  isNamedLikeData,
} from "../../../components/applications/stack/compose/translate/folder-kinds";
import { hasCode, isInside } from "../../../components/applications/stack/compose/translate/folders";
import { sourceMountsOf } from "../../../components/applications/stack/compose/translate/source-mounts";
import type { Draft } from "./draft/draft";
import { type Change, namesOf, type Suggestion, titleOf } from "./draft/suggestion";
import { apply } from "./draft/verify";
import { volumeKeys } from "./draft/volume-keys";
import { DATA_FOLDER } from "./guesses";
import { displayPath, pathsIn } from "./local-files";
import { isNone, itemsOf, type Questions, refuse, say, warn } from "./questions";
import {
  type CodeFolder,
  codeFolderOf,
  databaseFolderOf,
  dataFoldersIn,
  foldersWithoutVolume,
  hasSamePathInImage,
  hasTrackedContent,
  inContainer,
  sqliteLossWarnings,
  trackedFilesIn,
} from "./review/data";
import { pathInImage } from "./review/mounts";
import { printNewChanges } from "./review/review";

/**
 * Prompts for the folders in which the application writes data. Returns the planned stack `start` with a
 * named volume at each chosen folder.
 */
export async function promptForVolumes(questions: Questions, start: Draft): Promise<Draft> {
  // Find the code folders that may contain data: code whose bind mount `init` has removed, and code in built
  // images.
  const isGeneratedFile = start.application.newFile !== undefined;
  const unmountedCode = unmountedFolders(start);
  const lacksVolume = (code: CodeFolder) =>
    foldersWithoutVolume(code.service, start).length > 0 || databaseFolderOf(code, start) !== undefined;
  const mayAddVolumes = questions.mayChange || Boolean(questions.flags.volumes);
  const builtCode = start.view.services
    .filter(service => service.keys[0] !== "jobs" && !unmountedCode.some(code => code.service === service))
    .flatMap(service => codeFolderOf(service) ?? [])
    .filter(code => isGeneratedFile || (mayAddVolumes && lacksVolume(code)));

  const folders = [...unmountedCode, ...builtCode];
  const [first] = folders;
  if (!first) {
    if (questions.flags.volumes)
      warn(
        "--volumes is ignored, because no service seems to lack a volume. Add volumes to the compose file",
      );
    return start;
  }

  // Let the user remove the existing volumes that only cache dependencies.
  const draft = await promptForRemainingVolumes(questions, unmountedCode, start);

  // Propose the data folders without tracked files or code, and the folders of SQLite databases. A path needs
  // the prefix `SERVICE:` unless all services share one code folder.
  const hasOneCodeFolder = new Set(folders.map(({ folder }) => folder)).size === 1;
  const proposed = folders.flatMap(code =>
    dataFoldersIn(code, draft)
      .filter(local => unmountedCode.includes(code) || hasSamePathInImage(local, code))
      .filter(
        local =>
          !hasTrackedContent(local) &&
          !containsSourceCode(local) &&
          !/[\s,;"']/.test(inContainer(local, code)),
      )
      .map(local => `${hasOneCodeFolder ? "" : `${code.service.name}:`}${inContainer(local, code)}`),
  );

  const databases = folders.flatMap(code => databaseFolderOf(code, draft) ?? []);

  // Mention any SQLite database without a volume, and then prompt.
  for (const { service } of folders)
    for (const suggestion of sqliteLossWarnings(service, draft)) questions.explain(`${titleOf(suggestion)}.`);

  const changed = await questions.prompt({
    text: `Which folders need a volume, such as ${path.join(first.target, "uploads")}`,
    flag: "volumes",
    byDefault: [...new Set([...proposed, ...databases])].join(", ") || "none",
    parse(typed) {
      const chosenFolders = isNone(typed)
        ? []
        : itemsOf(typed).flatMap(item => parseDataFolder(item, folders));
      return addVolumes(chosenFolders, draft);
    },
  });
  return printNewChanges(draft, changed);
}

/**
 * Returns the source code folders whose bind mounts `init` has removed, each with its service and its path in
 * the image.
 */
function unmountedFolders(draft: Draft): CodeFolder[] {
  return draft.view.services.flatMap(service => {
    const volumes = draft
      .changes("remove-mount")
      .filter(({ keys }) => keys.join() === service.keys.join())
      .map(({ mount }) => mount);
    const sources = sourceMountsOf({ ...service.declared, volumes }, service.build, draft.folder);

    return [...sources].map(([{ target = "" }, folder]) => ({
      service,
      folder,
      target: pathInImage(target, service, sources),
    }));
  });
}

/**
 * Prompts whether to keep each named volume of the services whose source mounts were removed. Such a volume
 * may contain data, or only cache dependencies for development.
 */
async function promptForRemainingVolumes(
  questions: Questions,
  folders: readonly CodeFolder[],
  start: Draft,
): Promise<Draft> {
  const mounts = [...new Set(folders.map(({ service }) => service))]
    .flatMap(service => (service.declared.volumes ?? []).map(mount => ({ service, mount })))
    .filter(
      ({ mount: { type, source, target = "" } }) =>
        type === "volume" && source && !isNamedLikeData("", target),
    );

  let draft = start;
  for (const volume of new Set(mounts.map(({ mount }) => mount.source))) {
    const uses = mounts.filter(({ mount }) => mount.source === volume);
    const where = namesOf(uses.map(({ service }) => service));
    const what = `the volume ${volume} hides the files that later images contain at ${uses[0]?.mount.target}`;
    const report = questions.mayChange ? say : warn;
    report(
      `${where}: ${what}. Keep the volume if it contains data. Remove the volume if it contains dependencies that the image installs.`,
    );
    if (!questions.mayChange) continue;

    if ((await questions.choose(`The volume ${volume}`, ["keep", "remove"], "keep")) === "remove") {
      const changes = uses.map(({ service, mount }): Change => ({
        kind: "remove-mount",
        keys: service.keys,
        mount,
      }));
      draft = apply(draft, { where, what, fix: "Remove it", changes });
    }
  }
  return draft;
}

/**
 * Returns the draft with a named volume at each folder. Services that had the same local folder share its
 * volume.
 */
function addVolumes(folders: readonly CodeFolder[], draft: Draft): Draft {
  const pathOf = ({ folder }: CodeFolder) => path.relative(draft.folder, folder);
  const keys = volumeKeys(folders.map(pathOf), Object.keys(draft.view.compose.file.volumes));
  return folders.map(data => suggestVolume(data, keys.get(pathOf(data)) ?? "", draft)).reduce(apply, draft);
}

/**
 * Returns the suggestion to mount the named volume `source` at a data folder, and to keep that folder's
 * untracked local files out of the image.
 */
function suggestVolume({ service, folder, target }: CodeFolder, source: string, draft: Draft): Suggestion {
  const fix = [`Mount the volume ${draft.application.name}_${source} at ${target}`];
  const changes: Change[] = [
    { kind: "add-mount", keys: service.keys, mount: { type: "volume", source, target } },
    { kind: "set", keys: ["volumes", source], value: {} },
  ];
  if (hasTrackedContent(folder)) fix.push("The volume gets the repository's files only in the first release");

  // Docker fills a new volume from the image.
  const kept = trackedFilesIn(folder);
  if (pathsIn(folder, 5).some(file => isFile(file) && !kept.includes(file))) {
    changes.push({ kind: "exclude", file: folder, kept });
    fix.push(
      `Add this machine's files in ${displayPath(folder)} to .dockerignore, so that production does not start with them`,
    );
  }
  return { where: service.name, what: `keeps its files in ${target}`, fix: fix.join(". "), changes };
}

/**
 * Resolves a typed path to a data folder in each matching service that has no volume there yet. Refuses a
 * file, and a folder with code.
 * @param typed - `[SERVICE:]PATH`, where the path is in the container, or relative to the code's folder.
 */
function parseDataFolder(typed: string, codeFolders: readonly CodeFolder[]): CodeFolder[] {
  const [, serviceName, typedPath = ""] = /^(?:([\w.-]+):)?(.*)$/.exec(typed) ?? [];
  if (/^y(es)?$/i.test(typed)) refuse("name the folders, or answer none");

  const hasSingleService = new Set(codeFolders.map(({ service }) => service)).size === 1;

  const matches = codeFolders.flatMap(({ service, folder, target: root }) => {
    const isLocalPath = !path.isAbsolute(typedPath) && isInside(path.resolve(typedPath), folder);
    const target = path.resolve(root, isLocalPath ? path.relative(folder, typedPath) : typedPath);

    // Without `SERVICE:`, the path applies to the only service, or to each service whose code contains the
    // path.
    if (serviceName ? serviceName !== service.name : !hasSingleService && !isInside(target, root)) return [];

    // A path outside the code has no local folder, but needs a name for its volume.
    const local = path.join(
      folder,
      isInside(target, root) ? path.relative(root, target) : `.${target.slice(1)}`,
    );
    if (isFile(local) || DATABASE_FILE.test(target))
      refuse(
        `${target} is a file. Have the application keep it in a folder of its own, and name that folder`,
      );
    if (isInside(root, target) || containsSourceCode(local))
      refuse(
        `${target} has code, which a volume would freeze at the first release. Name a folder that has only data`,
      );
    return { service, folder: local, target };
  });

  if (matches.length === 0)
    refuse(
      `${typed} is not below a service's code. Write SERVICE:PATH, such as ${codeFolders[0]?.service.name}:/data`,
    );

  // Keep one folder for each service, unless that folder already has a mount.
  return [...new Map(matches.map(data => [data.service, data])).values()].filter(
    ({ service, target }) =>
      !service.declared.volumes?.some(mount => mount.source && mount.target === target),
  );
}

/**
 * Returns whether a folder contains source code. In a folder such as `storage`, only the top level counts,
 * because frameworks cache generated code below it.
 */
const containsSourceCode = (folder: string): boolean =>
  DATA_FOLDER.test(path.basename(folder)) ? pathsIn(folder).filter(isFile).some(hasCode) : hasCode(folder);
