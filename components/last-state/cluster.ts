/** What the last state says about the clusters of a stack. */
import { type LastResource, type LastState, lastState } from "./read";
import { type RunningSettings, runningSettings } from "./settings";

/** A droplet, as the provider describes it. */
export interface DropletOutputs {
  readonly id: string;
  /** Its hostname. */
  readonly name: string;
  readonly region: string;
  readonly vpcUuid: string;
  readonly size: string;
  readonly image: string;
  readonly tags: readonly string[];
  readonly volumeIds: readonly string[];
}

/** A block volume. */
export interface VolumeOutputs {
  readonly id: string;
  /** Its name in the account. */
  readonly name: string;
  readonly region: string;
  readonly size: number;
  readonly snapshotId: string;
  readonly initialFilesystemType: string;
}

/** What a pool notes about a node with volumes. A refresh leaves the note alone, while it drops what is gone from the state. */
export interface NodeNote {
  readonly dropletId: string;
  /** Missing in the states of the released commits. */
  readonly revision?: string;
  /** The volumes that its droplet has had. `resource` is Pulumi's name for one. */
  readonly volumes: readonly { readonly resource: string; readonly id: string; readonly name: string }[];
}

/** A reserved IP that has led to a node. */
export interface LastAddress {
  readonly ip: string;
  readonly node: string;
  readonly dropletId?: string;
  /** Missing if a refresh has found that the address leads elsewhere. */
  readonly assignmentId?: string;
}

/** A cluster as the last `up` left it. Droplets, volumes and notes go by Pulumi's names: `swarm-db-0`. */
export interface LastCluster {
  /** Whether the state could be read. If not, all else is empty. */
  readonly isKnown: boolean;
  /** The region of what cannot move: its droplets, its volumes or the reserved IPs of its nodes. */
  readonly region?: string;
  readonly tag?: string;
  readonly firewallId?: string;
  readonly droplets: ReadonlyMap<string, Partial<DropletOutputs>>;
  /** The droplets of all clusters of the stack. */
  readonly allDroplets: ReadonlyMap<string, Partial<DropletOutputs>>;
  /** Its volumes, also those that it only reads. */
  readonly volumes: ReadonlyMap<string, Partial<VolumeOutputs>>;
  readonly notes: ReadonlyMap<string, NodeNote>;
  /** The VPC that it has created. */
  readonly ownVpc?: { readonly id?: string; readonly ipRange?: string };
  /** The id of the VPC that `vpc` has asked for. */
  readonly askedVpc?: string;
  /** The control endpoint that the stack has reserved or read, the one that it has assigned, and the one in `reservedIp`. */
  readonly control: { readonly reserved?: string; readonly assigned?: string; readonly named?: string };
  readonly addresses: readonly LastAddress[];
  readonly settings: RunningSettings;
}

interface NodeOutputs {
  readonly name: string;
  readonly dropletId?: string;
  readonly publicAddress: string;
  readonly reservedIp?: string;
}

/** The outputs of a `SwarmCluster`. It has none until an `up` has made all of it. */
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

/** Returns the highest format that a version of this package has given the state; 0 if none has noted one. */
export async function lastFormat(): Promise<number> {
  const state = await lastState();
  const all = [state.outputs, ...state.byName<ClusterOutputs>("SwarmCluster").values()];
  return Math.max(0, ...all.map(({ stateFormat }) => (typeof stateFormat === "number" ? stateFormat : 0)));
}

/** Returns the names of the clusters that an `up` has completed. */
export async function lastClusterNames(): Promise<string[]> {
  const clusters = (await lastState()).all<ClusterOutputs>("SwarmCluster");
  return clusters.filter(({ outputs }) => outputs.clusterId).map(({ name }) => name);
}

/** Returns the facts about the cluster of this name. */
export async function lastCluster(name: string): Promise<LastCluster> {
  return clusterIn(await lastState(), name);
}

/** Finds a cluster in a state. */
export function clusterIn(state: LastState, name: string): LastCluster {
  const outputs = state.byName<ClusterOutputs>("SwarmCluster").get(name) ?? {};
  const tag = state.byName<{ name: string }>("Tag").get(name)?.name ?? outputs.tag;
  const { droplets, volumes } = machinesOf(state, name, tag);
  const assignments = state.byName<Assignment>("ReservedIpAssignment");
  const managers = [...droplets.keys()]
    .map(one => one.slice(name.length + 1))
    .filter(one => /^manager-\d/.test(one));
  const network = state.byName<{ vpc: { id: string }; reservedIp: string }>("Network").get(name);
  const ofNodes = state
    .all<{ region: string }>("ReservedIp")
    .filter(one => one.urn.includes(":NodePool$") && one.name.startsWith(`${name}-`));
  return {
    region: [...droplets.values(), ...volumes.values(), ...ofNodes.map(one => one.outputs)][0]?.region,
    isKnown: state.refusal === undefined,
    tag,
    firewallId: outputs.firewallId,
    droplets,
    allDroplets: state.byName("Droplet"),
    volumes,
    notes: notesOf(state, droplets, volumes),
    ownVpc: state.byName<{ id: string; ipRange: string }>("Vpc").get(name),
    askedVpc: network?.vpc?.id,
    control: {
      named: network?.reservedIp,
      reserved: state.byName<Assignment>("ReservedIp").get(`${name}-control`)?.ipAddress,
      assigned: assignments.get(`${name}-control`)?.ipAddress,
    },
    addresses: addressesOf(outputs, [...assignments.values()]),
    settings: runningSettings(state, name, managers, outputs),
  };
}

/** Returns the droplets and volumes of a cluster. The name of another cluster may begin with this one's, or the other way round. */
function machinesOf(state: LastState, cluster: string, tag = ""): Pick<LastCluster, "droplets" | "volumes"> {
  const clusters = state.all("SwarmCluster").map(({ name }) => name);
  const droplets = state.all<DropletOutputs>("Droplet");
  const isOwn = ({ urn, name }: LastResource<object>, holder?: LastResource<DropletOutputs>): boolean => {
    if (!urn.includes(":NodePool$") || !name.startsWith(`${cluster}-`)) return false;
    const rivals = clusters.filter(other => other !== cluster && name.startsWith(`${other}-`));
    if (rivals.length === 0) return true;
    return holder?.outputs.tags?.includes(tag) ?? rivals.every(other => other.length < cluster.length);
  };
  const holderOf = (id = "") => droplets.find(({ outputs }) => outputs.volumeIds?.includes(id));
  const volumes = state.all<VolumeOutputs>("Volume").filter(one => isOwn(one, holderOf(one.outputs.id)));
  return {
    droplets: new Map(droplets.filter(one => isOwn(one, one)).map(({ name, outputs }) => [name, outputs])),
    volumes: new Map(volumes.map(({ name, outputs }) => [name, outputs])),
  };
}

/** Returns the pools' notes. A droplet without one, as of a released commit, has what the state says about its volumes. */
function notesOf(
  state: LastState,
  droplets: LastCluster["droplets"],
  volumes: LastCluster["volumes"],
): Map<string, NodeNote> {
  const pools = state.all<{ notes: Record<string, NodeNote> }>("NodePool");
  const notes = new Map(pools.flatMap(({ outputs }) => Object.entries(outputs.notes ?? {})));
  for (const [name, { id: dropletId = "", volumeIds = [] }] of droplets)
    if (notes.get(name)?.dropletId !== dropletId && volumeIds.length > 0) {
      const all = [...volumes].map(([resource, { id = "", name = "" }]) => ({ resource, id, name }));
      notes.set(name, { dropletId, volumes: all.filter(({ id }) => volumeIds.includes(id)) });
    }
  return notes;
}

function addressesOf(
  { controlEndpoint, managers = [], workers = [] }: Partial<ClusterOutputs>,
  assignments: readonly Partial<Assignment>[],
): LastAddress[] {
  const first = managers.slice(0, 1).filter(({ publicAddress }) => publicAddress !== controlEndpoint);
  return [...first.map(node => ({ ...node, reservedIp: controlEndpoint })), ...workers].flatMap(
    ({ name, dropletId, reservedIp: ip }) =>
      ip
        ? { ip, node: name, dropletId, assignmentId: assignments.find(one => one.ipAddress === ip)?.id }
        : [],
  );
}
