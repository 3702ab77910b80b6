/**
 * `orphans`: lists billed resources that Pulumi's state lacks. They are left behind if Pulumi is killed while it creates
 * them, or if DigitalOcean reports an error for a request that has taken effect.
 */
import { Api } from "../../common/api";
import { EXIT_PROBLEM, type Json, print, report, show } from "../../common/print";
import { apiLoginOf } from "../../pulumi/api-login";
import type { Source } from "../../pulumi/cli";
import { readConfig } from "../../pulumi/config";
import { readState } from "../../pulumi/state";
import { findOrphans, type Kind, type Orphan, type Search } from "./find";
import { ownerOf } from "./owner";

/** The API's path for each kind of resource. */
const PATHS: Readonly<Record<Kind, string>> = {
  droplet: "droplets",
  volume: "volumes",
  "load balancer": "load_balancers",
  "reserved IP": "reserved_ips",
};

/** Prints the orphans, and fails if the cluster's tag proves that one of them is the cluster's. */
export async function main(source: Source, options: Json): Promise<void> {
  const config = await readConfig(source);
  const { token = "", endpoint } = apiLoginOf(config.entries);
  const api = new Api(token, endpoint);
  const search = await findOrphans(api, ownerOf(await readState(source), config));

  if (options.json) {
    // The array has only the cluster's droplets, because scripts may delete each of its items as a droplet.
    const droplets = search.ours.filter(({ kind }) => kind === "droplet");
    const others = { ...search, ours: search.ours.filter(orphan => !droplets.includes(orphan)) };
    show(
      options,
      droplets.map(({ id, name, tag }) => ({ id, name, tag })),
      String,
    );
    findingsOf(others, api).forEach(report);
  } else print(orphansText(search, api));
  process.exitCode = search.ours.length > 0 ? EXIT_PROBLEM : 0;
}

/** Describes the result of a search. Only an orphan that is certainly the cluster's gets a command that deletes it. */
export function orphansText(search: Search, api: Pick<Api, "endpoint">): string {
  const lines = findingsOf(search, api);
  if (search.ours.length === 0)
    lines.unshift(
      search.hasTag
        ? "The stack knows every droplet that has the cluster's tag."
        : "This Pulumi stack has no cluster, so no tag can prove that a resource is ours.",
    );
  if (search.ours.length + search.possiblyOurs.length + search.unchecked.length === 0)
    lines.push("No droplet, volume, load balancer or unassigned reserved IP seems to be left over.");
  return `${lines.join("\n")}\n`;
}

function findingsOf(
  { ours, possiblyOurs, unchecked }: Search,
  { endpoint }: Pick<Api, "endpoint">,
): string[] {
  const lines = ours.flatMap(orphan => [
    `${titleOf(orphan)} has the tag ${orphan.tag} and is unknown to the stack. If a failed or killed \`pulumi up\` left this ${orphan.kind} behind, remove the ${orphan.kind} with:`,
    `  curl -X DELETE -H "Authorization: Bearer $DIGITALOCEAN_TOKEN" ${endpoint}/v2/${PATHS[orphan.kind]}/${orphan.id}`,
  ]);
  if (ours.length > 0)
    lines.push(
      "Do not remove a resource that you tagged yourself, or a droplet that `status` finds in the swarm: Pulumi's state may be out of date.",
      "A resource that a running `pulumi up` is creating is listed too: check again after that run has finished.",
    );

  if (possiblyOurs.length > 0)
    lines.push(
      "Possibly ours, and billed:",
      ...possiblyOurs.map(orphan => `  ${orphan.kind} ${titleOf(orphan)}: ${orphan.reason}`),
      "These resources may belong to another cluster or to somebody else. Check each in DigitalOcean's control panel before you delete it there.",
    );
  return [...lines, ...unchecked.map(reason => `Not checked: ${reason}`)];
}

const titleOf = ({ id, name }: Orphan): string => (name === id ? name : `${name} (${id})`);
