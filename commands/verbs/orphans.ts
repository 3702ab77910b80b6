/**
 * Finds droplets that have the cluster's tag but are not in the stack's state. Such a droplet is left behind if `pulumi up`
 * is killed while DigitalOcean creates it. The droplet is billed, but is not a node of the swarm.
 */
import { Api } from "../common/api";
import { EXIT_PROBLEM, type Json, show } from "../common/print";
import { CommandFailed } from "../common/process";
import type { Source } from "../pulumi/cli";
import { readConfig } from "../pulumi/config";
import { clusterTags, DROPLET, readState, type StateResource } from "../pulumi/state";
import { parseSettings } from "../pulumi/wanted";

/** A droplet that is not in the stack's state. */
export interface Orphan {
  readonly id: number;
  readonly name: string;
  /** The cluster tag that was found on the droplet. */
  readonly tag: string;
}

/** `orphans`: lists the cluster's droplets that Pulumi's state lacks, and fails if there are any. */
export async function main(source: Source, options: Json): Promise<void> {
  const { token = "", endpoint } = parseSettings(await readConfig(source));
  const api = new Api(token, endpoint);
  const droplets = await findOrphans(api, await readState(source));
  show(options, droplets, orphans => orphansText(orphans, api));
  process.exitCode = droplets.length > 0 ? EXIT_PROBLEM : 0;
}

/**
 * Returns the droplets that have a cluster's tag, but are not in Pulumi's state.
 * @param resources - All resources of the state. A droplet that is pending deletion is not an orphan.
 * @throws CommandFailed if the state has no cluster.
 */
export async function findOrphans(api: Api, resources: readonly StateResource[]): Promise<Orphan[]> {
  const tags = clusterTags(resources);
  if (tags.length === 0)
    throw new CommandFailed("the stack has no cluster: choose another Pulumi stack with --stack");

  const idsInState = new Set(resources.filter(({ type }) => type === DROPLET).map(({ id }) => id));
  const orphans: Orphan[] = [];
  for (const tag of tags) {
    const droplets = await api.list<Orphan>(`droplets?tag_name=${encodeURIComponent(tag)}`, "droplets");
    orphans.push(
      ...droplets.filter(({ id }) => !idsInState.has(String(id))).map(({ id, name }) => ({ id, name, tag })),
    );
  }
  return orphans;
}

/** Lists the orphans, each with the command that removes it. */
export function orphansText(orphans: readonly Orphan[], { endpoint }: Pick<Api, "endpoint">): string {
  if (orphans.length === 0) return "The stack knows every droplet that has the cluster's tag.\n";

  const paragraphs = orphans
    .map(
      ({ id, name, tag }) =>
        `${name} (${id}) has the tag ${tag} and is unknown to the stack. If a killed \`pulumi up\` left this droplet behind, remove the droplet with:\n` +
        `  curl -X DELETE -H "Authorization: Bearer $DIGITALOCEAN_TOKEN" ${endpoint}/v2/droplets/${id}\n`,
    )
    .join("");
  return `${paragraphs}Do not remove a droplet that you tagged yourself, or that \`status\` finds in the swarm: Pulumi's state may be out of date.\nA droplet that a running \`pulumi up\` is creating is listed too: check again after that run has finished.\n`;
}
