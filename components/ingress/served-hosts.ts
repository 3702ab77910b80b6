/** Finds the host names that a cluster's stacks serve before this update changes anything. */
import { printable } from "../common/advice";
import { reasonOf } from "../common/errors";
import { lastServed } from "../last-state/ingress";
import { ROUTES_LABEL, UNAVAILABLE_LABEL } from "../network/ingress";
import { type Login, RemoteProgram } from "../ssh/remote-program";
import { surroundings } from "../surroundings/surroundings";

const QUERY_SECONDS = 20;
const LIST_LABELS = `ids=$(timeout 30 docker service ls --quiet) && all=$([ -z "$ids" ] || timeout 30 docker service inspect --format '{{json .Spec.Labels}}' $ids) && printf '{"services":[%s]}\\n' "$(printf %s "$all" | paste -sd, -)"`;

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
    const services = await labelsOfServices(login);
    return { hosts: [...hosts, ...services.flatMap(labels => hostsIn(labels ?? {}))] };
  } catch (error) {
    return { hosts, failure: printable(reasonOf(error)) };
  }
}

async function labelsOfServices(login: Login): Promise<(Labels | null)[]> {
  const program = new RemoteProgram(login, LIST_LABELS);
  try {
    return (await program.response<{ services: (Labels | null)[] }>(QUERY_SECONDS)).services;
  } finally {
    program.close();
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

const hostOf = (url: string): string => url.replace(/^https:\/\//, "").replace(/\/.*/, "");
