/** Tests which files are an image's sources. The scenario "builds:" compares that with BuildKit. */
import { symlinkSync } from "node:fs";

import { readsOf } from "../../../../../components/applications/stack/build/reads";
import { SourceReader } from "../../../../../components/applications/stack/build/sources";
import type { Build } from "../../../../../components/applications/stack/compose/translate/builds";
import { commitAll, gitIn } from "../../../../checkout";
import { buildOf } from "../../../helpers/build";
import { type Contents, inFolder, save } from "../../../helpers/compose/folder";

const FILES = { "README.md": "", "api/a.js": "", "api/a.md": "", "web/a.js": "", "x y": "" };
const ALL = Object.keys(FILES);
const API = ["api/a.js", "api/a.md"];

function sourcesOf(text: string, more: Partial<Build> = {}, links: Record<string, string> = {}) {
  return inFolder(FILES, context => {
    for (const [name, target] of Object.entries(links)) symlinkSync(target, `${context}/${name}`);
    const { entries } = new SourceReader([]).sourcesOf(buildOf(context, text, more));
    return entries.filter(({ type }) => !type.isDirectory()).map(({ name }) => name);
  });
}

test.each<[string, string[]]>([
  ["RUN make", []],
  ["COPY api /app", API],
  ["copy --chown=1:1 --link ./api/ ../web/../README.md /app/", ["README.md", ...API]],
  ['COPY ["x y", "/app/"]', ["x y"]],
  ['COPY "api" $HOME/', API],
  ["COPY */*.js /app/", ["api/a.js", "web/a.js"]],
  ["COPY --parents **/*.md /app/", ["README.md", "api/a.md"]],
  ["COPY --exclude=*.md api /app", ["api/a.js"]],
  ["COPY --exclude=web --exclude=README.md . /app", [...API, "x y"]],
  ["COPY \\\n# web \\\n\n  api \\ \n  /app", API],
  ["COPY ap\\\ni /app", API],
  ["ADD https://example.org/$VERSION api /app/", API],
  ["COPY <<EOF /a\nCOPY web /b\nEOF\nCOPY api /app", API],
  ["RUN python <<-'A' && cat << B\nfrom x import y\n\tA\nCOPY web /\nB\nCOPY api /app", API],
  ["RUN echo '<<EOF'\nCOPY api /app\nRUN echo EOF", API],
  ["RUN --mount=type=bind,src=api,target=/app make", API],
  ['RUN --mount=type=cache,id=$TARGETARCH,target="/a b" --mount=type=secret,id=a make', []],
  ["COPY --from=nginx . /app", []],
])("`%s` reads %j", (instructions, expected) => {
  expect(sourcesOf(`FROM node\n${instructions}`)).toEqual(expected);
  expect(
    sourcesOf(`# syntax=docker/dockerfile:1\nFROM node\n${instructions}`.replaceAll("\n", "\r\n")),
  ).toEqual(expected);
});

test.each([
  "FROM node\nCOPY . .",
  "FROM node\nRUN --mount=target=/app make",
  "FROM node\nARG APP=api\nCOPY $APP /app",
  "FROM node\nRUN --mount=source=${APP},target=/app make",
  "FROM node\nRUN --mount=type=$TYPE,target=/app make",
  "FROM node\nCOPY --future api /app",
  "FROM node\nINCLUDE other",
  "FROM node\nCOPY a\\pi /app",
  "FROM node\nRUN cat <<EOF\nno end",
  "FROM node AS base\nONBUILD COPY web /\nFROM base",
  "FROM node AS amd64\nFROM $BUILDARCH",
  "FROM ${BASE%-slim}",
  "# syntax=example.org/railpack\nFROM node",
  "#!/usr/bin/env builder\n# syntax = example.org/railpack\nFROM node",
  "// syntax=example.org/railpack\nFROM node",
  "",
])("the whole context is the source of %j", text => {
  expect(sourcesOf(text)).toEqual(ALL);
});

const STAGES = `ARG MODE=api
FROM node AS Api
COPY api /app
FROM node AS web
COPY web /app
FROM \${MODE:-web} AS chosen
FROM node AS mounted
RUN --mount=from=1,target=/in make
FROM nginx
COPY --from=API /app /app
COPY README.md /`;

test.each<[Partial<Build>, string[]]>([
  [{}, ["README.md", ...API]],
  [{ target: "web" }, ["web/a.js"]],
  [{ target: "chosen" }, API],
  [{ target: "chosen", args: { MODE: "" } }, ["web/a.js"]],
  [{ target: "mounted" }, ["web/a.js"]],
  [{ target: "missing" }, ALL],
  [{ target: "web", args: { BUILDKIT_SYNTAX: "example.org/railpack" } }, ALL],
])("with %j, the stages read %j", (build, expected) => {
  expect(sourcesOf(STAGES, build)).toEqual(expected);
});

test("another escape character continues a line", () => {
  expect(sourcesOf("# escape=`\nFROM node\nRUN dir c:\\\nCOPY api `\n /app")).toEqual(API);
});

test("the base images are those of the target's stages", () => {
  const text =
    "ARG V=26\nFROM a/unused\nFROM node:$V-${TARGETARCH} AS b\nFROM scratch\nCOPY --from=b a a\nCOPY --from=c/d a a";
  expect(readsOf(buildOf("/", text)).images.toSorted()).toEqual(["c/d", "node:26-amd64"]);
});

test.each<[string, Record<string, string>, string[]]>([
  ["app", { app: "api" }, [...API, "app"]],
  ["app/a.js", { app: "next", next: "/web" }, ["app", "next", "web/a.js"]],
  ["web/*.md", { "web/b.md": "../README.md" }, ["README.md", "web/b.md"]],
  ["web", { "web/b.md": "../README.md" }, ["web/a.js", "web/b.md"]],
  ["loop", { loop: "loop" }, [...ALL, "loop"].sort()],
])("`COPY %s` with the links %j reads %j", (source, links, expected) => {
  expect(sourcesOf(`FROM node\nCOPY ${source} /app/`, {}, links)).toEqual(expected);
});

test("builds that are hashed together get the hashes that they get alone", () => {
  inFolder(FILES, context => {
    const builds = ["api", "web", "api web", ".", "api"].map(from =>
      buildOf(context, `FROM a\nCOPY ${from} /`),
    );
    const reader = new SourceReader(builds);
    const hashes = builds.map(build => reader.sourcesOf(build).hash);
    expect(hashes).toEqual(builds.map(build => new SourceReader([]).sourcesOf(build).hash));
    expect(new Set(hashes).size).toBe(4);
  });
});

describe("HEAD and the tags", () => {
  /** Returns whether a new commit and a new tag change the hash. Neither may change the hash that ends a hold. */
  function countFor(instructions: string, files: Contents = {}): boolean[] {
    return inFolder({ ...FILES, ...files }, context => {
      const read = () => new SourceReader([]).sourcesOf(buildOf(context, `FROM node\n${instructions}`));
      gitIn(context, "init");
      commitAll(context, "First");
      const first = read();
      commitAll(context, "Second");
      const second = read();
      gitIn(context, "tag", "v1");
      const tagged = read();
      gitIn(context, "pack-refs", "--all");
      gitIn(context, "branch", "other");

      expect(read().hash).toBe(tagged.hash);
      expect(tagged.codeHash).toBe(first.codeHash);
      return [first.hash !== second.hash, second.hash !== tagged.hash];
    });
  }

  test.each<[string, Contents?]>([
    ["COPY .git /src/.git"],
    ["COPY .git/HEAD /", { ".dockerignore": ".git\n!.git/HEAD" }],
    ["RUN --mount=source=.git,target=.git ./build"],
    ["COPY . .\nRUN git describe"],
    ["COPY .gi[t] .git"],
    ["COPY . /app\nRUN /app/bin/build", { "bin/build": "git for-each-ref" }],
    ["COPY . /app\nWORKDIR /app/api\nRUN make", { "api/Makefile": "V = $(shell git describe)" }],
    ["COPY . /app\nFROM node\nRUN --mount=from=0,source=/app,target=. git describe"],
    ["COPY . .\nRUN <<EOF\ngit describe\nEOF"],
    ["COPY . .\nRUN ./build.sh", { "build.sh": "git rev-parse HEAD" }],
    ["COPY . .\nRUN npm run build -w @shop/web", { "web/package.json": '{"scripts":{"build":"git log"}}' }],
  ])("count for %j", (...[instructions, files]) => {
    expect(countFor(instructions, files)).toEqual([true, true]);
  });

  test.each<[string, Contents?]>([
    ["COPY . .\nRUN npm ci"],
    ["COPY api .\nRUN git describe"],
    ["COPY . .\nRUN git describe", { ".dockerignore": ".git" }],
  ])("do not count for %j", (...[instructions, files]) => {
    expect(countFor(instructions, files)).toEqual([false, false]);
  });
});

test("a file of Pulumi that the Dockerfile names changes the image, but not its code", () => {
  inFolder({ "Pulumi.yaml": "name: shop" }, context => {
    const read = (text: string) => {
      save(context, { "Pulumi.prod.yaml": text });
      const reader = new SourceReader([], [], { folder: context, name: "shop", stack: "prod" });
      return reader.sourcesOf(buildOf(context, "FROM node\nCOPY Pulumi.*.yaml /"));
    };
    const before = read("a");
    const after = read("b");
    expect([after.hash === before.hash, after.codeHash === before.codeHash]).toEqual([false, true]);
  });
});
