/**
 * Finds the settings that Pulumi ignores without a word: those with another project's name as their prefix, and those that
 * stand outside `config` in their file.
 */
import { existsSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { isMap, isNode, parseDocument, stringify, visit } from "yaml";

import { NO_BREAK_SPACE } from "../applications/stack/compose/lookalikes";
import { isTree, type Tree, treeOf } from "../applications/stack/compose/tree";
import { projectFile, stackFiles } from "../common/pulumi-stacks";
import { Reading } from "../common/reading";
import { readText } from "../common/text";
import { isTypoOf, SYNONYMS } from "../common/typos";
import type { IgnoredSetting } from "../last-state/ignored-settings";
import { wasSettingInEffect } from "../last-state/settings-in-effect";
import { byNamespace, decodeValue } from "./settings";
import { COMMON_KEYS, KEYS, PROJECT_OF_CLONE } from "./table";

/** A key as the user has written it. */
interface WrittenKey {
  /** The key with its prefix, if it has one. */
  readonly key: string;
  readonly value: unknown;
  /** The name of the key's file, if the key stands outside `config`. */
  readonly misplacedIn?: string;
}

/** Users paste the settings from the manual, whose project has this name. */
const PROJECT_IN_MANUAL = "shop";

const FORMAT_WITH_STACK_PREFIXES = 11;

const writtenNameOf = ({ key }: WrittenKey): string => key.slice(key.indexOf(":") + 1).trim();

/** Returns the setting that a key stands for. Only a key with the project's prefix is taken for a typo. */
function nameOf(written: WrittenKey): string {
  const name = writtenNameOf(written);
  if (Object.hasOwn(KEYS, name) || !written.key.trim().startsWith(`${pulumi.getProject()}:`)) return name;
  return SYNONYMS.get(name) ?? Object.keys(KEYS).find(known => isTypoOf(name, known)) ?? name;
}

/** Like Pulumi, this takes a key without a prefix for a key of the project. */
const namespaceOf = ({ key }: WrittenKey): string =>
  key.includes(":") ? key.slice(0, key.indexOf(":")).trim() : pulumi.getProject();

export interface IgnoredInConfig {
  /** The settings that no code can read as they are written, and those with the name of a stack as their prefix. */
  readonly certain: readonly IgnoredSetting[];
  /** The keys of other namespaces inside `config`. The user's own program may read them. */
  readonly likely: readonly IgnoredSetting[];
}

/** Returns the ignored settings. The keys of providers and of the user's own code are no settings. */
export function findIgnoredSettings(): IgnoredInConfig {
  const project = pulumi.getProject();
  const root = path.resolve(pulumi.getRootDirectory());
  const stackFile = stackFiles(root).get(pulumi.getStack());
  const config = pulumi.runtime.allConfig();

  // `readConfig` refuses the keys of a clone.
  const inConfig = Object.entries(config)
    .filter(([key]) => ![project, PROJECT_OF_CLONE].some(name => key.startsWith(`${name}:`)))
    .map(([key, value]): WrittenKey => ({ key, value }));
  // At the top of Pulumi.yaml, `name` is the project's name.
  const misplaced = [
    ...topLevelKeys(stackFile),
    ...topLevelKeys(projectFile(root)).filter(({ key }) => key !== "name"),
  ];
  const candidates = [...inConfig, ...misplaced].filter(written => Object.hasOwn(KEYS, nameOf(written)));

  const isOurs = (namespace: string) =>
    [PROJECT_IN_MANUAL, PROJECT_OF_CLONE].includes(namespace) || isTypoOf(namespace, project);
  // A single value inside `config`, as in `db:deletionProtection`, does not show that the namespace's other keys are ours.
  const borrowedNamespaces = candidates
    .filter(written => isUnmistakable(written) && (written.misplacedIn ?? isTree(valueOf(written))))
    .map(namespaceOf);
  const effective = byNamespace(config).get(project) ?? {};
  const stackNames = [
    ...[pulumi.getStack(), ...stackFiles(root).keys()],
    ...Object.keys(treeOf(decodeValue(effective.stacks, "stacks"))),
  ];
  const hasStackPrefix = (written: WrittenKey) =>
    stackNames.includes(namespaceOf(written)) && !isProvider(namespaceOf(written), root);
  const mayStandForUnset = (written: WrittenKey) =>
    isUnmistakable(written) && !(nameOf(written) in effective) && !isProvider(namespaceOf(written), root);
  const settings = candidates.filter(
    written =>
      isOurs(namespaceOf(written)) ||
      hasStackPrefix(written) ||
      mayStandForUnset(written) ||
      (borrowedNamespaces.includes(namespaceOf(written)) &&
        (isUnmistakable(written) || COMMON_KEYS.includes(nameOf(written)))),
  );

  const file = path.basename(stackFile ?? `Pulumi.${pulumi.getStack()}.yaml`);
  const isUnreadable = (written: WrittenKey) =>
    written.misplacedIn !== undefined || namespaceOf(written) === project;
  const describe = (written: WrittenKey): IgnoredSetting => ({
    path: written.key.trim(),
    reason: `is ignored, because ${causesOf(written)}. ${adviceFor(written, file, effective)}`,
    wasInEffect: state => !(nameOf(written) in effective) && wasSettingInEffect(nameOf(written), state),
    listedSince: isUnreadable(written) ? undefined : FORMAT_WITH_STACK_PREFIXES,
  });
  const isCertain = (written: WrittenKey) => isUnreadable(written) || hasStackPrefix(written);
  return {
    certain: settings.filter(isCertain).map(describe),
    likely: settings.filter(written => !isCertain(written)).map(describe),
  };
}

/** Returns whether a namespace is that of Pulumi, of this package's providers, or of a provider that the project has installed. */
function isProvider(namespace: string, root: string): boolean {
  const packages = ["@pulumi", "@pulumiverse"].map(scope =>
    path.join(root, "node_modules", scope, namespace),
  );
  return ["pulumi", "digitalocean", "command", "tls"].includes(namespace) || packages.some(existsSync);
}

const valueOf = (written: WrittenKey): unknown => decodeValue(written.value, nameOf(written));

/** Returns the top-level keys of a file. A value with an anchor is left out, because an alias may use it in `config`. */
function topLevelKeys(file: string | undefined): WrittenKey[] {
  if (file === undefined) return [];
  // The check for duplicate keys takes quadratic time.
  const document = parseDocument(readText(file), { uniqueKeys: false });
  if (!isMap(document.contents)) return [];

  return document.contents.items.flatMap(({ key, value }) => {
    if (String(key) === "config" || !isNode(value) || hasAnchor(value)) return [];
    return { key: String(key), value: value.toJSON() as unknown, misplacedIn: path.basename(file) };
  });
}

function hasAnchor(node: Parameters<typeof visit>[0]): boolean {
  let isFound = false;
  visit(node, { Node: (_, { anchor }) => void (isFound ||= anchor !== undefined) });
  return isFound;
}

/** Returns whether a key's name is not common, and its value has the setting's type and none but the setting's keys. */
function isUnmistakable(written: WrittenKey): boolean {
  const name = nameOf(written);
  if (COMMON_KEYS.includes(name)) return false;

  let hasUnknownKey = false;
  const reading = new Reading(
    () => undefined,
    () => (hasUnknownKey = true),
  );
  const settings = reading.keys({ [name]: valueOf(written) }, KEYS, "");
  return name in settings && !hasUnknownKey;
}

function causesOf(written: WrittenKey): string {
  const project = pulumi.getProject();
  const causes: string[] = [];
  if (NO_BREAK_SPACE.test(written.key))
    causes.push("its line has a no-break space, which YAML reads as a part of the key");
  else if (written.misplacedIn) causes.push(`it stands outside \`config\` in ${written.misplacedIn}`);
  if (namespaceOf(written) !== project) causes.push(`this project is named ${project}`);
  return causes.join(", and because ") || "its key has a space";
}

/** @param effective - The project's values that the program gets. */
function adviceFor(written: WrittenKey, file: string, effective: Tree): string {
  const name = nameOf(written);
  const key = `${pulumi.getProject()}:${name}`;
  if (name in effective)
    return `The configuration also has ${key}. Put the value that you want there, and remove the ignored key`;

  const value = valueOf(written);
  const line = hasNoText(value)
    ? `\`${key}: ${stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trim()}\``
    : `\`${key}:\` with its value`;
  return `Write ${line} instead, indented below \`config:\` in ${file}, or remove the key`;
}

/** Text may be a secret, so a warning shows only numbers and booleans. */
const hasNoText = (value: unknown): boolean =>
  isTree(value) ? Object.values(value).every(hasNoText) : ["number", "boolean"].includes(typeof value);
