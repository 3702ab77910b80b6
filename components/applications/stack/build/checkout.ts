/** Finds the sources whose contents a checkout lacks, as it does in CI without Git LFS or submodules. */
import { existsSync, readdirSync } from "node:fs";
import * as path from "node:path";

import { git } from "../../../common/git";
import type { Build } from "../compose/translate/builds";
import type { Hazard } from "../hazard";
import { briefly } from "../preview/brief";
import { ignoreFileOf } from "./context";
import { shortHash } from "./hash";
import { dockerfileOf } from "./instructions";
import type { ImageSources } from "./sources";

const MAX_NAMES = 3;
/** Keeps a command line of Git below the limit of any system. */
const NAMES_PER_CALL = 100;

interface Kind {
  readonly rule: string;
  /** Matches a command with which the build gets the contents itself. */
  readonly fetches: RegExp;
  readonly find: (context: string, sources: ImageSources) => string[];
  readonly problem: string;
  readonly fix: string;
}

const KINDS: readonly Kind[] = [
  {
    rule: "lfs-pointer",
    fetches: /\bgit[ -]lfs (pull|checkout)\b/,
    find: (context, { pointers }) =>
      inBatches(
        pointers.map(({ name }) => name),
        names => trackedByLfs(context, names),
      ),
    problem: "Git LFS pointers instead of their files",
    fix: "Run `git lfs install && git lfs pull`, or give `actions/checkout` the input `lfs: true`",
  },
  {
    rule: "empty-submodule",
    fetches: /\bgit submodule (\S+ )*update\b/,
    find: emptySubmodules,
    problem: "empty folders instead of their submodules",
    fix: "Run `git submodule update --init --recursive`, or give `actions/checkout` the input `submodules: recursive`",
  },
];

export interface MissingContent {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** Identifies the names. */
  readonly subject: string;
}

export function missingContentOf(build: Build, sources: ImageSources): MissingContent[] {
  const commands = dockerfileOf(build)
    .instructions.map(({ rest, script }) => `${rest}\n${script}`)
    .join("\n");

  return KINDS.filter(({ fetches }) => !fetches.test(commands)).flatMap(kind => {
    const names = kind.find(build.context, sources);
    const subject = shortHash(names.join("\0"));
    return names.length > 0 ? { kind, names, subject } : [];
  });
}

/** @param formerSubjects - LEGACY: what the images of version 0.13.0 lacked, which recorded no such hazard. */
export function missingContentHazards(
  service: string,
  build: Build,
  sources: ImageSources,
  formerSubjects: readonly string[],
): Hazard[] {
  return missingContentOf(build, sources).map(({ kind: { rule, problem, fix }, names, subject }) => ({
    rule,
    service,
    subject,
    path: `services.${service}.build`,
    reason: `this checkout has ${problem} (${briefly(names, MAX_NAMES)}), and the build would get them. ${fix}. If the image does not need them, add them to ${path.relative(".", ignoreFileOf(build))}`,
    isOfCheckout: true,
    isNewlyKnown: true,
    wasIn: () => formerSubjects.includes(subject),
  }));
}

function inBatches(names: readonly string[], filter: (batch: readonly string[]) => string[]): string[] {
  const found: string[] = [];
  for (let i = 0; i < names.length; i += NAMES_PER_CALL)
    found.push(...filter(names.slice(i, i + NAMES_PER_CALL)));
  return found;
}

/** Leaves out the files that only look like pointers, such as the samples of a test. Without Git, all of them count. */
function trackedByLfs(context: string, names: readonly string[]): string[] {
  const byFolder = Map.groupBy(names, name => path.dirname(name));
  // The attributes of a submodule's file are known only in that submodule.
  return [...byFolder].flatMap(([folder, files]) => {
    const filters = git(
      path.join(context, folder),
      ...["check-attr", "-z", "filter", "--", ...files.map(file => path.basename(file))],
    )?.split("\0");
    return files.filter((_, i) => (filters?.[3 * i + 2] ?? "lfs") === "lfs");
  });
}

function emptySubmodules(context: string, { entries }: ImageSources): string[] {
  // The context itself may be a submodule, whose Dockerfile is elsewhere.
  const folders = [".", ...entries.flatMap(({ name, isEmptyFolder }) => (isEmptyFolder ? name : []))];
  const empty = folders.filter(name => readdirSync(path.join(context, name)).length === 0);

  // Git lists a nested submodule only from inside its parent.
  const repositories = Map.groupBy(empty, name => repositoryAround(path.join(context, name)));
  return [...repositories].flatMap(([repository, names]) => {
    if (repository === undefined) return [];
    const listed = git(repository, "config", "-z", "--file=.gitmodules", "--get-regexp", "\\.path$") ?? "";
    const submodules = listed.split("\0").map(line => path.join(repository, line.replace(/.*\n/, "")));
    return names.filter(name => submodules.includes(path.join(context, name)));
  });
}

/** Returns the nearest folder above `folder` that has a `.gitmodules`. */
function repositoryAround(folder: string): string | undefined {
  const parent = path.dirname(folder);
  if (parent === folder) return undefined;
  return existsSync(path.join(parent, ".gitmodules")) ? parent : repositoryAround(parent);
}
