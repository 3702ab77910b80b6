/** Recognizes the files that Git and this Pulumi project keep for themselves. They change without any edit of the code. */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

import { projectFile, stackFiles } from "../../../common/pulumi-stacks";
import { unlessUnreadable } from "../compose/translate/folders";

export type Owner = "git" | "pulumi";

/** The Pulumi project that deploys a build. */
export interface Project {
  readonly folder: string;
  readonly name: string;
  readonly stack: string;
}

/** Only an entry with such a name can have an owner. */
export const GIT_OR_PULUMI_NAME = /^(\.git|\.pulumi|Pulumi(\..+)?\.ya?ml)$/;

/** Returns who owns an entry with a `GIT_OR_PULUMI_NAME`. A template of the application with that name has no owner. */
export function ownerOf(file: string, context: string, project?: Project): Owner | undefined {
  const name = path.basename(file);
  if (name === ".git") return path.dirname(file) === context || isRepository(file) ? "git" : undefined;
  if (!project) return undefined;

  const projectFiles = [projectFile(project.folder) ?? [], ...stackFiles(project.folder).values()].flat();
  const folders = [project.folder, ...projectFiles.map(other => path.dirname(other))];
  const isOwn = isAmong(path.dirname(file), folders) || (name === ".pulumi" && hasState(file, project));
  return isOwn ? "pulumi" : undefined;
}

/** In a submodule or a worktree, `.git` is a file that names the folder. */
const isRepository = (file: string): boolean =>
  unlessUnreadable(() =>
    statSync(file).isFile()
      ? readFileSync(file, "utf8").startsWith("gitdir:")
      : existsSync(path.join(file, "HEAD")),
  ) ?? false;

/** Returns whether a folder is Pulumi's home, or a local backend with the project's state. */
function hasState(folder: string, { name, stack }: Project): boolean {
  const states = [name, `${stack}.json`, `${stack}.json.gz`].map(entry => path.join(folder, "stacks", entry));
  const home = process.env.PULUMI_HOME ?? path.join(homedir(), ".pulumi");
  return states.some(state => existsSync(state)) || isAmong(folder, [home]);
}

function isAmong(folder: string, folders: readonly string[]): boolean {
  const real = (other: string) => unlessUnreadable(() => realpathSync(other)) ?? other;
  return folders.map(real).includes(real(folder));
}
