/** Writes the compose file that replaces what the application's own compose files say about production. */
import { uninterpolated } from "../../../components/applications/stack/compose/load/uninterpolated";
import { isOrdinaryText } from "../../../components/applications/stack/compose/ordinary-text";
import { isTree, mapValues, type Tree, treeOf } from "../../../components/applications/stack/compose/tree";
import type { Values } from "../../values/values";
import { reference } from "../init/draft/assign";
import { inline, literal } from "../init/draft/override";
import { answerVariable, type Replacements } from "./replacements";

/** The keys of a service that may name production, or contain a secret. values.ts handles `environment`. */
const TEMPLATES = ["command", "entrypoint", "healthcheck.test", "build.args"];
/** `uninterpolated` has filled in the variables of these keys. */
const RESOLVED = [
  "x-ports",
  "labels",
  "deploy.labels",
  "deploy.placement.constraints",
  "pre_start",
  "hostname",
];

export interface Override {
  /** Empty if nothing differs. */
  readonly text: string;
  /** The secret variables to which the text refers. */
  readonly variables: Record<string, string>;
  /** What staging lacks, for the summary. */
  readonly omitted: string[];
}

/** Each leaf is the YAML of a value. */
type Edits = Tree;

/**
 * Returns the override for a stack that already has staging's values.
 * @param configs - The declarations that replace those of production's configs.
 */
export function overrideFor(
  { sources }: Values,
  replacements: Replacements,
  configs: Readonly<Record<string, object>>,
): Override {
  const tree = uninterpolated(sources);
  const edits: Edits = {};
  const variables: Record<string, string> = {};
  const omitted: string[] = [];

  // The file is committed, so it refers to each new secret by a variable.
  const written = (old: string, text: string, isResolved: boolean) => {
    const spell = (value: string) => (isResolved ? literal(value) : value);
    const secrets = replacements.all.filter(
      ({ value, origin }) =>
        value &&
        text.includes(value) &&
        (origin !== "given" || !isOrdinaryText(value) || !replacements.rename(old).includes(value)),
    );
    for (const { name, value } of secrets) variables[answerVariable(name)] = value;
    return secrets.reduce(
      (result, { name, value }) => result.replaceAll(spell(value), () => reference(answerVariable(name))),
      spell(text),
    );
  };

  const rewrite = (keys: readonly string[], isResolved: boolean) => {
    const old = keys.reduce<unknown>((parent, key) => treeOf(parent)[key], tree);
    // A secret in a build argument would be refused.
    const change = (text: string) =>
      keys.includes("args") ? replacements.rename(text) : replacements.rewrite(text);
    const parts = isTree(old)
      ? Object.entries(old).map(([key, part]) => [[...keys, key], part] as const)
      : [[keys, old] as const];

    for (const [partKeys, part] of parts) {
      const newKeys = isTree(old) ? [...keys, replacements.rename(partKeys.at(-1) ?? "")] : keys;
      const isRenamed = newKeys.join() !== partKeys.join();
      if (!isRenamed && JSON.stringify(mapTexts(part, change)) === JSON.stringify(part)) continue;

      const yaml = inline(mapTexts(part, text => written(text, change(text), isResolved)));
      if (isRenamed) set(edits, partKeys, "!reset null");
      set(edits, newKeys, Array.isArray(part) ? `!override ${yaml}` : yaml);
    }
  };

  for (const name of Object.keys(treeOf(tree.services)))
    for (const key of [...TEMPLATES, ...RESOLVED])
      rewrite(["services", name, ...key.split(".")], RESOLVED.includes(key));
  for (const name of Object.keys(treeOf(tree.configs))) rewrite(["configs", name, "content"], true);
  for (const [name, declaration] of Object.entries(configs))
    set(edits, ["configs", name], `!override ${JSON.stringify(declaration)}`);

  for (const [name, volume] of Object.entries(treeOf(tree.volumes)))
    if (isOutsideCluster(treeOf(volume))) {
      set(edits, ["volumes", name], "!override {}");
      omitted.push(`the storage of the volume ${name}, which becomes a local volume`);
    }

  // A scheduled job may write to customers.
  const jobs = Object.keys(treeOf(tree.jobs));
  if (jobs.length > 0) {
    edits.jobs = "!reset null";
    omitted.push(...jobs.map(name => `the job ${name}`));
  }
  return {
    text: linesOf(edits)
      .map(line => `${line}\n`)
      .join(""),
    variables,
    omitted,
  };
}

/** Returns whether a volume has a driver of its own, or is a network file system. */
const isOutsideCluster = ({ driver = "local", driver_opts }: Tree): boolean =>
  driver !== "local" || /addr=|"(:|\/\/)|"(nfs|cifs|ceph|glusterfs)/.test(JSON.stringify(driver_opts ?? {}));

function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === "string") return change(value);
  if (Array.isArray(value)) return value.map(item => mapTexts(item, change));
  return isTree(value) ? mapValues(value, part => mapTexts(part, change)) : value;
}

function set(edits: Edits, [key = "", ...rest]: readonly string[], yaml: string): void {
  if (rest.length === 0) edits[key] = yaml;
  else set((edits[key] ??= {}) as Edits, rest, yaml);
}

const linesOf = (edits: Edits): string[] =>
  Object.entries(edits).flatMap(([key, value]) =>
    isTree(value)
      ? [`${inline(key)}:`, ...linesOf(value).map(line => `  ${line}`)]
      : `${inline(key)}: ${String(value)}`.split("\n"),
  );
