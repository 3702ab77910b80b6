/** Finds problems with a cluster's volumes, host paths and block volumes. */
import { basename } from "node:path/posix";

import { toFile } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import type { Copy } from "../../inspect/data";
import { percentUsed, stackOf } from "../../inspect/facts";
import type { ClusterView } from "../../inspect/inspect";
import type { Cluster } from "../../pulumi/cluster";
import { type AnonymousVolume, anonymousVolumes, type Inventories } from "../../remote/inventory";
import { nodeName } from "../volumes/list";

/** Returns the list of Docker volumes on each host that responded, keyed by hostname. */
export function inventoriesOf({ nodes }: Cluster, { hosts }: ClusterView): Inventories {
  return new Map(
    nodes.flatMap(({ name, hostname }) => {
      const host = hosts.get(name);
      return host && "view" in host ? [[hostname, host.view.inventory] as const] : [];
    }),
  );
}

/** Returns the anonymous volumes that contain files, or an empty list if the manager could not report on the services. */
export function findAnonymousVolumes(cluster: Cluster, inspection: ClusterView): AnonymousVolume[] {
  const { swarm } = inspection;
  return "view" in swarm ? anonymousVolumes(swarm.view.data, inventoriesOf(cluster, inspection)) : [];
}

/** Reports a problem for each container path where a service stores files in an anonymous volume. */
export function anonymousVolumeProblems(cluster: Cluster, inspection: ClusterView): Problem[] {
  if (!("view" in inspection.swarm)) return [];

  const { services } = inspection.swarm.view;
  const checkedServices = inspection.swarm.view.data.services;
  const volumes = findAnonymousVolumes(cluster, inspection);

  return volumes.flatMap(volume => {
    const { name, service, path, container } = volume;
    const atSamePath = volumes.filter(other => other.service === service && other.path === path);
    // Report each path of a service only once.
    if (atSamePath[0] !== volume) return [];

    const nodes = [...new Set(atSamePath.map(({ hostname }) => nodeName(cluster.nodes, hostname)))];
    const id = name.slice(0, 12);
    const exportCommand = `\`digitalocean-swarm volumes export ${id} ${toFile(`${id}.tar`)}\``;
    const checkedService = checkedServices.find(candidate => candidate.name === service);
    const isReplacedByNamedVolume = !volume.isCurrent && checkedService?.namedPaths.includes(path);
    if (isReplacedByNamedVolume)
      return {
        about: service,
        what: `an earlier task of the service ${service} has left files at ${path} in an anonymous volume on ${nodes.join(", ")}, which the swarm deletes with that task`,
        todo: `If you need the files, save them: ${exportCommand}. Then remove them: \`docker rm --volumes ${container}\` on ${nodeName(cluster.nodes, volume.hostname)}`,
      };

    // Propose a named volume, with instructions for a compose file or for a service that was created by hand.
    const swarmService = services.find(({ Spec }) => Spec.Name === service);
    const stack = swarmService && stackOf(swarmService);
    const volumeName = `${stack ? service.slice(stack.length + 1) : service}-${basename(path)}`.replaceAll(
      /[^\w.-]/g,
      "-",
    );

    const howToKeep = stack
      ? `add \`- ${volumeName}:${path}\` to the service's \`volumes\`, and \`${volumeName}:\` to the compose file's top-level \`volumes\`. The next deployment then copies the running task's files into the volume, or stops and says how to copy them. To save the files now, run ${exportCommand}`
      : `run ${exportCommand} and \`digitalocean-swarm volumes import ${volumeName} ${nodeName(cluster.nodes, volume.hostname)} <${id}.tar\`. Then run \`docker service update --constraint-add node.labels.digitalocean-swarm.data.volume.${volumeName}==here --mount-add source=${volumeName},target=${path} ${service}\` on a manager`;

    return {
      about: service,
      what: `the service ${service} has files at ${path} in an anonymous volume on ${nodes.join(", ")}, and each new task starts with an empty volume`,
      todo: `To keep the files, ${howToKeep}. If the files do not matter, mount a tmpfs at that path, or give the service the label digitalocean-swarm.disposable=true`,
    };
  });
}

/**
 * Returns the usage of the file system that holds a node's volume or host path, such as `12 %`. Empty if the host does not
 * respond.
 */
export function diskUsageOf({ name }: Copy, node: string | undefined, { hosts }: ClusterView): string {
  const host = hosts.get(node ?? "");
  if (!host || "error" in host) return "";
  const { mounts, disk, volumesDisk } = host.view;
  if (!name.startsWith("/")) return percentUsed(volumesDisk);
  const mount = mounts.find(({ folder }) => `${name}/`.startsWith(`${folder}/`));
  return !mount ? percentUsed(disk) : mount.share ? percentUsed(mount.share) : "not mounted";
}
