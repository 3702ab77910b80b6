/**
 * Projects and the resources in them. Each droplet, volume, load balancer, domain and reserved IP belongs to one project:
 * the default project at the time of its creation, unless it was moved. An assigned reserved IP belongs to its droplet's
 * project. DigitalOcean's Projects API reportedly identifies a reserved IP as `do:floatingip:IP`, and the lab does the same.
 */
import { timestamp } from "./actions";
import type { LoadBalancerRecord } from "./balancers/record";
import type { DomainRecord } from "./domains/record";
import { unprocessable } from "./errors";
import type { Assignment, DropletRecord, ProjectRecord, ReservedIpRecord, VolumeRecord } from "./records";
import type { Store } from "./store";

/** The id of the initial project, which every new account has. */
const FIRST_ID = "00000000-0000-4000-8000-000000000001";

/** Creates the account's initial project, if the account has no project. */
export function ensureFirstProject(store: Store): void {
  if (store.projects.size > 0) return;
  store.projects.put({
    id: FIRST_ID,
    name: "lab",
    purpose: "Just trying out DigitalOcean",
    isDefault: true,
    createdAt: "2025-01-01T00:00:00Z",
  });
  store.changed();
}

/** Returns the project with this id, or the default project for the id `default`; `undefined` if there is none. */
export function findProject(store: Store, id: string): ProjectRecord | undefined {
  return id === "default" ? store.projects.all().find(({ isDefault }) => isDefault) : store.projects.get(id);
}

/** Assigns a new resource to a project, by default to the default project. @throws 422 if the project does not exist. */
export function assignment(store: Store, id = "default"): Assignment {
  const project = findProject(store, id);
  if (project === undefined) throw unprocessable("The project does not exist.");
  return { id: project.id, since: timestamp() };
}

/** Returns the id of the project that a reserved IP belongs to. */
export function projectOfReservedIp(store: Store, reserved: ReservedIpRecord): string {
  const droplet = reserved.dropletId === null ? undefined : store.droplets.get(reserved.dropletId);
  return (droplet ?? reserved).project?.id ?? FIRST_ID;
}

/** A resource that belongs to a project. */
export interface ProjectResource {
  /** The resource's name in DigitalOcean's Projects API, e.g. `do:droplet:400000001`. */
  readonly urn: string;
  /** The resource's API path, relative to `/v2/`. */
  readonly path: string;
  readonly project: Assignment;
  /** True for a reserved IP that is assigned to a droplet. Such an IP changes projects only together with its droplet. */
  readonly held: boolean;
  readonly move: (to: Assignment) => void;
}

/** Returns the resources of all projects. */
export function projectResources(store: Store): ProjectResource[] {
  const own = (
    kind: string,
    path: string,
    record: DomainRecord | DropletRecord | LoadBalancerRecord | VolumeRecord,
  ): ProjectResource => ({
    urn: `do:${kind}:${record.id}`,
    path: `${path}/${record.id}`,
    project: record.project ?? { id: FIRST_ID, since: record.createdAt },
    held: false,
    move: to => (record.project = to),
  });
  return [
    ...store.droplets.all().map(droplet => own("droplet", "droplets", droplet)),
    ...store.volumes.all().map(volume => own("volume", "volumes", volume)),
    ...store.loadBalancers.all().map(balancer => own("loadbalancer", "load_balancers", balancer)),
    ...store.domains.all().map(domain => own("domain", "domains", domain)),
    ...store.reservedIps.all().map(reserved => ({
      urn: `do:floatingip:${reserved.ip}`,
      path: `reserved_ips/${reserved.ip}`,
      project: { id: projectOfReservedIp(store, reserved), since: reserved.project?.since ?? "" },
      held: reserved.dropletId !== null,
      move: (to: Assignment) => (reserved.project = to),
    })),
  ];
}
