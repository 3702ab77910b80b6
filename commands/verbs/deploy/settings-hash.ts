/** Hashes everything on this machine that can change a resource other than a release. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";

import { parse } from "yaml";

import { mapValues, type Tree, treeOf } from "../../../components/stack/compose/tree";
import { MANIFEST } from "../../common/package";

/** The program of `init` or of a clone, without comments, white space and semicolons. */
const STANDARD_PROGRAM =
  /^(const\{swarmFromConfig\}=require\(["']digitalocean-swarm["']\)module\.exports|import\{swarmFromConfig\}from["']digitalocean-swarm["']export)=\(\)=>swarmFromConfig\((\{briefOutputs:(true|false)\})?\)$/;
/** The settings of a stack that affect only its release. */
const RELEASE_KEYS = [
  "compose",
  "overrides",
  "envFiles",
  "profiles",
  "variables",
  "storedFiles",
  "environment",
  "redeploy",
];
const PROVIDER_VARIABLE = /^(DIGITALOCEAN_|SPACES_|PULUMI_(CONFIG|STACK|BACKEND_URL)$)/;
const LOCK_FILES = ["package-lock.json", "node_modules/.package-lock.json", "yarn.lock", "pnpm-lock.yaml"];

const readText = (file: string): string => readFileSync(file, "utf8");
const readTree = (file: string): Tree =>
  treeOf(parse(readText(file), { schema: "failsafe", logLevel: "error" }));

/** Returns the hash for the project in the current folder, or `undefined` if only a preview can tell what changes. */
export function settingsHash(): string | undefined {
  try {
    const settings = readSettings();
    return settings && createHash("sha256").update(JSON.stringify(settings)).digest("hex");
  } catch {
    // If Pulumi needs the file that is missing or invalid, Pulumi reports that error.
    return undefined;
  }
}

function readSettings(): unknown[] | undefined {
  const project = readTree("Pulumi.yaml");
  const manifest = readTree("package.json");
  const main = project.main ?? manifest.main;
  const program = typeof main === "string" ? readText(main) : "";
  if (!STANDARD_PROGRAM.test(program.replaceAll(/\/\/.*|[\s;]/g, ""))) return undefined;

  const files = readdirSync(".").filter(file => /^Pulumi\..+\.ya?ml$/.test(file));
  const configurations = files.map(readTree);
  const variables = Object.entries(process.env).sort();
  const hasOtherSources =
    "stackConfigDir" in project ||
    "options" in project ||
    configurations.some(file => "environment" in file) ||
    variables.some(([name]) => name.startsWith("PULUMI_OPTION_"));
  if (hasOtherSources || files.length === 0) return undefined;

  const installed = packageFiles();
  return (
    installed && [
      project,
      manifest,
      program,
      installed,
      files,
      configurations.map(withoutReleases),
      variables.filter(([name]) => PROVIDER_VARIABLE.test(name)),
      LOCK_FILES.filter(existsSync).map(readText),
    ]
  );
}

function withoutReleases({ config }: Tree): unknown {
  const otherSettings = (stack: unknown) =>
    Object.entries(treeOf(stack)).filter(([key]) => !RELEASE_KEYS.includes(key));
  return mapValues(treeOf(config), (value, key) =>
    /(^|:)stacks$/.test(key) ? mapValues(treeOf(value), otherSettings) : value,
  );
}

/** Lists the project's copy of this package. Returns `undefined` for another version, which might deploy without asking. */
function packageFiles(): string[] | undefined {
  const manifest = createRequire(path.resolve("package.json")).resolve(`${MANIFEST.name}/package.json`);
  const folder = path.join(path.dirname(manifest), "components");
  if (readTree(manifest).version !== MANIFEST.version || !existsSync(path.join(folder, "common/question.ts")))
    return undefined;

  return [folder, path.join(folder, "../dist/components")].filter(existsSync).flatMap(root =>
    readdirSync(root, { recursive: true, encoding: "utf8" })
      .filter(file => /\.(ts|js|py|sh|pl)$/.test(file))
      .map(file => `${file} ${statSync(path.join(root, file)).ctimeMs}`),
  );
}
