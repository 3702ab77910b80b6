/** Reports the mounts and ports that an override file discards, and the entries of `x-remove` without an effect. */
import * as path from "node:path";

import { destinationsOf, imageOf } from "../../build/dockerfile";
import type { ErrorCollector } from "../errors";
import { within } from "../load/disk";
import { type Discarded, identityOf, type Removals } from "../load/removals";
import { type ComposeFile, type Service, SERVICE_KEYS } from "../table";
import { type AddError, getOwnProperty, type Tree, treeOf } from "../tree";
import type { Build } from "./builds";
import type { TranslationContext } from "./context";
import { DATABASE_FILE, displayPathOf, isLocal, type Mount } from "./folder-kinds";
import { isFolder, isInside, statsOf, unlessUnreadable } from "./folders";
import { LOOPBACK, type Port, portText } from "./ports";
import { routedPorts } from "./routes";
import { sourceMountsOf } from "./source-mounts";

/** A deployed service, with what it gets and what override files have taken from it. */
export interface DeployedService {
  readonly name: string;
  /** The service before its translation. */
  readonly declared: Service;
  /** Includes the values of its `env_file`. */
  readonly environment: Tree;
  readonly build?: Build;
  readonly discarded: readonly Discarded[];
}

/** A discarded item is not deployed, so it need not be valid. */
const ignore: AddError = () => undefined;

const discardedItems = ({ discarded }: DeployedService, list: string): Tree[] =>
  discarded.filter(({ key }) => key === list).map(({ item }) => item);

export const discardedMounts = (service: DeployedService): Mount[] =>
  SERVICE_KEYS.volumes(discardedItems(service, "volumes"), "", ignore) ?? [];

/**
 * Reports the entries of `x-remove` that match no mount or port of an earlier compose file. An invalid entry is an
 * error. An entry with a target gets a note that it can be deleted.
 */
export function reportUnmatched(
  { unmatched }: Removals,
  errors: ErrorCollector,
  { note }: TranslationContext,
): void {
  for (const { file, service, key, item } of unmatched) {
    const at = `services.${service}.x-remove.${key}[${errors.origins.get(item)?.index}]`;

    // The entry is validated as a list of one item, so replace that list's `[0]` with the entry's real key path.
    const addError: AddError = (below, reason, details) =>
      errors.add(
        file,
        below.replace("[0]", () => at),
        reason,
        details,
      );

    SERVICE_KEYS[key]([item], "", addError);
    if (item.target) note(at, `matches nothing in the earlier files, so you can delete it from ${file}`);
    else errors.add(file, at, "needs a `target`");
  }
}

/**
 * Warns about the mounts and ports that a service loses because an override file replaces their whole list. They may
 * have been added after the override file was written.
 */
export function warnOfDiscarded(
  service: DeployedService,
  file: ComposeFile,
  { project, warn }: TranslationContext,
): void {
  const report = (list: string, items: readonly string[], effect: string) => {
    if (items.length === 0) return;

    const override = service.discarded.findLast(({ key }) => key === list)?.file;
    const quoted = [...new Set(items)].map(item => JSON.stringify(item.replaceAll("$", "$$$$"))).join(", ");
    warn(
      `services.${service.name}.${list}`,
      `${override} replaces this list, so ${effect}: ${quoted}. Add what production needs to that file's \`${list}: !override [...]\`, and list the other items under the same service: \`x-remove: { ${list}: [${quoted}] }\``,
    );
  };

  report(
    "volumes",
    lostMounts(service, file, project).map(mount => `${displayPathOf(mount)}:${mount.target}`),
    "these mounts are not deployed, and files written there are lost at each release",
  );
  report("ports", lostPorts(service, project).map(portText), "these ports are not published");
}

/**
 * Returns the items that have no equivalent in `others`.
 * @param list - The items' compose key: `volumes` or `ports`.
 */
function difference<Item extends Tree>(
  list: string,
  items: readonly Item[],
  others: readonly Item[],
  project: string,
): Item[] {
  const identities = new Set(others.map(item => identityOf(list, item, project)));
  return items.filter(item => !identities.has(identityOf(list, item, project)));
}

/** Returns the mounts that an override file discards, except those that another mount or the image replaces. */
function lostMounts(service: DeployedService, file: ComposeFile, project: string): Mount[] {
  const { declared, build } = service;
  const { volumes = [], configs = [], secrets = [] } = declared;
  const discarded = discardedMounts(service);
  const added = difference("volumes", volumes, discarded, project);
  const code = sourceMountsOf({ ...declared, volumes: discarded }, build, project);

  return difference("volumes", discarded, volumes, project).filter(mount => {
    const { type, source, target } = mount;
    // An anonymous volume is no loss. Neither is a mount of source code that the image contains.
    if (!source || !target || code.has(mount)) return false;

    const isMoved = added.some(other => other.source === source);
    const isReplaced = [...added, ...configs, ...secrets].some(other => other.target === target);
    if (isMoved || isReplaced) return false;

    // A named volume is reported only if the compose file still declares it.
    if (type === "volume") return getOwnProperty(file.volumes, source) !== undefined;
    return !isLocal(mount) || !comesFromImage(path.resolve(within(project, source)), target, build, project);
  });
}

/** Returns whether a path is the whole project, which cannot be mounted, or a file that the build copies to `target`. */
function comesFromImage(local: string, target: string, build: Build | undefined, project: string): boolean {
  if (isFolder(local)) return isInside(path.resolve(project), local);
  if (!build || DATABASE_FILE.test(local) || !unlessUnreadable(() => statsOf(local))) return false;

  const { copies, inputs } = imageOf(build);
  return destinationsOf(local, build, [...copies, ...inputs]).includes(target);
}

function runsAnotherStage({ build, discarded }: DeployedService): boolean {
  const earlier = discarded.find(({ key }) => key === "ports")?.earlier;
  return build !== undefined && build.target !== treeOf(earlier?.build).target;
}

/**
 * Returns the ports that an earlier compose file publishes, and that an override file discards without a
 * replacement. A replacement is a route to the container port, or a new port with the same protocol and the
 * same container port or published port. Ignores ports on a loopback address, which were never public.
 * @param project - The project's folder.
 */
function lostPorts(service: DeployedService, project: string): Port[] {
  const { ports = [] } = service.declared;
  const discarded = SERVICE_KEYS.ports(discardedItems(service, "ports"), "", ignore) ?? [];
  const added = difference("ports", ports, discarded, project);
  const routed = routedPorts(service.declared);
  // Another build stage may listen on another port. Its route then takes the place of the service's only port.
  const isRerouted = discarded.length === 1 && routed.length > 0 && runsAnotherStage(service);

  return difference("ports", discarded, ports, project).filter(port => {
    const { host_ip = "", published, target, protocol = "tcp" } = port;
    if (!target || LOOPBACK.test(host_ip) || (protocol === "tcp" && (isRerouted || routed.includes(target))))
      return false;

    const isRemapped = added
      .filter(other => (other.protocol ?? "tcp") === protocol)
      .some(other => other.target === target || (published && other.published === published));
    return !isRemapped;
  });
}
