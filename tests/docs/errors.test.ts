import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { needing } from "../needs";
import { pageAt, ROOT } from "./pages";

const test = needing("python");

/**
 * The errors that explain themselves, each by its first fixed words. If you add an error to a script, add it here or to
 * docs/troubleshooting.md.
 */
const CLEAR = [
  "the engine's swarm state is ...",
  "could not be set to ",
  "no leader",
  "the swarm refused the join token",
  "the engine could not leave its swarm",
  "the address pool ",
  " was rotated, which cannot be taken back",
  "a manager needs python3",
  " finds no leader, though",
  "is not restarted: without this manager",
  "the firewall rules that keep",
  "has the node ID of",
  "the swarm is not abandoned, because",
  "swarm.... is ",
  "alerts.url does not accept",
  "alerts need the port",
  "; if the image is private",
];

/** Returns the scripts that run on nodes and whose file names have this ending. */
function scripts(end: string): string[] {
  return execFileSync("git", ["ls-files", `components/*scripts/*${end}`], { cwd: ROOT, encoding: "utf8" })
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
  return QUOTED.some(quoted => quoted.every(part => error.some(words => words.includes(part))));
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
