/** Resolves the paths in a `build` section. They are relative to the compose file that has the section. */
import * as path from "node:path";

import { isTree, type Tree } from "../tree";
import { isRemote, within } from "./disk";

/** If the file sets no context, its folder is stored in `x-folder`, which becomes the context unless another file sets one. */
export function withResolvedBuildPaths(build: Tree, folder: string): Tree {
  const { context, ssh, cache_from, cache_to } = build;
  const absolute = (file: string) => path.resolve(within(folder, file));

  const keyWithPaths = (entry: string) =>
    entry.replace(/(?<==).+/, files => files.split(",").map(absolute).join(","));
  const cacheWithPath = (entry: string) =>
    /(^|,)type=local(,|$)/.test(entry) ? entry.replace(/(?<=(^|,)(src|dest)=)[^,]+/, absolute) : entry;
  // `ssh` is a list of `ID=PATHS`, or a mapping.
  const sshKeys = isTree(ssh)
    ? Object.entries(ssh).map(([id, files]) => (typeof files === "string" && files ? `${id}=${files}` : id))
    : ssh;

  return {
    ...build,
    ...(typeof context === "string"
      ? { context: isRemote(context) ? context : within(folder, context) }
      : { "x-folder": folder }),
    ...(Array.isArray(sshKeys) && { ssh: mapTexts(sshKeys, keyWithPaths) }),
    ...(Array.isArray(cache_from) && { cache_from: mapTexts(cache_from, cacheWithPath) }),
    ...(Array.isArray(cache_to) && { cache_to: mapTexts(cache_to, cacheWithPath) }),
  };
}

/** The validation reports an item that is no text. */
const mapTexts = (items: readonly unknown[], change: (text: string) => string): unknown[] =>
  items.map(item => (typeof item === "string" ? change(item) : item));
