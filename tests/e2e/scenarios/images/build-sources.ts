/** Draws Dockerfiles, contexts and edits, and compares the decision to rebuild with the images of BuildKit. */
import * as assert from "node:assert/strict";
import * as fs from "node:fs";
import * as path from "node:path";

import * as fc from "fast-check";

import { eachOf } from "../../../../commands/common/process";
import { SourceReader } from "../../../../components/applications/stack/build/sources";
import { buildOf } from "../../../unit/helpers/build";
import { save } from "../../../unit/helpers/compose/folder";
import { Outside } from "../../fixtures/outside";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import { SEED } from "../../runner/seed";
import { buildWithBuildKit } from "./buildkit";

const CASES = 300;

const FILES = [
  "README.md",
  "package.json",
  "x y",
  "apps/api/package.json",
  "apps/api/src/a.js",
  "apps/api/notes.md",
  "apps/web/package.json",
  "apps/web/[id]/a.js",
  "apps/web-2/a.js",
  "shared/a.js",
  "docs/a.md",
  "docs/Pulumi.yaml",
];
const LINKS = { current: "apps/api", "apps/web/shared.js": "../../shared/a.js", next: "/current" };
const NEW_FILES = ["new.md", "apps/new/package.json", "apps/api/src/new.js", "shared/new.md", "docs/new.js"];

/** These exist in every context, so that a mount can have them. */
const PATHS = [
  "README.md",
  "apps/api",
  "./apps/api/src/",
  "/apps/web",
  "../shared",
  "apps/web/../api/package.json",
  "docs",
  "current",
  "next/src",
  "apps/web/shared.js",
];
const PATTERNS = [
  "*.md",
  "package*.json",
  "apps/*/package.json",
  "apps/we?",
  "apps/web*",
  "apps/[a-c]pi/src",
  "apps/web/[[]id]",
  "apps/web/*.js",
  "**/package.json",
  "c*/src/*",
  "new.m[d]",
];
const plainPath = fc.constantFrom(...PATHS);
const source = fc.oneof(plainPath, fc.constantFrom(...PATTERNS));

/** An instruction, given the folder that it fills and the name of an earlier stage. */
type Draw = (to: string, stage: string) => string;
const drawn = <T>(value: fc.Arbitrary<T>, write: (value: T) => Draw): fc.Arbitrary<Draw> => value.map(write);
const fixed = (...forms: Draw[]): fc.Arbitrary<Draw> => fc.constantFrom(...forms);
const keep = (to: string) => `mkdir -p ${to} && cp -a /in ${to}`;

const copy = drawn(
  fc.tuple(
    fc.constantFrom(
      "COPY",
      "copy",
      "ADD",
      "COPY --link",
      "COPY --parents",
      "COPY --chmod=700",
      "COPY \\\n# docs\n",
    ),
    fc.array(source, { minLength: 1, maxLength: 2 }),
  ),
  ([start, sources]) =>
    to =>
      `${start} ${sources.join(" ")} ${to}`,
);
const exclusion = drawn(
  fc.tuple(
    fc.constantFrom("*.md", "**/*.js", "src", "apps/web", "docs/"),
    fc.oneof(plainPath, fc.constant(".")),
  ),
  ([pattern, from]) =>
    to =>
      `COPY --exclude=${pattern} ${from} ${to}`,
);
const mount = drawn(
  fc.tuple(fc.constantFrom("type=bind,source", "src", 'rw,"source"'), plainPath),
  ([key, from]) =>
    to =>
      `RUN --mount=type=cache,target=/cache --mount=${key}=${from},target=/in ${keep(to)}`,
);
const fromStage = fixed(
  (to, stage) => `COPY --from=${stage} /out ${to}`,
  (to, stage) => `COPY --from=${stage.toUpperCase()} /out ${to}`,
  (to, stage) => `RUN --mount=from=${stage},source=/out,target=/in ${keep(to)}`,
  to => `COPY --from=0 /out ${to}`,
);
const oddSyntax = fixed(
  to => `COPY ["x y", "apps/api/src", "${to}"]`,
  to => `COPY "shared" ${to}`,
  to => `COPY sha\\\nred ${to}`,
  to => `COPY <<EOF docs ${to}\nCOPY apps ${to}\nEOF`,
  to => `RUN <<-'END' cat\nfrom docs import a\n\tEND\nCOPY shared ${to}`,
  to => `RUN echo '<<END'\nCOPY docs ${to}\nRUN echo \\\nEND`,
);
/** These make the whole context a source. */
const wide = fixed(
  to => `COPY . ${to}`,
  to => `RUN --mount=target=/in ${keep(to)}`,
  to => `ARG APP=web\nCOPY apps/\${APP} ${to}`,
  to => `ONBUILD COPY docs ${to}`,
);
const instruction = fc.oneof(
  { arbitrary: copy, weight: 8 },
  { arbitrary: exclusion, weight: 2 },
  { arbitrary: mount, weight: 3 },
  { arbitrary: fromStage, weight: 4 },
  { arbitrary: oddSyntax, weight: 3 },
  { arbitrary: wide, weight: 1 },
);

const stage = fc.record({
  base: fc.constantFrom("image", "image", "stage", "argument"),
  earlier: fc.nat(),
  instructions: fc.array(instruction, { minLength: 1, maxLength: 3 }),
});
const sample = fc.record({
  stages: fc.array(stage, { minLength: 1, maxLength: 4 }),
  target: fc.option(fc.nat(), { freq: 2 }),
  args: fc.constantFrom<Record<string, string>>({}, { BASE: "first" }, { APP: "api" }),
  ignored: fc.subarray(["**/notes.md", "apps/web-2", "**/new.*", "!apps/api/src/new.js"]),
  lineEnd: fc.constantFrom("\n", "\n", "\r\n"),
  edit: fc.constantFrom("rewrite", "rewrite", "add", "remove", "chmod", "chmod folder", "relink"),
  index: fc.nat(),
});
type Sample = typeof sample extends fc.Arbitrary<infer T> ? T : never;

function dockerfileOf({ stages, target, lineEnd }: Sample): string {
  const nameOf = (i: number) => (i < 0 ? "first" : `stage-${i}`);
  const lines = stages.flatMap(({ base, earlier, instructions }, i) => {
    const other = nameOf((earlier % (i + 1)) - 1);
    const from = { image: "empty", stage: other, argument: "${BASE:-empty}" }[base];
    const steps = instructions.map((write, j) => write(`/out/${i}-${j}/`, other));
    // The image has only what the stage has gathered. Later stages follow it, unless it is the last one.
    const image = ["FROM scratch AS image", `COPY --from=${nameOf(i)} /out /`];
    const isTarget = i === (target ?? stages.length - 1) % stages.length;
    return [`FROM ${from} AS ${nameOf(i)}`, ...steps, ...(isTarget ? image : [])];
  });
  const start = ["ARG BASE", "FROM lab/workload:1 AS empty", "WORKDIR /out"];
  const first = ["FROM empty AS first", "COPY package.json /out/"];
  return [...start, ...first, ...lines, ""].join("\n").replaceAll("\n", lineEnd);
}

function edit(folder: string, { edit: kind, index }: Sample): void {
  const pick = (names: readonly string[]) => path.join(folder, names[index % names.length] ?? "");
  if (kind === "add") save("/", { [pick(NEW_FILES)]: "new" });
  if (kind === "rewrite") fs.writeFileSync(pick(FILES), "edited");
  if (kind === "remove") fs.rmSync(pick(FILES));
  if (kind === "chmod") fs.chmodSync(pick(FILES), 0o755);
  if (kind === "chmod folder") fs.chmodSync(path.dirname(pick(FILES.slice(3))), 0o700);
  if (kind === "relink") {
    const link = pick(Object.keys(LINKS));
    fs.rmSync(link);
    fs.symlinkSync(link.endsWith(".js") ? "../api/src/a.js" : "apps/web", link);
  }
}

type Outcome = "both change" | "neither changes" | "needless build" | "missed change" | "no first image";

async function outcomeOf(folder: string, drawnCase: Sample, outside: Pick<Outside, "env">): Promise<Outcome> {
  const { args, ignored, target } = drawnCase;
  save(folder, {
    ...Object.fromEntries(FILES.map(name => [name, name])),
    ".dockerignore": ignored.join("\n"),
  });
  for (const [name, to] of Object.entries(LINKS)) fs.symlinkSync(to, path.join(folder, name));
  const text = dockerfileOf(drawnCase);
  fs.writeFileSync(`${folder}.Dockerfile`, text);

  const build = buildOf(folder, text, { args, target: target === null ? undefined : "image" });
  const observe = async () => ({
    image: (await buildWithBuildKit(build, outside)).image,
    hash: new SourceReader([]).sourcesOf(build).hash,
  });
  const before = await observe();
  if (!before.image) return "no first image";
  edit(folder, drawnCase);
  const after = await observe();

  // A build that now fails counts as a change, because the user must see that failure.
  const isChanged = JSON.stringify([...before.image]) !== JSON.stringify([...(after.image ?? [["", ""]])]);
  if (before.hash === after.hash) return isChanged ? "missed change" : "neither changes";
  return isChanged ? "both change" : "needless build";
}

/** Tries samples until `CASES` of them have had a first image. */
export async function compareWithBuildKit(root: string, outside: Pick<Outside, "env">): Promise<void> {
  const counts = new Map<Outcome, number>();
  const countOf = (outcome: Outcome) => counts.get(outcome) ?? 0;
  let started = 0;
  const samples = await fc.sample(sample, { seed: SEED, numRuns: 2 * CASES });

  await eachOf([...samples.entries()], 3, async ([i, drawnCase]) => {
    if (started - countOf("no first image") >= CASES) return;
    started++;
    const outcome = await outcomeOf(path.join(root, String(i)), drawnCase, outside);
    counts.set(outcome, countOf(outcome) + 1);
    if (outcome === "missed change") say(`     case ${i}: the image has changed after "${drawnCase.edit}"`);
  });

  say(`     seed ${SEED}: ${[...counts].map(([outcome, count]) => `${count} × ${outcome}`).join(", ")}`);
  assert.equal(countOf("missed change"), 0, `the cases are in ${root}`);
  assert.ok(started - countOf("no first image") >= CASES, "too many builds have failed");
  assert.ok(countOf("both change") > 0 && countOf("neither changes") > countOf("needless build"));
}

export const BUILD_SOURCES: Scenario = {
  name: `builds: no changed image keeps its tag, with ${CASES} random Dockerfiles and edits`,
  random: true,
  run: world =>
    Outside.with(world, async outside => {
      const root = fs.mkdtempSync(path.join(world.dir, "sources-"));
      await compareWithBuildKit(root, outside);
      fs.rmSync(root, { recursive: true });
    }),
};
