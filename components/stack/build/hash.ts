/** Gives a build the hash of all that its image is made of, on every machine and in every checkout the same. */
import { createHash, type Hash } from "node:crypto";
import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
} from "node:fs";
import * as path from "node:path";

import dockerignore from "@balena/dockerignore";

import type { Build } from "../compose/translate/builds";

/** The files of Git and Pulumi change all the time, and no image is made of them. */
const LEFT_OUT = /^(\.git|\.pulumi|Pulumi(\..+)?\.ya?ml)$/;

/** Hashes builds. Those with the same folder and the same `.dockerignore` read it once. */
export class Hasher {
  private readonly contexts = new Map<string, string>();
  private readonly buffer = Buffer.allocUnsafe(1 << 20);

  /** @param redeploy - The stack's argument, which asks for new base images. */
  public constructor(private readonly redeploy: string) {}

  /** @throws The error of a file that cannot be read. */
  public of({ context, dockerfile, args, labels, target, platforms }: Build): string {
    const file = "path" in dockerfile ? path.resolve(context, dockerfile.path) : undefined;
    const text = "text" in dockerfile ? dockerfile.text : readFileSync(String(file), "utf8");
    const ignoring = [`${file}.dockerignore`, path.join(context, ".dockerignore")].find(one =>
      existsSync(one),
    );
    const key = `${context} ${ignoring}`;
    const files =
      this.contexts.get(key) ?? this.ofContext(context, ignoring ? readFileSync(ignoring, "utf8") : "");
    this.contexts.set(key, files);
    const sorted = (values: object) =>
      Object.entries(values).sort(([one], [other]) => (one < other ? -1 : 1));
    const all = [files, text, sorted(args), sorted(labels), target, platforms, this.redeploy];
    return createHash("sha256").update(JSON.stringify(all)).digest("hex").slice(0, 16);
  }

  private ofContext(context: string, patterns: string): string {
    const hash = createHash("sha256");
    const rules = dockerignore({ ignorecase: false }).add(patterns.replace(/^\ufeff/, ""));
    // An ignored folder is entered only if an exception may lie in it: one whose fixed beginning fits the folder.
    const exceptions = [...patterns.matchAll(/^\s*!\s*(.+)$/gm)].map(([, one = ""]) =>
      path.posix.join("/", one.trim()).replace(/[*?[\\].*/, "*"),
    );
    const mayHaveException = (folder: string) =>
      exceptions.some(
        one =>
          one.startsWith(`/${folder}/`) || (one.endsWith("*") && `/${folder}/`.startsWith(one.slice(0, -1))),
      );
    const walk = (folder: string): void => {
      const entries = readdirSync(`${context}/${folder}`, { withFileTypes: true });
      for (const entry of entries.sort((one, other) => (one.name < other.name ? -1 : 1))) {
        if (LEFT_OUT.test(entry.name)) continue;
        const name = folder + entry.name;
        const isIgnored = patterns !== "" && rules.ignores(name);
        if (entry.isDirectory() && (!isIgnored || mayHaveException(name))) walk(`${name}/`);
        else if (!isIgnored && entry.isSymbolicLink())
          hash.update(`${name}\0link\0${readlinkSync(`${context}/${name}`)}\0`);
        else if (!isIgnored && entry.isFile()) this.addFile(hash.update(name), `${context}/${name}`);
      }
    };
    walk("");
    return hash.digest("hex");
  }

  /** Of a file's mode, Git keeps only whether it is executable. */
  private addFile(hash: Hash, file: string): void {
    const handle = openSync(file, "r");
    try {
      const { mode, size } = fstatSync(handle);
      hash.update(`\0${mode & 0o100}\0${size}\0`);
      for (let left = size, read = 1; left > 0 && read > 0; left -= read)
        hash.update(this.buffer.subarray(0, (read = readSync(handle, this.buffer))));
    } finally {
      closeSync(handle);
    }
  }
}
