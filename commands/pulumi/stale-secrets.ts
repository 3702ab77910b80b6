/**
 * Finds the values in Pulumi.STACK.yaml that were encrypted with another key than the rest of that file. Pulumi's
 * error names no value, so this file asks Pulumi for one part of the configuration after another.
 */
import * as path from "node:path";

import { parseDocument } from "yaml";

import { treeOf } from "../../components/applications/stack/compose/tree";
import { stackFiles } from "../../components/common/pulumi-stacks";
import { quote } from "../../components/common/quote";
import { readText } from "../../components/common/text";
import { report } from "../common/print";
import { run } from "../common/process";
import { YAML_OPTIONS } from "./config-layout";
import { pathBelow } from "./config-path";
import { isUndecryptable } from "./secret-errors";

/** Pulumi needs up to a second of CPU time for each value. */
const PARALLEL_READS = 4;
const CAUSE =
  "Such a value usually comes from a branch that is older than a change of the passphrase, or from another Pulumi stack";

/** A part of the configuration, and its path for `pulumi config --path`. */
type Part = readonly [at: string, value: unknown];

/**
 * Names the values that the passphrase cannot decrypt, and says how to replace them.
 * @param stack - The name of the Pulumi stack, unless the command has used the selected stack.
 */
export async function describeStaleSecrets(stack?: string): Promise<string> {
  report("looking for the values that cannot be decrypted");
  const name = stack ?? (await run("pulumi", ["stack", "--show-name", "--non-interactive"])).stdout.trim();
  const file = stackFiles().get(path.basename(name));
  const paths = file === undefined ? [] : await stalePathsIn(name, configIn(file));
  if (paths.length === 0)
    return `A value of the configuration cannot be decrypted. ${CAUSE}. Find the value with \`git log --patch -- 'Pulumi.*.yaml'\`, and set the value again with \`pulumi config set --secret --path KEY\``;

  const commands = paths.map(
    at => `    pulumi config set --stack ${quote(name)} --secret --path ${quote(at)}`,
  );
  return `The passphrase cannot decrypt every value of the configuration. ${CAUSE}. Set each such value again:\n${commands.join("\n")}`;
}

function configIn(file: string): Part[] {
  const document = parseDocument(readText(file), YAML_OPTIONS);
  return Object.entries(treeOf(treeOf(document.toJS({ maxAliasCount: -1 })).config));
}

/** Returns the paths of the secrets in these parts that Pulumi cannot decrypt. */
async function stalePathsIn(stack: string, parts: readonly Part[]): Promise<string[]> {
  const suspects = parts.filter(hasSecret);
  const paths: string[] = [];
  for (let start = 0; start < suspects.length; start += PARALLEL_READS) {
    const batch = suspects.slice(start, start + PARALLEL_READS);
    const areStale = await Promise.all(batch.map(([at]) => isStale(stack, at)));
    for (const part of batch.filter((_, index) => areStale[index]))
      paths.push(...(isSecret(part) ? [part[0]] : await stalePathsIn(stack, childrenOf(part))));
  }
  return paths;
}

async function isStale(stack: string, at: string): Promise<boolean> {
  const args = ["config", "get", "--path", at, "--stack", stack, "--non-interactive"];
  return isUndecryptable((await run("pulumi", args)).stderr);
}

function isSecret([, value]: Part): boolean {
  const tree = treeOf(value);
  return typeof tree.secure === "string" && Object.keys(tree).length === 1;
}

const hasSecret = (part: Part): boolean => isSecret(part) || childrenOf(part).some(hasSecret);

function childrenOf([at, value]: Part): Part[] {
  return Array.isArray(value)
    ? value.map((item, index) => [`${at}[${index}]`, item])
    : Object.entries(treeOf(value)).map(([key, child]) => [pathBelow(at, key), child]);
}
