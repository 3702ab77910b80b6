/**
 * Finds the paths of its context that a build can read, and the images from which it starts:
 * https://github.com/moby/buildkit/blob/v0.35.1/frontend/dockerfile/dockerfile2llb/convert.go
 *
 * A missed path would keep a changed image from being deployed. So this file lists what it understands, and anything
 * else means that the build can read its whole context.
 */
import * as path from "node:path";

import type { Build } from "../compose/translate/builds";
import { dockerfileOf, type Instruction, jsonFormOf, valuesOfFlag } from "./instructions";

/** A source of a `COPY`, an `ADD` or a bind mount. */
export interface ReadPath {
  /** Relative to the context, and empty for the context itself. It may have wildcards. */
  readonly pattern: string;
  /** The patterns of `--exclude`, which are relative to the source. */
  readonly excluded: readonly string[];
}

export interface Reads {
  readonly paths: readonly ReadPath[];
  /** The images that the stages of the target name. Their `ONBUILD` instructions may read further paths. */
  readonly images: readonly string[];
  /** The positions of the stages that the target needs. */
  readonly stages: readonly number[];
}

export const WHOLE_CONTEXT: ReadPath = { pattern: "", excluded: [] };

const FRONT_END = /^(docker\.io\/)?docker\/dockerfile(-upstream)?([:@]|$)/;
/** The instructions that read nothing from the context. */
const HARMLESS =
  /^(ARG|CMD|ENTRYPOINT|ENV|EXPOSE|HEALTHCHECK|LABEL|MAINTAINER|SHELL|STOPSIGNAL|USER|VOLUME|WORKDIR)$/;
const KNOWN_FLAG =
  /^--(checksum|chmod|chown|device|exclude|from|keep-git-dir|link|mount|network|parents|platform|security|unpack)(=|$)/;
const MOUNT_WITHOUT_CONTEXT = /^(cache|secret|ssh|tmpfs)$/;
const URL_OF_ADD = /^(https?:\/\/|git:\/\/|ssh:\/\/|git@)/;
/** Matches a path with a variable, a quote or an escape, or one that BuildKit's filter would trim or negate. */
const UNCERTAIN_PATH = /[$"'\\`]|^[!\s]|\s$/;
/** The arguments whose values depend on the machine that builds, or on a platform's variant. */
const BUILT_IN_ARGUMENT = /^(BUILD|TARGET)(PLATFORM|OS|OSVERSION|ARCH|VARIANT|STAGE)$/;

interface Stage {
  readonly name: string;
  /** What follows `FROM`, or `undefined` if its variables are not known. */
  readonly base?: string;
  readonly instructions: Instruction[];
}

/** What one instruction reads: paths of the context, and other stages or images. */
interface Inputs {
  readonly paths: readonly ReadPath[];
  readonly from: readonly string[];
}

const UNKNOWN_INPUTS: Inputs = { paths: [WHOLE_CONTEXT], from: [] };

export function readsOf(build: Build): Reads {
  const { instructions, syntax, isCertain } = dockerfileOf(build);
  const stages = splitStages(instructions, build);
  const named = (name: string) => stages.filter(stage => stage.name === name.toLowerCase());
  const needed = new Set(build.target ? named(build.target) : stages.slice(-1));

  const frontEnd = build.args.BUILDKIT_SYNTAX ?? syntax;
  const preamble = instructions.slice(
    0,
    instructions.findIndex(({ keyword }) => keyword === "FROM"),
  );
  const isUnderstood =
    isCertain &&
    needed.size > 0 &&
    (frontEnd === undefined || FRONT_END.test(frontEnd)) &&
    preamble.every(({ keyword }) => keyword === "ARG");

  const paths = isUnderstood ? [] : [WHOLE_CONTEXT];
  const images = new Set<string>();
  const use = (name: string, candidates: readonly Stage[]) => {
    for (const candidate of candidates) needed.add(candidate);
    if (candidates.length === 0 && name !== "scratch") images.add(name);
  };

  // A set's loop also visits the stages that it adds.
  for (const stage of needed) {
    const earlier = stages.slice(0, stages.indexOf(stage));
    if (stage.base === undefined) {
      paths.push(WHOLE_CONTEXT);
      for (const other of earlier) needed.add(other);
    } else
      use(
        stage.base,
        named(stage.base).filter(other => earlier.includes(other)),
      );

    for (const inputs of stage.instructions.map(inputsOf)) {
      paths.push(...inputs.paths);
      for (const name of inputs.from)
        use(name, /^\d+$/.test(name) ? stages.slice(Number(name), Number(name) + 1) : named(name));
    }
  }
  return { paths, images: [...images], stages: [...needed].map(stage => stages.indexOf(stage)) };
}

function splitStages(instructions: readonly Instruction[], build: Build): Stage[] {
  const stages: Stage[] = [];
  const globals = platformArguments(build);
  for (const instruction of instructions) {
    const words = instruction.rest.split(/\s+/);
    const [first = "", , name = ""] = words;
    if (instruction.keyword === "FROM")
      stages.push({ name: name.toLowerCase(), base: expand(first, globals), instructions: [] });
    else if (stages.length > 0) stages.at(-1)?.instructions.push(instruction);
    else for (const word of words) declareArgument(word, globals, build);
  }
  return stages;
}

/** The values of the arguments before the first `FROM`. A value is `undefined` if it is not known. */
type Arguments = Map<string, string | undefined>;

function platformArguments({ platforms, args }: Build): Arguments {
  const [platform = "", ...others] = platforms;
  const [, architecture] = /^linux\/(amd64|arm64)$/.exec(platform) ?? [];
  const values: Record<string, string> =
    architecture && others.length === 0 ? { TARGETOS: "linux", TARGETARCH: architecture } : {};
  return new Map(Object.entries(values).map(([name, value]) => [name, args[name] ?? value]));
}

/** @param word - One declaration of an `ARG`, as `NAME` or `NAME=VALUE`. */
function declareArgument(word: string, globals: Arguments, { args }: Build): void {
  const [name = "", value] = word.split(/=(.*)/);
  if (Object.hasOwn(args, name)) globals.set(name, args[name]);
  else if (value !== undefined) globals.set(name, expand(value, globals));
}

/** Replaces `$NAME`, `${NAME}` and `${NAME:-DEFAULT}`. Returns `undefined` for any other syntax, or an unknown value. */
function expand(word: string, globals: Arguments): string | undefined {
  const expanded = word
    .replace(/^"(.*)"$|^'([^$]*)'$/, "$1$2")
    .replaceAll(/\$(\w+)|\$\{(\w+)(?::-([\w./:@-]*))?\}/g, (...match: (string | undefined)[]) => {
      const [, plain, braced = "", fallback = ""] = match;
      const name = plain ?? braced;
      const value = globals.has(name) || BUILT_IN_ARGUMENT.test(name) ? globals.get(name) : "";
      return value === "" ? fallback : (value ?? "$");
    });
  return /[$"'\\`]/.test(expanded) ? undefined : expanded;
}

function inputsOf(instruction: Instruction): Inputs {
  const { keyword, flags } = instruction;
  if (HARMLESS.test(keyword)) return { paths: [], from: [] };
  if (!flags.every(flag => KNOWN_FLAG.test(flag))) return UNKNOWN_INPUTS;
  if (keyword === "COPY" || keyword === "ADD") return inputsOfCopy(instruction);
  if (keyword !== "RUN") return UNKNOWN_INPUTS;

  const mounts = valuesOfFlag(instruction, "mount").map(inputsOfMount);
  return { paths: mounts.flatMap(({ paths }) => paths), from: mounts.flatMap(({ from }) => from) };
}

function inputsOfCopy(instruction: Instruction): Inputs {
  const { keyword, flags, rest } = instruction;
  const [from] = valuesOfFlag(instruction, "from");
  if (from) return inputsFrom(from);

  // The shell form is split at each space, even between quotes.
  const jsonForm = jsonFormOf(rest);
  const sources = (jsonForm ?? rest.split(/\s+/))
    .slice(0, -1)
    .filter(source => jsonForm ?? !source.startsWith("<<"))
    .map(source => source.replace(/^"(.*)"$|^'(.*)'$/, "$1$2"))
    .filter(source => !(keyword === "ADD" && URL_OF_ADD.test(source)));

  // With `--parents`, the exclusions are relative to another folder. An exception makes their order matter.
  const excluded = valuesOfFlag(instruction, "exclude");
  const isPlain =
    !flags.some(flag => flag.startsWith("--parents")) && excluded.every(text => /^[\w*?./-]+$/.test(text));
  return { paths: sources.map(source => readPathOf(source, isPlain ? excluded : [])), from: [] };
}

/** @param mount - The value of `--mount`. */
function inputsOfMount(mount: string): Inputs {
  if (mount.includes('"')) return UNKNOWN_INPUTS;
  const fields = new Map(
    mount.split(",").map(field => {
      const [key = "", value = ""] = field.split(/=(.*)/);
      return [key.toLowerCase().replace(/^src$/, "source"), value];
    }),
  );

  const from = fields.get("from");
  const type = fields.get("type")?.toLowerCase() ?? "bind";
  if (from) return inputsFrom(from);
  if (MOUNT_WITHOUT_CONTEXT.test(type)) return { paths: [], from: [] };
  return type === "bind" ? { paths: [readPathOf(fields.get("source") ?? "", [])], from: [] } : UNKNOWN_INPUTS;
}

const inputsFrom = (from: string): Inputs =>
  UNCERTAIN_PATH.test(from) ? UNKNOWN_INPUTS : { paths: [], from: [from] };

function readPathOf(source: string, excluded: readonly string[]): ReadPath {
  const pattern = patternOf(source);
  return UNCERTAIN_PATH.test(source) || UNCERTAIN_PATH.test(pattern) ? WHOLE_CONTEXT : { pattern, excluded };
}

/** Normalizes a path as BuildKit does, for which `/` and `..` stay inside the context. */
export const patternOf = (source: string): string => path.posix.resolve("/", source).slice(1);

/** Removes the default registry and namespace from the name of an image. */
export const shortNameOf = (image: string): string =>
  image.replace(/^((index\.)?docker\.io\/)?(library\/)?/, "");
