import * as pulumi from "@pulumi/pulumi";

import { reasonOf, UserError } from "../common/errors";
import type { LastSwarm } from "../last-state/swarm";
import { queryDocker } from "../ssh/docker-query";
import type { Login } from "../ssh/remote-program";
import type { Wanted } from "./wanted";

/** `docker node ls` comes first, because the other commands do not fail without a leader. */
const LIST_NETWORKS = `docker node ls --quiet >/dev/null &&
  ids=$(docker network ls --quiet --filter driver=overlay) &&
  { [ -z "$ids" ] || docker network inspect --format '{{json .}}' $ids; }`;
const SECONDS = 60;

interface EngineNetwork {
  readonly Name: string;
  readonly Options?: Readonly<Record<string, string>> | null;
}

/**
 * Refuses to turn `swarm.encryptedOverlays` off while the swarm has an encrypted network. nodes-program/src/record-tunnel.py
 * repeats the check, but only after the firewall has closed the tunnel's port.
 */
export async function refuseToCutEncryptedNetworks(
  { errorPrefix, swarm }: Wanted,
  { tunnel }: LastSwarm,
): Promise<void> {
  if (swarm.ports.tunnel !== undefined || !tunnel?.isOn || !tunnel.login) return;

  const names = await encryptedNetworks(tunnel.login).catch((error: unknown) => {
    // The preview of a pull request has no SSH access. The update repeats this check before it changes anything.
    if (pulumi.runtime.isDryRun()) return [];
    throw new UserError(
      `${errorPrefix}: \`swarm.encryptedOverlays\` can be turned off only if the swarm has no encrypted network, but the first manager cannot list the networks (${reasonOf(error)}). Nothing was changed. Keep \`swarm.encryptedOverlays: true\` until a deployment has succeeded and that manager responds`,
    );
  });
  if (names.length > 0)
    throw new UserError(
      `${errorPrefix}: without \`swarm.encryptedOverlays\`, these encrypted networks would carry nothing between nodes: ${names.join(", ")}. Nothing was changed. Keep \`swarm.encryptedOverlays: true\` until you have removed those networks from their compose files and deployed. If a network is external, or if no deployment succeeds, run \`docker service rm\` for its services and then \`docker network rm\``,
    );
}

/** Returns the names of the swarm's encrypted networks. Docker ignores the value of the option `encrypted`. */
async function encryptedNetworks(login: Login): Promise<string[]> {
  const { networks } = await queryDocker<{ networks: EngineNetwork[] }>(
    login,
    { networks: LIST_NETWORKS },
    SECONDS,
  );
  return networks
    .filter(({ Options }) => Options?.encrypted !== undefined)
    .map(({ Name }) => Name)
    .sort();
}
