/** Finds the host names that a cluster's stacks serve before this update changes anything. */
import { printable } from "../../common/advice";
import { reasonOf } from "../../common/errors";
import { lastServed } from "../../last-state/ingress";
import { ROUTES_LABEL, UNAVAILABLE_LABEL } from "../../network/ingress";
import { queryDocker } from "../../ssh/docker-query";
import { surroundings } from "../../surroundings/surroundings";

const QUERY_SECONDS = 20;
const LIST_LABELS = `ids=$(docker service ls --quiet) && { [ -z "$ids" ] || docker service inspect --format '{{json .Spec.Labels}}' $ids; }`;

type Labels = Readonly<Record<string, string>>;

export interface ServedHosts {
  /** Host names and wildcards, such as `shop.example.com` and `*.example.com`. */
  readonly hosts: readonly string[];
  /** Why the manager could not be asked. If this is set, `hosts` may be incomplete. */
  readonly failure?: string;
}

/**
 * Returns the host names in the last state, and those that the swarm routes. Only the swarm knows the stacks of other
 * Pulumi projects. Only the state knows the stacks that a recovery has not deployed again yet.
 */
export async function servedHosts(ingress: string): Promise<ServedHosts> {
  const { login, urls } = await lastServed(ingress);
  const hosts = urls.map(hostOf);
  if (!login || !surroundings().makesOptionalRequests) return { hosts };

  try {
    const { services } = await queryDocker<{ services: (Labels | null)[] }>(
      login,
      { services: LIST_LABELS },
      QUERY_SECONDS,
    );
    return { hosts: [...hosts, ...services.flatMap(labels => hostsIn(labels ?? {}))] };
  } catch (error) {
    return { hosts, failure: printable(reasonOf(error)) };
  }
}

/** Returns the host names in a service's `x-ports`, and in the Traefik rules that the user has written. */
export function hostsIn(labels: Labels): string[] {
  // That service only repeats the rules of other services, and still has them after `docker stack rm`.
  if (UNAVAILABLE_LABEL in labels) return [];

  const routed = labels[ROUTES_LABEL]?.split(" ").map(hostOf) ?? [];
  const inRules = Object.entries(labels)
    .filter(([key]) => /^traefik\.\w+\.routers\.[^.]+\.rule$/i.test(key))
    .flatMap(([, rule]) => [...rule.matchAll(/\bHost(?:SNI)?\(\s*[`"]([\w.-]+)/gi)])
    .map(([, host = ""]) => host.toLowerCase());
  return [...new Set([...routed, ...inRules])];
}

export const hostOf = (url: string): string => url.replace(/^https:\/\//, "").replace(/\/.*/, "");
