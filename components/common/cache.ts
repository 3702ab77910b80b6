import { createHash } from "node:crypto";
import { homedir } from "node:os";
import * as path from "node:path";

/** Returns the path for a key in a folder of the user's cache. */
export function cachePath(folder: string, ...key: readonly string[]): string {
  const configured = process.env.XDG_CACHE_HOME ?? "";
  const cache = path.isAbsolute(configured) ? configured : path.join(homedir(), ".cache");
  const name = createHash("sha256").update(JSON.stringify(key)).digest("hex").slice(0, 16);
  return path.join(cache, "digitalocean-swarm", folder, name);
}
