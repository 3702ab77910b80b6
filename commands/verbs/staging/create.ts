/**
 * Creates the new Pulumi stack. Its configuration is written last and at once, so an interruption leaves at most an
 * empty Pulumi stack, which the next run uses.
 */
import { existsSync, renameSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { stringify } from "yaml";

import {
  isTree,
  listOf,
  mapValues,
  type Tree,
  treeOf,
} from "../../../components/applications/stack/compose/tree";
import { CommandFailed, run } from "../../common/process";
import { parse, PULUMI_SECONDS } from "../../pulumi/cli";
import { type ConfigChange, ConfigFile } from "../../pulumi/config-file";
import { pathBelow } from "../../pulumi/config-path";
import { refuse } from "../init/questions";
import { type Production, savedIn, Secret } from "./production";

export interface Target {
  /** The name of the Pulumi stack, in production's organization. */
  readonly stack: string;
  readonly file: string;
  /** Whether the state already has the empty Pulumi stack. */
  readonly exists: boolean;
}

/** Returns the Pulumi stack to create. @throws CommandFailed if it already has a configuration or resources. */
export async function targetFor(production: Production, name: string): Promise<Target> {
  const stack = production.stack.replace(/[^/]*$/, name);
  const file = path.join(path.dirname(production.file), `Pulumi.${name}${path.extname(production.file)}`);
  if (existsSync(file) && Object.keys(treeOf(savedIn(file).config)).length > 0)
    refuse(
      `${path.basename(file)} already exists. Deploy it with \`digitalocean-swarm deploy --stack ${name}\`, or choose another name`,
    );

  const { code, stdout, stderr } = await runPulumi("stack", "export", "--stack", stack);
  if (code !== 0 && !stderr.includes("no stack named"))
    throw new CommandFailed(`\`pulumi stack export\` failed:\n${stderr.trim()}`);
  if (
    code === 0 &&
    listOf(treeOf(parse(stdout, "`pulumi stack export`").deployment).resources ?? []).length > 0
  )
    refuse(
      `the Pulumi stack ${name} already has resources, but this checkout lacks its configuration. Run \`git pull\`, or choose another name`,
    );
  return { stack, file, exists: code === 0 };
}

const runPulumi = (...args: string[]) =>
  run("pulumi", [...args, "--non-interactive"], { seconds: PULUMI_SECONDS });

/** @param files - Further files, by their paths. */
export async function create(
  { project, secretsProvider }: Production,
  { stack, file, exists }: Target,
  config: Tree,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  if (!exists) {
    const provider = secretsProvider ? ["--secrets-provider", secretsProvider] : [];
    const { code, stderr } = await runPulumi("stack", "init", stack, "--no-select", ...provider);
    if (code !== 0) refuse(`\`pulumi stack init\` failed:\n${stderr.trim()}`);
  }
  if (!existsSync(file)) writeFileSync(file, "");

  for (const [name, text] of Object.entries(files)) {
    writeFileSync(`${name}.new`, text);
    renameSync(`${name}.new`, name);
  }

  const secrets: ConfigChange[] = [];
  const plain = Object.entries(config).map(([key, value]) => {
    const qualified = key.includes(":") ? key : `${project}:${key}`;
    return [qualified, withoutSecrets(value, qualified, secrets)] as const;
  });
  // Pulumi reads YAML 1.1, in which `no` and `012` need quotes.
  const text = stringify(
    { ...savedIn(file), config: Object.fromEntries(plain) },
    { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false },
  );
  await (await ConfigFile.of({ stack })).change(secrets, text);
}

/** Returns a value with an empty text in place of each secret, and adds the secrets to `secrets`. */
function withoutSecrets(value: unknown, at: string, secrets: ConfigChange[]): unknown {
  if (value instanceof Secret) {
    secrets.push({ path: at, value: value.value });
    return "";
  }
  if (Array.isArray(value)) return value.map((item, i) => withoutSecrets(item, `${at}[${i}]`, secrets));
  return isTree(value)
    ? mapValues(value, (part, key) => withoutSecrets(part, pathBelow(at, key), secrets))
    : value;
}
