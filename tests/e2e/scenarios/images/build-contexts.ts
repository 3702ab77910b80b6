/** Compares the hash of random build contexts with the images that BuildKit makes of them. */
import * as assert from "node:assert/strict";
import * as fs from "node:fs";
import * as path from "node:path";

import * as fc from "fast-check";

import { eachOf } from "../../../../commands/common/process";
import { InvalidPattern } from "../../../../components/applications/stack/build/dockerignore";
import { SourceReader } from "../../../../components/applications/stack/build/sources";
import { buildOf } from "../../../unit/helpers/build";
import { Outside } from "../../fixtures/outside";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import { SEED } from "../../runner/seed";
import { buildWithBuildKit, listing } from "./buildkit";

const SAMPLE = { seed: SEED, numRuns: 300 };
const DOCKERFILE = "FROM scratch\nCOPY . /\n";

const NAMES = ["a", "b", "A", "a.log", ".env", "(shop)", "[id]", "a+b", "x y", "ü", "{a}", "a$", "^a", "a|b"];
const WILDCARDS = [
  "*",
  "**",
  "?",
  "*.log",
  "**.log",
  "a*",
  "a**",
  "[ab]",
  "[^a]",
  "[a-c]*",
  "\\[id\\]",
  "(*)",
  "a{1}*",
];
const name = fc.oneof(fc.constantFrom("a", "b"), fc.constantFrom(...NAMES));
const joined = (part: fc.Arbitrary<string>) =>
  fc.array(part, { minLength: 1, maxLength: 3 }).map(parts => parts.join("/"));
const pattern = fc
  .tuple(
    fc.constantFrom("", "", "", "/", "./", "**/", " ", "!", "!", "!", "! /", "!**/", "#"),
    fc.oneof(name, fc.constantFrom(...WILDCARDS), joined(fc.oneof(name, fc.constantFrom(...WILDCARDS)))),
    fc.constantFrom("", "", "", "/", "/*", "/**", " ", "\r", "/..", "/."),
  )
  .map(parts => parts.join(""));
const entry = fc.record({
  name: joined(name),
  kind: fc.constantFrom("file", "file", "folder", "link"),
  mode: fc.constantFrom(0o644, 0o644, 0o755, 0o664, 0o775, 0o600, 0o700, 0o444, 0o777, 0o4755),
  text: name,
});
const context = fc.record({
  patterns: fc.array(pattern, { maxLength: 6, size: "max" }),
  entries: fc.array(entry, { minLength: 5, maxLength: 25, size: "max" }),
  change: fc.constantFrom("add", "remove", "rewrite", "chmod", "rename"),
  /** Which entry is changed, and into what. */
  index: fc.nat(),
  other: entry,
});
type Entry = typeof entry extends fc.Arbitrary<infer T> ? T : never;
type Context = typeof context extends fc.Arbitrary<infer T> ? T : never;

/** Creates an entry, unless it exists, or its path leads through a file or a link. */
function create(folder: string, { name, kind, mode, text }: Entry): void {
  const isInTheWay = ([other, what]: [string, string]) =>
    other === name || (name.startsWith(`${other}/`) && !what.startsWith("folder"));
  if ([...listing(folder)].some(isInTheWay)) return;
  const file = path.join(folder, name);
  fs.mkdirSync(kind === "folder" ? file : path.dirname(file), { recursive: true });
  if (kind === "file") fs.writeFileSync(file, text);
  if (kind === "link") fs.symlinkSync(text, file);
  else fs.chmodSync(file, kind === "folder" ? mode | 0o700 : mode);
}

function change(folder: string, { change, index, other }: Context): void {
  const entries = [...listing(folder)].filter(([name]) => name !== ".dockerignore");
  const [name = "", what = ""] = entries[index % entries.length] ?? [];
  const file = path.join(folder, name);
  if (change === "add") create(folder, other);
  else if (change === "rename") fs.renameSync(file, `${file}.old.log`);
  else if (change === "chmod" && !what.startsWith("link")) fs.chmodSync(file, other.mode | 0o500);
  else {
    fs.rmSync(file, { recursive: true });
    if (change === "rewrite") create(folder, { ...other, name });
  }
}

/** Returns the content of BuildKit's image and our hash, after checking that both have the same paths. */
async function observe(
  folder: string,
  outside: Outside,
): Promise<{ image: string; hash: string } | undefined> {
  const build = buildOf(folder, DOCKERFILE);
  const { image, error } = await buildWithBuildKit(build, outside);
  const read = () => new SourceReader([]).sourcesOf(build);
  if (!image) {
    assert.match(error, /pattern/);
    assert.throws(read, InvalidPattern, error);
    return undefined;
  }

  const { entries, hash } = read();
  assert.deepEqual(entries.map(({ name }) => name).sort(), [...image.keys()].sort());
  return { image: JSON.stringify([...image]), hash };
}

async function outcomeOf(folder: string, sample: Context, outside: Outside): Promise<string> {
  fs.mkdirSync(folder, { recursive: true });
  for (const entry of sample.entries) create(folder, entry);
  fs.writeFileSync(path.join(folder, ".dockerignore"), sample.patterns.join("\n"));
  const before = await observe(folder, outside);
  change(folder, sample);
  const after = await observe(folder, outside);
  if (!before || !after) return "both refuse a pattern";
  const isChanged = before.image !== after.image;
  assert.equal(before.hash !== after.hash, isChanged, isChanged ? "a missed change" : "a needless build");
  return isChanged ? "both change" : "neither changes";
}

export const BUILD_CONTEXTS: Scenario = {
  name: `builds: the tag changes exactly when BuildKit's image does, in ${SAMPLE.numRuns} random contexts`,
  random: true,
  run: world =>
    Outside.with(world, async outside => {
      const root = fs.mkdtempSync(path.join(world.dir, "contexts-"));
      const outcomes = await eachOf([...(await fc.sample(context, SAMPLE)).entries()], 3, ([i, sample]) =>
        outcomeOf(path.join(root, String(i)), sample, outside).catch((error: unknown) => {
          say(`     context ${i}, with the patterns ${JSON.stringify(sample.patterns)}: ${String(error)}`);
          return "differ";
        }),
      );
      const counts = [...new Set(outcomes)].map(
        kind => `${outcomes.filter(is => is === kind).length} × ${kind}`,
      );
      say(`     seed ${SAMPLE.seed}: ${counts.join(", ")}`);
      assert.ok(!outcomes.includes("differ"), `the contexts are in ${root}`);
      assert.ok(outcomes.includes("both change") && outcomes.includes("neither changes"));
      fs.rmSync(root, { recursive: true });
    }),
};
