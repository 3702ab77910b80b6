/**
 * Reads what a Dockerfile says about its image: https://docs.docker.com/reference/dockerfile/. The result is
 * incomplete, because the base image and the effects of `RUN` are not known.
 */
import * as path from "node:path";

import { interpolate } from "../compose/load/variables";
import type { Build } from "../compose/translate/builds";
import { isFolder, isInside } from "../compose/translate/folders";
import { getOwnProperty } from "../compose/tree";
import { isIgnored } from "./context";
import { dockerfileOf } from "./instructions";

/** Stands for `$BUILDARCH`, which differs between the machines of a team. */
export const BUILDER_ARCHITECTURE = "builder";

/** A local file or folder, and its path in a stage. Both are absolute. */
export interface Copy {
  readonly from: string;
  readonly to: string;
  /** Set if the source ends in `*`, so that it also matches longer names. */
  readonly isPrefix?: true;
  /** Set for `COPY --exclude`, which leaves some of the files out. */
  readonly hasExclusions?: true;
}

export interface Run {
  readonly words: readonly string[];
  /** The lines of its here-documents. */
  readonly script: string;
  readonly workdir: string;
  /** The local files that its stage has by then. */
  readonly copies: readonly Copy[];
}

export interface Stage {
  name: string;
  /** The image from which this stage or its first ancestor starts. */
  base: string;
  /** The `--platform` with which `base` is pulled; empty if there is none. */
  platform: string;
  workdir: string;
  copies: Copy[];
  /** The copies of the stages from which this one takes files, such as a compiler's input. */
  inputs: Copy[];
  environment: Record<string, string>;
  args: Record<string, string>;
  exposed: number[];
  volumes: string[];
  /** The `RUN` instructions of this stage, and of those from which it takes files. */
  runs: Run[];
  hasHealthCheck?: boolean;
  /** Whether a later stage starts from this one, or takes files from it. */
  isIntermediate?: boolean;
  command?: string;
  entrypoint?: string;
}

const emptyStage = (base = "", platform = ""): Stage => ({
  name: "",
  base,
  platform,
  workdir: "/",
  copies: [],
  inputs: [],
  environment: {},
  args: {},
  exposed: [],
  volumes: [],
  runs: [],
});

/** Returns the stages of a build's Dockerfile; none if it cannot be read. */
export function stagesOf(build: Build): Stage[] {
  const stages: Stage[] = [];
  const preamble: Stage = { ...emptyStage(), args: platformArgs(build) };
  const used = new Set<Stage | undefined>();
  const useStage = (name = "") => {
    const referenced = stages.find((stage, i) =>
      [stage.name || undefined, String(i)].includes(name.toLowerCase()),
    );
    used.add(referenced);
    return referenced;
  };

  for (const instruction of dockerfileOf(build).instructions) {
    const stage = stages.at(-1) ?? preamble;
    const { keyword, rest, script } = instruction;
    const flags = instruction.flags.join(" ");
    const lookUp = (name: string) =>
      getOwnProperty({ ...preamble.args, ...stage.args, ...build.args, ...stage.environment }, name) ?? "";
    const expand = (text: string) =>
      wordsOf(text).map(word => interpolate(word, lookUp).replaceAll("\0", ""));
    const words = expand(rest);
    const [first = ""] = words;

    switch (keyword) {
      case "FROM": {
        const [platform] = expand(/--platform=(\S+)/.exec(flags)?.[1] ?? "");
        stages.push({
          ...structuredClone(useStage(first) ?? emptyStage(first, platform)),
          name: words[2]?.toLowerCase() ?? "",
        });
        break;
      }
      case "ARG":
        Object.assign(stage.args, pairsOf(words));
        break;
      case "ENV":
        Object.assign(
          stage.environment,
          first.includes("=") ? pairsOf(words) : { [first]: words.slice(1).join(" ") },
        );
        break;
      case "WORKDIR":
        stage.workdir = path.resolve(stage.workdir, first);
        break;
      case "EXPOSE":
        stage.exposed.push(...words.filter(word => /^\d+(\/tcp)?$/.test(word)).map(word => parseInt(word)));
        break;
      case "VOLUME":
        stage.volumes.push(...words);
        break;
      case "RUN": {
        // A `--mount` without `from=` and without another type than `bind` gives the command the build context.
        const bindMounts = /--mount=(?!\S*(type=(?!bind)|from=))/.test(flags)
          ? [{ from: build.context, to: stage.workdir }]
          : [];
        // The files of a mounted stage count as if they were in the working directory.
        const fromStages = [...flags.matchAll(/[=,]from=([^,\s]+)/g)]
          .flatMap(([, name]) => useStage(name)?.copies ?? [])
          .map(copy => ({ ...copy, to: stage.workdir }));
        const copies = [...stage.copies, ...bindMounts, ...fromStages];
        stage.runs.push({ words, script, workdir: stage.workdir, copies });
        break;
      }
      case "HEALTHCHECK":
        stage.hasHealthCheck = first.toUpperCase() !== "NONE";
        break;
      case "CMD":
        stage.command = words.join(" ");
        break;
      case "ENTRYPOINT":
        stage.entrypoint = words.join(" ");
        break;
      case "ADD":
      case "COPY": {
        const sourceStage = /--from=(\S+)/.exec(flags)?.[1];
        if (sourceStage) copyFromStage(stage, words, useStage(sourceStage) ?? emptyStage());
        else copyFromContext(stage, words, build.context, flags.includes("--exclude"));
      }
    }
  }
  return stages.map(stage => ({ ...stage, isIntermediate: used.has(stage) }));
}

/** Returns the stage that becomes the image. */
export function imageOf(build: Build): Stage {
  const target = build.target?.toLowerCase();
  return stagesOf(build).findLast(({ name }) => !target || name === target) ?? emptyStage();
}

/**
 * Returns the paths in an image at which a local file or folder ends up. Returns no paths if `.dockerignore` excludes
 * it.
 * @param copies - The source and the destination of each `COPY` or `ADD`.
 */
export function destinationsOf(local: string, build: Build, copies: readonly Copy[]): string[] {
  if (isIgnored(build, local)) return [];
  return copies
    .filter(({ from }) => isInside(local, from))
    .map(({ from, to }) => path.join(to, path.relative(from, local)));
}

/** Returns whether `COPY` or `RUN` names a local file, so that the build fails without it. */
export function isNamedInDockerfile(file: string, { copies, inputs, runs }: Stage): boolean {
  const isNamed = (word: string) =>
    word.split(/[\s=;&|<>()]/).some(part => path.basename(part) === path.basename(file));
  return (
    [...copies, ...inputs].some(({ from }) => from === file) || runs.some(({ words }) => words.some(isNamed))
  );
}

/** Returns whether a build names a local file, or runs a command that could open it. */
export const buildMayRead = (file: string, stage: Stage): boolean =>
  isNamedInDockerfile(file, stage) ||
  stage.runs.some(({ copies }) => copies.some(({ from }) => isInside(file, from)));

/**
 * Returns the platform arguments that BuildKit defines automatically:
 * https://docs.docker.com/reference/dockerfile/#automatic-platform-args-in-the-global-scope
 */
function platformArgs({ platforms: [target = ""] }: Build): Record<string, string> {
  return {
    BUILDPLATFORM: `linux/${BUILDER_ARCHITECTURE}`,
    BUILDARCH: BUILDER_ARCHITECTURE,
    TARGETPLATFORM: target,
    TARGETARCH: target.split("/")[1] ?? "",
  };
}

/** Splits the arguments of an instruction, in its JSON form or its shell form. */
function wordsOf(text: string): string[] {
  const words = text.match(/^\[\s*"/.test(text) ? /"(\\.|[^"\\])*"/g : /("[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map(word => word.replaceAll(/["']/g, ""));
}

const pairsOf = (words: readonly string[]): object =>
  Object.fromEntries(
    words.filter(word => word.includes("=")).map(word => word.split(/=(.*)/, 2) as [string, string]),
  );

/**
 * Adds the sources and the destination of a `COPY` or `ADD` to a stage.
 * @param words - The instruction's arguments.
 */
function copyFromContext(
  stage: Stage,
  words: readonly string[],
  context: string,
  hasExclusions: boolean,
): void {
  const destination = words.at(-1) ?? "";
  const to = path.resolve(stage.workdir, destination);
  const isIntoFolder = /[/.]$/.test(destination) || to === stage.workdir;
  for (const source of words.slice(0, -1)) {
    // A trailing "*" usually marks an optional file, or stands for a whole folder.
    const from = path.resolve(context, `./${source.replace(/\*$/, "")}`);
    stage.copies.push({
      from,
      to: isIntoFolder && !isFolder(from) ? path.join(to, path.basename(from)) : to,
      ...(/[^/]\*$/.test(source) && { isPrefix: true }),
      ...(hasExclusions && { hasExclusions }),
    });
  }
}

/**
 * Applies `COPY --from` to a stage: tracks where the local files of `sourceStage` end up, and inherits that stage's
 * inputs and `RUN` instructions.
 * @param words - The instruction's arguments.
 */
function copyFromStage(stage: Stage, words: readonly string[], sourceStage: Stage): void {
  const destination = path.resolve(stage.workdir, words.at(-1) ?? "");
  stage.runs = distinct([...stage.runs, ...sourceStage.runs]);
  stage.inputs = distinct([...stage.inputs, ...sourceStage.inputs, ...sourceStage.copies]);
  // Each earlier copy either lies inside the copied path and moves whole, or contains that path and moves in part.
  for (const source of words.slice(0, -1).map(word => path.resolve("/", word)))
    for (const { from, to, ...options } of [...sourceStage.copies])
      if (isInside(to, source))
        stage.copies.push({ ...options, from, to: path.join(destination, path.relative(source, to)) });
      else if (isInside(source, to))
        stage.copies.push({ ...options, from: path.join(from, path.relative(to, source)), to: destination });
  stage.copies = distinct(stage.copies);
}

/** Removes equal items. Otherwise each stage that copies from its parent would double the lists. */
const distinct = <T>(items: readonly T[]): T[] => [
  ...new Map(items.map(item => [JSON.stringify(item), item])).values(),
];
