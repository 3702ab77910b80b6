/** The Debian mirror that this machine is configured to use, if it runs Debian. */
import { readFile } from "node:fs/promises";

import { execa } from "execa";

/**
 * Picks the Debian mirror from the output of `apt-get indextargets`, which has one `URI origin label` per line.
 * @param isDebian - Whether this machine runs Debian. Elsewhere, a source that ends in `/debian` belongs to another vendor.
 * @returns `undefined` if the output lists no Debian mirror, as on Ubuntu.
 */
export function chooseMirror(targets: string, isDebian: boolean): string | undefined {
  const archives = targets
    .split("\n")
    .map(line => line.trim().split(/\s+/))
    .map(([uri = "", origin = "", label = ""]) => ({ uri: uri.replace(/\/+$/, ""), origin, label }))
    .filter(archive => /^https?:\/\//.test(archive.uri));
  // The label distinguishes the main archive from the security archive. apt knows origin and label only after it has fetched
  // the package lists, so fall back to recognizing the mirror by its URI.
  const named = archives.find(archive => archive.origin === "Debian" && archive.label === "Debian");
  const unnamed = isDebian ? archives.filter(({ origin }) => ["", "$(ORIGIN)"].includes(origin)) : [];
  return (named ?? unnamed.find(archive => archive.uri.endsWith("/debian")))?.uri;
}

/** Returns `LAB_MIRROR` if it is set, and otherwise this machine's mirror; see {@link chooseMirror}. */
export async function hostMirror(): Promise<string | undefined> {
  if (process.env.LAB_MIRROR) return process.env.LAB_MIRROR.replace(/\/+$/, "");
  const format = ["--format", "$(REPO_URI) $(ORIGIN) $(LABEL)", "Created-By: Packages"];
  const { exitCode, stdout } = await execa("apt-get", ["indextargets", ...format], {
    reject: false,
    timeout: 20_000,
  });
  if (exitCode !== 0) return undefined;
  return chooseMirror(stdout, /^ID="?debian"?$/m.test(await readFile("/etc/os-release", "utf8")));
}

/** Returns this machine's apt settings for reaching a mirror through a proxy, one option per line. */
export async function hostProxyOptions(): Promise<string> {
  const { exitCode, stdout } = await execa("apt-config", ["dump"], { reject: false, timeout: 20_000 });
  if (exitCode !== 0) return "";
  return stdout
    .split("\n")
    .filter(line => /^Acquire::https?::Proxy\S* "[^"]+";$/i.test(line))
    .map(line => line.replace(/;$/, ""))
    .join("\n");
}
