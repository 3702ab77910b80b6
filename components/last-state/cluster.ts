/** Extracts facts about a stack's clusters from the Pulumi state saved by the last update. */
import { formatIn } from "./format";
import { type RunningSettings, runningSettings } from "./settings";
import type { LastResource, LastState } from "./state";

/** A droplet, as the provider describes it. */
export interface DropletOutputs {
  readonly id: string;
  /** The droplet's name, which is also its hostname. */
  readonly name: string;
  readonly region: string;
  readonly vpcUuid: string;
  readonly size: string;
  readonly image: string;
  readonly backups: boolean;
  readonly tags: readonly string[];
  readonly volumeIds: readonly string[];
}

/** A block volume. */
export interface VolumeOutputs {
  readonly id: string;
  /** The volume's name in DigitalOcean. */
  readonly name: string;
  readonly region: string;
  readonly size: number;
  readonly snapshotId: string;
  readonly initialFilesystemType: string;
}

/**
 * Information about one node with volumes, which the node's pool stores in its outputs. `pulumi refresh` removes
 * deleted droplets and volumes from the state, but leaves this information in place.
 */
export interface SavedNode {
  readonly dropletId: string;
  /** The node's `revision`. LEGACY: absent in states written by earlier releases. */
  readonly revision?: string;
  /** The volumes that were attached to the droplet. */
  readonly volumes: readonly AttachedVolume[];
}

interface AttachedVolume {
  /** The volume's Pulumi resource name. */
  readonly resource: string;
  readonly id: string;
  readonly name: string;
  /** The argument `snapshot` in that update. The volume may be older than the argument. LEGACY: absent up to 0.13.0. */
  readonly snapshot?: string;
}

/** A reserved IP that was assigned to a node in the last update. */
export interface LastAddress {
  readonly ip: string;
  readonly node: string;
  readonly dropletId?: string;
  /** ID of the `ReservedIpAssignment`. Absent if a refresh has found that the IP is no longer assigned to the node. */
  readonly assignmentId?: string;
}

/** The state of a cluster after the last `pulumi up`. The maps are keyed by Pulumi resource name, such as `swarm-db-0`. */
export interface LastCluster {
  /** Whether the state could be read. If not, all other properties are empty. */
  readonly isKnown: boolean;
  /** The cluster's region, taken from resources that cannot change region: its droplets, volumes or nodes' reserved IPs. */
  readonly region?: string;
  readonly tag?: string;
  readonly firewallId?: string;
  readonly droplets: ReadonlyMap<string, Partial<DropletOutputs>>;
  /** The droplets of all clusters of the stack. */
  readonly allDroplets: ReadonlyMap<string, Partial<DropletOutputs>>;
  /** The cluster's block volumes, including `existing` volumes that Pulumi only reads. */
  readonly volumes: ReadonlyMap<string, Partial<VolumeOutputs>>;
  readonly savedNodes: ReadonlyMap<string, SavedNode>;
  /** The pools of all clusters of the stack. */
  readonly pools: ReadonlyMap<string, Partial<PoolOutputs>>;
  /** The SSH keys that the clusters of the stack have generated: the login keys, and the pools' host keys. */
  readonly keys: ReadonlyMap<string, Partial<KeyOutputs>>;
  /** The VPC that the cluster created, if any. */
  readonly managedVpc?: { readonly id?: string; readonly ipRange?: string };
  /** The ID of the VPC that the `vpc` argument selected or created. */
  readonly configuredVpc?: string;
  /**
   * The control endpoint's IP according to three sources: the `ReservedIp` resource (`reserved`), the
   * `ReservedIpAssignment` resource (`assigned`), and the `reservedIp` argument (`named`).
   */
  readonly control: { readonly reserved?: string; readonly assigned?: string; readonly named?: string };
  readonly addresses: readonly LastAddress[];
  /** The nodes in the cluster's outputs. */
  readonly nodes: readonly NodeOutputs[];
  readonly settings: RunningSettings;
}

interface PoolOutputs {
  readonly hostKey: string;
  /** The image of the nodes that have no `image`. LEGACY: absent up to 0.12.0. */
  readonly defaultImage: string;
}

interface KeyOutputs {
  readonly publicKeyOpenssh: string;
  /** Secret. */
  readonly privateKeyOpenssh: string;
}

interface NodeOutputs {
  readonly name: string;
  readonly dropletId?: string;
  readonly publicAddress: string;
  readonly privateAddress?: string;
  readonly publicIpv6?: string;
  readonly reservedIp?: string;
}

/** The outputs of a `SwarmCluster`. The state has none of them until a `pulumi up` has created the whole cluster. */
interface ClusterOutputs {
  readonly clusterId: string;
  readonly controlEndpoint: string;
  readonly managers: readonly NodeOutputs[];
  readonly workers: readonly NodeOutputs[];
  readonly tag: string;
  readonly firewallId: string;
  readonly stateFormat: number;
}

interface Assignment {
  readonly id: string;
  readonly ipAddress: string;
}

/** Returns the highest `stateFormat` recorded in the last state, or 0 if none is recorded. */
export function formatOf(state: LastState): number {
  return formatIn([state.outputs, ...state.byName<ClusterOutputs>("SwarmCluster").values()]);
}

/** Returns the URNs of the clusters that were fully created, and that still have a droplet or a volume. */
export function runningClustersIn(state: LastState): string[] {
  const isRunning = ({ name, outputs }: LastResource<ClusterOutputs>): boolean => {
    const { droplets, volumes } = dropletsAndVolumesOf(state, name, outputs.tag);
    return Boolean(outputs.clusterId) && droplets.size + volumes.size > 0;
  };
  return state
    .all<ClusterOutputs>("SwarmCluster")
    .filter(isRunning)
    .map(({ urn }) => urn);
}

/** Returns the named cluster's droplets, volumes, addresses and settings, as saved in a Pulumi state. */
export function clusterIn(state: LastState, name: string): LastCluster {
  const outputs = state.byName<ClusterOutputs>("SwarmCluster").get(name) ?? {};
  const tag = state.byName<{ name: string }>("Tag").get(name)?.name ?? outputs.tag;
  const { droplets, volumes } = dropletsAndVolumesOf(state, name, tag);
  const assignments = state.byName<Assignment>("ReservedIpAssignment");
  const managers = [...droplets.keys()]
    .map(resource => resource.slice(name.length + 1))
    .filter(node => /^manager-\d/.test(node));
  const network = state.byName<{ vpc: { id: string }; reservedIp: string }>("Network").get(name);
  const nodeReservedIps = state
    .all<{ region: string }>("ReservedIp")
    .filter(ip => ip.urn.includes(":NodePool$") && ip.name.startsWith(`${name}-`));

  return {
    region: [...droplets.values(), ...volumes.values(), ...nodeReservedIps.map(ip => ip.outputs)][0]?.region,
    isKnown: state.readError === undefined,
    tag,
    firewallId: outputs.firewallId,
    droplets,
    allDroplets: state.byName("Droplet"),
    volumes,
    savedNodes: savedNodesOf(state, droplets, volumes),
    pools: state.byName("NodePool"),
    keys: state.byName("PrivateKey"),
    managedVpc: state.byName<{ id: string; ipRange: string }>("Vpc").get(name),
    configuredVpc: network?.vpc?.id,
    control: {
      named: network?.reservedIp,
      reserved: state.byName<Assignment>("ReservedIp").get(`${name}-control`)?.ipAddress,
      assigned: assignments.get(`${name}-control`)?.ipAddress,
    },
    addresses: reservedAddressesOf(outputs, [...assignments.values()]),
    nodes: [outputs.managers ?? [], outputs.workers ?? []].flat(),
    settings: runningSettings(state, name, managers, outputs),
  };
}

/**
 * Returns the droplets and volumes of a cluster. A name prefix alone cannot identify them, because one cluster's name
 * may be a prefix of another's (`prod` and `prod-eu`).
 */
function dropletsAndVolumesOf(
  state: LastState,
  cluster: string,
  tag = "",
): Pick<LastCluster, "droplets" | "volumes"> {
  const clusters = state.all("SwarmCluster").map(({ name }) => name);
  const droplets = state.all<DropletOutputs>("Droplet");
  const belongsToCluster = (
    { urn, name }: LastResource<object>,
    taggedDroplet?: LastResource<DropletOutputs>,
  ): boolean => {
    if (!urn.includes(":NodePool$") || !name.startsWith(`${cluster}-`)) return false;

    // If the name fits several clusters, the droplet's tag decides. Without a droplet, the longest cluster name wins.
    const otherCandidates = clusters.filter(other => other !== cluster && name.startsWith(`${other}-`));
    if (otherCandidates.length === 0) return true;
    return (
      taggedDroplet?.outputs.tags?.includes(tag) ??
      otherCandidates.every(other => other.length < cluster.length)
    );
  };

  const dropletWithVolume = (id = "") => droplets.find(({ outputs }) => outputs.volumeIds?.includes(id));
  const volumes = state
    .all<VolumeOutputs>("Volume")
    .filter(volume => belongsToCluster(volume, dropletWithVolume(volume.outputs.id)));

  return {
    droplets: new Map(
      droplets
        .filter(droplet => belongsToCluster(droplet, droplet))
        .map(({ name, outputs }) => [name, outputs]),
    ),
    volumes: new Map(volumes.map(({ name, outputs }) => [name, outputs])),
  };
}

/**
 * Returns the droplet and the volumes of each node that has volumes, as saved in its pool's outputs.
 * LEGACY: earlier versions did not save this data, so a missing entry is derived from the droplet's `volumeIds`.
 */
function savedNodesOf(
  state: LastState,
  droplets: LastCluster["droplets"],
  volumes: LastCluster["volumes"],
): Map<string, SavedNode> {
  const pools = state.all<{ notes: Record<string, SavedNode> }>("NodePool");
  const savedNodes = new Map<string, SavedNode>();
  const withCurrentNames = (node: SavedNode): SavedNode => ({
    ...node,
    volumes: node.volumes.map(volume => ({ ...volume, resource: state.currentName(volume.resource) })),
  });
  for (const [storedName, node] of pools.flatMap(({ outputs }) => Object.entries(outputs.notes ?? {}))) {
    const name = state.currentName(storedName);
    savedNodes.set(name, name === storedName ? node : withCurrentNames(node));
  }

  for (const [name, { id: dropletId = "", volumeIds = [] }] of droplets)
    if (savedNodes.get(name)?.dropletId !== dropletId && volumeIds.length > 0) {
      const allVolumes = [...volumes].map(([resource, { id = "", name = "" }]) => ({ resource, id, name }));
      savedNodes.set(name, { dropletId, volumes: allVolumes.filter(({ id }) => volumeIds.includes(id)) });
    }
  return savedNodes;
}

/**
 * Returns the reserved IPs of the nodes. The control endpoint counts as the first manager's reserved IP, unless the
 * endpoint is that manager's public address.
 */
function reservedAddressesOf(
  { controlEndpoint, managers = [], workers = [] }: Partial<ClusterOutputs>,
  assignments: readonly Partial<Assignment>[],
): LastAddress[] {
  const firstManager = managers.slice(0, 1).filter(({ publicAddress }) => publicAddress !== controlEndpoint);
  return [...firstManager.map(node => ({ ...node, reservedIp: controlEndpoint })), ...workers].flatMap(
    ({ name, dropletId, reservedIp: ip }) =>
      ip
        ? {
            ip,
            node: name,
            dropletId,
            assignmentId: assignments.find(assignment => assignment.ipAddress === ip)?.id,
          }
        : [],
  );
}
