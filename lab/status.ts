/** Types and helpers for the response of `GET /lab/status`, which lists the resources in the simulated account. */

/** A droplet in the lab. */
export interface LabDroplet {
  readonly id: number;
  readonly hostname: string;
  readonly status: string;
  readonly size: string;
  /** The image's slug, or a snapshot's id. */
  readonly image: string;
  readonly publicAddress: string;
  readonly privateAddress: string;
  readonly tags: readonly string[];
}

/** The part of the response of `GET /lab/status` that is used here. */
export interface Status {
  readonly droplets: readonly (Listed & {
    id: number;
    status: string;
    size: string;
    image: string;
    public_address: string;
    private_address: string;
    tags: string[];
  })[];
  readonly vpcs: readonly (Listed & { default: boolean })[];
  readonly firewalls: readonly Listed[];
  readonly reserved_ips: readonly { ip: string }[];
  readonly volumes: readonly { id: string; name: string }[];
  readonly volume_snapshots: readonly { id: string; name: string }[];
  readonly nat_gateways: readonly { id: string; name: string }[];
  readonly load_balancers: readonly Listed[];
  readonly certificates: readonly { id: string; name: string }[];
  readonly domains: readonly { name: string }[];
  readonly snapshots: readonly { id: number; name: string }[];
  readonly projects: readonly { id: string; name: string; default: boolean }[];
  readonly ssh_keys: readonly Listed[];
  readonly tags: readonly Listed[];
}

/** The common fields of a listed resource. `seeded` is true if the lab added it to simulate another user of the account. */
export interface Listed {
  readonly id?: string | number;
  readonly name: string;
  readonly seeded: boolean;
}

/** Returns true unless the lab added the resource to simulate another user of the account. */
export const own = ({ seeded }: Listed): boolean => !seeded;

/**
 * Lists the kind and name of each resource in the account, except default VPCs, the default project, and the resources that
 * the lab added to simulate another user.
 */
export function ownNames(status: Status): string[] {
  return [
    ...status.droplets.filter(own).map(({ name }) => `droplet ${name}`),
    ...status.vpcs.filter(vpc => own(vpc) && !vpc.default).map(({ name }) => `VPC ${name}`),
    ...status.firewalls.filter(own).map(({ name }) => `firewall ${name}`),
    ...status.reserved_ips.map(({ ip }) => `reserved IP ${ip}`),
    ...status.volumes.map(({ name }) => `block storage volume ${name}`),
    ...status.volume_snapshots.map(({ name }) => `volume snapshot ${name}`),
    ...status.nat_gateways.map(({ name }) => `NAT gateway ${name}`),
    ...status.load_balancers.filter(own).map(({ name }) => `load balancer ${name}`),
    ...status.certificates.map(({ name }) => `certificate ${name}`),
    ...status.domains.map(({ name }) => `domain ${name}`),
    ...status.snapshots.map(({ name }) => `snapshot ${name}`),
    ...status.projects.filter(project => !project.default).map(({ name }) => `project ${name}`),
    ...status.ssh_keys.filter(own).map(({ name }) => `SSH key ${name}`),
    ...status.tags.filter(own).map(({ name }) => `tag ${name}`),
  ];
}

/** Lists the API paths of the resources that {@link ownNames} lists, except droplets. */
export function ownPaths(status: Status): string[] {
  const {
    load_balancers,
    certificates,
    domains,
    snapshots,
    firewalls,
    reserved_ips,
    volumes,
    projects,
    ssh_keys,
    vpcs,
    tags,
  } = status;
  return [
    ...status.volume_snapshots.map(({ id }) => `snapshots/${id}`),
    ...status.nat_gateways.map(({ id }) => `vpc_nat_gateways/${id}`),
    ...load_balancers.filter(own).map(({ id }) => `load_balancers/${id}`),
    ...certificates.map(({ id }) => `certificates/${id}`),
    ...domains.map(({ name }) => `domains/${name}`),
    ...snapshots.map(({ id }) => `images/${id}`),
    ...firewalls.filter(own).map(({ id }) => `firewalls/${id}`),
    ...reserved_ips.map(({ ip }) => `reserved_ips/${ip}`),
    ...volumes.map(({ id }) => `volumes/${id}`),
    ...projects.filter(project => !project.default).map(({ id }) => `projects/${id}`),
    ...ssh_keys.filter(own).map(({ id }) => `account/keys/${id}`),
    ...vpcs.filter(vpc => own(vpc) && !vpc.default).map(({ id }) => `vpcs/${id}`),
    ...tags.filter(own).map(({ name }) => `tags/${name}`),
  ];
}
