/**
 * Finds the settings that Pulumi ignores without a word: those with another project's name as their prefix, and those that
 * stand outside `config` in their file.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { isMap, isNode, parseDocument, stringify, visit } from "yaml";

import { projectFile, stackFiles } from "../common/pulumi-stacks";
import { Reading } from "../common/reading";
import { NO_BREAK_SPACE } from "../stack/compose/lookalikes";
import { isTree, type Tree } from "../stack/compose/tree";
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
/** These patterns capture the argument of `new Config("db")`, and that of a method such as `requireObject<T>("key")`. */
const NEW_CONFIG = /\bConfig\(\s*["'`]([\w.-]+)/g;
const GETTER = /\.(?:get|require)\w*(?:<[^()]*>)?\(\s*["'`](\w+)/g;
const COMPONENTS_FOLDER = path.dirname(__dirname) + path.sep;

const nameOf = ({ key }: WrittenKey): string => key.slice(key.indexOf(":") + 1).trim();
/** Like Pulumi, this takes a key without a prefix for a key of the project. */
const namespaceOf = ({ key }: WrittenKey): string =>
  key.includes(":") ? key.slice(0, key.indexOf(":")).trim() : pulumi.getProject();

/** Returns a warning for each ignored setting. The keys of providers and of the user's own code are no settings. */
export function ignoredSettingWarnings(): string[] {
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

  const ourNamespaces = [project, PROJECT_IN_MANUAL, PROJECT_OF_CLONE];
  const borrowedNamespaces = candidates.filter(isUnmistakable).map(namespaceOf);
  const settings = candidates.filter(
    written =>
      ourNamespaces.includes(namespaceOf(written)) ||
      isUnmistakable(written) ||
      (COMMON_KEYS.includes(nameOf(written)) && borrowedNamespaces.includes(namespaceOf(written))),
  );

  const effective = byNamespace(config).get(project) ?? {};
  const file = path.basename(stackFile ?? `Pulumi.${pulumi.getStack()}.yaml`);
  return settings
    .filter(written => written.misplacedIn !== undefined || !isReadByUsersCode(written))
    .map(
      written =>
        `${written.key.trim()} is ignored, because ${causesOf(written)}. ${adviceFor(written, file, effective)}`,
    );
}

/** Returns the top-level keys of a file. A value with an anchor is left out, because an alias may use it in `config`. */
function topLevelKeys(file: string | undefined): WrittenKey[] {
  if (file === undefined) return [];
  // The check for duplicate keys takes quadratic time.
  const document = parseDocument(readFileSync(file, "utf8"), { uniqueKeys: false });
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
  const settings = reading.keys({ [name]: decodeValue(written.value, name) }, KEYS, "");
  return name in settings && !hasUnknownKey;
}

/**
 * Returns whether the user's code reads a key, as in `new Config("db").get("deletionProtection")`. Pulumi does not record
 * which keys a program reads, so the code is searched.
 */
function isReadByUsersCode(written: WrittenKey): boolean {
  // Node.js lists no ES modules in its cache, so the files in the program's folder are searched too.
  const files = [...Object.keys(require.cache), ...readdirSync(".").map(name => path.resolve(name))].filter(
    file =>
      /\.[cm]?[jt]s$/.test(file) &&
      !file.split(path.sep).includes("node_modules") &&
      !file.startsWith(COMPONENTS_FOLDER) &&
      statSync(file, { throwIfNoEntry: false })?.isFile(),
  );
  const code = files.map(file => readFileSync(file, "utf8")).join("\n");
  const argumentsOf = (call: RegExp) => [...code.matchAll(call)].map(([, argument]) => argument);

  return (
    argumentsOf(NEW_CONFIG).includes(namespaceOf(written)) && argumentsOf(GETTER).includes(nameOf(written))
  );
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

  const value = decodeValue(written.value, name);
  const line = hasNoText(value)
    ? `\`${key}: ${stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trim()}\``
    : `\`${key}:\` with its value`;
  return `Write ${line} instead, indented below \`config:\` in ${file}`;
}

/** Text may be a secret, so a warning shows only numbers and booleans. */
const hasNoText = (value: unknown): boolean =>
  isTree(value) ? Object.values(value).every(hasNoText) : ["number", "boolean"].includes(typeof value);
