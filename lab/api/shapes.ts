/**
 * Converts the lab's records to API responses, following DigitalOcean's public OpenAPI specification. The DigitalOcean
 * provider crashes or reports drift if certain fields are missing.
 */
import { gatewayOf, netmask, parseRange } from "./addresses";
import { findRegion, findSize } from "./catalog";
import type { Context } from "./context";
import { findImage } from "./images";
import { IPV6_GATEWAY, IPV6_PREFIX, ipv6Of } from "./ipv6";
import { projectOfReservedIp } from "./projects";
import type {
  ActionRecord,
  DropletRecord,
  FirewallRecord,
  FirewallRule,
  KeyRecord,
  ProjectRecord,
  ReservedIpRecord,
  TagRecord,
  VolumeRecord,
  VpcRecord,
} from "./records";

/** A JSON object in an API response. */
export type Shape = Readonly<Record<string, unknown>>;

/** Returns the API response for an SSH key. */
export function keyShape(key: KeyRecord): Shape {
  return { id: key.id, fingerprint: key.fingerprint, public_key: key.publicKey, name: key.name };
}

/**
 * Returns the API response for a tag, with the number of resources that have it. The DigitalOcean provider reads all of
 * these counts.
 */
export function tagShape({ store }: Context, { name }: TagRecord): Shape {
  const droplets = store.droplets.all().filter(({ tags }) => tags.includes(name)).length;
  const volumes = store.volumes.all().filter(({ tags }) => tags.includes(name)).length;
  return {
    name,
    resources: {
      count: droplets + volumes,
      droplets: { count: droplets },
      images: { count: 0 },
      volumes: { count: volumes },
      volume_snapshots: { count: 0 },
      databases: { count: 0 },
    },
  };
}

/** Returns the API response for a VPC. */
export function vpcShape(vpc: VpcRecord): Shape {
  return {
    id: vpc.id,
    urn: `do:vpc:${vpc.id}`,
    name: vpc.name,
    description: vpc.description,
    region: vpc.region,
    ip_range: vpc.range,
    default: vpc.isDefault,
    created_at: vpc.createdAt,
  };
}

/** Returns the API response for a droplet. Its user data and keys are never part of a response. */
export function dropletShape(context: Context, droplet: DropletRecord): Shape {
  const size = findSize(droplet.size);
  return {
    id: droplet.id,
    name: droplet.name,
    memory: size?.memory,
    vcpus: size?.vcpus,
    disk: droplet.disk,
    locked: context.actions.pending({ resourceType: "droplet", resourceId: droplet.id }),
    status: droplet.status,
    kernel: null,
    created_at: droplet.createdAt,
    features: droplet.features,
    backup_ids: [],
    snapshot_ids: context.store.snapshots
      .all()
      .filter(({ dropletId }) => dropletId === droplet.id)
      .map(({ id }) => id),
    image: findImage(context.store, droplet.image),
    volume_ids: context.store.volumes
      .all()
      .filter(({ dropletId }) => dropletId === droplet.id)
      .map(({ id }) => id),
    size,
    size_slug: droplet.size,
    networks: networksShape(context, droplet),
    region: findRegion(droplet.region),
    tags: droplet.tags,
    vpc_uuid: droplet.vpcId,
  };
}

function networksShape(context: Context, droplet: DropletRecord): Shape {
  const vpc = context.store.vpcs.get(droplet.vpcId);
  // As on DigitalOcean, the API reports no addresses for a droplet until it has started.
  if (droplet.status === "new" || droplet.status === "errored" || vpc === undefined)
    return { v4: [], v6: [] };
  if (context.behaviour.isLagging("addressLagMs", droplet.id)) return { v4: [], v6: [] };
  const { publicRange } = context.settings;
  const v4 = [
    {
      ip_address: droplet.privateAddress,
      netmask: netmask(parseRange(vpc.range).prefix),
      // DigitalOcean returns this string if there is no gateway.
      gateway: "nil",
      type: "private",
    },
    {
      ip_address: droplet.publicAddress,
      netmask: netmask(parseRange(publicRange).prefix),
      gateway: gatewayOf(publicRange),
      type: "public",
    },
  ];
  const v6 = {
    ip_address: ipv6Of(droplet.publicAddress),
    netmask: IPV6_PREFIX,
    gateway: IPV6_GATEWAY,
    type: "public",
  };
  return { v4: droplet.isPrivate ? v4.slice(0, 1) : v4, v6: droplet.features.includes("ipv6") ? [v6] : [] };
}

/** Returns the API response for a firewall, including the droplets to which its rules have not been applied yet. */
export function firewallShape(context: Context, firewall: FirewallRecord): Shape {
  const { status, pending } = context.firewalls.progress(firewall);
  return {
    id: firewall.id,
    name: firewall.name,
    status,
    inbound_rules: firewall.inbound.map(rule => ruleShape(rule, "sources")),
    outbound_rules: firewall.outbound.map(rule => ruleShape(rule, "destinations")),
    created_at: firewall.createdAt,
    droplet_ids: firewall.dropletIds,
    tags: firewall.tags,
    pending_changes: pending,
  };
}

function ruleShape(rule: FirewallRule, side: "sources" | "destinations"): Shape {
  return { action: rule.action, protocol: rule.protocol, ports: rule.ports, [side]: rule.target };
}

/** Returns the API response for a reserved IP, including the full object of the droplet that it is assigned to. */
export function reservedIpShape(context: Context, reserved: ReservedIpRecord): Shape {
  const droplet = reserved.dropletId === null ? undefined : context.store.droplets.get(reserved.dropletId);
  return {
    ip: reserved.ip,
    region: findRegion(reserved.region),
    droplet: droplet === undefined ? null : dropletShape(context, droplet),
    locked: reserved.locked,
    project_id: projectOfReservedIp(context.store, reserved),
  };
}

/** The owner of the account and of all projects. */
export const OWNER = { id: 1, uuid: "00000000-0000-4000-8000-000000000000" } as const;

/** Returns the API response for a project. */
export function projectShape(project: ProjectRecord): Shape {
  return {
    id: project.id,
    owner_uuid: OWNER.uuid,
    owner_id: OWNER.id,
    name: project.name,
    purpose: project.purpose,
    is_default: project.isDefault,
    created_at: project.createdAt,
  };
}

/** Returns the API response for a volume. */
export function volumeShape(volume: VolumeRecord): Shape {
  return {
    id: volume.id,
    name: volume.name,
    description: volume.description,
    size_gigabytes: volume.size,
    filesystem_type: volume.filesystem ?? "",
    filesystem_label: volume.label,
    region: findRegion(volume.region),
    droplet_ids: volume.dropletId === null ? [] : [volume.dropletId],
    tags: volume.tags,
    created_at: volume.createdAt,
  };
}

/**
 * Returns the API response for an action. For a volume's action, `resource_id` is `null`, because the field is numeric and
 * volume ids are strings.
 */
export function actionShape(action: ActionRecord): Shape {
  return {
    id: action.id,
    status: action.status,
    type: action.type,
    started_at: action.startedAt,
    completed_at: action.completedAt,
    resource_id: action.resourceType === "volume" ? null : action.resourceId,
    resource_type: action.resourceType,
    region: findRegion(action.region),
    region_slug: action.region,
  };
}
