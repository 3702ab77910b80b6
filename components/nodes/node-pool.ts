import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";

import { newResourceRetries } from "../account/retries";
import { UserError } from "../common/errors";
import { known } from "../common/run";
import { ifCreated } from "../common/skipped";
import { SLOW_DELETES } from "../common/slow-deletes";
import type { SavedNode } from "../last-state/cluster";
import type { SwarmPorts } from "../network/ports";
import { type AddressSearch, hostOf } from "./addresses";
import { ignoreUnsetBackups, warnOfAddedTags } from "./console-settings";
import { KEPT, revisionOf, warnOfIgnoredEdits } from "./ignored-edits";
import { missingVolumeMessage } from "./missing-volumes";
import { type HostFacts, lookUpNode, type SwarmNode, type WantedNode } from "./node";
import { reserveAddress, type ReservedAddress, withAddress } from "./reserved-ips";
import { type HostSoftware, userData } from "./user-data";
import { type Disk, makeVolumes, mountPointsOf, type VolumeSite } from "./volumes";

/**
 * Droplet properties whose changes are ignored, because a change would replace or reboot the droplet, or detach a
 * volume.
 */
const IGNORED_PROPERTIES = [
  "region",
  ...KEPT,
  "vpcUuid",
  "sshKeys",
  "userData",
  "volumeIds",
  "publicNetworking",
];

/** Arguments of {@link NodePool}. */
export interface NodePoolArgs extends VolumeSite, AddressSearch {
  readonly nodes: readonly WantedNode[];
  /** The image of the nodes that have no `image`. */
  readonly defaultImage: Promise<string>;
  /** @default the region's default VPC */
  readonly vpcId?: pulumi.Input<string>;
  readonly tags: pulumi.Input<pulumi.Input<string>[]>;
  /** IDs or fingerprints of the SSH keys that are authorized on the droplets. */
  readonly sshKeys: pulumi.Input<pulumi.Input<string>[]>;
  readonly software: HostSoftware;
  readonly ports: SwarmPorts;
  /** The SSH user. */
  readonly user: pulumi.Input<string>;
  /** The argument `timeouts.boot`. */
  readonly bootSeconds: number;
  /**
   * The cluster's firewall. It is created before the droplets and deleted after them, so no droplet ever runs
   * unprotected.
   */
  readonly firewall: pulumi.CustomResource;
  /**
   * Resolves once the `deleteData` argument has been stored in a swarm label. Replacing a droplet with volumes must wait
   * for this: the old node leaves the swarm first, and that step reads the label to learn which data may be deleted.
   */
  readonly deletionPermitted: Promise<unknown>;
}

/**
 * The droplets of one pool, and the SSH host key that they share.
 *
 * The component generates the host key, because DigitalOcean's API does not report a droplet's host keys. The managers
 * share one key, because the control endpoint moves between them. Each pool of workers has its own key, so that a
 * worker cannot impersonate a manager.
 */
export class NodePool extends pulumi.ComponentResource {
  /** The pool's nodes, each with its droplet's name and addresses. */
  public readonly nodes: readonly SwarmNode[];
  /** The nodes' droplets, in the order of `nodes`. */
  public readonly droplets: readonly digitalocean.Droplet[];
  /** The volumes of all nodes. */
  public readonly volumes: readonly digitalocean.Volume[];
  /** The nodes' reserved IPs. The caller assigns them to the droplets later. */
  public readonly addresses: readonly ReservedAddress[];
  /** DigitalOcean's URNs (not Pulumi's) of the pool's droplets and volumes, used to assign them to a project. */
  public readonly urns: readonly pulumi.Output<string>[];
  /** The public SSH host key that all hosts of the pool share, in OpenSSH format. */
  public readonly hostKey: pulumi.Output<string>;
  /** Id of the VPC that the droplets are in. `undefined` if there is no droplet. */
  public readonly vpcId?: pulumi.Output<string>;

  /**
   * Creates the pool's SSH host key, and each node's block volumes, droplet and optional reserved IP.
   */
  public constructor(name: string, args: NodePoolArgs, opts?: pulumi.ComponentResourceOptions) {
    super("digitalocean-swarm:index:NodePool", name, {}, opts);
    const { volumes: poolVolumes, formerPool } = args.nodes[0] ?? {};
    // If the pool was renamed, give each child resource an explicit alias. An alias on the pool alone is not enough:
    // its children would not inherit that alias if an interrupted `pulumi up` has already saved the renamed pool in the
    // state.
    const aliasesFor = (suffix: string) =>
      formerPool ? [{ name: `${args.cluster}-${formerPool}-${suffix}` }] : [];

    const key = new tls.PrivateKey(
      `${name}-host-key`,
      { algorithm: "ED25519" },
      { parent: this, aliases: aliasesFor("host-key") },
    );
    // The key is renamed first, because guards/renamed-pools.ts recognizes an unfinished rename by the key.
    const child = { parent: this, ...(formerPool && { dependsOn: known(key.urn).then<never[]>(() => []) }) };

    const dockerVolumes = Object.keys(poolVolumes ?? {}).find(volume => poolVolumes?.[volume]?.docker);
    this.hostKey = ifCreated(key, key.publicKeyOpenssh);

    // Returns the cloud-init user data for a droplet with this image and these block volumes.
    const userDataWith = (
      imageInput: pulumi.Input<string>,
      disks: readonly Disk[],
    ): pulumi.Output<string> => {
      const mounts = pulumi.all(disks.map(disk => pulumi.interpolate`${disk.name}=${disk.volume.name}`));
      return pulumi.secret(
        pulumi
          .all([
            key.privateKeyOpenssh,
            this.hostKey,
            pulumi.output(args.software),
            args.user,
            mounts,
            imageInput,
          ])
          .apply(([hostPrivateKey, hostPublicKey, software, user, volumes, image]) =>
            userData({
              ...software,
              image,
              ports: args.ports,
              bootSeconds: args.bootSeconds,
              user,
              hostPrivateKey,
              hostPublicKey,
              volumes,
              dockerVolumes,
            }),
          ),
      );
    };

    let sharedUserData: pulumi.Output<string> | undefined;
    const droplets = args.nodes.map(wanted => {
      const node = {
        ...wanted,
        droplet: { ...wanted.droplet, image: wanted.droplet.image ?? args.defaultImage },
      };
      const disks = makeVolumes(node, args, child);
      const volumes = disks.map(({ volume }) => volume);
      const droplet = this.droplet(
        node,
        args,
        disks.length > 0 || node.hasOwnImage
          ? userDataWith(node.droplet.image, disks)
          : (sharedUserData ??= userDataWith(node.droplet.image, [])),
        disks,
      );

      const host = hostOf(node, droplet, args);
      warnOfIgnoredEdits(node, { droplet, host }, volumes, args);
      void warnOfAddedTags(node, args.tags, args.found);

      const { region, found, firewall } = args;
      const address = node.hasReservedIp
        ? reserveAddress(`${name}-${node.index}`, { region, found, sibling: firewall }, droplet, {
            ...child,
            aliases: aliasesFor(String(node.index)),
          })
        : undefined;

      return { node, disks, volumes, droplet, host, address };
    });

    this.nodes = droplets.map(({ node, droplet, host, disks, address }) =>
      withAddress(this.swarmNodeOf(node, droplet, host, disks, args), address),
    );
    this.droplets = droplets.map(({ droplet }) => droplet);
    this.volumes = droplets.flatMap(({ volumes }) => volumes);
    this.addresses = droplets.flatMap(({ address }) => address ?? []);

    this.urns = droplets.flatMap(({ droplet, disks }) => [
      droplet.dropletUrn,
      ...disks.filter(({ isManaged }) => isManaged).map(({ volume }) => volume.volumeUrn),
    ]);

    const first = droplets[0]?.droplet;
    this.vpcId = first && ifCreated(first, first.vpcUuid);

    // Save each node's volumes in the state, so that the next update can detect detached or deleted volumes.
    const savedNodes = droplets.map(({ node, droplet, disks }) => [
      `${args.cluster}-${node.name}`,
      poolVolumes && nodeToSave(node, droplet, disks, args),
    ]);

    this.registerOutputs({
      hostKey: this.hostKey,
      defaultImage: args.defaultImage,
      notes: poolVolumes && (Object.fromEntries(savedNodes) as object),
    });
  }

  /** Combines a node's settings with its droplet's ID and addresses, in the form that `Swarm` takes. */
  private swarmNodeOf(
    node: WantedNode,
    droplet: digitalocean.Droplet,
    host: pulumi.Output<HostFacts>,
    disks: readonly Disk[],
    site: VolumeSite,
  ): SwarmNode {
    const { name, formerName, role, pool, labels, availability, volumes } = node;
    return {
      name,
      role,
      pool,
      labels,
      availability,
      ...(formerName ? { formerName } : {}),
      ...(volumes ? { leavesFirst: true, lastingPaths: mountPointsOf(node, droplet, disks, site) } : {}),
      hostKey: this.hostKey,
      identity: droplet.id,
      host,
    };
  }

  /**
   * Creates the droplet of a node. The droplet is auto-named by Pulumi, so its name is unique and a replacement can be
   * created before the old droplet is deleted. Edits that would replace or reboot a running droplet are ignored, with a
   * warning, until the node's `revision` changes.
   *
   * A droplet with volumes cannot run at the same time as its replacement. It is shut down gracefully first, so that
   * all data is flushed to the volumes.
   */
  private droplet(
    node: WantedNode & { readonly droplet: { readonly image: pulumi.Input<string> } },
    args: NodePoolArgs,
    data: pulumi.Output<string>,
    disks: readonly Disk[],
  ): digitalocean.Droplet {
    const hasVolumes = disks.length > 0;
    const { transformations, isDecided } = ignoreUnsetBackups(node, args.found);
    return new digitalocean.Droplet(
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
        dependsOn: isDecided.then<pulumi.Resource[]>(() =>
          hasVolumes ? dependenciesWithVolumes(node, args) : [args.firewall],
        ),
        aliases: node.formerName ? [{ name: `${args.cluster}-${node.formerName}` }] : [],
        ignoreChanges: IGNORED_PROPERTIES,
        transformations,
        customTimeouts: SLOW_DELETES,
        ...newResourceRetries(),
        // Replace the droplet when `revision` changes. Only nodes with volumes need this trigger: the other nodes have
        // the revision in their resource name, so Pulumi replaces them anyway.
        replacementTrigger: node.revision,
        ...(hasVolumes ? { deleteBeforeReplace: true } : {}),
      },
    );
  }
}

/**
 * Returns the dependencies of a droplet with volumes. For an existing node, first waits until the `deleteData` argument
 * is stored in a swarm label. When the old droplet leaves the swarm, that label says which of its data may be deleted.
 */
async function dependenciesWithVolumes(node: WantedNode, args: NodePoolArgs): Promise<pulumi.Resource[]> {
  const { isKnown, droplets } = await args.last;
  if (!isKnown || lookUpNode(droplets, args.cluster, node)) await args.deletionPermitted;
  return [args.firewall];
}

/**
 * Returns a node's droplet ID, revision and attached volumes, which the pool stores in its outputs. The Output fails if
 * a volume was detached or deleted and the droplet is still running without it.
 */
function nodeToSave(
  node: WantedNode,
  droplet: digitalocean.Droplet,
  disks: readonly Disk[],
  site: VolumeSite,
): pulumi.Output<SavedNode> {
  const volumes = pulumi.all(
    disks.map(({ name: key, resource, volume: { id, name } }) => ({
      resource,
      id,
      name,
      snapshot: node.volumes?.[key]?.snapshot,
    })),
  );
  const dropletId = droplet.id.apply(async id => {
    const missingVolumes = (await site.missing).filter(volume => volume.dropletId === id);
    if (missingVolumes.length > 0) throw new UserError(missingVolumes.map(missingVolumeMessage).join("\n"));
    return id;
  });

  return pulumi.all([dropletId, droplet.volumeIds, volumes]).apply(async ([id, attached, nodeVolumes]) => ({
    dropletId: id,
    revision: await revisionOf(node, id, site),
    volumes: nodeVolumes.filter(volume => attached.includes(volume.id)),
  }));
}
