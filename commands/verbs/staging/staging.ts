/** `staging`: creates a second Pulumi stack from the first. It writes nothing until it has asked everything. */
import * as path from "node:path";

import { type Tree, treeOf } from "../../../components/applications/stack/compose/tree";
import { checkName, LONGEST_NAME } from "../../../components/nodes/resolve";
import type { Source } from "../../pulumi/cli";
import { Questions, refuse, say } from "../init/questions";
import { create, targetFor } from "./create";
import { promptForLogins } from "./logins";
import { ingressFor, promptForHosts, renamer } from "./names";
import { type Production, readProduction } from "./production";
import { type Origin, Replacements } from "./replacements";
import { withoutProductionSettings } from "./settings";
import { type StagingStack, stagingStack } from "./stack";

interface Options {
  readonly domain?: readonly string[];
  readonly yes?: boolean;
}

export async function main(source: Source, name: string, { domain = [], yes }: Options): Promise<void> {
  if (source.outputs !== undefined) refuse("`staging` needs the Pulumi stack itself: leave out --outputs");
  checkName(name, "be part of", refuse);

  const production = await readProduction(source);
  const target = await targetFor(production, name);
  const questions = new Questions({ dir: ".", yes });

  const cluster = clusterNameFor(production, name);
  const hosts = await promptForHosts(questions, production, name, domain);
  const replacements = new Replacements(questions, renamer(production, hosts, cluster));

  const copied = withoutProductionSettings(production.config);
  const { config, omitted } = await promptForLogins(questions, copied.config, replacements.rename);
  config.name = cluster;
  if (config.ingress) config.ingress = hosts.size > 0 ? ingressFor(treeOf(config.ingress), hosts) : undefined;

  questions.explain(
    "Type staging's own value for each secret, `random` to generate one, or `none` to leave it empty.",
  );
  const settings: Tree = treeOf(config.stacks);
  const stacks: StagingStack[] = [];
  for (const [key, values] of production.stacks) {
    const overrideName = production.stacks.size > 1 ? `compose.${name}.${key}` : `compose.${name}`;
    const given = { settings: treeOf(settings[key]), production: values, overrideName };
    const stack = await stagingStack(given, replacements, hosts);
    settings[key] = stack.settings;
    stacks.push(stack);
  }

  const files = Object.fromEntries(stacks.flatMap(stack => Object.entries(stack.files)));
  say("Encrypting the secrets with Pulumi.");
  await create(production, target, config, files);

  const namesOf = (origin: Origin) =>
    replacements.all.filter(item => item.origin === origin).map(item => item.name);
  const rows = {
    Cluster: [`${cluster}, with the droplet counts and sizes of ${production.stack}`],
    Site: [...hosts.values()].map(host => `https://${host}`),
    Generated: namesOf("generated"),
    Random: namesOf("random"),
    Given: namesOf("given"),
    Empty: namesOf("empty"),
    Copied: stacks.flatMap(stack => stack.copied),
    "Left out": [...copied.omitted, ...omitted, ...stacks.flatMap(stack => stack.omitted)],
  };
  say(summary(name, [path.basename(target.file), ...Object.keys(files)], rows));
}

/** Turns `swarm` into `swarm-staging`, and `shop-prod` into `shop-staging`. */
function clusterNameFor({ clusterName, stack }: Production, name: string): string {
  const suffix = `-${path.basename(stack)}`;
  const base = clusterName.endsWith(suffix) ? clusterName.slice(0, -suffix.length) : clusterName;
  const start = base.slice(0, Math.max(0, LONGEST_NAME - name.length - 1)).replace(/-+$/, "");
  return start ? `${start}-${name}` : name;
}

function summary(name: string, files: readonly string[], rows: Record<string, readonly string[]>): string {
  const lines = Object.entries(rows)
    .filter(([, items]) => items.length > 0)
    .map(([label, items]) => `  ${label.padEnd(11)}${[...new Set(items)].join(", ")}`);
  return `
Wrote ${files.join(" and ")}. Commit the new files.

${lines.join("\n")}

Change a value with \`digitalocean-swarm env set NAME --stack ${name}\`.
Next: digitalocean-swarm deploy --stack ${name}`;
}
