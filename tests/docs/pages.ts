import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";

export const ROOT = path.resolve(__dirname, "../..");

/** Every Markdown page of the repository, by its path there. */
export const PAGES: ReadonlyMap<string, string> = new Map(
  execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"], {
    cwd: ROOT,
    encoding: "utf8",
  })
    .trim()
    .split("\n")
    .map(file => [file, readFileSync(path.join(ROOT, file), "utf8")]),
);

/** Returns the text of a page. Throws if there is no such page. */
export function pageAt(file: string): string {
  const page = PAGES.get(file);
  if (page === undefined) throw new Error(`there is no page ${file}`);
  return page;
}
