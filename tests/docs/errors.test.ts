import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { needing } from "../needs";
import { pageAt, ROOT } from "./pages";

const test = needing("python");

/** An error explains itself if it names a command to run or a setting to change. */
const ADVICE = /pulumi up['`] again|\b(see|run) (which with )?['`]|try again|\b(raise|set) swarm\./i;

/** The other errors that explain themselves, each by its first fixed words. */
const CLEAR = [
  "its node does not respond",
  "a line of the log is too long",
  "logRetention needs",
  "the address pool ",
  "has the node ID of",
  "has Docker ..., and dockerVersion asks for",
  "alerts.url does not accept",
  "alerts need the port",
  "; if the image is private",
  "it was built, loaded or named on this node",
  "its registry does not confirm",
  "its node does not respond",
  "a line of the log is too long",
  "logRetention needs ",
];

/** Returns the scripts that run on nodes and whose file names have this ending. */
function scripts(end: string): string[] {
  return execFileSync("git", ["ls-files", `nodes-program/src/*${end}`], { cwd: ROOT, encoding: "utf8" })
    .trim()
    .split("\n")
    .map(file => path.join(ROOT, file));
}

/** Returns the fixed parts of each error that a script can end with. */
const readErrors = (): string[][] => [
  ...(JSON.parse(
    execFileSync("python3", [path.join(__dirname, "errors.py"), ...scripts(".py")], { encoding: "utf8" }),
  ) as string[][]),
  ...scripts(".sh").flatMap(file =>
    [...readFileSync(file, "utf8").matchAll(/\b(?:(?:fail|wait_or_fail) |REASON=)"((?:[^"\\]|\\.)+)"/g)].map(
      ([, text = ""]) =>
        text
          .replaceAll('\\"', '"')
          .replaceAll("\\`", "`")
          .split(/\$\{[^}]*\}|\$\([^)]*\)|\$\w+/),
    ),
  ),
];

let ERRORS: string[][];
beforeAll(() => void (ERRORS = readErrors()));

/** The page without its code. It quotes errors as `"is off"` or `"no manager of swarm ... answered"`. */
const PROSE = (pageAt("docs/troubleshooting.md") + pageAt("docs/recovery.md")).replaceAll(/```[^]*?```/g, "");
const QUOTED = [...PROSE.matchAll(/"([^"\n]+(?:\\"[^"\n]+)*)"/g)].map(([, text = ""]) =>
  text.replaceAll('\\"', '"').split(" ... "),
);

function isExplained(error: readonly string[]): boolean {
  const isQuoted = (quoted: string[]) => quoted.every(part => error.some(words => words.includes(part)));
  return ADVICE.test(error.join("...")) || QUOTED.some(isQuoted);
}

test("every error that a script on a node can end with is in the manual, or clear by itself", () => {
  expect(ERRORS.length).toBeGreaterThan(50);
  const forgotten = ERRORS.filter(error => !isExplained(error)).map(error => error.join("..."));
  expect(forgotten.filter(error => !CLEAR.some(start => error.startsWith(start)))).toEqual([]);
});

test("each error that is listed as clear exists, and has no explanation", () => {
  const unneeded = CLEAR.filter(
    start => !ERRORS.some(error => error.join("...").startsWith(start) && !isExplained(error)),
  );
  expect(unneeded).toEqual([]);
});
