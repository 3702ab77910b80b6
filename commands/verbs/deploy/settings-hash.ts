/** Hashes everything on this machine that can change a resource other than a release. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";

import { parse } from "yaml";

import { type Tree, treeOf } from "../../../components/stack/compose/tree";
import { MANIFEST } from "../../common/package";

/** The program of `init` or of a clone, without comments, white space and semicolons. */
const STANDARD_PROGRAM =
  /^(const\{swarmFromConfig\}=require\(["']digitalocean-swarm["']\)module\.exports|import\{swarmFromConfig\}from["']digitalocean-swarm["']export)=\(\)=>swarmFromConfig\((\{briefOutputs:(true|false)\})?\)$/;
/** The settings of a stack that affect only its release. */
const RELEASE_KEY = /^(compose|overrides|envFiles|profiles|variables|storedFiles|environment|redeploy)$/;
/** With these keys, Pulumi reads settings from elsewhere, or refreshes the state. */
const UNSUPPORTED_KEYS = ["environment", "stackConfigDir", "options"];
/** A build for a registry pushes its image at once, so that build must not start before the confirmation. */
const EXTERNAL_REGISTRY = /"repository":(?!"cluster")/;
const PROVIDER_VARIABLE = /^(DIGITALOCEAN_|SPACES_|PULUMI_(CONFIG|STACK|BACKEND_URL)$)/;
const LOCK_FILES = ["package-lock.json", "node_modules/.package-lock.json", "yarn.lock", "pnpm-lock.yaml"];

const readText = (file: string): string => readFileSync(file, "utf8");
const readTree = (file: string): Tree =>
  treeOf(parse(readText(file), { schema: "failsafe", logLevel: "error" }));

/**
 * Hashes the current project's configuration, program and packages, without the settings that affect only a
 * Docker stack's release. Returns `undefined` if only a preview can tell what changes.
 */
export function settingsHash(): string | undefined {
  try {
    const files = readdirSync(".").filter(file => /^Pulumi\.(.+\.)?(ya?ml|json)$/.test(file));
    const project = readTree("Pulumi.yaml");
    const settings = files.map(file => readWithoutReleases(file, project.name as string));
    const manifest = readTree("package.json");
    const program = readText((project.main ?? manifest.main) as string);
    const installed = packageFileStamps();
    // A custom program, a build that pushes to a registry, and settings from elsewhere all need a preview.
    const needsPreview =
      !STANDARD_PROGRAM.test(program.replaceAll(/\/\/.*|[\s;]/g, "")) ||
      EXTERNAL_REGISTRY.test(JSON.stringify(settings)) ||
      settings.some(file => UNSUPPORTED_KEYS.some(key => key in file)) ||
      Object.keys(process.env).some(name => name.startsWith("PULUMI_OPTION_"));
    // If Pulumi.yaml is the only file, the configuration is stored elsewhere.
    if (needsPreview || !installed || files.length === 1) return undefined;

    const variables = Object.entries(process.env).filter(([name]) => PROVIDER_VARIABLE.test(name));
    const locks = LOCK_FILES.filter(existsSync).map(readText);
    const inputs = [files, settings, manifest, program, installed, variables.sort(), locks];
    return createHash("sha256").update(JSON.stringify(inputs)).digest("hex");
  } catch {
    // If Pulumi needs the file that is missing or invalid, Pulumi reports that error.
    return undefined;
  }
}

/**
 * Reads a Pulumi settings file, without the keys that affect only a Docker stack's release. If `stacks` is a
 * single string or secret, the result keeps that whole value.
 */
function readWithoutReleases(file: string, project: string): Tree {
  const settings = readTree(file);
  const config = treeOf(settings.config);
  // The file may leave out the project's name.
  const stacks = config[`${project}:stacks`] ?? config.stacks;
  // In Pulumi.yaml, the stacks are one level deeper, so a stack's name could be mistaken for a setting.
  for (const stack of file === "Pulumi.yaml" ? [] : Object.values(treeOf(stacks)).map(treeOf))
    for (const key of Object.keys(stack)) if (RELEASE_KEY.test(key)) Reflect.deleteProperty(stack, key);
  return settings;
}

/**
 * Lists the source files of the project's copy of this package, with their change times. Returns `undefined`
 * if that copy is a different version, which might deploy without confirmation.
 */
function packageFileStamps(): string[] | undefined {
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
