/** Gives the nodes what a service mounts from this machine: files as configs and secrets, and folders to write to as volumes. */
import { createHash } from "node:crypto";
import * as path from "node:path";

import { MIB } from "../limits";
import { within } from "../load/disk";
import type { ComposeFile, Service } from "../table";
import { own, type Tree } from "../tree";
import { type Contents, type Kind, TOO_LARGE } from "./contents";
import { filesIn, hasFiles, statsOf } from "./folders";
import type { Reading } from "./reading";

type Mount = NonNullable<Service["volumes"]>[number];
type Sent = NonNullable<Service["configs"]>[number] & { readonly kind: Kind };

const MOST_FILES = 200;
const MOST_FOLDER_BYTES = 5 * MIB;
/** A missing path with such a name is a file that somebody has forgotten, not a folder for data. */
const FILE_NAME =
  /(\.(cfg|cnf|conf|crt|env|html|ini|js|json|key|pem|php|properties|py|sh|sql|toml|txt|xml|ya?ml)|\/Caddyfile)$/;
const KEY_NAME = /\.(env|jks|key|keystore|p12|pem|pfx)$|\/id_\w+$|htpasswd|secret|passw|credential|token/i;
const SECRET_TEXT =
  /PRIVATE KEY|(pass(word|wd|phrase)?|secret|token|key)\w{0,20}["']?[ \t]{0,20}[:=>]|:\/\/[^\s/:@]{0,99}:[^\s/@]{1,99}@/i;

/** A volume that takes the place of a folder. */
export interface Folder {
  /** The first mount that names the folder: `services.db.volumes`. */
  readonly at: string;
  /** Its path from the compose file, and the whole one. */
  readonly path: string;
  readonly place: string;
  /** Whether the folder has files on this machine, which the volume would lack. */
  readonly hasFiles: boolean;
}

/** Returns whether a mount names a path of this machine. layer.ts has given it "./" or "~". */
const isLocal = ({ type, source = "" }: Mount): boolean => type === "bind" && /^[.~]/.test(source);
const localMountsOf = (services: readonly Service[]): Mount[] =>
  services.flatMap(({ volumes = [] }) => volumes.filter(isLocal));
/** Returns the path of a local mount as the user would write it. */
const shownPath = ({ source = "" }: Mount): string => source.replace(/^\.\/(?=\.\.(\/|$))/, "");

/** The local mounts of one stack. */
export class LocalMounts {
  /** The folders that services write to, by the keys of their volumes. */
  public readonly folders = new Map<string, Folder>();
  private readonly written: Set<string>;
  private readonly sent = new Map<string, Omit<Sent, "target">>();

  /** @param contents - Gets the files that travel. @param secrets - Values by which a file is known to be secret. */
  public constructor(
    private readonly file: ComposeFile,
    private readonly contents: Record<Kind, Contents>,
    private readonly secrets: readonly string[],
    private readonly reading: Reading,
  ) {
    this.written = this.writtenBy(Object.values(file.services ?? {}));
  }

  /**
   * Keeps a folder that is now only read from being uploaded in place of its volume. It stays a volume if it has no files here,
   * and was a volume or has a writer whose profile is off. If it has files, both must be true.
   *
   * @param all - The services of all profiles.
   * @param former - The keys of the volumes that the last deployment has made of folders.
   */
  public keepVolumes(all: readonly Service[], former: readonly string[]): void {
    const writtenByAny = this.writtenBy(all);
    for (const mount of localMountsOf(Object.values(this.file.services ?? {}))) {
      const place = this.placeOf(mount);
      const signs = [writtenByAny.has(place), former.includes(keyOf(shownPath(mount)))];
      if (this.written.has(place) || !signs.includes(true)) continue;
      if (statsOf(place)?.isDirectory() !== false && (!signs.includes(false) || !hasFiles(place)))
        this.written.add(place);
    }
  }

  /** Returns a service whose mounts are all such that a node can have them. */
  public of(name: string, service: Service): Service {
    if (!service.volumes?.some(isLocal)) return service;
    const volumes: Mount[] = [];
    const files: Sent[] = [];
    const targets = [service.volumes, service.configs ?? []].flat().map(({ target = "" }) => target);
    service.volumes.forEach((mount, i) => {
      const at = `services.${name}.volumes[${i}]`;
      try {
        const [kept, sent] = isLocal(mount) ? this.translate(mount, at) : [[mount], []];
        volumes.push(...kept);
        // Another mount inside the folder hides what the folder has there.
        const inner =
          sent.length > 0
            ? targets.filter(target => target !== mount.target && isInside(target, mount.target))
            : [];
        files.push(...sent.filter(({ target }) => !inner.some(other => isInside(target, other))));
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (!code) throw error;
        this.reading.complain(at, `${this.placeOf(mount)} cannot be read (${code})`);
      }
    });
    // Files that only their owner may read are to belong to the service's user.
    const [, uid, gid] = /^(\d+)(?::(\d+))?$/.exec(service.user ?? "") ?? [];
    const all = (wanted: Kind) => [
      ...(service[wanted] ?? []),
      ...files.flatMap(({ kind, ...one }) => (kind === wanted ? { ...one, uid, gid } : [])),
    ];
    return { ...service, volumes, configs: all("configs"), secrets: all("secrets") };
  }

  private writtenBy(services: readonly Service[]): Set<string> {
    const writable = localMountsOf(services).filter(mount => !mount.read_only);
    return new Set(writable.map(mount => this.placeOf(mount)));
  }

  private placeOf({ source = "" }: Mount): string {
    return path.resolve(within(this.reading.project, source));
  }

  private translate(mount: Mount, at: string): [Mount[], Sent[]] {
    const { target = "", read_only } = mount;
    const place = this.placeOf(mount);
    const shown = shownPath(mount);
    const refuse = (reason: string): [[], []] => (this.reading.complain(at, `${shown} ${reason}`), [[], []]);
    const note = (text: string) => this.reading.note(at.replace(/\[\d+\]$/, ""), `${shown} ${text}`);
    const stats = statsOf(place);
    if (stats && !stats.isDirectory()) {
      if (!read_only && (stats.size === 0 || /\.(db|sqlite3?)$/.test(place)))
        return refuse(
          "is a file to be written, and a swarm sends files only to be read; mount its folder, or add `:ro`",
        );
      const sent = this.send(place, at);
      if (sent) note(`travels as a ${sent.kind.slice(0, -1)}, which is read-only`);
      return [[], sent ? [{ ...sent, target }] : []];
    }
    if (!stats && FILE_NAME.test(place))
      return refuse("does not exist; if it is a folder for data, create it");
    const outer = foldersAbove(place).find(one => this.written.has(one));
    if (outer !== undefined && (this.written.has(place) || !hasFiles(place)))
      return refuse(
        `is inside ${outer}, which becomes a volume; mount folders that are side by side, or one named volume with \`subpath\``,
      );
    if (this.written.has(place)) {
      const key = keyOf(shown);
      if (key === "")
        return refuse(
          "has the compose file, so it cannot become a volume; add `:ro`, or put the files into the image",
        );
      const other = this.folders.get(key);
      if (own(this.file.volumes, key) ?? (other && other.path !== shown))
        return refuse(
          `would become the volume ${key}, and the file has another one of that name; rename one of them`,
        );
      if (!other)
        this.folders.set(key, {
          at: at.replace(/\[\d+\]$/, ""),
          path: shown,
          place,
          hasFiles: hasFiles(place),
        });
      return [[{ type: "volume", source: key, target, read_only }], []];
    }
    if (!stats) return refuse("does not exist, and no service writes to it; create it");
    const files = this.sendFolder(place, at);
    if (!files)
      return refuse(
        `has more than ${MOST_FILES} files or ${MOST_FOLDER_BYTES / MIB} MiB; put them into the image, or into a volume`,
      );
    const secrets = files.filter(({ kind }) => kind === "secrets").length;
    note(
      `travels as ${some(files.length - secrets, "config")}${secrets > 0 ? ` and ${some(secrets, "secret")}` : ""}`,
    );
    // The tmpfs hides what the image has in this folder, as the folder itself would.
    return [
      [{ type: "tmpfs", target }],
      files.map(one => ({ ...one, target: path.posix.join(target, one.target ?? "") })),
    ];
  }

  /** Returns the files of a folder, with targets inside it; `undefined` if they are too many or too large. */
  private sendFolder(folder: string, at: string): Sent[] | undefined {
    const files: string[] = [];
    let bytes = 0;
    for (const file of filesIn(folder, this.written)) {
      bytes += statsOf(file)?.size ?? 0;
      if (files.push(file) > MOST_FILES || bytes > MOST_FOLDER_BYTES) return undefined;
    }
    this.reading.disk.budget.spend(4 * files.length);
    return files.flatMap(file => {
      const sent = this.send(file, at);
      return sent ? { ...sent, target: path.relative(folder, file) } : [];
    });
  }

  /** Makes a config of a file, or a secret if it looks like a key or has a password. */
  private send(file: string, at: string): Omit<Sent, "target"> | undefined {
    if (this.sent.has(file)) return this.sent.get(file);
    const bytes = this.reading.disk.read(
      file,
      reason => this.reading.complain(at, reason),
      TOO_LARGE.configs,
    );
    if (!bytes) return undefined;
    const name = path.relative(this.reading.project, file);
    const text = bytes.toString();
    const isSecret =
      KEY_NAME.test(`/${name}`) || SECRET_TEXT.test(text) || this.secrets.some(one => text.includes(one));
    const kind = isSecret && bytes.length < TOO_LARGE.secrets.bytes ? "secrets" : "configs";
    const source = `${path
      .basename(file)
      .replaceAll(/[^\w.-]/g, "-")
      .slice(0, 30)}-${digest(name)}`;
    // A swarm refuses an empty config, but takes a template that comes to nothing.
    const [declared, data]: [Tree, Buffer] =
      bytes.length > 0 ? [{}, bytes] : [{ template_driver: "golang" }, Buffer.from('{{""}}')];
    this.contents[kind].declared[source] = declared;
    this.contents[kind].data[source] = data.toString("base64");
    // Who else may write depends on the umask of a checkout, and nobody can write to a config.
    const sent = { kind, source, mode: (statsOf(file)?.mode ?? 0) & 0o755 } as const;
    this.sent.set(file, sent);
    return sent;
  }
}

/** Returns the key of a folder's volume: `data-db` for `./data/db`. It must never change, as the data is found by it. */
function keyOf(folder: string): string {
  const parts = folder.split("/").filter(part => !["", ".", ".."].includes(part));
  const key = parts.map(part => (part === "~" ? "home" : part.replace(/^\./, ""))).join("-");
  return /^[\w.-]{0,100}$/.test(key)
    ? key
    : `${key.replaceAll(/[^\w.-]/g, "-").slice(0, 100)}-${digest(folder)}`;
}

function foldersAbove(place: string): string[] {
  const parent = path.dirname(place);
  return parent === place ? [] : [parent, ...foldersAbove(parent)];
}

const isInside = (inner = "", outer = ""): boolean => `${inner}/`.startsWith(path.posix.join(outer, "/"));
const digest = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 8);
const some = (count: number, what: string): string => `${count} ${what}${count === 1 ? "" : "s"}`;
