/** Finds data that no volume keeps. After the first release, `status` checks the running containers too. */
import * as path from "node:path";

import { destinationsOf } from "../../../../components/applications/stack/build/dockerfile";
import { within } from "../../../../components/applications/stack/compose/load/disk";
import { isFile } from "../../../../components/applications/stack/compose/load/files";
import type { Service } from "../../../../components/applications/stack/compose/table";
import {
  DATABASE_FILE,
  isLocal,
} from "../../../../components/applications/stack/compose/translate/folder-kinds";
import {
  hasCode,
  isFolder,
  isInside,
  NO_CONTENT,
} from "../../../../components/applications/stack/compose/translate/folders";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { gitFiles } from "../../../../components/common/git";
import type { Draft } from "../draft/draft";
import { settingsOf } from "../draft/settings";
import type { Suggestion } from "../draft/suggestion";
import type { ServiceView } from "../draft/view";
import { DATA_FOLDER, DATABASE, DEVELOPMENT, SETTINGS_FILE } from "../guesses";
import { displayPath, pathsIn, readWithoutComments, sourceFilesMatching } from "../local-files";
import { isDataStore } from "../site/fronts";
import { startScriptOf } from "./commands";
import { runsServer } from "./data-stores";

const LOADS_SQLITE = "(import|require|adapter|provider|open).{0,40}sqlite|usesqlite";

/** A local folder with code, and its path in a service's container. */
export interface CodeFolder {
  readonly service: ServiceView;
  readonly folder: string;
  readonly target: string;
}

export const inContainer = (local: string, { folder, target }: CodeFolder): string =>
  path.join(target, path.relative(folder, local));

/**
 * Returns a service's build context, and the path of that code in the container. Returns `undefined` for
 * pulled images, data stores and proxies.
 */
export function codeFolderOf(service: ServiceView): CodeFolder | undefined {
  const { build, stage, software } = service;
  if (!build || !stage || isDataStore(service) || PROXY_SOFTWARE.test(software)) return undefined;
  const target = destinationsOf(build.context, build, stage.copies).at(-1) ?? stage.workdir;
  return { service, folder: build.context, target };
}

/**
 * Returns the container paths of a service's writable volumes and bind mounts, except for configuration
 * folders.
 */
const writableTargetsOf = ({ declared }: ServiceView): string[] =>
  (declared.volumes ?? [])
    .filter(
      ({ source, target = "", read_only }) =>
        source && !read_only && !/^\/(etc|docker-entrypoint)/.test(target),
    )
    .map(({ target = "" }) => target);

/** Returns whether a container path is in a writable mount, so that its files survive a release. */
export const isInWritableMount = (target: string, service: ServiceView): boolean =>
  writableTargetsOf(service).some(outer => isInside(target, outer));

/** Returns the files in a folder that belong to the application. Without Git, those are all but its databases. */
export const trackedFilesIn = (folder: string): string[] =>
  gitFiles(folder, "ls-files") ??
  pathsIn(folder, 5).filter(file => isFile(file) && !DATABASE_FILE.test(file));

/** Returns whether releases bring files for a folder, which a volume would freeze. */
export const hasTrackedContent = (folder: string): boolean =>
  trackedFilesIn(folder).some(file => !NO_CONTENT.test(path.basename(file)));

const databasesIn = (folder: string): string[] =>
  pathsIn(folder, 3).filter(
    file => DATABASE_FILE.test(file) && !DEVELOPMENT.test(path.dirname(path.relative(folder, file))),
  );

/**
 * Returns the local folders in a service's code that seem to contain data, and have no volume: folders with a
 * name such as `uploads`, and folders with a database file.
 */
export function dataFoldersIn(code: CodeFolder, draft: Draft): string[] {
  const { folder, service } = code;

  // In a fresh clone, some data folders exist only as lines of .gitignore.
  const ignored = readWithoutComments(path.join(folder, ".gitignore"))
    .split("\n")
    .map(line => line.trim().replaceAll(/^\/|\/\**$/g, ""))
    .filter(line => /^\.?[\w/-]+$/.test(line) && line !== "instance")
    .map(line => path.join(folder, line));
  // The name counts only at the top level, except for `uploads`. A folder with source files is not data.
  const namedLikeData = [...pathsIn(folder, 3), ...ignored].filter(local => {
    const name = path.relative(folder, local).replace(/^.*\/(?=uploads?$)/, "");
    return (
      DATA_FOLDER.test(name) &&
      !isFile(local) &&
      !pathsIn(local).some(file => !isFolder(file) && hasCode(file))
    );
  });

  // Leave out the folders whose data belongs to other services.
  const mountedByOthers = draft.view.services
    .filter(other => other.build?.context !== folder && !PROXY_SOFTWARE.test(other.software))
    .flatMap(({ declared }) => declared.volumes ?? [])
    .filter(isLocal)
    .map(({ source = "" }) => within(draft.folder, source));
  const candidates = [
    ...new Set([...namedLikeData, ...databasesIn(folder).map(file => path.dirname(file))]),
  ].filter(local => local !== folder && !mountedByOthers.some(source => isInside(source, local)));

  // Leave out the folders that an outer candidate or an existing volume covers.
  return candidates
    .filter(
      local =>
        !candidates.some(outer => outer !== local && isInside(local, outer) && !hasTrackedContent(outer)),
    )
    .filter(local => !isInWritableMount(inContainer(local, code), service));
}

/** Warns of database servers, SQLite files and data folders that have no volume. */
export function* dataLossWarnings(draft: Draft): Generator<Suggestion> {
  for (const service of draft.view.services.filter(({ keys }) => keys[0] !== "jobs")) {
    const isDatabaseServer = DATABASE.test(service.software) && runsServer(service);

    // A mounted file, such as a dump, becomes a config.
    const mounts = (draft.view.compose.file.services[service.name] as Service | undefined)?.volumes;
    if (isDatabaseServer && writableTargetsOf({ ...service, declared: { volumes: mounts } }).length === 0)
      yield {
        where: service.name,
        what: "is a database without a volume, so its DATA IS LOST at each restart",
        fix: "Mount a named volume at the database's folder",
      };
    if (!isDataStore(service) && !PROXY_SOFTWARE.test(service.software))
      yield* sqliteLossWarnings(service, draft);

    const folders = foldersWithoutVolume(service, draft);
    if (folders.length > 0)
      yield {
        where: service.name,
        what: `has no volume at ${folders.join(", ")}`,
        fix: "Each release loses the files that the service writes outside a volume. Mount a named volume at each folder that contains only data",
      };
  }
}

/**
 * Returns whether a local folder has the same relative path in the image. That is not so if the image has
 * only compiled output.
 */
export const hasSamePathInImage = (local: string, code: CodeFolder): boolean =>
  (code.service.stage?.copies ?? []).some(
    ({ from, to }) =>
      from === code.folder || (isFolder(from) && to === inContainer(from, code) && !hasTrackedContent(local)),
  );

/**
 * Returns `SERVICE:FOLDER`, with the container folder of a service's SQLite database. Returns `undefined` if
 * that folder is unknown, overlaps the code's folder, or already has a volume.
 */
export function databaseFolderOf({ service, target }: CodeFolder, draft: Draft): string | undefined {
  const folder = path.dirname(findSqliteUse(service, draft)?.file ?? "/");
  const codeRoots = [target, codeFolderOf(service)?.target ?? target];
  const isOutsideCode =
    codeRoots.every(root => !isInside(folder, root) && !isInside(root, folder)) && /^[\w/.-]+$/.test(folder);
  return isOutsideCode && !isInWritableMount(folder, service) ? `${service.name}:${folder}` : undefined;
}

/** Returns the container paths of a service's data folders, such as `uploads`, that have no volume. */
export function foldersWithoutVolume(service: ServiceView, draft: Draft): string[] {
  const code = codeFolderOf(service);
  if (!code) return [];

  // Keep the folders whose path in the image is known, and that have no volume in a subfolder either.
  return dataFoldersIn(code, draft)
    .filter(local => DATA_FOLDER.test(path.basename(local)) && hasSamePathInImage(local, code))
    .map(local => inContainer(local, code))
    .filter(folder => !writableTargetsOf(service).some(target => isInside(target, folder)));
}

/** Warns if a service seems to use a SQLite database that is not in a volume. */
export function* sqliteLossWarnings(service: ServiceView, draft: Draft): Generator<Suggestion> {
  const { source, file } = findSqliteUse(service, draft) ?? {};
  if (!source || (file && isInWritableMount(file, service))) return;

  // A file whose path is unknown may be in a volume. `status` checks the real files.
  if (!file && writableTargetsOf(service).some(target => !path.extname(target))) return;

  yield {
    where: service.name,
    what: `seems to use SQLite (${source}), whose DATA IS LOST at each release`,
    fix: "Have the application keep the database in a folder of its own, and mount a named volume there",
  };
}

/**
 * Looks for signs of SQLite in a service's variables, command and code. Returns where the sign was found,
 * and the database's path in the container if that is known.
 */
function findSqliteUse(service: ServiceView, draft: Draft): { source: string; file?: string } | undefined {
  // First, look for a variable with a database file or a `sqlite` URL.
  const settings = settingsOf(draft).filter(setting => setting.service === service);
  const pathSetting = settings.find(({ value }) => /\.(db|sqlite3?)($|[?;])/.test(value));
  const setting = pathSetting ?? settings.find(({ value }) => /^sqlite/i.test(value));

  // In `sqlite:///app.db`, some libraries read a relative path, and others an absolute one.
  const file = /(?:^|=|:\/\/\/|:)(\/[^/][^?;]*)/.exec(pathSetting?.value ?? "")?.[1];
  if (setting) return { source: setting.name, file };

  // Next, look for a database file in the start command.
  const argument = startScriptOf(service)
    .split(/[\s="']/)
    .find(word => word.startsWith("/") && DATABASE_FILE.test(word));
  if (argument) return { source: "its command", file: argument };

  // Finally, look in the code's folder: for a database file, a settings file, or an import of SQLite.
  const code = codeFolderOf(service);
  if (!code) return undefined;

  const hasDatabaseServer = draft.view.services.some(({ software }) => DATABASE.test(software));
  const databases = hasDatabaseServer ? [] : databasesIn(code.folder);
  const database =
    databases.find(local => !isInWritableMount(inContainer(local, code), service)) ?? databases[0];
  if (database) return { source: displayPath(database), file: inContainer(database, code) };

  // With a database server, a settings file that reads the environment probably has SQLite only as a default.
  const settingsFiles = pathsIn(code.folder, 3)
    .filter(local => SETTINGS_FILE.test(local))
    .filter(local => !hasDatabaseServer || !/environ|getenv|env[.(]/.test(readWithoutComments(local)));
  const source =
    settingsFiles.find(local => readWithoutComments(local).includes("sqlite")) ??
    (hasDatabaseServer ? undefined : sourceFilesMatching(code.folder, LOADS_SQLITE)[0]);
  return source ? { source: displayPath(source) } : undefined;
}
