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
  displayPathOf,
  type FolderKinds,
  isLocal,
  keyOf,
  looksLikeUploads,
  type Mount,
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
import { PROXY_SOFTWARE } from "./routes";
import { exportAdvice, REMOVE_SOURCE } from "./source-mounts";
import type { Upload, Uploads } from "./uploads";

/**
 * Matches names that look like files. If a mounted path with such a name does not exist, it is treated as a missing
 * file, and not as a data folder that will be created later.
 */
const FILE_NAME =
  /(\.(cfg|cnf|conf|crt|env|html|ini|js|json|key|pem|php|properties|py|sh|sql|toml|txt|xml|ya?ml)|\/Caddyfile)$/;

export const READ_ONLY_UPLOADS = "read-only-uploads";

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
 * swarm already has a volume for that folder. nodes-program/src/deploy/plan/folders.py chooses between the two.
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
interface BindMount {
  readonly service: string;
  readonly mount: Mount;
  /** `at` is the mount's key path, such as `services.db.volumes[0]`. `list` is that path without the index. */
  readonly at: string;
  readonly list: string;
  readonly absolutePath: string;
  readonly isSource: boolean;
  /** Returns whether a container path inside this mount is shadowed by another mount of the same service. */
  readonly isShadowed: (target: string) => boolean;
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
      const isShadowed = (target: string) => inner.some(other => isInside(target, other));
      const bind = {
        service: name,
        mount,
        at: `${list}[${i}]`,
        list,
        absolutePath: this.kinds.absolutePathOf(mount),
        isSource: sourceMounts.has(mount),
        isShadowed,
      };

      try {
        return this.translate(bind);
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (!code) throw error;
        this.translation.addError(
          bind.at,
          `${bind.absolutePath} cannot be read (${code})`,
          errorDetailsOf(bind),
        );
        return {};
      }
    });

    // Make the service's user the owner of the uploaded files. Otherwise the service could not read a file with mode
    // 600.
    const [, uid, gid] = /^(\d+)(?::(\d+))?$/.exec(service.user ?? "") ?? [];
    const entriesOfKind = (wanted: Kind) => [
      ...(service[wanted] ?? []),
      ...translated
        .flatMap(({ files = [] }) => files)
        .flatMap(({ kind, ...file }) => (kind === wanted ? { ...file, uid, gid } : [])),
    ];
    const volumes = translated.flatMap(({ mounts = [] }) => mounts);
    return { ...service, volumes, configs: entriesOfKind("configs"), secrets: entriesOfKind("secrets") };
  }

  /** Converts one bind mount of a local path to uploaded files or to a volume, or reports why neither is possible. */
  private translate(bind: BindMount): Translated {
    if (this.translation.disk.stored.has(bind.absolutePath)) return this.uploadFile(bind);

    const stats = statsOf(bind.absolutePath);
    if (stats && !stats.isDirectory()) return this.uploadFile(bind, stats.size);
    const isMissingFile = !stats && FILE_NAME.test(bind.absolutePath);
    if (isMissingFile)
      return this.refuse(
        bind,
        "does not exist; if it is meant to be a data folder, create it. Otherwise create the file",
      );

    if (!stats && DATABASE_FILE.test(bind.absolutePath) && this.kinds.volumes.has(bind.absolutePath))
      this.warnOnce(
        bind,
        `${displayPathOf(bind.mount)} does not exist, so ${bind.mount.target} becomes a folder, which cannot be opened as a database file. Keep the database in a folder of its own, and mount that folder. If a folder is intended, create it`,
      );
    if (this.kinds.volumes.has(bind.absolutePath)) return this.mountVolume(bind);
    if (!stats) return this.refuse(bind, "does not exist, and no service writes to it; create it");
    return this.uploadFolder(bind);
  }

  private warnOnce({ absolutePath, list }: BindMount, text: string): void {
    if (!this.warned.has(absolutePath)) this.translation.advise(list, text);
    this.warned.add(absolutePath);
  }

  /**
   * Reports an error for a mount, and returns an empty result. A mount of source code gets the advice to remove the
   * mount instead of `reason`.
   */
  private refuse(bind: BindMount, reason: string): Translated {
    const { at, mount, isSource } = bind;
    this.translation.addError(
      at,
      `${displayPathOf(mount)} ${isSource ? `cannot be mounted on a swarm. ${REMOVE_SOURCE}` : reason}`,
      errorDetailsOf(bind),
    );
    return {};
  }

  /** Uploads a mounted file as a config or a secret. Refuses a writable mount of an empty file or of a database. */
  private uploadFile(bind: BindMount, size?: number): Translated {
    const { mount, absolutePath, at, list } = bind;
    const looksWrittenTo = !mount.read_only && (size === 0 || DATABASE_FILE.test(absolutePath));
    if (looksWrittenTo)
      return this.refuse(
        bind,
        "looks like a file that the service writes to, but uploaded files are read-only; mount its folder instead, or add `:ro`",
      );

    const upload = this.uploads.add(absolutePath, at);
    if (!upload) return {};

    const text = `${displayPathOf(mount)} is uploaded as a ${upload.kind.slice(0, -1)}`;
    if (mount.read_only) this.translation.note(list, text);
    else if (hasConfigTarget(mount)) this.translation.note(list, `${text}, which is read-only`);
    else this.warnOnce(bind, `${text}, ${readOnlyWarning(bind)}`);
    return { files: [{ ...upload, target: mount.target ?? "" }] };
  }

  /** Replaces the mount of a local folder with a named volume, and registers the folder in `folders`. */
  private mountVolume(bind: BindMount): Translated {
    const displayPath = displayPathOf(bind.mount);
    const key = keyOf(displayPath);
    if (key === "")
      return this.refuse(
        bind,
        "contains the compose file, so it cannot become a volume; add `:ro`, or copy the code into the image",
      );

    const registered = this.folders.get(key);
    if (getOwnProperty(this.file.volumes, key) ?? (registered && registered.path !== displayPath))
      return this.refuse(
        bind,
        `would become the volume ${key}, but the compose file already has a volume with that name; rename one of them`,
      );

    const { volumes, undecided } = this.kinds;
    const parentFolders = foldersAbove(bind.absolutePath).filter(
      absolutePath => volumes.has(absolutePath) || undecided.has(absolutePath),
    );

    if (!registered)
      this.folders.set(key, {
        at: bind.list,
        path: displayPath,
        absolutePath: bind.absolutePath,
        hasFiles: hasFiles(bind.absolutePath, volumes),
        inside: parentFolders.map(absolutePath => keyOf(this.kinds.displayPath(absolutePath))),
        ...(bind.isSource && { isSource: true }),
      });
    return { mounts: this.volumesFor(bind) };
  }

  /**
   * Returns the volume mounts for a folder and for its subfolders that are separate volumes. The subfolders are
   * included because a bind mount in Docker Compose would show their files too.
   */
  private volumesFor(bind: BindMount): Mount[] {
    const { read_only, target } = bind.mount;
    const inner = this.innerVolumes(bind).map(({ path: displayPath, target: at }) => ({
      source: keyOf(displayPath),
      target: at,
    }));
    const volumes = [{ source: keyOf(displayPathOf(bind.mount)), target }, ...inner];
    return volumes.map(volume => ({ type: "volume", ...volume, read_only }));
  }

  /**
   * Returns the subfolders of a mounted folder that are volumes. Skips a subfolder if another mount of the service
   * shadows the subfolder.
   */
  private innerVolumes({ mount, absolutePath, isShadowed }: BindMount): { path: string; target: string }[] {
    return this.kinds
      .volumesIn(absolutePath)
      .map(inner => ({ path: this.kinds.displayPath(inner), target: targetOf(inner, absolutePath, mount) }))
      .filter(({ target }) => !isShadowed(target));
  }

  /** Uploads the files of a mounted folder as configs and secrets, and mounts them on a tmpfs at the folder's target. */
  private uploadFolder(bind: BindMount): Translated {
    const { service, mount, absolutePath, at, list } = bind;
    const displayPath = displayPathOf(mount);
    const target = mount.target ?? "";
    const paths = filesToUpload(absolutePath, this.kinds.volumes);
    if (!paths)
      return this.refuse(
        bind,
        `has more than ${MAX_FILES} files or ${MAX_FOLDER_BYTES / MIB} MiB, which is too much to upload; put the files into a volume, or into the image if they contain no secrets`,
      );

    this.translation.disk.budget.spend(4 * paths.length);
    const stored = [...this.translation.disk.stored.keys.keys()].filter(
      file =>
        isInside(file, absolutePath) &&
        !this.kinds.volumesIn(absolutePath).some(inner => isInside(file, inner)),
    );

    // The order must not depend on whether this machine has a stored file too.
    const uploads = [...paths.filter(file => !stored.includes(file)), ...stored].flatMap(file => {
      const upload = this.uploads.add(file, at);
      return upload ? { ...upload, target: targetOf(file, absolutePath, mount) } : [];
    });
    const files = uploads.filter(file => !bind.isShadowed(file.target));
    const secretCount = uploads.filter(({ kind }) => kind === "secrets").length;
    const text = `${displayPath} is uploaded as ${describeCounts(uploads.length - secretCount, secretCount)}`;
    if (bind.isSource) this.translation.warn(list, `${text}. ${REMOVE_SOURCE}`);

    for (const inner of this.innerVolumes(bind))
      this.translation.advise(
        list,
        `${displayPath} is uploaded without ${inner.path}, which is a volume. If ${service} needs that volume's files, add the mount \`${inner.path}:${inner.target}${mount.read_only ? ":ro" : ""}\``,
      );
    // Mount an empty tmpfs at the folder's path, and the uploaded files on top of it. The tmpfs hides the image's own
    // files in that folder, as a bind mount would.
    if (!this.kinds.undecided.has(absolutePath)) {
      if (!bind.isSource) this.translation.note(list, text);
      return { mounts: [{ type: "tmpfs", target }], files };
    }

    const key = keyOf(displayPath);
    const volume = `${this.translation.stack}_${key}`;
    const image = getOwnProperty(this.file.services, service)?.image ?? "";
    if (looksLikeUploads(paths) && !hasConfigTarget(mount) && !PROXY_SOFTWARE.test(path.basename(image)))
      this.translation.addHazard({
        rule: READ_ONLY_UPLOADS,
        service,
        subject: target,
        path: list,
        reason: `${displayPath} looks like a folder for uploads, but a local folder is read-only on a swarm. Mount a named volume at ${target} instead, and copy existing files into it with \`digitalocean-swarm volumes import\`. If the service only reads the files, add \`:ro\``,
        isNewlyKnown: true,
        wasIn: deployed => deployed.hasSameSetting("volumes"),
      });
    else if (!bind.isSource)
      this.warnOnce(
        bind,
        `${text}, ${readOnlyWarning(bind)}. If the swarm already has the volume ${volume}, that volume is mounted instead`,
      );

    const targets = files.map(file => file.target);
    this.uploaded.push({
      key,
      path: displayPath,
      service,
      target,
      files: targets,
      volumes: this.volumesFor(bind),
      ...(bind.isSource && { advice: `${REMOVE_SOURCE}. ${exportAdvice(volume)}` }),
    });
    return { mounts: [{ type: "tmpfs", target, read_only: true }], files };
  }
}

const errorDetailsOf = ({ service, mount }: BindMount): ErrorDetails => ({
  kind: "local-mount",
  service,
  target: mount.target,
});

const hasConfigTarget = ({ target = "" }: Mount): boolean =>
  CONFIG_TARGET.test(target.replace(/^\/usr\/local/, "")) || /\.(conf|cnf)$/.test(target);

/**
 * Returns the end of the warning about a writable mount that becomes read-only. For code, the warning does not
 * suggest a named volume, which would hide the only copy of that code.
 */
const readOnlyWarning = ({ absolutePath }: BindMount): string =>
  hasCode(absolutePath)
    ? "so writes to it fail. Copy the code into the image, or add `:ro` if the service only reads the code"
    : "so writes to it fail. If the service only reads from this mount, add `:ro`. If the service writes there, use a named volume";

/** Returns the container path of a file or subfolder inside a mounted folder. */
const targetOf = (inner: string, folder: string, { target = "" }: Mount): string =>
  path.posix.join(target, path.relative(folder, inner));

/** Returns a phrase such as "2 configs and 1 secret". */
function describeCounts(configs: number, secrets: number): string {
  const counted = (count: number, what: string) =>
    count === 0 ? [] : `${count} ${what}${count === 1 ? "" : "s"}`;
  return [counted(configs, "config"), counted(secrets, "secret")].flat().join(" and ") || "an empty folder";
}
