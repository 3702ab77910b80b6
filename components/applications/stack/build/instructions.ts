/**
 * Splits a Dockerfile into its instructions, as BuildKit does:
 * https://github.com/moby/buildkit/blob/v0.35.1/frontend/dockerfile/parser/parser.go
 */
import * as path from "node:path";

import { readText } from "../../../common/text";
import type { Build } from "../compose/translate/builds";
import { unlessUnreadable } from "../compose/translate/folders";

export interface Instruction {
  /** In upper case. */
  readonly keyword: string;
  /** The leading flags, such as `--from=build`, without their quotes. */
  readonly flags: readonly string[];
  /** What follows the flags, on one line. */
  readonly rest: string;
  /** The lines of the instruction's here-documents. */
  readonly script: string;
}

export interface Dockerfile {
  readonly instructions: readonly Instruction[];
  /** The image of the front end that the directive `syntax` names. */
  readonly syntax?: string;
  /** Whether BuildKit is certain to find the same instructions. */
  readonly isCertain: boolean;
}

/** Matches a word of a shell, with its quotes and escapes. */
const WORD = /(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|(?<=(?:^|\s)\d*<<-?)\s+|[^\s"'\\])+/g;
const HERE_DOCUMENT = /^\d*<<(-?)\s*([^<]+)$/;
const MAY_HAVE_DOCUMENT = /^(RUN|COPY|ADD|ONBUILD)$/;
const INSTRUCTION = /^(\S+)\s*((?:--(?:"[^"]*"|'[^']*'|[^\s"'])+\s+)*)(.*)/s;

/** Parses a build's Dockerfile. A file that cannot be read has no instructions. */
export function dockerfileOf({ context, dockerfile }: Pick<Build, "context" | "dockerfile">): Dockerfile {
  const text =
    "text" in dockerfile
      ? dockerfile.text
      : unlessUnreadable(() => readText(path.resolve(context, dockerfile.path)));
  const lines = (text ?? "").split(/\r*\n/);
  const directives = directivesOf(lines);
  const continuation = directives.get("escape") === "`" ? /(?<!`)`[ \t]*$/ : /(?<!\\)\\[ \t]*$/;

  const instructions: Instruction[] = [];
  let isCertain = true;
  // The helpers take their lines from the same iterator.
  const remaining = lines.values();
  for (const first of remaining) {
    if (isBlankOrComment(first)) continue;
    const line = joinedLine(first, remaining, continuation);
    const [, name = "", flags = "", rest = ""] = INSTRUCTION.exec(line) ?? [];
    const keyword = name.toUpperCase();

    const mayHaveDocument = MAY_HAVE_DOCUMENT.test(keyword) && line.includes("<<") && !jsonFormOf(rest);
    const script = mayHaveDocument ? hereDocumentsOf(line, remaining) : "";
    isCertain &&= script !== undefined && !rest.startsWith("--") && !flags.includes("\\");
    instructions.push({
      keyword,
      flags: (flags.match(WORD) ?? []).map(unquoted),
      rest,
      script: script ?? "",
    });
  }
  return { instructions, syntax: directives.get("syntax"), isCertain };
}

/** Returns the values of a flag such as `--mount`, which an instruction may repeat. */
export const valuesOfFlag = ({ flags }: Instruction, name: string): string[] =>
  flags.filter(flag => flag.startsWith(`--${name}=`)).map(flag => flag.slice(name.length + 3));

/** Returns the arguments of an instruction that has the form `["a", "b"]`. */
export function jsonFormOf(rest: string): string[] | undefined {
  if (!rest.startsWith("[")) return undefined;
  try {
    return (JSON.parse(rest) as unknown[]).map(String);
  } catch {
    // BuildKit reads such an instruction in the shell form.
    return undefined;
  }
}

const isBlankOrComment = (line: string): boolean => /^\s*(#|$)/.test(line);

const unquoted = (word: string): string => word.replaceAll(/"([^"]*)"|'([^']*)'/g, "$1$2");

/** Returns the parser directives, which stand at the top of the file. */
function directivesOf(lines: readonly string[]): Map<string, string> {
  const directives = new Map<string, string>();
  for (const line of lines[0]?.startsWith("#!") ? lines.slice(1) : lines) {
    const [, name, value = ""] = /^\s*#\s*(syntax|escape|check)\s*=\s*(\S+)/i.exec(line) ?? [];
    if (!name) break;
    directives.set(name.toLowerCase(), value);
  }
  return directives;
}

/** Joins a line with the lines that continue it. */
function joinedLine(first: string, remaining: Iterable<string>, continuation: RegExp): string {
  let joined = first.replace(continuation, "");
  if (continuation.test(first))
    for (const line of remaining) {
      if (isBlankOrComment(line)) continue;
      joined += line.replace(continuation, "");
      if (!continuation.test(line)) break;
    }
  return joined.trim();
}

/** Reads the here-documents that a line opens. Returns `undefined` if a quote or a document has no end. */
function hereDocumentsOf(line: string, remaining: Iterator<string>): string | undefined {
  if (line.replaceAll(WORD, "").trim() !== "") return undefined;

  const body: string[] = [];
  for (const word of line.match(WORD) ?? []) {
    const [, dash, name] = HERE_DOCUMENT.exec(word) ?? [];
    if (name === undefined) continue;
    const end = unquoted(name).replaceAll("\\", "");
    for (;;) {
      const next = remaining.next();
      if (next.done) return undefined;
      if ((dash ? next.value.replace(/^\t+/, "") : next.value) === end) break;
      body.push(next.value);
    }
  }
  return body.join("\n");
}
