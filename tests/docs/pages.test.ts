import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { scripts, version } from "../../package.json";
import { anchorsOf, fencesOf, linksOf } from "../../tools/markdown";
import { NOT_RUN } from "./not-run";
import { pageAt, PAGES, ROOT } from "./pages";

/** Returns a link's target as a path in the repository and an anchor; `undefined` for an external link. */
function inside(from: string, link: string): { file: string; anchor: string } | undefined {
  if (/^[a-z]+:/.test(link)) return undefined;
  const [target = "", anchor = ""] = link.split("#");
  return { file: target ? path.posix.join(path.dirname(from), target) : from, anchor };
}

test.each([...PAGES.keys()])("%s: its links lead to files and headings that exist", page => {
  const broken = linksOf(pageAt(page)).filter(link => {
    const target = inside(page, link);
    if (!target) return false;
    const { file, anchor } = target;
    return (
      !existsSync(path.join(ROOT, file)) || (anchor && !anchorsOf(PAGES.get(file) ?? "").includes(anchor))
    );
  });
  expect(broken).toEqual([]);
});

test("the README links to the index, and the index links to every installed page of docs/", () => {
  const index = "docs/README.md";
  expect(linksOf(pageAt("README.md"))).toContain(index);
  const listed = [index, ...linksOf(pageAt(index)).map(link => inside(index, link)?.file)];
  const pages = [...PAGES.keys()].filter(page => /^docs\/(?!architecture)[^/]+\.md$/.test(page));
  expect(pages.filter(page => !listed.includes(page))).toEqual([]);
});

test("the tutorial deploys the README's compose file", () => {
  const [inReadme, inTutorial] = ["README.md", "docs/first-site.md"].map(
    page => fencesOf(pageAt(page)).find(({ text }) => text.startsWith("# compose.yaml\n"))?.text,
  );
  expect(inReadme).toContain("services:");
  expect(inTutorial).toBe(inReadme);
});

/** Returns the first block of a page that contains `words`. */
const blockWith = (page: string, words: string): string =>
  fencesOf(pageAt(page)).find(({ text }) => text.includes(words))?.text ?? `${page} lacks ${words}`;

test("the tutorial begins with the README's commands, which a scenario pastes", () => {
  const init = "digitalocean-swarm init";
  expect(blockWith("docs/first-site.md", init)).toBe(blockWith("README.md", init));
});

test("the README's commands for the component are those that a scenario pastes from docs/swarm.md", () => {
  const pasted = fencesOf(pageAt("docs/swarm.md"))
    .filter(
      ({ info, heading }) => info === "run" && ["In your own program", "Create the swarm"].includes(heading),
    )
    .flatMap(({ text }) => text.trim().split("\n"));
  // The README's reader has created the folder for `index.ts`.
  expect([
    "mkdir ~/my-swarm && cd ~/my-swarm",
    ...blockWith("README.md", "pulumi up").trim().split("\n"),
  ]).toEqual(pasted);
});

test("the manual installs this version, and the changelog begins with it", () => {
  const tarballs = [...PAGES.values()].join().match(/digitalocean-swarm-[\d.]+tgz/g);
  expect(new Set(tarballs)).toEqual(new Set([`digitalocean-swarm-${version}.tgz`]));
  expect(/^## (?!Unreleased)(.*)/m.exec(pageAt("CHANGELOG.md"))?.[1]).toBe(version);
});

/** The `console` blocks of the documentation. Those of the examples are run by their scenarios. */
const COMMANDS = [...PAGES]
  .filter(([page]) => !page.startsWith("examples/") && !page.startsWith("template/"))
  .flatMap(([page, text]) =>
    fencesOf(text)
      .filter(({ language }) => language === "console")
      .map(fence => ({ ...fence, page, place: `${page}:${fence.line}` })),
  );

test("every `console` block is marked with `run`, or has a reason in not-run.ts", () => {
  expect(COMMANDS.length).toBeGreaterThan(10);
  expect(COMMANDS.filter(({ info }) => info !== "" && info !== "run").map(({ place }) => place)).toEqual([]);

  const unmarked = COMMANDS.filter(({ info }) => info === "").map(
    ({ page, heading }) => `${page}: ${heading}`,
  );
  const explained = Object.entries(NOT_RUN).flatMap(([page, headings]) =>
    Object.entries(headings).flatMap(([heading, reasons]) => reasons.map(() => `${page}: ${heading}`)),
  );
  expect(unmarked.sort()).toEqual(explained.sort());
});

test.each(COMMANDS)(
  "$place is valid in a shell, and this package has the scripts, commands and flags that it uses",
  ({ text }) => {
    expect(spawnSync("bash", ["-n"], { input: text, encoding: "utf8" }).stderr).toBe("");
    const calls = text
      .replaceAll(/(?<=^|\| )digitalocean-swarm /gm, "npm run swarm -- ")
      .matchAll(/npm run (?:--silent )?([\w:-]+)(?: -- (.*))?/g);
    for (const [, script = "", args = ""] of calls) {
      expect(Object.keys(scripts)).toContain(script);
      const file = /\S+\.ts\b/.exec(scripts[script as keyof typeof scripts])?.[0];
      // The words after another `--`, or after `ssh NODE`, are for another program.
      const own = args.replace(/ -- .*|(?<=^ssh|^exec) .*/, "").match(/^\w[\w-]*|--[a-z][\w-]*/g) ?? [];
      const files = [
        script === "e2e" ? "tests/e2e/runner/options.ts" : (file ?? ""),
        ...(script === "swarm"
          ? readdirSync(path.join(ROOT, "commands/usage")).map(name => `commands/usage/${name}`)
          : []),
      ];
      for (const word of own)
        expect(files.map(one => readFileSync(path.join(ROOT, one), "utf8")).join()).toMatch(
          new RegExp(`("|, )${word}[" ]`),
        );
    }
  },
);

test.each([...PAGES.keys()].filter(page => /^(README|docs\/(?!architecture)|examples|template)/.test(page)))(
  "%s names no commit, no test's file, and no command that would fetch a package",
  page =>
    expect(pageAt(page).match(/`[\da-f]{7}`|\btests\/(?!PROMISES)\S*|npx digitalocean-swarm/g)).toBeNull(),
);

test("no block uses `$(pulumi ...)`: without a terminal Pulumi prompts for no passphrase, and prints nothing", () => {
  const made = [...PAGES].flatMap(([page, text]) =>
    fencesOf(text)
      .filter(({ language, text: commands }) => language === "console" && /\$\([^)]*pulumi /.test(commands))
      .map(({ line }) => `${page}:${line}`),
  );
  expect(made).toEqual([]);
});

test("commands can be copied as they are: without a prompt, and without comments, which zsh takes for arguments", () => {
  const odd = COMMANDS.filter(({ text }) => /^\$ |(^| )# /m.test(text));
  expect(odd.map(({ place }) => place)).toEqual([]);
});

test("the guides use no key, file or stack of a clone", () => {
  const guides = [...PAGES].filter(([page]) => /^docs\/(?!architecture|projects|swarm)/.test(page));
  expect(guides.length).toBeGreaterThan(20);
  const ofClone = /digitalocean-swarm:(?!index)\w+|Pulumi\.dev\.yaml|stacks\.hello/g;
  expect(
    guides.flatMap(([page, text]) => text.match(ofClone)?.map(word => `${page}: ${word}`) ?? []),
  ).toEqual([]);
});

test("each page and heading that the product's messages name exists", () => {
  const named = ["components", "commands", "nodes-program/src"]
    .flatMap(folder =>
      readdirSync(path.join(ROOT, folder), { recursive: true, encoding: "utf8" }).map(file =>
        path.join(ROOT, folder, file),
      ),
    )
    .filter(file => /\.(ts|py|sh)$/.test(file))
    .flatMap(file => [
      ...readFileSync(file, "utf8").matchAll(/(?:"([A-Z][\w ,'`-]+)\\?" in )?(?<!\/)(docs\/[a-z-]+\.md)/g),
    ]);
  expect(named.length).toBeGreaterThan(20);
  const missing = named.filter(([, heading = "", page = ""]) => !PAGES.get(page)?.includes(`# ${heading}`));
  expect(missing.map(([text]) => text)).toEqual([]);
});
