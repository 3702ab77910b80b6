/**
 * Decides how each bind-mounted local folder reaches the swarm: it either becomes a volume, or its files are uploaded
 * as configs and secrets.
 */
import * as path from "node:path";

import { within } from "../load/disk";
import type { Service } from "../table";
import { TOO_LARGE } from "./contents";
import type { TranslationContext } from "./context";
import { CODE_FILE, filesToUpload, foldersAbove, hasFiles, statsOf, unlessUnreadable } from "./folders";
import { digest } from "./uploads";

export type Mount = NonNullable<Service["volumes"]>[number];

/** Matches container paths where images usually expect read-only configuration. */
export const CONFIG_TARGET = /^\/(docker-entrypoint[^/]*|etc\/(?!letsencrypt)[^/]+)(\/|$)/;
const DATA_NAME =
  /data|(^|[^a-z])(db|storage|state|store|uploads?|media|files|attachments|backups?|dumps?|logs?|cache|letsencrypt|acme)([^a-z]|$)/i;
const DATA_TARGET = /^\/var\/(lib|log|spool)(\/[^/]+)?$/;
export const DATABASE_FILE = /\.(db|sqlite3?)$/;
const DATA_FILE =
  /\.(db|sqlite3?|rdb|aof|wal|ldb|mdb|wt|ibd|log|lock|pid|dump|bak)$|\/(PG_VERSION|ibdata1|WiredTiger|acme\.json|LOCK)$/;

const MEDIA_FILE =
  /\.(jpe?g|png|gif|webp|avif|heic|bmp|tiff?|svg|pdf|docx?|xlsx?|pptx?|od[tsp]|epub|mp[34]|m4a|wav|ogg|mov|webm|zip)$/i;

/** Returns whether most of a folder's files are pictures or documents, as in a folder to which users upload files. */
export function looksLikeUploads(files: readonly string[]): boolean {
  const visible = files.filter(file => !path.basename(file).startsWith("."));
  const isSite = visible.some(file => CODE_FILE.test(file) || /\.(html?|css)$/.test(file));
  return !isSite && 2 * visible.filter(file => MEDIA_FILE.test(file)).length > visible.length;
}

/**
 * Returns whether a mount's source is a path on the machine that runs Pulumi. load/layer.ts has prefixed such paths with
 * "./" or "~".
 */
export const isLocal = ({ type, source = "" }: Mount): boolean => type === "bind" && /^[.~]/.test(source);
/** Returns the path of a local mount as the user would write it. */
export const displayPathOf = ({ source = "" }: Mount): string => source.replace(/^\.\/(?=\.\.(\/|$))/, "");

/**
 * Returns the key of a folder's volume: `data-db` for `./data/db`. This mapping must never change, or existing data
 * would not be found. A key that is too long or has invalid characters is sanitized, and gets a hash as a suffix.
 */
export function keyOf(folder: string): string {
  const parts = folder.split("/").filter(part => !["", ".", ".."].includes(part));
  const key = parts.map(part => (part === "~" ? "home" : part.replace(/^\./, ""))).join("-");
  return /^[\w.-]{0,100}$/.test(key)
    ? key
    : `${key.replaceAll(/[^\w.-]/g, "-").slice(0, 100)}-${digest(folder)}`;
}

/**
 * Decides, for each local folder that a stack mounts, whether the folder becomes a volume. Folders are identified by
 * their absolute paths.
 */
export class FolderKinds {
  /** The folders that become volumes. */
  public readonly volumes = new Set<string>();
  /**
   * Folders that are mounted without `:ro` but look like configuration. They are uploaded unless the swarm already has a
   * volume for them.
   */
  public readonly undecided = new Set<string>();
  /** The mounts of each folder, indexed by the folder's absolute path. */
  private readonly mounts: ReadonlyMap<string, readonly Mount[]>;

  /**
   * Classifies each local folder that the deployed services mount.
   * @param all - All services, including those whose profile is not active.
   * @param former - The keys of the volumes that the last deployment mounted in place of local folders.
   */
  public constructor(
    private readonly translation: TranslationContext,
    deployed: readonly Service[],
    all: readonly Service[],
    former: readonly string[],
  ) {
    this.mounts = this.mountsByFolder(deployed);
    const inAllProfiles = this.mountsByFolder(all);
    // Classify subfolders before their parents. If a subfolder becomes a volume, its files are ignored when the parent
    // is classified.
    for (const [absolutePath, mounts] of [...this.mounts].sort(([a], [b]) => b.length - a.length)) {
      const key = keyOf(this.displayPath(absolutePath));
      const wasVolume = former.includes(key);
      if (mounts.some(isWritable)) {
        const isConfigFolder = !wasVolume && key !== "" && this.isConfigFolder(absolutePath, mounts);
        (isConfigFolder ? this.undecided : this.volumes).add(absolutePath);
      } else {
        // All deployed services mount this folder read-only, but it may still hold data. There are two signs of that:
        // the folder was a volume in the last deployment, or a service in an inactive profile writes to it. The folder
        // becomes a volume if both apply, or if one applies and the local folder is empty.
        const signs = [wasVolume, inAllProfiles.get(absolutePath)?.some(isWritable)].filter(Boolean).length;
        if (signs === 2 || (signs === 1 && !hasFiles(absolutePath))) this.volumes.add(absolutePath);
      }
    }

    // If a folder becomes a volume, so does each empty subfolder that is mounted separately, because the service that
    // writes to the parent folder will put files in that subfolder.
    for (const absolutePath of this.mounts.keys())
      if (foldersAbove(absolutePath).some(outer => this.volumes.has(outer)) && !hasFiles(absolutePath))
        this.volumes.add(absolutePath);
  }

  public absolutePathOf({ source = "" }: Mount): string {
    return path.resolve(within(this.translation.project, source));
  }

  /** Returns the path of a mounted folder as the user would write it. */
  public displayPath(absolutePath: string): string {
    return displayPathOf(this.mounts.get(absolutePath)?.[0] ?? {});
  }

  /** Returns the subfolders of the given folder that become volumes. */
  public volumesIn(absolutePath: string): string[] {
    return [...this.volumes].filter(inner => inner.startsWith(path.join(absolutePath, "/"))).sort();
  }

  /** Groups the services' mounts of local folders by absolute path. A missing or unreadable path counts as a folder. */
  private mountsByFolder(services: readonly Service[]): Map<string, Mount[]> {
    const folders = new Map<string, Mount[]>();
    for (const mount of services.flatMap(({ volumes = [] }) => volumes.filter(isLocal))) {
      const absolutePath = this.absolutePathOf(mount);
      // A path in `storedFiles` is a file, even if this machine lacks it.
      if (this.translation.disk.stored.has(absolutePath)) continue;
      if (unlessUnreadable(() => statsOf(absolutePath)?.isDirectory()) !== false)
        folders.set(absolutePath, [...(folders.get(absolutePath) ?? []), mount]);
    }
    return folders;
  }

  /**
   * Returns whether a local folder that is mounted without `:ro` looks like configuration rather than data: its names
   * do not suggest data, and it has a few small files, none of which is a data file such as a database or a log.
   * @param mounts - All mounts of the folder. The caller has checked that at least one mount is writable.
   */
  private isConfigFolder(absolutePath: string, mounts: readonly Mount[]): boolean {
    // A user who wrote `:ro` on one mount probably left it off the other mount on purpose, to write data there.
    const hasReadOnlyMount = !mounts.every(isWritable);
    if (hasReadOnlyMount) return false;

    const hasDataName = mounts.some(({ target = "" }) => isNamedLikeData(absolutePath, target));
    if (hasDataName) return false;
    // Subfolders that become volumes are skipped. The list is empty if the folder is unreadable or too large.
    const files = unlessUnreadable(() => filesToUpload(absolutePath, this.volumes)) ?? [];
    const fitsInConfig = (file: string) => (statsOf(file)?.size ?? Infinity) < TOO_LARGE.configs.bytes;
    return files.length > 0 && files.every(file => !DATA_FILE.test(file) && fitsInConfig(file));
  }
}

const isWritable = (mount: Mount): boolean => !mount.read_only;

/** Returns whether a folder's local name or its path in the container suggests that a service stores data there. */
export function isNamedLikeData(absolutePath: string, target: string): boolean {
  const folder = path.posix.resolve("/", target);
  if (CONFIG_TARGET.test(folder)) return false;
  const names = [path.basename(absolutePath), path.posix.basename(folder)];
  // A name such as `datasources` contains "data", but stands for configuration.
  return DATA_TARGET.test(folder) || names.some(name => DATA_NAME.test(name.replace(/datasources?/, "")));
}
