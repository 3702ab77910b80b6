/**
 * Refuses a cluster that was renamed or moved without an alias. Pulumi would create an empty cluster, and delete the
 * running cluster with its data.
 */
import * as pulumi from "@pulumi/pulumi";

import { ownAliasesOf } from "../common/aliases";
import { raise, UserError } from "../common/errors";
import { deferred, isPlugin, known, oncePerRun } from "../common/run";
import { firstStoredUrn, lastRunningClusters } from "../last-state/last-cluster";
import { partsOf } from "../last-state/renaming";
import { waitInProgram } from "../surroundings/program-end";
import { NEW_CLUSTER_ADVICE } from "./fixed-settings";

export const CLUSTER_TYPE = "digitalocean-swarm:index:SwarmCluster";

/** The stored URNs of the running clusters that the program has declared so far. */
const declared = oncePerRun(() => new Set<string>());
/** Resolves once the program has declared all running clusters. */
const allDeclared = oncePerRun(() => deferred<undefined>());

/**
 * Records that the program declares a cluster. If that cluster is new, waits until the program has declared each
 * running cluster too, which it may do later: after an `await`, in an `apply`, or in another call of the plugin.
 *
 * @throws UserError if the cluster is new, and the program omits a running cluster.
 */
export async function refuseRenamedCluster(
  cluster: pulumi.Resource,
  name: string,
  parent?: pulumi.Resource,
): Promise<void> {
  const running = await lastRunningClusters();
  if (running.length === 0) return;

  // The cluster's own `urn` waits for this check. Like Pulumi, prefer the current URN, and then the first alias.
  const urns = (await known([pulumi.createUrn(name, CLUSTER_TYPE, parent), ...ownAliasesOf(cluster)])) ?? [];
  const storedUrn = await firstStoredUrn(urns);
  const undeclared = () => running.filter(urn => !declared().has(urn));
  const [isComplete, setComplete] = allDeclared();
  if (storedUrn !== undefined && running.includes(storedUrn)) {
    declared().add(storedUrn);
    if (undeclared().length === 0) setComplete(undefined);
    return;
  }

  const notice = `the new cluster ${name} waits for the program to declare each running cluster`;
  await waitInProgram(isComplete, notice);

  // Of several clusters, a namesake is most likely the cluster that was moved.
  const omitted = undeclared().find(urn => partsOf(urn).name === name) ?? undeclared().at(0);
  if (omitted !== undefined) throw new UserError(refusal(name, urns[0] ?? "", omitted));
}

function refusal(name: string, urn: string, omittedUrn: string): string {
  const omitted = partsOf(omittedUrn).name;
  return [
    `SwarmCluster "${name}" would be a new cluster, and the running cluster "${omitted}" would be deleted with its data, because no cluster in the program has its name and parent. No cluster was changed.`,
    `  - If you have renamed or moved the cluster, undo that edit, or give the cluster the option \`aliases: [${aliasFor(omittedUrn, urn)}]\`.`,
    `  - To run both clusters, declare "${omitted}" first, and name it in the option \`dependsOn\` of the new cluster.`,
    `  - To delete "${omitted}" and its data, remove it in a \`pulumi up\` that adds no cluster`,
  ].join("\n");
}

/** Returns an alias as it is written in the program. A URN works in every language, but only in one Pulumi stack. */
function aliasFor(formerUrn: string, urn: string): string {
  const former = partsOf(formerUrn);
  const { path } = partsOf(urn);
  const pathAtTop = path.slice(0, path.lastIndexOf("::") + 2) + CLUSTER_TYPE;

  if (isPlugin() || ![path, pathAtTop].includes(former.path)) return JSON.stringify(formerUrn);
  return `{ name: "${former.name}"${former.path === path ? "" : ", parent: pulumi.rootStackResource"} }`;
}

/**
 * Refuses a new `name` in the configuration, which has no aliases.
 * @throws InvalidArgsError if no running cluster has this name.
 */
export async function refuseRenameInConfig(name: string): Promise<void> {
  const names = (await lastRunningClusters()).map(urn => partsOf(urn).name);
  if (names[0] === undefined || names.includes(name)) return;

  const reason = `is ${name}, and the running cluster is ${names[0]}. This edit would delete that cluster and its data. Set the name back to ${names[0]}. ${NEW_CLUSTER_ADVICE}`;
  raise("Stack configuration", [{ path: "name", reason }]);
}
