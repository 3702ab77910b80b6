/** The names under which one sequence of edits runs, so that several can share a swarm. */
import { createHash } from "node:crypto";

import {
  type Files,
  type Mount,
  type Service,
  type ServiceKey,
  SERVICES,
  type Source,
  type StackKey,
  STACKS,
} from "./model";

/** All stacks, volumes and host paths of the test have this in their names. */
export const PREFIX = "edits";
export const PATHS = `/srv/${PREFIX}`;
const FIRST_PORTS = { ingress: 10_000, host: 20_000 };

export interface NamedMount extends Mount {
  /** Docker's name of the volume, or the host path. */
  readonly name: string;
  readonly external: boolean;
}

/** A service that is deployed, with its names in the swarm. */
export interface Workload extends Service {
  /** Stack and service, such as `a.web`. */
  readonly id: string;
  readonly stack: StackKey;
  readonly key: ServiceKey;
  readonly swarmName: string;
  readonly mounts: readonly NamedMount[];
  /** Changes with the code and the mounts. Each version needs its `pre_start` step. */
  readonly version: string;
}

export class Namespace {
  /** No namespace's name begins with another one's. */
  public readonly name: string;

  public constructor(private readonly number: number) {
    this.name = `${PREFIX}${number}x`;
  }

  public stack(stack: StackKey): string {
    return this.name + stack;
  }

  public port(stack: StackKey, key: ServiceKey, mode: keyof typeof FIRST_PORTS): number {
    const stackNumber = this.number * STACKS.length + STACKS.indexOf(stack);
    return FIRST_PORTS[mode] + stackNumber * SERVICES.length + SERVICES.indexOf(key);
  }

  /** Returns Docker's name of a volume, or the host path of a service. */
  public data(stack: StackKey, key: ServiceKey, source: Source): string {
    if (source === "path") return `${PATHS}/${this.stack(stack)}-${key}`;
    return isStackScoped(source) ? `${this.stack(stack)}_${source}` : `${this.name}-${source}`;
  }

  /** Returns the services of the files that are not in a profile. */
  public workloads(files: Files): Workload[] {
    return STACKS.flatMap(stack => {
      const file = files[stack];
      if (!file) return [];
      return SERVICES.filter(key => file.services[key].enabled).map(key => {
        const service = file.services[key];
        const code = JSON.stringify([service.release, service.mounts, service.preStart, service.fault]);
        return {
          ...service,
          id: `${stack}.${key}`,
          stack,
          key,
          swarmName: `${this.stack(stack)}_${key}`,
          version: createHash("sha256").update(code).digest("hex").slice(0, 6),
          mounts: service.mounts.map(mount => ({
            ...mount,
            name: this.data(stack, key, mount.source),
            external: file.external.includes(mount.source),
          })),
        };
      });
    });
  }
}

export const isStackScoped = (source: Source): boolean => source === "rows" || source === "spool";
export const isPath = (name: string): boolean => name.startsWith("/");

/** Returns whether a service's containers are the same in both definitions. Their number and their nodes may differ. */
export function hasSameContainers(before: Workload, after: Workload): boolean {
  const text = ({ version, mounts, healthcheck, port, restart, reserves, slow, format }: Workload) =>
    JSON.stringify([version, mounts, healthcheck, port, restart, reserves, slow, format]);
  return text(before) === text(after);
}

/** Returns whether both definitions of a service ask for the same nodes. */
export function hasSamePlacement(before: Workload, after: Workload): boolean {
  const text = ({ mounts, replicas, constraint, spread, port, reserves }: Workload) =>
    JSON.stringify([mounts, replicas, constraint, spread, port === "host", reserves]);
  return text(before) === text(after);
}

/** Returns whether a service is the same as among the services `before`. */
export function isUnchanged(workload: Workload, before: readonly Workload[]): boolean {
  const previous = before.find(({ id }) => id === workload.id);
  return (
    previous !== undefined && hasSameContainers(previous, workload) && hasSamePlacement(previous, workload)
  );
}
