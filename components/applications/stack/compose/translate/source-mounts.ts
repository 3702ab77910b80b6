/** Finds mounts that shadow the code in a service's image. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { toFile } from "../../../../common/advice";
import { isIgnored } from "../../build/context";
import { destinationsOf, imageOf } from "../../build/dockerfile";
import { within } from "../load/disk";
import type { ComposeFile, Service } from "../table";
import { getOwnProperty, listOf, treeOf } from "../tree";
import type { Build } from "./builds";
import type { TranslationContext } from "./context";
import { isLocal, isNamedLikeData, type Mount } from "./folder-kinds";
import { hasCode, isFolder, isInside } from "./folders";
import { valuesOfLabel } from "./labels";

export const REMOVE_SOURCE =
  "The service's image already contains this code, so remove the mount. Files that the service writes there are then lost at each release, unless their own folder is mounted";

const exportCommand = (volume: string): string =>
  `digitalocean-swarm volumes export ${volume} ${toFile(`${volume}.tar`)}`;

export const exportAdvice = (volume: string): string =>
  `First save what was written there: \`${exportCommand(volume)}\``;

/** Returns the build of a service's image, which may belong to another service with the same `image`. */
export function buildFor(
  name: string,
  { services = {} }: ComposeFile,
  builds: Readonly<Record<string, Build>>,
): Build | undefined {
  const image = getOwnProperty(services, name)?.image;
  return (
    getOwnProperty(builds, name) ??
    Object.entries(builds).find(([other]) => image && services[other]?.image === image)?.[1]
  );
}

/** Maps each mount that shadows code in the service's image to the local folder of that code. */
export function sourceMountsOf(
  service: Service,
  build: Build | undefined,
  project: string,
): Map<Mount, string> {
  const sourceFolders = new Map<Mount, string>();
  if (!build) return sourceFolders;

  for (const mount of service.volumes ?? []) {
    const target = path.resolve("/", mount.target ?? "");
    if (isLocal(mount)) {
      const folder = path.resolve(within(project, mount.source ?? ""));
      if (isCode(folder, target, build) && isInImage(folder, target, service, build))
        sourceFolders.set(mount, folder);
    } else if (mount.type === "volume" && mount.source) {
      const code = codeAt(target, build);
      if (code) sourceFolders.set(mount, code);
    }
  }
  return sourceFolders;
}

/** Returns the local folder of code that the Dockerfile copies to `target`: the whole context, into WORKDIR, or `src`. */
function codeAt(target: string, build: Build): string | undefined {
  const { copies, workdir } = imageOf(build);
  const copy = copies.find(
    ({ from, to }) => to === target && (from === build.context || to === workdir) && isCode(from, to, build),
  );
  const source = path.join(build.context, "src");
  const isSource = destinationsOf(source, build, copies).includes(target) && isCode(source, target, build);
  return copy?.from ?? (isSource ? source : undefined);
}

/** Returns whether `target` contains WORKDIR, into which the Dockerfile copies code, or what an earlier stage has compiled. */
function containsWorkingCode(target: string, build: Build): boolean {
  const { copies, inputs, workdir } = imageOf(build);
  if (!isInside(workdir, target) || isNamedLikeData("", target)) return false;

  const isCompiled = (from: string) =>
    (!existsSync(from) || isIgnored(build, from)) && inputs.some(input => isInside(from, input.from));
  return copies.some(({ from, to }) => isInside(to, workdir) && (hasCode(from) || isCompiled(from)));
}

/**
 * Returns whether a folder contains code rather than data. `COPY . .` also copies a data folder, which must keep its
 * volume.
 */
const isCode = (folder: string, target: string, { context }: Build): boolean =>
  // A folder that contains the whole build context counts as code, unless its target is named like data.
  isFolder(folder) &&
  !isNamedLikeData(isInside(context, folder) ? "" : folder, target) &&
  (isInside(context, folder) || hasCode(folder));

/**
 * Returns whether a service's image already contains the code of a local folder, so that the folder's mount at
 * `target` is unnecessary.
 */
function isInImage(folder: string, target: string, service: Service, build: Build): boolean {
  const { copies, inputs, command, entrypoint, workdir } = imageOf(build);
  const isProject = isInside(build.context, folder) || path.basename(folder) === "src";
  const candidateCopies = isProject ? [...copies, ...inputs] : copies;
  const destinations = destinationsOf(folder, build, candidateCopies);
  if (destinations.includes(target)) return true;

  // The Dockerfile may copy only parts of the folder, to the paths where the mount would put them.
  const partialCopies = candidateCopies.filter(
    ({ from, to }) => isInside(from, folder) && to === path.join(target, path.relative(folder, from)),
  );
  if (partialCopies.some(({ from }) => !isIgnored(build, from) && (from === build.context || hasCode(from))))
    return true;

  // The image has the code at another path, so the mount is needed only if the service starts from it.
  const start = [
    service.command ?? command,
    service.entrypoint ?? entrypoint,
    service.working_dir ?? workdir,
  ];
  const startsThere = start
    .flat()
    .join(" ")
    .split(/[\s=]/)
    .some(word => isInside(word, target));
  return folder === build.context && destinations.length > 0 && !startsThere;
}

/** Reports the named volumes that shadow a service's code. Docker fills a volume from the image only once. */
export function reportFrozenCode(
  name: string,
  build: Build | undefined,
  file: ComposeFile,
  { stack, addHazard }: TranslationContext,
): void {
  const service = getOwnProperty(file.services, name) ?? {};
  const absolute = (target: unknown) => path.posix.resolve("/", String(target));
  const allowed = valuesOfLabel(service, "allow-old-code").map(absolute);

  for (const { type, source, ...mount } of service.volumes ?? []) {
    const target = absolute(mount.target);
    if (!build || type !== "volume" || !source || allowed.includes(target)) continue;
    if (!codeAt(target, build) && !containsWorkingCode(target, build)) continue;

    const declared = getOwnProperty(file.volumes, source);
    const volume = declared?.name ?? (declared?.external ? source : `${stack}_${source}`);
    const reason = [
      `the volume ${source} keeps the code at ${target} unchanged after the first release, so new code never runs;`,
      `remove the mount, and mount only the folders that have data. If the volume exists, first save it: \`${exportCommand(volume)}\`.`,

      `If the service updates that code itself, add \`digitalocean-swarm.allow-old-code: ${target}\` to its \`deploy.labels\``,
    ];
    addHazard({
      rule: "frozen-code",
      service: name,
      subject: target,
      path: `services.${name}.volumes`,
      reason: reason.join(" "),
      wasIn: deployed =>
        deployed.hasSameSetting("volumes") ||
        listOf(deployed.definition?.volumes).some(former => absolute(treeOf(former).target) === target),
    });
  }
}
