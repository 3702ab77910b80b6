/** Removes a lab's objects from the container engine. */
import type Docker from "dockerode";

import { stopDaemon } from "./daemon";
import { type Engine, ensureEngine } from "./engine";
import { messageOf } from "./errors";
import { LAB_LABEL } from "./paths";
import type { Report } from "./prerequisites";
import { waitFor } from "./wait";

/**
 * Removes a lab's containers, networks, snapshots and volumes. An engine may keep counting a removed container as a member of a
 * network until it restarts. If the removal fails, this function therefore restarts the engine, but only if a lab started it
 * and no droplets run on it.
 */
export async function removeObjects({ docker, ours }: Engine, name: string, report: Report): Promise<void> {
  try {
    await removeFrom(docker, name);
  } catch (error) {
    const droplets = await docker.listContainers({ filters: { label: [LAB_LABEL] } });
    if (!ours || droplets.length > 0) throw error;
    report(messageOf(error));
    await stopDaemon(report);
    await removeFrom((await ensureEngine(report)).docker, name);
  }
}

async function removeFrom(docker: Docker, name: string): Promise<void> {
  const filters = { label: [`${LAB_LABEL}=${name}`] };
  // The engine may still be starting containers that the lab's server asked for before it ended.
  const options = {
    what: `the networks of lab "${name}" to be free`,
    timeoutMs: 60_000,
    advice: "Restart the container engine: it counts a container that is gone.",
  };
  await waitFor(options, async () => {
    const containers = await docker.listContainers({ all: true, filters });
    await Promise.all(containers.map(({ Id }) => docker.getContainer(Id).remove({ force: true, v: true })));
    const networks = await docker.listNetworks({ filters });
    const removed = await Promise.all(networks.map(({ Id }) => removeFree(docker.getNetwork(Id))));
    return removed.every(Boolean) || undefined;
  });
  // The images with the lab's label are the snapshots of its droplets.
  for (const { Id } of await docker.listImages({ filters }))
    await docker.getImage(Id).remove({ force: true });
  const { Volumes: volumes } = await docker.listVolumes({ filters: JSON.stringify(filters) });
  for (const { Name } of volumes) await docker.getVolume(Name).remove();
}

/** Removes a network, unless a container is in it. Returns whether it was removed. */
async function removeFree(network: Docker.Network): Promise<boolean> {
  try {
    await network.remove();
    return true;
  } catch (error) {
    if (!messageOf(error).includes("has active endpoints")) throw error;
    return false;
  }
}
