/** Reads the Pulumi stack from which staging is made. */
import * as path from "node:path";

import { isPair, isScalar, parseDocument, visit } from "yaml";

import { isTree, mapValues, type Tree, treeOf } from "../../../components/applications/stack/compose/tree";
import { projectFile } from "../../../components/common/pulumi-stacks";
import { readText } from "../../../components/common/text";
import { describeYamlChange } from "../../../components/common/yaml-changes";
import { decodeValue, type Settings } from "../../../components/program/settings";
import { DEFAULT_CLUSTER_NAME, KEYS } from "../../../components/program/table";
import type { Source } from "../../pulumi/cli";
import { ConfigFile } from "../../pulumi/config-file";
import { pathBelow } from "../../pulumi/config-path";
import { enterProjectAbove } from "../../pulumi/project-folder";
import { settingsOf } from "../../pulumi/settings";
import type { Values } from "../../values/values";
import { ConfiguredStack } from "../env/stacks";
import { refuse } from "../init/questions";

/** A value that is encrypted in the configuration. */
export class Secret {
  public constructor(public readonly value: string) {}
}

export interface Production {
  /** The name of the Pulumi stack, which may begin with its organization. */
  readonly stack: string;
  readonly file: string;
  readonly project: string;
  readonly clusterName: string;
  /** The configuration, with a `Secret` for each encrypted value. Only the keys of providers have a namespace. */
  readonly config: Tree;
  readonly settings: Settings;
  /** The values of each Docker stack, by its key in `stacks`. */
  readonly stacks: ReadonlyMap<string, Values>;
  readonly secretsProvider?: string;
}

/** Reads and decrypts a Pulumi stack's configuration, and changes into the project's folder. */
export async function readProduction(source: Source): Promise<Production> {
  const configFile = await ConfigFile.of(source);
  const decrypted = await configFile.readWithPassphrase();
  const { project, entries } = decrypted;
  const { stack, file } = configFile;
  const saved = savedIn(file);
  enterProjectAbove();

  const withoutProject = (key: string) =>
    key.startsWith(`${project}:`) ? key.slice(project.length + 1) : key;
  const config = Object.fromEntries(
    Object.entries(treeOf(saved.config)).map(([written, value]) => {
      const key = withoutProject(written);
      const decoded = typeof value === "string" && /^\s*[{[]/.test(value) ? decodeValue(value, key) : value;
      return [key, withSecrets(decoded, entries[key.includes(":") ? key : `${project}:${key}`]?.value)];
    }),
  );

  // Each Pulumi stack inherits the `config` of Pulumi.yaml.
  const inherited = Object.keys(treeOf(savedIn(projectFile() ?? "").config)).map(withoutProject);
  const shared = inherited.filter(key => key in KEYS && key !== "region");
  if (shared.length > 0)
    refuse(
      `staging would share ${shared.join(", ")} with production. Move each from Pulumi.yaml to ${path.basename(file)}`,
    );

  const key = `${project}:stacks`;
  const entry = entries[key];
  const isMapping = (value: unknown) => isTree(value) && !(value instanceof Secret);
  if (!isMapping(config.managers) || (entry && !(isMapping(config.stacks) && isTree(entry.value))))
    refuse(
      `${path.basename(file)} does not have \`managers\` and \`stacks\` as YAML mappings, so this command cannot tell what belongs to production. Create the Pulumi stack with \`pulumi stack init\`, and configure it by hand: see docs/configure.md`,
    );

  const all = treeOf(entry?.value);
  const errors = convertedValues(config.stacks, all, "stacks");
  if (errors.length > 0)
    refuse(
      `nothing was created. Fix ${path.basename(file)} first:${errors.map(line => `\n  - ${line}`).join("")}`,
    );

  const stacks = new Map(
    Object.keys(all).map(name => [
      name,
      new ConfiguredStack(name, configFile, { secret: false, value: all, key }, all).read(),
    ]),
  );

  const settings = settingsOf(decrypted);
  const clusterName = settings.name ?? DEFAULT_CLUSTER_NAME;
  const provider = saved.secretsprovider ?? (saved.encryptionsalt ? "passphrase" : undefined);
  const secretsProvider = typeof provider === "string" ? provider : undefined;
  return { stack, file, project, clusterName, config, settings, stacks, secretsProvider };
}

/** Returns the errors that a preview gives for the values that YAML has converted. */
function convertedValues(saved: unknown, read: unknown, at: string): string[] {
  if (saved instanceof Secret) return [];
  if (isTree(saved))
    return Object.entries(saved).flatMap(([key, part]) =>
      convertedValues(part, treeOf(read)[key], pathBelow(at, key)),
    );

  const isValue = typeof read === "string" || typeof read === "number" || typeof read === "boolean";
  const reason = typeof saved === "string" && isValue && describeYamlChange(saved, read, String(read));
  return reason ? [`${at}: ${reason}`] : [];
}

/** Parses a file of Pulumi. A value such as `1.10` keeps its spelling. */
export function savedIn(file: string): Tree {
  const document = parseDocument(readText(file), { version: "1.1", uniqueKeys: false });
  visit(document, {
    Scalar(role, scalar, ancestors) {
      const { source, value } = scalar;
      if (value === null || source === "<<" || JSON.stringify(value) === source) return;

      const isVariable = ancestors.some(
        node => isPair(node) && isScalar(node.key) && node.key.value === "variables",
      );
      if (role === "key" || isVariable || typeof value !== "boolean") scalar.value = source;
    },
  });
  return treeOf(document.toJS({ maxAliasCount: -1 }));
}

/** Replaces each `{ secure: CIPHERTEXT }` with the value at the same place of the decrypted configuration. */
function withSecrets(saved: unknown, decrypted: unknown): unknown {
  if (Array.isArray(saved))
    return saved.map((item, i) => withSecrets(item, Array.isArray(decrypted) ? decrypted[i] : undefined));
  if (!isTree(saved)) return saved;
  if (typeof saved.secure === "string")
    return new Secret(typeof decrypted === "string" ? decrypted : JSON.stringify(decrypted ?? ""));
  return mapValues(saved, (value, key) => withSecrets(value, treeOf(decrypted)[key]));
}
