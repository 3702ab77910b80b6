import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";

import { UserError } from "../common/faults";
import { SLOW_DELETES } from "../common/slow-deletes";
import type { NodeNote } from "../last-state/cluster";
import type { SwarmPorts } from "../network/ports";
import { KEPT, warnOfIgnoredEdits } from "./ignored-edits";
import { withoutVolume } from "./missing-volumes";
import { ofNode, type SwarmNode, type WantedNode } from "./node";
import { reserveAddress, type ReservedAddress, withAddress } from "./reserved-ips";
import { type HostSoftware, userData } from "./user-data";
import { type Disk, makeVolumes, type VolumeSite } from "./volumes";

/** Properties that a running droplet keeps, as a change would replace or reboot it, or take a volume from it. */
const IGNORED = ["region", ...KEPT, "vpcUuid", "sshKeys", "userData", "volumeIds", "publicNetworking"];

/** Arguments of {@link NodePool}. */
export interface NodePoolArgs extends VolumeSite {
  readonly nodes: readonly WantedNode[];
  /** @default the region's default VPC */
  readonly vpcId?: pulumi.Input<string>;
  readonly tags: pulumi.Input<pulumi.Input<string>[]>;
  /** Ids or fingerprints of the keys that may log in. */
  readonly sshKeys: pulumi.Input<pulumi.Input<string>[]>;
  readonly software: HostSoftware;
  readonly ports: SwarmPorts;
  /** User who logs in. */
  readonly user: pulumi.Input<string>;
  /** The firewall. It is created before the droplets and deleted after them, so that none is ever without it. */
  readonly firewall: pulumi.Resource;
  /** Is fulfilled when the swarm knows `deleteData`. Until then no droplet with volumes is replaced, as its node leaves first. */
  readonly permitted: Promise<unknown>;
}

/** The droplets of one pool, and the SSH host key that they share. */
export class NodePool extends pulumi.ComponentResource {
  /** The nodes, with the hosts that they are on. */
  public readonly nodes: readonly SwarmNode[];
  /** The volumes of all nodes. */
  public readonly volumes: readonly digitalocean.Volume[];
  /** The reserved IPs of the nodes, which are still to be assigned. */
  public readonly addresses: readonly ReservedAddress[];
  /** URNs of the pool's droplets and volumes at DigitalOcean, for a project. */
  public readonly urns: readonly pulumi.Output<string>[];
  /** OpenSSH public key by which every host of the pool is verified. */
  public readonly hostKey: pulumi.Output<string>;
  /** Id of the VPC that the droplets are in. `undefined` if there is no droplet. */
  public readonly vpcId?: pulumi.Output<string>;

  public constructor(name: string, args: NodePoolArgs, opts?: pulumi.ComponentResourceOptions) {
    super("digitalocean-swarm:index:NodePool", name, {}, opts);
    const { volumes: wanted, formerPool } = args.nodes[0] ?? {};
    // Each child has its own alias. It would inherit none if an interrupted `up` has left this component in the state.
    const formerly = (end: string) => (formerPool ? [{ name: `${args.cluster}-${formerPool}-${end}` }] : []);
    const child = { parent: this };
    const key = new tls.PrivateKey(
      `${name}-host-key`,
      { algorithm: "ED25519" },
      { ...child, aliases: formerly("host-key") },
    );
    const dockerVolumes = Object.keys(wanted ?? {}).find(one => wanted?.[one]?.docker);
    this.hostKey = key.publicKeyOpenssh;
    const dataWith = (disks: readonly Disk[]): pulumi.Output<string> => {
      const mounts = pulumi.all(disks.map(disk => pulumi.interpolate`${disk.name}=${disk.volume.name}`));
      return pulumi.secret(
        pulumi
          .all([key.privateKeyOpenssh, key.publicKeyOpenssh, pulumi.output(args.software), args.user, mounts])
          .apply(([hostPrivateKey, hostPublicKey, software, user, volumes]) =>
            userData({
              ...software,
              ports: args.ports,
              user,
              hostPrivateKey,
              hostPublicKey,
              volumes,
              dockerVolumes,
            }),
          ),
      );
    };
    const common = dataWith([]);
    const droplets = args.nodes.map(node => {
      const disks = makeVolumes(node, args, child);
      const volumes = disks.map(({ volume }) => volume);
      const droplet = this.droplet(node, args, disks.length > 0 ? dataWith(disks) : common, disks);
      const address = node.hasReservedIp
        ? reserveAddress(`${name}-${node.index}`, args.region, droplet, {
            parent: this,
            aliases: formerly(String(node.index)),
          })
        : undefined;
      return { node, disks, volumes, droplet, address };
    });
    this.nodes = droplets.map(({ node, droplet, disks, address }) =>
      withAddress(this.onDroplet(node, droplet, disks), address),
    );
    this.volumes = droplets.flatMap(({ volumes }) => volumes);
    this.addresses = droplets.flatMap(({ address }) => address ?? []);
    this.urns = droplets.flatMap(({ droplet, disks }) => [
      droplet.dropletUrn,
      ...disks.filter(({ isOwn }) => isOwn).map(({ volume }) => volume.volumeUrn),
    ]);
    this.vpcId = droplets[0]?.droplet.vpcUuid;
    const notes = droplets.map(({ node, droplet, disks }) => [
      `${args.cluster}-${node.name}`,
      wanted && noteOf(node, droplet, disks, args),
    ]);
    this.registerOutputs({ hostKey: this.hostKey, notes: wanted && (Object.fromEntries(notes) as object) });
  }

  private onDroplet(node: WantedNode, droplet: digitalocean.Droplet, disks: readonly Disk[]): SwarmNode {
    const { name, formerName, role, pool, labels, availability, volumes } = node;
    return {
      name,
      role,
      pool,
      labels,
      availability,
      ...(formerName ? { formerName } : {}),
      ...(volumes ? { leavesFirst: true, lastingPaths: foldersOf(node, droplet, disks) } : {}),
      hostKey: this.hostKey,
      identity: droplet.id,
      host: droplet.id.apply(dropletId =>
        droplet.name.apply(hostname =>
          droplet.ipv4Address.apply(publicAddress =>
            droplet.ipv4AddressPrivate.apply(privateAddress =>
              droplet.ipv6Address.apply(publicIpv6 => ({
                hostname,
                publicAddress,
                // It is empty if the droplet has no IPv6 address.
                ...(publicIpv6 ? { publicIpv6 } : {}),
                privateAddress,
                dropletId,
              })),
            ),
          ),
        ),
      ),
    };
  }

  /**
   * Creates the droplet of a node. It gets no explicit name: as Pulumi's name is unique, the new droplet can be created
   * before the old one is deleted. Edits that would replace or reboot a running droplet are ignored, with a warning,
   * until its revision changes.
   *
   * A droplet with volumes cannot run beside its replacement. It is shut down first, so that all data is written to the
   * volumes.
   */
  private droplet(
    node: WantedNode,
    args: NodePoolArgs,
    data: pulumi.Output<string>,
    disks: readonly Disk[],
  ): digitalocean.Droplet {
    const hasVolumes = disks.length > 0;
    const droplet = new digitalocean.Droplet(
      `${args.cluster}-${node.name}`,
      {
        region: args.region,
        ...node.droplet,
        ...(args.vpcId === undefined ? {} : { vpcUuid: args.vpcId }),
        tags: args.tags,
        sshKeys: args.sshKeys,
        userData: data,
        ...(hasVolumes ? { volumeIds: disks.map(({ id }) => id), gracefulShutdown: true } : {}),
      },
      {
        parent: this,
        dependsOn: hasVolumes ? mayLeave(node, args) : [args.firewall],
        aliases: node.formerName ? [{ name: `${args.cluster}-${node.formerName}` }] : [],
        ignoreChanges: IGNORED,
        customTimeouts: SLOW_DELETES,
        // If the revision is part of the name, a change of it makes another droplet anyway.
        replacementTrigger: node.revision,
        ...(hasVolumes ? { deleteBeforeReplace: true } : {}),
      },
    );
    warnOfIgnoredEdits(
      node,
      droplet,
      disks.map(({ volume }) => volume),
      args.missing,
    );
    return droplet;
  }
}

/** Returns what a droplet with volumes depends on, once its node may be asked to leave. A new node need not wait. */
async function mayLeave(node: WantedNode, args: NodePoolArgs): Promise<pulumi.Resource[]> {
  const { isKnown, droplets } = await args.last;
  if (!isKnown || ofNode(droplets, args.cluster, node)) await args.permitted;
  return [args.firewall];
}

/** Returns the note about a node with volumes. The Output fails if its droplet goes on without a volume that it has had. */
function noteOf(
  node: WantedNode,
  droplet: digitalocean.Droplet,
  disks: readonly Disk[],
  { missing }: VolumeSite,
): pulumi.Output<NodeNote> {
  const volumes = pulumi.all(disks.map(({ resource, volume: { id, name } }) => ({ resource, id, name })));
  const dropletId = droplet.id.apply(async id => {
    const lacking = (await missing).filter(one => one.dropletId === id);
    if (lacking.length > 0) throw new UserError(lacking.map(withoutVolume).join("\n"));
    return id;
  });
  return pulumi.all([dropletId, droplet.volumeIds, volumes]).apply(([id, attached, all]) => ({
    dropletId: id,
    revision: node.revision,
    volumes: all.filter(one => attached.includes(one.id)),
  }));
}

/** Returns the folders of the volumes that a droplet has. A renamed volume keeps its folder until the droplet is replaced. */
function foldersOf(
  { volumes = {} }: WantedNode,
  droplet: digitalocean.Droplet,
  disks: readonly Disk[],
): pulumi.Output<string[]> {
  return pulumi.all([droplet.volumeIds, disks.map(({ volume }) => volume.id)]).apply(([attached, ids]) =>
    disks
      .filter((_, i) => attached.includes(ids[i] ?? ""))
      .flatMap(({ name }) => [name, volumes[name]?.formerName ?? []].flat())
      .map(name => `/mnt/${name}`),
  );
}
