/** Turns mounted local files into Swarm configs and secrets. */
import { createHash } from "node:crypto";
import * as path from "node:path";

import type { Report } from "../load/disk";
import type { Service } from "../table";
import type { Tree } from "../tree";
import { type Contents, type Kind, TOO_LARGE } from "./contents";
import type { TranslationContext } from "./context";
import { CODE_FILE, statsOf } from "./folders";

/** An entry of a service's `configs` or `secrets`. */
export type Upload = NonNullable<Service["configs"]>[number] & { readonly kind: Kind };

const KEY_NAME = /\.(env|jks|key|keystore|p12|pem|pfx)$|\/id_\w+$|htpasswd|secret|passw|credential|token/i;
const TEMPLATE = /\.(html?|erb|h?eex|ejs|hbs|pug|twig|s?css|md)$|(^|\/)templates\//;
const SECRET_TEXT =
  /PRIVATE KEY|(pass(word|wd|phrase)?|secret|token|key)\w{0,20}["']?[ \t]{0,20}[:=>]|:\/\/[^\s/:@]{0,99}:[^\s/@]{1,99}@/i;

export const digest = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 8);

/** Collects the local files that one stack uploads as configs or secrets. */
export class Uploads {
  /** The paths of uploaded files that are named like a key file, or contain the value of a secret variable. */
  public readonly secretFiles: string[] = [];
  private readonly byFile = new Map<string, Omit<Upload, "target">>();

  /**
   * @param contents - Receives the uploaded files.
   * @param secrets - Secret values. A file that contains one of them is uploaded as a secret.
   */
  public constructor(
    private readonly contents: Record<Kind, Contents>,
    private readonly secrets: readonly string[],
    private readonly translation: TranslationContext,
  ) {}

  /** The paths of all uploaded files. */
  public get files(): string[] {
    return [...this.byFile.keys()];
  }

  /**
   * Adds a file as a config, or as a secret if it is stored, looks like a key or contains a password. Reports an error if it cannot be
   * read.
   */
  public add(file: string, at: string): Omit<Upload, "target"> | undefined {
    if (this.byFile.has(file)) return this.byFile.get(file);

    const { disk, addError } = this.translation;
    const report: Report = (reason, details) => addError(at, reason, details);
    const isStored = disk.stored.has(file);
    const bytes = isStored
      ? disk.readSecret(file, report, TOO_LARGE.secrets)
      : disk.read(file, report, TOO_LARGE.configs);
    if (!bytes) return undefined;

    const name = path.relative(this.translation.project, file);
    const text = bytes.toString();
    const isKey = KEY_NAME.test(`/${name}`);
    const hasSecret = isStored || this.secrets.some(secret => text.includes(secret));

    // An image needs source files such as token.js and password_reset.html.
    if (hasSecret || (isKey && !CODE_FILE.test(name) && !TEMPLATE.test(name))) this.secretFiles.push(file);
    const isSecret = isKey || hasSecret || SECRET_TEXT.test(text);
    const kind = isSecret && bytes.length < TOO_LARGE.secrets.bytes ? "secrets" : "configs";
    const namePrefix = path.basename(file).replaceAll(/[^\w.-]/g, "-");
    const source = `${namePrefix.slice(0, 30)}-${digest(name)}`;

    // Swarm rejects an empty config, so an empty file is sent as a template that renders to nothing.
    const [declared, data]: [Tree, Buffer] =
      bytes.length > 0 ? [{}, bytes] : [{ template_driver: "golang" }, Buffer.from('{{""}}')];
    this.contents[kind].declared[source] = declared;
    this.contents[kind].data[source] = data.toString("base64");

    // Clear the write permission for group and others. Those bits depend on the user's umask, so they would differ between
    // machines, and a config is read-only anyway.
    const upload = { kind, source, mode: isStored ? 0o444 : (statsOf(file)?.mode ?? 0) & 0o755 } as const;
    this.byFile.set(file, upload);
    return upload;
  }
}
