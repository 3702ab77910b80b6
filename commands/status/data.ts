/** Finds what is wrong with a cluster's data. */
import type { HostView, Look, SwarmView } from "../look/look";
import type { Copy } from "../volumes/list";
import { isShort, percentUsed } from "./facts";
import type { Finding } from "./finding";

/** The least part of a block volume that must be free. */
const LEAST_FREE = 0.1;

/** Returns all copies of data; none if the manager could not tell. */
export function copiesOf({ data }: SwarmView): readonly Copy[] {
  return "view" in data ? data.view.copies : [];
}

/** Checks the block volumes of a host. */
export function ofBlockVolumes(about: string, { mounts }: HostView): Finding[] {
  return mounts.flatMap(({ folder, share }) => {
    if (!share)
      return {
        about,
        what: `${folder} of ${about} is not mounted: its services do not get their data`,
        todo: `Attach the volume if it was detached, and reboot the droplet. Docker then starts after ${folder} is mounted`,
      };
    if (!isShort(share, LEAST_FREE)) return [];
    return {
      about,
      what: `${folder} of ${about} is ${percentUsed(share)} full`,
      todo: `Raise the volume's \`size\`, run \`pulumi up\`, then \`resize2fs $(findmnt --noheadings --output SOURCE ${folder})\` on it`,
    };
  });
}

/** Checks the swarm's records of data. */
export function ofData({ data }: SwarmView): Finding[] {
  if ("fault" in data)
    return [
      {
        about: "swarm",
        what: `the manager could not tell where data is: ${data.fault}`,
        todo: "It needs Python 3.9 or newer. `digitalocean-swarm volumes` asks again",
      },
    ];
  const { copies, missed } = data.view;
  return [
    ...missed.map(({ name, services }) => ({
      about: name,
      what: `${services.join(", ")} waits for ${name}, whose node is gone`,
      todo: copies.some(copy => copy.name === name && copy.state === "current")
        ? `If one of the copies above is the right one, choose it: \`digitalocean-swarm volumes move ${name} NODE\``
        : `Restore it by \`digitalocean-swarm volumes import ${name}\`, or add it to \`deleteData\` to begin with an empty one`,
    })),
    ...copies.flatMap(ofCopy),
  ];
}

function ofCopy({ name, hostname, services, state, mayBeDeleted }: Copy): Finding[] {
  if (state === "held")
    return [
      {
        about: name,
        what: `the services of ${name} are stopped while it is copied`,
        todo: `If no \`volumes\` command runs any more, start them: \`digitalocean-swarm volumes move ${name} ${hostname}\``,
      },
    ];
  if (!mayBeDeleted || services.length === 0) return [];
  return [
    {
      about: name,
      what: `${name} is in use, and \`deleteData\` lets any edit delete it`,
      todo: "Take it out of `deleteData`, and run `pulumi up`",
    },
  ];
}

/** Returns how full the file system of a copy is: `12 %`. Empty if its host does not answer. */
export function fullnessOf({ name }: Copy, node: string | undefined, { hosts }: Look): string {
  const host = hosts.get(node ?? "");
  if (!host || "fault" in host) return "";
  const { mounts, disk, volumesDisk } = host.view;
  if (!name.startsWith("/")) return percentUsed(volumesDisk);
  const mount = mounts.find(({ folder }) => `${name}/`.startsWith(`${folder}/`));
  return !mount ? percentUsed(disk) : mount.share ? percentUsed(mount.share) : "not mounted";
}
