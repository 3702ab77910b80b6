import { chmodSync, symlinkSync, utimesSync } from "node:fs";
import * as path from "node:path";

import { Dockerignore, lineFor } from "../../../../../components/applications/stack/build/dockerignore";
import { codeHashOf, tagOf } from "../../../../../components/applications/stack/build/hash";
import { SourceReader } from "../../../../../components/applications/stack/build/sources";
import type { Build } from "../../../../../components/applications/stack/compose/translate/builds";
import { type Contents, inFolder } from "../../../helpers/compose/folder";

const FILES = {
  Dockerfile: "FROM a",
  "src/a": "a",
  ".dockerignore": "node_modules\n**/*.log\ndocs\n!docs/*/keep\n",
};
const BUILD = {
  dockerfile: { path: "Dockerfile" },
  args: { A: "a", B: "b" },
  labels: {},
  platforms: ["linux/amd64"],
  secrets: {},
  options: [],
};

function hash(
  files: Contents = {},
  build: Partial<Build> = {},
  salt = "",
  touch?: (file: string) => void,
): string {
  return inFolder({ ...FILES, ...files }, context => {
    touch?.(`${context}/src/a`);
    const settings = { ...BUILD, context, ...build };
    const project = { folder: `${context}/deploy`, name: "shop", stack: "prod" };
    return tagOf(settings, new SourceReader([], [], project).wholeContextOf(settings).hash, salt);
  });
}

test.each<[string, Parameters<typeof hash>]>([
  ["ignored files", [{ "node_modules/a/b": "b", "src/a.log": "a", "docs/a/other": "a" }]],
  ["Git's folders", [{ ".git/HEAD": "a", "src/.git": "gitdir: ../.git/modules/src" }]],
  ["the project's state in a local backend", [{ ".pulumi/stacks/shop/prod.json": "a" }]],
  ["the order of arguments", [{}, { args: { B: "b", A: "a" } }]],
  ["a secret", [{}, { secrets: { a: { value: "a" } } }]],
  ["a file's time", [{}, {}, "", file => utimesSync(file, 0, 0)]],
  ["the umask", [{}, {}, "", file => chmodSync(file, 0o664)]],
])("the hash of a build does not change with %s", (_, args) => {
  expect(hash(...args)).toBe(hash());
});

test.each<[string, Parameters<typeof hash>]>([
  ["a file", [{ "src/a": "b" }]],
  ["a template that is named like Pulumi's files", [{ "src/Pulumi.yaml": "a" }]],
  ["the state of another project", [{ "src/.pulumi/stacks/other/prod.json": "a" }]],
  ["a folder that is only named like Git's", [{ "src/.git/sample": "a" }]],
  ["a new empty file", [{ "src/constructor": "" }]],
  ["an exception in an ignored folder", [{ "docs/a/keep": "a" }]],
  ["a name that differs only in capitals from an ignored one", [{ "Docs/a": "a" }]],
  ["the Dockerfile's own list", [{ "Dockerfile.dockerignore": "src" }]],
  ["an argument", [{}, { args: { A: "b", B: "b" } }]],
  ["the platform", [{}, { platforms: ["linux/arm64"] }]],
  ["the target", [{}, { target: "prod" }]],
  ["`redeploy`", [{}, {}, "1"]],
  ["the right to run a file", [{}, {}, "", file => chmodSync(file, 0o755)]],
  ["a mode that lets only the owner read", [{}, {}, "", file => chmodSync(file, 0o600)]],
  ["the mode of a folder", [{}, {}, "", file => chmodSync(path.dirname(file), 0o700)]],
  ["an empty folder", [{ "empty/": "" }]],
  ["a folder whose files are all ignored", [{ "logs/a.log": "a" }]],
  ["a link", [{}, {}, "", file => symlinkSync("a", `${file}.link`)]],
])("the hash of a build changes with %s", (_, args) => {
  expect(hash(...args)).not.toBe(hash());
});

test("the hash of a build does not change with the project's own files", () => {
  const of = (text: string) =>
    hash({
      "deploy/Pulumi.yaml": `stackConfigDir: ../src\n# ${text}`,
      "src/Pulumi.prod.yaml": text,
      "deploy/.pulumi/meta.yaml": text,
    });
  expect(of("a")).toBe(of("b"));
});

test.each([
  [0o644, 0o755],
  [0o664, 0o775],
])("ordinary files keep the hash of 0.4.0, so that no migration runs again", (plain, executable) => {
  const files = { "src/deep/run.sh": "b", "src-b": "c", Src: "d", "src/a.log": "e" };
  const touch = (file: string) => {
    symlinkSync("a", `${file}.link`);
    chmodSync(file, plain);
    for (const name of [".", "deep/run.sh"]) chmodSync(path.join(path.dirname(file), name), executable);
  };
  expect(hash(files, {}, "", touch)).toBe("7d24d4d1daa7e191");
});

test.each([
  ["*\n!app/(shop)", "app/(shop)/page.tsx"],
  ["*\n!app/a+b", "app/a+b/page.tsx"],
  ["*\n!app/\\[id\\]", "app/[id]/page.tsx"],
  ["*\r\n! /app/ \r\n", "app/page.tsx"],
  ["\ufeff*.md\n!README.md", "README.md"],
  ["*.log", "app/a.log"],
  ["**\n!**/*.ts", "a/b/c.ts"],
])("with the patterns %j, a change of %s is built", (patterns, file) => {
  const of = (text: string) => hash({ ".dockerignore": patterns, [file]: text });
  expect(of("a")).not.toBe(of("b"));
});

test.each(["db.env", "!a", "#a", "app/[id]/*.key", "a?b\\c", "^a"])(
  "the line for %s ignores only it",
  name => {
    const rules = new Dockerignore(lineFor(name));
    expect([name, `${name}2`, "app/i/a.key"].map(file => rules.match(file).isIgnored)).toEqual([
      true,
      false,
      false,
    ]);
  },
);

test.each(["!", "a[b", "[z-a]"])("the pattern %s is refused with its line", pattern => {
  expect(() => new Dockerignore(`# comment\n${pattern}`)).toThrow(`line 2: \`${pattern}\` is not a valid`);
});

test("the hash of a build's sources leaves out the compose files and the commit's hash", () => {
  const source = (files: Contents, commit = "abcdef012345") =>
    inFolder({ ...FILES, ...files }, context => {
      const build = { ...BUILD, context, args: { V: commit.slice(0, 7) } };
      const { codeHash } = new SourceReader([], [`${context}/compose.yaml`]).wholeContextOf(build);
      return codeHashOf(build, codeHash, commit);
    });
  expect(source({ "compose.yaml": "scaled" }, "0123456789ab")).toBe(source({}));
  expect(source({ "src/a": "fixed" })).not.toBe(source({}));
});
