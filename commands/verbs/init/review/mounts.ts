/** Finds mounts of source code, and data without a volume. */
import * as path from "node:path";

import { destinationsOf } from "../../../../components/stack/build/dockerfile";
import { within } from "../../../../components/stack/compose/load/disk";
import {
  isLocal,
  isNamedLikeData,
  type Mount,
  shownPath,
} from "../../../../components/stack/compose/translate/folder-kinds";
import { hasCode, isFolder, isInside } from "../../../../components/stack/compose/translate/folders";
import { sourceMountsOf } from "../../../../components/stack/compose/translate/source-mounts";
import { listOf } from "../../../../components/stack/compose/tree";
import type { Draft, ServiceView, View } from "../draft";
import { ASSET_FOLDER, DATABASE, DEPENDENCY_FOLDER, PROXY, SQLITE } from "../guesses";
import { codeOf } from "../local-files";
import { settingsFilesOf } from "./commands";
import { openedFilesOf } from "./env-files";
import type { Finding } from "./finding";

/** Compose cannot remove one mount, so the whole list is replaced. */
export function replaceMounts(
  { name, keys }: ServiceView,
  mounts: readonly Mount[],
  { override, unmounted }: Draft,
): void {
  const targets = unmounted.filter(({ service }) => service === name).map(({ target }) => target);
  const comment = `The code at ${targets.join(", ")} comes from the image. Files written there are lost at each release, unless a volume has them.\nThis list replaces that of your compose files, so add later mounts here too.`;
  const short = (mount: Mount) => {
    const { type, source, target, read_only, ...options } = mount;
    return type === "tmpfs" || Object.keys(options).length > 0
      ? mount
      : [source, target, read_only && "ro"].filter(Boolean).join(":");
  };
  override.replace([...keys, "volumes"], mounts.map(short), comment);
}

export function* sourceMounts({ services, compose }: View, draft: Draft): Generator<Finding> {
  const all = new Map(
    services.flatMap(({ declared, build }) => [...sourceMountsOf(declared, build, draft.folder)]),
  );
  const kept = new Set(services.flatMap(({ declared }) => declared.volumes ?? []));
  // A named volume may be the only way in which another service gets the files.
  const isShared = ({ type, source }: Mount) =>
    type === "volume" && [...kept].some(other => other.source === source && !all.has(other));
  for (const service of services) {
    const {
      name,
      declared: { volumes = [] },
    } = service;
    const mounts = volumes.filter(mount => all.has(mount) && !isShared(mount));
    // A new list would hide the errors of the present one.
    const isValid =
      listOf(service.written.volumes).length === volumes.length &&
      !JSON.stringify(service.written.volumes ?? []).includes("\\u0000");
    if (mounts.length === 0 || !isValid) continue;
    const moved = (mount: Mount) => ({
      ...mount,
      target: pathInImage(mount.target ?? "", service, mounts, all),
    });
    const removed = volumes.filter(mount => mounts.includes(mount) || repeatsImage(mount, service, draft));
    const isRefused = (folder = "") =>
      isInside(path.resolve(draft.flags.dir), folder) ||
      Object.values(compose.folders).some(({ absolutePath }) => absolutePath === folder);
    yield {
      where: name,
      what: `mounts ${mounts.map(shownPath).join(", ")} over the code in its image`,
      todo: `Remove the mount at ${removed.map(({ target }) => target).join(", ")}. Files written there, such as SQLite or uploads, are then lost at each release`,
      isRequired:
        mounts.filter(isLocal).some(mount => isRefused(all.get(mount))) ||
        compose.faults.some(({ path: at }) => at.includes(`.${name}.volumes[`)),
      apply() {
        for (const mount of mounts)
          draft.unmounted.push({ service: name, folder: all.get(mount) ?? "", target: moved(mount).target });
        replaceMounts(
          service,
          [...volumes.filter(mount => !removed.includes(mount)), ...envMountsOf(service, draft)].map(moved),
          draft,
        );
        for (const mount of removed) kept.delete(mount);
        for (const { type, source } of removed)
          if (type === "volume" && source && ![...kept].some(other => other.source === source))
            draft.override.remove(["volumes", source], "The image has these files.");
      },
    };
  }
}

/** A production image may have the code at another path than the source mount. Paths below that mount move with it. */
function pathInImage(
  target: string,
  { build, stage }: ServiceView,
  mounts: readonly Mount[],
  folders: ReadonlyMap<Mount, string>,
): string {
  const outer = mounts.find(mount => isInside(target, mount.target));
  if (!outer || !build || !stage) return target;
  const mounted = path.resolve("/", outer.target ?? "");
  const places = destinationsOf(folders.get(outer) ?? "", build, stage.copies);
  return path.join(
    places.includes(mounted) ? mounted : (places.at(-1) ?? mounted),
    path.relative(mounted, target),
  );
}

/** Returns whether a mount only accompanies a source mount: a volume for dependencies, or a file such as package.json. */
function repeatsImage(mount: Mount, { build, stage }: ServiceView, { folder }: Draft): boolean {
  const { type, source = "", target = "" } = mount;
  if (type === "volume") return DEPENDENCY_FOLDER.test(target);
  const file = within(folder, source);
  if (
    !isLocal(mount) ||
    !build ||
    !stage ||
    isFolder(file) ||
    !/\.([cm]?[jt]s|py)$|\/(package|tsconfig)[^/]*\.json$|lock/.test(file)
  )
    return false;
  return (
    destinationsOf(file, build, [...stage.copies, ...stage.inputs]).includes(target) ||
    /\/package(-lock)?\.json$/.test(file)
  );
}

/** Returns a mount for the `.env` that the application would lose with its source mount. */
function envMountsOf(service: ServiceView, draft: Draft): Mount[] {
  const opened = openedFilesOf(service, draft);
  return opened
    .filter(
      ({ file, target }) =>
        !draft.copied.has(file) && opened.every(other => other.target !== target || other.via === "source"),
    )
    .map(({ file, target }) => ({
      type: "bind",
      source: `./${path.relative(draft.folder, file)}`,
      target,
      read_only: true,
    }));
}

/** Returns the mounts of code that is not in the image, and that cannot be uploaded. */
export function mountsWithoutImage(
  { declared, build }: ServiceView,
  { compose }: View,
  draft: Draft,
): Mount[] {
  const inImage = sourceMountsOf(declared, build, draft.folder);
  return (declared.volumes ?? []).filter(mount => {
    if (!isLocal(mount) || inImage.has(mount)) return false;
    const folder = path.resolve(within(draft.folder, mount.source ?? ""));
    const volume = Object.values(compose.folders).find(({ absolutePath }) => absolutePath === folder);
    return (
      isInside(path.resolve(draft.flags.dir), folder) ||
      (volume?.hasFiles === true && !isNamedLikeData(folder, mount.target ?? "") && hasCode(folder))
    );
  });
}

export function* missingCode(view: View, draft: Draft): Generator<Finding> {
  for (const service of view.services)
    for (const mount of mountsWithoutImage(service, view, draft))
      yield {
        where: service.name,
        what: `gets its code only from the mount of ${shownPath(mount)}, which \`pulumi up\` refuses`,
        todo: `Give it a \`build\` whose Dockerfile copies that folder to ${mount.target}, and remove the mount`,
      };
}

export function* missingVolumes({ services }: View, { unmounted }: Draft): Generator<Finding> {
  const hasDatabase = services.some(({ software }) => DATABASE.test(software));
  for (const service of services) {
    const {
      name: where,
      declared: { volumes = [], command, entrypoint },
      software,
      environment,
      keys,
    } = service;
    if (
      keys[0] === "jobs" ||
      volumes.some(
        ({ source, target = "", read_only }) =>
          source && !read_only && !/^\/(etc|docker-entrypoint)/.test(target),
      )
    )
      continue;
    const isServer =
      DATABASE.test(software) &&
      !entrypoint &&
      /^(-|postgres|mysqld|mariadbd|mongod\b|$)/.test(String(command ?? ""));
    const settings = settingsFilesOf(service)
      .map(codeOf)
      .filter(code => !hasDatabase || !/environ|getenv|env[.(]/.test(code));
    if (isServer || [...Object.values(environment), ...settings].some(text => SQLITE.test(text)))
      yield {
        where,
        what: `${isServer ? "is a database" : "seems to use SQLite"} without a volume, so its DATA IS LOST at each restart`,
        todo: unmounted.some(other => other.service === where)
          ? "Keep the database in a folder of its own, and give that folder a volume"
          : "Mount a named volume at the database's folder",
      };
  }
}

export function* frozenAssets({ services }: View): Generator<Finding> {
  for (const { name, declared, build, software } of services)
    for (const { type, source, target = "", read_only } of declared.volumes ?? [])
      if (
        build &&
        !PROXY.test(software) &&
        type === "volume" &&
        source &&
        !read_only &&
        ASSET_FOLDER.test(target)
      )
        yield {
          where: name,
          what: `the volume ${source} gets the image's files of ${target} only in the first release`,
          todo: "Make sure that the service copies its assets there at each start",
        };
}
