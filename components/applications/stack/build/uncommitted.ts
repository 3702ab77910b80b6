/** Finds the files in an image that its commit does not have. */
import * as path from "node:path";

import { gitFiles } from "../../../common/git";
import type { Build } from "../compose/translate/builds";
import { briefly } from "../preview/brief";
import { type Entry, ignoreFileOf } from "./context";
import { imageOf } from "./dockerfile";

const MAX_NAMES = 3;

/** Matches the files at or below a source of `COPY`, which may have wildcards. */
function patternOf(source: string): RegExp {
  const escaped = source.replaceAll(/[$()+.[\\\]^{|}]/g, "\\$&");
  return new RegExp(`^${escaped.replaceAll("?", "[^/]").replaceAll("*", "[^/]*")}(/|$)`);
}

/** Returns a warning if a build copies uncommitted or git-ignored files. Without a commit, there is none. */
export function uncommittedFileWarnings(service: string, build: Build, entries: readonly Entry[]): string[] {
  const { context, dockerfile } = build;
  const edited = gitFiles(context, "diff", "--name-only", "--relative", "HEAD", "--");
  if (!edited) return [];

  // Collect the local files that the Dockerfile copies.
  const stage = imageOf(build);
  const copies = [...stage.copies, ...stage.inputs, ...stage.runs.flatMap(run => run.copies)];
  const roots = [...new Set(copies.map(({ from }) => from))].map(patternOf);
  const copied = new Set(
    entries
      .filter(({ type }) => !type.isDirectory())
      .map(({ name }) => path.resolve(context, name))
      .filter(file => roots.some(root => root.test(file))),
  );
  if ("path" in dockerfile) copied.add(path.resolve(context, dockerfile.path));
  // Git lists an ignored folder or a submodule as one name. The loop also visits the folders that it adds.
  for (const file of copied) copied.add(path.dirname(file));

  // List the copied files that differ from the commit.
  const untrackedFiles = (...flags: string[]) =>
    gitFiles(context, "ls-files", "--others", "--exclude-standard", ...flags) ?? [];
  const kinds = {
    uncommitted: [...edited, ...untrackedFiles()],
    "git-ignored": untrackedFiles("--ignored", "--directory"),
  };
  const descriptions = Object.entries(kinds).flatMap(([kind, files]) => {
    const names = files.filter(file => copied.has(file)).map(file => path.relative(context, file) || ".");
    return names.length > 0 ? `${kind} files (${briefly(names, MAX_NAMES)})` : [];
  });
  if (descriptions.length === 0) return [];
  return [
    `services.${service}.build: the image is built from ${descriptions.join(" and ")}. Commit the files that belong in the image, and add the other files to ${path.relative(".", ignoreFileOf(build))}`,
  ];
}
