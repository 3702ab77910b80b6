/**
 * Only `status` can check the quorum at the moment of its advice. So every other message leads to `status` instead of
 * advising a restart, and the manual links to its check. `withSafeRestarts` has its own tests.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import * as ts from "typescript";

import { ROOT } from "./pages";

const MACHINE = "(the|its|that|this|a|each|every) (Docker )?(engine|droplet|node|host|manager|leader)";
const RESTART = new RegExp(
  [
    "systemctl (restart|stop) [^;`'\"\\n]*\\b(docker|containerd)\\b",
    "systemctl reboot",
    "START_DOCKER",
    `\\b(restart|reboot) (Docker|${MACHINE})\\b`,
    "\\breboot (it\\b|\\$|\\{)",
    "power[- ]cycle",
    "droplet-action (reboot|power-off|shutdown)",
    "Recovery Console",
    "Reset root password",
  ].join("|"),
  "i",
);
const SAFE_RESTART = "operate.md#restart-a-manager-safely";

/** The texts that cannot cost the quorum, each by some of its words. */
const HARMLESS: Readonly<Record<string, readonly string[]>> = {
  "the text advises no restart": [
    '"systemctl reset-failed; systemctl restart docker"',
    'After "Reset root password", the current password',
    "it would power off or reboot the host",
    "do not prune containers or restart Docker",
    "sh -c 'systemctl reboot ||",
    "If your commands reboot the node",
    "Recover the files before you reboot the node",
    "Such files are lost if you reboot the node",
    "Do not restart Docker while it still works",
    "Do not restart Docker on this manager",
  ],
  "`status` cannot see the fault, so the text first leads to the manual's check": [
    "first read 'Restart a manager safely' in docs/operate.md. Reboot",
  ],
  "the caller tells `withSafeRestarts` what the advice restarts": [
    "droplet-action power-cycle ${dropletId}",
    "mv ${database} ${database}.damaged",
  ],
  "the engine or its swarm has stopped, so it does not vote": [
    "Unmask and start the unit",
    "systemctl enable docker; ",
    "mv ${folder} ${folder}.damaged",
    "has its port open, but does not respond",
    "needs 64 MB for the swarm's log",
    "If the error is about `daemon.json`, correct that file",
    "mv tasks.db tasks.db.damaged",
  ],
  "the host has not joined yet, or has left": ["The preparation resumes at the failed step", "to become off"],
  "the host has left the swarm": ["The host serves the Docker API on port"],
  "only workers have block volumes": ["Attach the volume again, and reboot the droplet"],
};

const read = (file: string): string => readFileSync(path.join(ROOT, file), "utf8");

function filesLike(...patterns: string[]): string[] {
  const options = { cwd: ROOT, encoding: "utf8" } as const;
  return execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", ...patterns], options)
    .trim()
    .split("\n");
}

/** Returns whether an expression is part of advice that tells `withSafeRestarts` what it restarts. */
function isGuarded(node: ts.Node): boolean {
  const guard = ts.findAncestor(node, ancestor =>
    ts.isCallExpression(ancestor)
      ? ancestor.expression.getText() === "restarting"
      : ts.isObjectLiteralExpression(ancestor) &&
        ancestor.properties.some(property => property.name?.getText() === "restarts"),
  );
  return guard !== undefined;
}

/** Returns the strings of a TypeScript file, and its uses of `START_DOCKER` as their statements, unless they are guarded. */
function textsOfTypeScript(file: string): string[] {
  const texts: string[] = [];
  const isStatus = file.startsWith("commands/verbs/status/");

  const visit = (node: ts.Node): void => {
    if (ts.isImportDeclaration(node) || (isStatus && isGuarded(node))) return;
    if (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)) texts.push(node.getText());
    else if (
      ts.isCallExpression(node) &&
      node.arguments.some(argument => argument.getText() === "START_DOCKER")
    )
      texts.push(node.getText());
    else ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, read(file), ts.ScriptTarget.Latest, true));
  return texts;
}

/** Returns a script's lines without comments and docstrings. A string that continues on the next line is joined. */
function textsOfScript(file: string): string[] {
  const code = read(file)
    .replaceAll(/^\s*"""[^]*?"""/gm, "")
    .replaceAll(/^\s*#.*/gm, "");
  if (file.endsWith(".py")) return code.replaceAll(/["']\n\s*f?["']/g, "").split("\n");

  // A command before a line's first quotation mark is run, not advised.
  return code
    .split("\n")
    .map(line => line.replace(/^([^'`]*?)systemctl (restart|stop) [\w. ]*\.(service|socket)/, "$1"));
}

/** Returns the paragraphs, list items and rows of a page that do not lead to the check of the quorum. */
function textsOfPage(file: string): string[] {
  return read(file)
    .replace(/^### Restart a manager safely\n[^]*?(?=^#)/m, "")
    .split(/\n\n|\n(?=[-|] )/)
    .filter(text => !text.includes(SAFE_RESTART));
}

const FOUND = [
  ...filesLike("components/*.ts", "commands/*.ts").map(file => ({ file, texts: textsOfTypeScript(file) })),
  ...filesLike("nodes-program/src/*.py", "nodes-program/src/*.sh", "commands/*.py", "commands/*.sh").map(
    file => ({
      file,
      texts: textsOfScript(file),
    }),
  ),
  ...filesLike("README.md", "docs/*.md").map(file => ({
    file,
    texts: textsOfPage(file),
  })),
].flatMap(({ file, texts }) =>
  texts.filter(text => RESTART.test(text)).map(text => `${file}: ${text.trim()}`),
);

const EXCEPTIONS = Object.values(HARMLESS).flat();

test("no message and no page advises a restart without a check of the quorum", () => {
  expect(FOUND.filter(text => !EXCEPTIONS.some(words => text.includes(words)))).toEqual([]);
});

test("each harmless text exists", () => {
  expect(EXCEPTIONS.filter(words => !FOUND.some(text => text.includes(words)))).toEqual([]);
});
