/**
 * `orphans`: lists the resources that Pulumi's state lacks, and that are billed or keep ports open. They are left behind if
 * Pulumi is killed while it creates them, or if DigitalOcean reports an error for a request that has taken effect.
 */
import { NoAccount } from "../../account/cluster-account";
import { accessNote, type Leftover } from "../../account/leftovers";
import { describeToken } from "../../account/logins";
import { EXIT_PROBLEM, type Json, print, report, show } from "../../common/print";
import { CommandFailed } from "../../common/process";
import type { Source } from "../../pulumi/cli";
import { readConfig } from "../../pulumi/config";
import { readStack } from "../../pulumi/state";
import type { Obstacle } from "./obstacles";
import { type Orphan, type Search, searchAccounts } from "./search";

const WHAT: Readonly<Record<Leftover["kind"], string>> = {
  droplet: "has the cluster's tag and a node's name, but is not in Pulumi's state. The droplet is billed.",
  firewall:
    "is a copy of the cluster's firewall, but is not in Pulumi's state. Its ports stay open, whatever the configuration says.",
};

/** Prints the orphans, and fails if one of them is certainly the cluster's. */
export async function main(source: Source, options: Json): Promise<void> {
  const config = await readConfig(source);
  const stack = await readStack({ stack: source.stack });
  const search = await searchAccounts(stack, config, source.stack).catch((error: unknown) => {
    throw error instanceof NoAccount ? new CommandFailed(`nothing was checked: ${error.message}`) : error;
  });

  if (options.json) printJson(search);
  else print(orphansText(search));
  process.exitCode = search.ours.length > 0 ? EXIT_PROBLEM : 0;
}

/** The array has only the droplets that may be deleted, because scripts may delete each of its items as a droplet. */
function printJson(search: Search): void {
  const droplets = search.ours.filter(orphan => orphan.kind === "droplet" && "command" in orphan);
  const items = droplets.map(({ id, name, tag }) => ({ id: Number(id), name, tag }));
  show({ json: true }, items, String);
  [...findingsOf(search), ...notesOf(search)].forEach(report);
}

function orphansText(search: Search): string {
  const lines = findingsOf(search);
  if (!search.hasTag)
    lines.unshift("This Pulumi stack has no cluster, so no tag can prove that a resource is ours.");
  else if (search.ours.every(({ kind }) => kind !== "droplet"))
    lines.unshift("The stack knows every droplet that has the cluster's tag and a node's name.");
  if (search.ours.length + search.possiblyOurs.length + search.unchecked.length === 0)
    lines.push("No droplet, volume, load balancer or unassigned reserved IP seems to be left over.");
  return `${[...lines, ...notesOf(search)].join("\n")}\n`;
}

function findingsOf({ ours, possiblyOurs, unchecked }: Search): string[] {
  const lines = ours.flatMap(linesOf);
  if (possiblyOurs.length > 0)
    lines.push(
      "Possibly ours:",
      ...possiblyOurs.map(orphan => `  ${orphan.kind} ${titleOf(orphan)}: ${orphan.reason}`),
      "These resources may belong to another cluster or to somebody else. Check each in DigitalOcean's control panel before you delete it there.",
    );
  return [...lines, ...unchecked.map(reason => `Not checked: ${reason}`)];
}

function notesOf({ accessRules, unconfirmed }: Search): string[] {
  const notes = accessRules.map(accessNote).map(({ what, todo }) => `Note: ${what}. ${todo}.`);
  if (unconfirmed)
    notes.push(
      `Note: this search used ${describeToken(unconfirmed)}. A program with its own provider may have used another account.`,
    );
  return notes;
}

/** Describes an orphan, with its warnings and the command that deletes it. */
function linesOf(orphan: Orphan): string[] {
  const { kind } = orphan;
  const what = `${titleOf(orphan)} ${WHAT[kind]}`;
  if ("obstacle" in orphan) return [what, `  ${adviceFor(orphan.obstacle)}`];

  const warnings = [
    orphan.mayBeInProgress &&
      `a deployment is creating this ${kind}, or was interrupted. Delete the ${kind} only if no deployment is running.`,
    kind === "droplet" &&
      orphan.mayHaveData &&
      "this droplet may have data, as a former node does. Its disk is deleted with it, so first copy what you need, or take a snapshot.",
  ];
  return [
    what,
    ...warnings.flatMap(warning => (warning ? `  Warning: ${warning}` : [])),
    `  To delete the ${kind}, run:`,
    `  ${orphan.command}`,
  ];
}

function adviceFor(obstacle: Obstacle): string {
  switch (obstacle.kind) {
    case "inSwarm":
      return "Do not delete the droplet yet: the swarm lists it as a node. Run `digitalocean-swarm status`, which says what to do.";
    case "swarmUnasked":
      return `Do not delete the droplet yet: it may be a node, and the swarm could not be asked (${obstacle.reason}). Fix that first, and run \`digitalocean-swarm orphans\` again.`;
    case "onlyProtection":
      return "Do not delete the firewall yet: without it, all ports of the nodes may be open. Run `pulumi up --refresh`, which creates the cluster's firewall, and then run `digitalocean-swarm orphans` again.";
  }
}

const titleOf = ({ id, name }: Pick<Leftover, "id" | "name">): string =>
  name === id ? name : `${name} (${id})`;
