/** Removes a lab's containers, networks, images and volumes from the Docker engine. */
import type Docker from "dockerode";

import { stopDaemon } from "./daemon";
import { type Engine, ensureEngine } from "./engine";
import { messageOf } from "./errors";
import { LAB_LABEL } from "./paths";
import type { Report } from "./prerequisites";
import { waitFor } from "./wait";

/**
 * Removes a lab's containers, networks, snapshots and volumes. Docker sometimes keeps a removed container's network endpoint
 * until the engine restarts, which blocks the removal of the network. After a failure, this function therefore restarts the
 * engine and retries, but only if the lab started the engine and no droplets are running on it.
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
  // Retry in a loop, because Docker may still be starting containers that the lab's server requested before it exited.
  const options = {
    what: `the networks of lab "${name}" to have no containers`,
    timeoutMs: 60_000,
    advice: "Restart the Docker engine: it still lists a removed container as attached to a network.",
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

/** Removes a network, unless a container is still attached to it. Returns whether the network was removed. */
async function removeFree(network: Docker.Network): Promise<boolean> {
  try {
    await network.remove();
    return true;
  } catch (error) {
    if (!messageOf(error).includes("has active endpoints")) throw error;
    return false;
  }
}
