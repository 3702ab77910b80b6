/** Finds mounts of source code. */
import * as path from "node:path";

import { destinationsOf } from "../../../../components/applications/stack/build/dockerfile";
import { within } from "../../../../components/applications/stack/compose/load/disk";
import { isFile } from "../../../../components/applications/stack/compose/load/files";
import {
  displayPathOf,
  isLocal,
  isNamedLikeData,
  type Mount,
} from "../../../../components/applications/stack/compose/translate/folder-kinds";
import {
  hasCode,
  isFolder,
  isInside,
} from "../../../../components/applications/stack/compose/translate/folders";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { sourceMountsOf } from "../../../../components/applications/stack/compose/translate/source-mounts";
import type { Draft } from "../draft/draft";
import { containerEnvFilesOf, type OpenedFile } from "../draft/env-files";
import { type Change, combine, mountText, type Suggestion } from "../draft/suggestion";
import type { ServiceView } from "../draft/view";
import { ASSET_FOLDER, DEPENDENCY_FOLDER } from "../guesses";
import { displayPath, pathsIn } from "../local-files";
import { isDataStore } from "../site/fronts";
import { ASSETS_LABEL } from "./assets";
import { startScriptOf } from "./commands";
import { describeWithheldFiles, provideEnvFile } from "./env-mounts";

/** Maps a service's source mounts to their local folders. */
type SourceMounts = ReadonlyMap<Mount, string>;

/** Suggests removing the mounts that put local source code over the code in an image. */
export function* sourceMounts(draft: Draft): Generator<Suggestion> {
  const { services } = draft.view;
  const foldersBySourceMount = new Map(
    services.flatMap(({ declared, build }) => [...sourceMountsOf(declared, build, draft.folder)]),
  );
  const otherMounts = services
    .flatMap(({ declared }) => declared.volumes ?? [])
    .filter(mount => !foldersBySourceMount.has(mount));

  // A named volume may be the only way in which another service gets the files.
  const isSharedVolume = ({ type, source }: Mount) =>
    type === "volume" && otherMounts.some(other => other.source === source);

  for (const service of services) {
    const sources = [...foldersBySourceMount].filter(
      ([mount]) => service.declared.volumes?.includes(mount) && !isSharedVolume(mount),
    );
    if (sources.length > 0) yield suggestUnmount(service, new Map(sources), draft);
  }
  yield* needlessProjectMounts(draft);
}

/**
 * Returns the suggestion to remove a service's mounts of source code and dependencies. Other mounts and env
 * files below the source code move to the code's path in the image.
 */
function suggestUnmount(service: ServiceView, sources: SourceMounts, draft: Draft): Suggestion {
  const { name, keys } = service;
  const { volumes = [] } = service.declared;
  const withImagePath = <T extends { target?: string }>(mount: T) => ({
    ...mount,
    target: pathInImage(mount.target ?? "", service, sources),
  });

  // Decide which mounts are removed, and which mounts only get a new target.
  const removed = volumes.filter(
    mount =>
      sources.has(mount) || isDependencyVolume(mount, sources) || mountsFileInImage(mount, service, draft),
  );
  const moved = volumes.filter(
    mount =>
      !removed.includes(mount) && withImagePath(mount).target !== path.resolve("/", mount.target ?? ""),
  );
  const added = moved.map(withImagePath);

  const files = envFilesOnlyInSourceMount(service, draft).map(withImagePath);
  const provided = combine(files.map(({ file, target }) => provideEnvFile(service, file, target, draft)));

  // Describe the changes for the user.
  const targets = [...removed, ...moved].map(({ target }) => target).join(", ");
  const mounted = [
    ...added.map(mountText),
    ...provided.changes
      .filter(change => change.kind === "mount-file")
      .map(
        ({ file, target }) =>
          `${displayPath(file)} read-only at ${target} (if an installer must write to it, set the application up with its own commands through \`exec\` instead)`,
      ),
  ];

  const instead = mounted.length > 0 ? `, and mount ${mounted.join(", ")}` : "";
  return {
    where: name,
    what: `mounts ${[...sources.keys()].map(displayPathOf).join(", ")} over the code in its image`,
    fix: [
      `Remove the mount at ${targets}${instead}`,
      ...describeWithheldFiles(provided.changes),
      "Files that the service writes into the code's folder, such as SQLite or uploads, then need a volume",
    ].join(". "),
    changes: [
      ...[...removed, ...moved].map((mount): Change => ({ kind: "remove-mount", keys, mount })),
      ...added.map((mount): Change => ({ kind: "add-mount", keys, mount })),
      ...provided.changes,
    ],
    values: provided.values,
  };
}

/**
 * Returns whether a folder will contain the new Pulumi project, whose node_modules make the folder too
 * large to upload.
 */
export const willContainProject = (folder: string, { flags }: Draft): boolean =>
  isInside(path.resolve(flags.dir), folder);

/**
 * Suggests removing a data store's unused mount of the repository. Developers add such a mount to exchange
 * dumps.
 */
function* needlessProjectMounts(draft: Draft): Generator<Suggestion> {
  for (const service of draft.view.services.filter(isDataStore))
    for (const mount of (service.declared.volumes ?? []).filter(isLocal)) {
      const { source = "", target = "" } = mount;
      const isUsed =
        /^\/(etc|docker-entrypoint)/.test(target) ||
        isNamedLikeData("", target) ||
        [startScriptOf(service), ...Object.values(service.environment)].some(text => text.includes(target));
      if (willContainProject(within(draft.folder, source), draft) && !isUsed)
        yield {
          where: service.name,
          what: `mounts the repository at ${target}, which a swarm cannot do`,
          fix: "Remove that mount",
          changes: [{ kind: "remove-mount", keys: service.keys, mount }],
        };
    }
}

/**
 * Translates a container path below a source mount to the matching path in the image, which may have the
 * code in a different folder.
 */
export function pathInImage(target: string, { build, stage }: ServiceView, sources: SourceMounts): string {
  const [sourceMount, folder = ""] = [...sources].find(([mount]) => isInside(target, mount.target)) ?? [];
  if (!sourceMount || !build || !stage) return path.resolve("/", target);

  const mounted = path.resolve("/", sourceMount.target ?? "");
  const destinations = destinationsOf(folder, build, stage.copies);
  return path.join(
    destinations.includes(mounted) ? mounted : (destinations.at(-1) ?? mounted),
    path.relative(mounted, target),
  );
}

/**
 * Returns whether a mount is a volume for dependencies such as node_modules, which only keeps mounted source
 * code from hiding the image's packages. An anonymous volume always counts. A named volume must be at the
 * root of the mounted code, or beside a package.json in that code.
 */
function isDependencyVolume({ type, source, target = "" }: Mount, sources: SourceMounts): boolean {
  if (type !== "volume" || !DEPENDENCY_FOLDER.test(target)) return false;
  if (!source) return true;

  return [...sources].some(([outer, folder]) => {
    const parent = path.relative(outer.target ?? "", path.dirname(target));
    const isPackage = parent === "" || isFile(path.join(folder, parent, "package.json"));
    return isInside(target, outer.target) && isPackage;
  });
}

/** Returns whether a mount is of a file that the image has too, such as package.json. */
function mountsFileInImage(mount: Mount, { build, stage }: ServiceView, { folder }: Draft): boolean {
  const { source = "", target = "" } = mount;
  const file = within(folder, source);
  const isCodeFile =
    !isFolder(file) && /\.([cm]?[jt]s|py)$|\/(package|tsconfig)[^/]*\.json$|lock[^/]*$/.test(file);
  if (!isLocal(mount) || !build || !stage || !isCodeFile) return false;

  const destinations = destinationsOf(file, build, [...stage.copies, ...stage.inputs]);
  return destinations.includes(target) || /\/package(-lock)?\.json$/.test(file);
}

/** Returns the env files that the application would lose with its source mount. */
function envFilesOnlyInSourceMount(service: ServiceView, draft: Draft): OpenedFile[] {
  const opened = containerEnvFilesOf(service, draft).filter(({ file }) => draft.textOf(file) !== "");
  return opened.filter(({ file }) => opened.every(other => other.file !== file || other.via === "source"));
}

/** Returns the mounts of code that is not in the image, and that cannot be uploaded. */
export function undeployableCodeMounts(service: ServiceView, draft: Draft): Mount[] {
  const { declared, build, stage } = service;
  const inImage = sourceMountsOf(declared, build, draft.folder);
  // Code in a further folder of an image that has its own may be the service's output.
  const imageHasCode = stage?.copies.some(({ from }) => isFolder(from) && pathsIn(from).some(hasCode));

  return (declared.volumes ?? []).filter(mount => {
    if (!isLocal(mount) || inImage.has(mount) || isDataStore(service)) return false;
    const folder = path.resolve(within(draft.folder, mount.source ?? ""));
    if (willContainProject(folder, draft)) return true;

    // `compose.folders` lists the local folders that become volumes instead of being uploaded.
    const volume = Object.values(draft.view.compose.folders).find(
      ({ absolutePath }) => absolutePath === folder,
    );
    return (
      volume?.hasFiles && !imageHasCode && !isNamedLikeData(folder, mount.target ?? "") && hasCode(folder)
    );
  });
}

/**
 * Returns the advice to copy a mounted folder into the image. The mount must stay in the compose file, so
 * that the next run asks which of its folders need a volume.
 */
export const adviceToCopyIntoImage = ({ target }: Mount): string =>
  `Give the service a \`build\` whose Dockerfile copies that folder to ${target}, and installs its dependencies. Keep the mount: \`init\` then removes it for production, and asks which folders need a volume`;

/** Warns of each mount of code that is not in the service's image, and cannot be uploaded. */
export function* missingCodeWarnings(draft: Draft): Generator<Suggestion> {
  for (const service of draft.view.services)
    for (const mount of undeployableCodeMounts(service, draft))
      if (willContainProject(within(draft.folder, mount.source ?? ""), draft))
        yield {
          where: service.name,
          what: `has NO PRODUCTION MODE in these files: it gets its code only from the mount of ${displayPathOf(mount)}`,
          fix: "Give the service an image that contains the code",
        };
      else
        yield {
          where: service.name,
          what: `mounts ${displayPathOf(mount)}, whose files cannot be uploaded, so the stack cannot be deployed`,
          fix: `If the service only writes to ${mount.target}, mount a named volume there, and in any service that reads or serves those files. If the service needs this machine's files: ${adviceToCopyIntoImage(mount)}`,
        };
}

/**
 * Warns of volumes with static assets that no service refreshes. Docker copies an image's files only into
 * an empty volume.
 */
export function* staleAssetWarnings({ view }: Draft): Generator<Suggestion> {
  const built = view.services.filter(({ build, software }) => build && !PROXY_SOFTWARE.test(software));
  const copiesAssetsAtStart = (service: ServiceView) =>
    /\b(collectstatic|precompile|cp|rsync)\b/.test(startScriptOf(service));
  const refilled = built.filter(copiesAssetsAtStart).flatMap(({ declared }) => declared.volumes ?? []);

  for (const { name, declared } of built)
    for (const { type, source, target = "", read_only } of declared.volumes ?? []) {
      const hasAssets = type === "volume" && source && !read_only && ASSET_FOLDER.test(target);
      if (hasAssets && !refilled.some(mount => mount.source === source))
        yield {
          where: name,
          what: `the volume ${source} gets the image's files at ${target} only in the first release`,
          fix: `If only this service serves the files, replace the volume with the label \`${ASSETS_LABEL}: ${target}\`. Otherwise copy the files into the volume at each start`,
        };
    }
}
