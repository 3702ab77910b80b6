/**
 * Converts bind mounts of local paths, which do not exist on the nodes. Files are uploaded as configs or secrets, and
 * folders that services write to become named volumes.
 */
import * as path from "node:path";

import { MIB } from "../limits";
import type { ComposeFile, Service } from "../table";
import { type ErrorDetails, getOwnProperty } from "../tree";
import type { Kind } from "./contents";
import type { TranslationContext } from "./context";
import {
  CONFIG_TARGET,
  DATABASE_FILE,
  type FolderKinds,
  isLocal,
  keyOf,
  type Mount,
  displayPathOf,
} from "./folder-kinds";
import {
  filesToUpload,
  foldersAbove,
  hasCode,
  hasFiles,
  isInside,
  MAX_FILES,
  MAX_FOLDER_BYTES,
  statsOf,
} from "./folders";
import { exportFirst, REMOVE_SOURCE } from "./source-mounts";
import type { Upload, Uploads } from "./uploads";

/**
 * Matches names that look like files. If a mounted path with such a name does not exist, it is treated as a missing
 * file, and not as a data folder that will be created later.
 */
const FILE_NAME =
  /(\.(cfg|cnf|conf|crt|env|html|ini|js|json|key|pem|php|properties|py|sh|sql|toml|txt|xml|ya?ml)|\/Caddyfile)$/;

/** A mounted local folder that becomes a named volume on the swarm. */
export interface Folder {
  /** The key path of the first mount of this folder, such as `services.db.volumes`. */
  readonly at: string;
  /** `path` is relative to the compose file, and `absolutePath` is the same folder's absolute path. */
  readonly path: string;
  readonly absolutePath: string;
  /** Whether the local folder contains files. They are not copied into the volume. */
  readonly hasFiles: boolean;
  /** The keys of the volumes for this folder's parent folders, if those are also mounted and may become volumes. */
  readonly inside: readonly string[];
  /** Set if the folder has code that is also in the service's image. */
  readonly isSource?: true;
}

/**
 * Describes the mount of a local folder whose files are uploaded. It also lists the volume mounts to use instead if the
 * swarm already has a volume for that folder. scripts/deploy/plan/folders.py chooses between the two.
 */
export interface UploadedMount {
  readonly key: string;
  readonly path: string;
  readonly service: string;
  readonly target: string;
  /** The paths in the container at which the folder's files are mounted as configs and secrets. */
  readonly files: readonly string[];
  readonly volumes: readonly Mount[];
  /** Replaces the usual advice for a folder that stays a volume. */
  readonly advice?: string;
}

/** One bind mount of a local path in one service. */
interface Use {
  readonly service: string;
  readonly mount: Mount;
  /** `at` is the mount's key path, such as `services.db.volumes[0]`. `list` is that path without the index. */
  readonly at: string;
  readonly list: string;
  readonly absolutePath: string;
  readonly isSource: boolean;
  /** Returns whether a container path inside this mount is covered by another mount of the same service. */
  readonly isHidden: (target: string) => boolean;
}

interface Translated {
  readonly mounts?: readonly Mount[];
  readonly files?: readonly Upload[];
}

/** Converts one stack's bind mounts of local paths to configs, secrets and volumes. */
export class LocalMounts {
  /** The local folders that become volumes, indexed by volume key. */
  public readonly folders = new Map<string, Folder>();
  public readonly uploaded: UploadedMount[] = [];
  /** The local paths that have got their warning, which other mounts of them do not repeat. */
  private readonly warned = new Set<string>();

  public constructor(
    private readonly file: ComposeFile,
    private readonly kinds: FolderKinds,
    private readonly uploads: Uploads,
    private readonly translation: TranslationContext,
  ) {}

  /** Returns the service with its mounts of local paths replaced by configs, secrets and volumes. */
  public of(name: string, service: Service, sourceMounts: ReadonlyMap<Mount, string>): Service {
    if (!service.volumes?.some(isLocal)) return service;
    const targets = [service.volumes, service.configs ?? []].flat().map(({ target = "" }) => target);
    const list = `services.${name}.volumes`;
    const translated = service.volumes.map((mount, i): Translated => {
      if (!isLocal(mount)) return { mounts: [mount] };
      const inner = targets.filter(target => target !== mount.target && isInside(target, mount.target));
      const isHidden = (target: string) => inner.some(other => isInside(target, other));
      const use = {
        service: name,
        mount,
        at: `${list}[${i}]`,
        list,
        absolutePath: this.kinds.absolutePathOf(mount),
        isSource: sourceMounts.has(mount),
        isHidden,
      };
      try {
        return this.translate(use);
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (!code) throw error;
        this.translation.addError(use.at, `${use.absolutePath} cannot be read (${code})`, detailsOf(use));
        return {};
      }
    });
    // Make the service's user the owner of the uploaded files. Otherwise the service could not read a file with mode
    // 600.
    const [, uid, gid] = /^(\d+)(?::(\d+))?$/.exec(service.user ?? "") ?? [];
    const all = (wanted: Kind) => [
      ...(service[wanted] ?? []),
      ...translated
        .flatMap(({ files = [] }) => files)
        .flatMap(({ kind, ...file }) => (kind === wanted ? { ...file, uid, gid } : [])),
    ];
    const volumes = translated.flatMap(({ mounts = [] }) => mounts);
    return { ...service, volumes, configs: all("configs"), secrets: all("secrets") };
  }

  private translate(use: Use): Translated {
    if (this.translation.disk.stored.has(use.absolutePath)) return this.uploadFile(use);
    const stats = statsOf(use.absolutePath);
    if (stats && !stats.isDirectory()) return this.uploadFile(use, stats.size);
    if (!stats && FILE_NAME.test(use.absolutePath))
      return this.refuse(
        use,
        "does not exist; if it is meant to be a data folder, create it. Otherwise create the file",
      );
    if (!stats && DATABASE_FILE.test(use.absolutePath) && this.kinds.volumes.has(use.absolutePath))
      this.warnOnce(
        use,
        `${displayPathOf(use.mount)} does not exist, so ${use.mount.target} becomes a folder, which cannot be opened as a database file. Keep the database in a folder of its own, and mount that folder. If a folder is intended, create it`,
      );
    if (this.kinds.volumes.has(use.absolutePath)) return this.mountVolume(use);
    if (!stats) return this.refuse(use, "does not exist, and no service writes to it; create it");
    return this.uploadFolder(use);
  }

  private warnOnce({ absolutePath, list }: Use, text: string): void {
    if (!this.warned.has(absolutePath)) this.translation.warn(list, text);
    this.warned.add(absolutePath);
  }

  private refuse(use: Use, reason: string): Translated {
    const { at, mount, isSource } = use;
    this.translation.addError(
      at,
      `${displayPathOf(mount)} ${isSource ? `cannot be mounted on a swarm. ${REMOVE_SOURCE}` : reason}`,
      detailsOf(use),
    );
    return {};
  }

  private uploadFile(use: Use, size?: number): Translated {
    const { mount, absolutePath, at, list } = use;
    if (!mount.read_only && (size === 0 || DATABASE_FILE.test(absolutePath)))
      return this.refuse(
        use,
        "looks like a file that the service writes to, but uploaded files are read-only; mount its folder instead, or add `:ro`",
      );
    const upload = this.uploads.add(absolutePath, at);
    if (!upload) return {};
    const text = `${displayPathOf(mount)} is uploaded as a ${upload.kind.slice(0, -1)}`;
    if (mount.read_only) this.translation.note(list, text);
    else if (isConfiguration(mount)) this.translation.note(list, `${text}, which is read-only`);
    else this.warnOnce(use, `${text}, ${writesFail(use)}`);
    return { files: [{ ...upload, target: mount.target ?? "" }] };
  }

  private mountVolume(use: Use): Translated {
    const shown = displayPathOf(use.mount);
    const key = keyOf(shown);
    if (key === "")
      return this.refuse(
        use,
        "contains the compose file, so it cannot become a volume; add `:ro`, or put the files into the image",
      );
    const other = this.folders.get(key);
    if (getOwnProperty(this.file.volumes, key) ?? (other && other.path !== shown))
      return this.refuse(
        use,
        `would become the volume ${key}, but the compose file already has a volume with that name; rename one of them`,
      );
    const { volumes, undecided } = this.kinds;
    const outer = foldersAbove(use.absolutePath).filter(
      absolutePath => volumes.has(absolutePath) || undecided.has(absolutePath),
    );
    if (!other)
      this.folders.set(key, {
        at: use.list,
        path: shown,
        absolutePath: use.absolutePath,
        hasFiles: hasFiles(use.absolutePath, volumes),
        inside: outer.map(absolutePath => keyOf(this.kinds.displayPath(absolutePath))),
        ...(use.isSource && { isSource: true }),
      });
    return { mounts: this.volumesFor(use) };
  }

  /**
   * Returns the volume mounts for a folder and for its subfolders that are separate volumes. The subfolders are
   * included because a bind mount in Docker Compose would show their files too.
   */
  private volumesFor(use: Use): Mount[] {
    const { read_only, target } = use.mount;
    const inner = this.innerVolumes(use).map(({ path: shown, target: at }) => ({
      source: keyOf(shown),
      target: at,
    }));
    const all = [{ source: keyOf(displayPathOf(use.mount)), target }, ...inner];
    return all.map(volume => ({ type: "volume", ...volume, read_only }));
  }

  /**
   * Returns the subfolders of a mounted folder that are volumes. Skips a subfolder if another mount of the service
   * covers it.
   */
  private innerVolumes({ mount, absolutePath, isHidden }: Use): { path: string; target: string }[] {
    return this.kinds
      .volumesIn(absolutePath)
      .map(inner => ({ path: this.kinds.displayPath(inner), target: targetOf(inner, absolutePath, mount) }))
      .filter(({ target }) => !isHidden(target));
  }

  private uploadFolder(use: Use): Translated {
    const { service, mount, absolutePath, at, list } = use;
    const [shown, target = ""] = [displayPathOf(mount), mount.target];
    const paths = filesToUpload(absolutePath, this.kinds.volumes);
    if (!paths)
      return this.refuse(
        use,
        `has more than ${MAX_FILES} files or ${MAX_FOLDER_BYTES / MIB} MiB, which is too much to upload; put the files into the image, or into a volume`,
      );
    this.translation.disk.budget.spend(4 * paths.length);
    const stored = [...this.translation.disk.stored.keys.keys()].filter(
      file =>
        isInside(file, absolutePath) &&
        !this.kinds.volumesIn(absolutePath).some(inner => isInside(file, inner)),
    );
    // The order must not depend on whether this machine has a stored file too.
    const all = [...paths.filter(file => !stored.includes(file)), ...stored].flatMap(file => {
      const upload = this.uploads.add(file, at);
      return upload ? { ...upload, target: targetOf(file, absolutePath, mount) } : [];
    });
    const files = all.filter(file => !use.isHidden(file.target));
    const secrets = all.filter(({ kind }) => kind === "secrets").length;
    const text = `${shown} is uploaded as ${describeCounts(all.length - secrets, secrets)}`;
    if (use.isSource) this.translation.warn(list, `${text}. ${REMOVE_SOURCE}`);
    for (const inner of this.innerVolumes(use))
      this.translation.warn(
        list,
        `${shown} is uploaded without ${inner.path}, which is a volume. If ${service} needs its files, add the mount \`${inner.path}:${inner.target}${mount.read_only ? ":ro" : ""}\``,
      );
    // Mount an empty tmpfs at the folder's path, and the uploaded files on top of it. The tmpfs hides the image's own
    // files in that folder, as a bind mount would.
    if (!this.kinds.undecided.has(absolutePath)) {
      if (!use.isSource) this.translation.note(list, text);
      return { mounts: [{ type: "tmpfs", target }], files };
    }
    const key = keyOf(shown);
    const volume = `${this.translation.stack}_${key}`;
    if (!use.isSource)
      this.warnOnce(
        use,
        `${text}, ${writesFail(use)}. If the swarm already has the volume ${volume}, that volume is mounted instead`,
      );
    const targets = files.map(file => file.target);
    this.uploaded.push({
      key,
      path: shown,
      service,
      target,
      files: targets,
      volumes: this.volumesFor(use),
      ...(use.isSource && { advice: `${REMOVE_SOURCE}. ${exportFirst(volume)}` }),
    });
    return { mounts: [{ type: "tmpfs", target, read_only: true }], files };
  }
}

const detailsOf = ({ service, mount }: Use): ErrorDetails => ({
  kind: "local-mount",
  service,
  target: mount.target,
});

const isConfiguration = ({ target = "" }: Mount): boolean =>
  CONFIG_TARGET.test(target.replace(/^\/usr\/local/, "")) || /\.(conf|cnf)$/.test(target);

/** A named volume in place of code would hide the only copy of that code. */
const writesFail = ({ absolutePath }: Use): string =>
  hasCode(absolutePath)
    ? "so writes to it fail. Copy the code into the image, or add `:ro` if the service only reads it"
    : "so writes to it fail. If the service only reads it, add `:ro`; if it writes, use a named volume";

/** Returns the container path of a file or subfolder inside a mounted folder. */
const targetOf = (inner: string, folder: string, { target = "" }: Mount): string =>
  path.posix.join(target, path.relative(folder, inner));

function describeCounts(configs: number, secrets: number): string {
  const counted = (count: number, what: string) =>
    count === 0 ? [] : `${count} ${what}${count === 1 ? "" : "s"}`;
  return [counted(configs, "config"), counted(secrets, "secret")].flat().join(" and ") || "an empty folder";
}
