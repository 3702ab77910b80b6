/** Writes the files of a stack into a folder of their own. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { readCompose, type Sources } from "../../../../components/applications/stack/compose/compose";

/** Contents by name. A name that ends in a slash is an empty folder. */
export type Contents = Readonly<Record<string, string | Buffer>>;

/** Writes files into a folder, and returns that. Scripts may be run. */
export function save(folder: string, files: Contents): string {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.join(folder, name.replace(/[^/]*$/, "")), { recursive: true });
    if (!name.endsWith("/"))
      writeFileSync(path.join(folder, name), content, { mode: name.endsWith(".sh") ? 0o755 : 0o644 });
  }
  return folder;
}

/** Calls `act` with a folder that has these files. */
export function inFolder<T>(files: Contents, act: (folder: string) => T): T {
  const folder = mkdtempSync(path.join(tmpdir(), "compose-"));
  try {
    return act(save(folder, files));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Reads the files whose names begin with "compose" as a stack. Each fault is one line. */
export function read(files: Contents, more: Partial<Sources> = {}) {
  return inFolder(files, folder => {
    const sources = Object.keys(files).filter(name => name.startsWith("compose"));
    const { errors, ...rest } = readCompose({
      name: "shop",
      files: sources.map(name => path.join(folder, name)),
      variables: { A: "a", EMPTY: "" },
      profiles: [],
      ...more,
      envFiles: more.envFiles?.map(file => path.resolve(folder, file)),
      storedFiles: Object.fromEntries(
        Object.entries(more.storedFiles ?? {}).map(([file, text]) => [path.resolve(folder, file), text]),
      ),
    });
    return { ...rest, errors: errors.map(one => `${one.path}: ${one.reason}`.replaceAll(`${folder}/`, "")) };
  });
}

/** Returns a file with one service that has these keys. */
export const web = (keys: string) => `services: { web: { image: i, ${keys} } }\n`;
