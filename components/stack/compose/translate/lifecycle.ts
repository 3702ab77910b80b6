/** Decides from the compose file whether a service is a server or a one-off. scripts/deploy/plan/lifecycle.py goes on from here. */
import type { ComposeFile, Service } from "../table";
import type { Reading } from "./reading";

const LIFECYCLES = ["server", "one-off"] as const;
const LIFECYCLE_LABEL = "digitalocean-swarm.lifecycle";

/** A server must run. A one-off is done when it has exited with 0. */
export type Lifecycle = (typeof LIFECYCLES)[number];

/** The services that others wait for. */
export interface Awaited {
  readonly completed: ReadonlySet<string>;
  readonly healthy: ReadonlySet<string>;
}

/** Returns the services that others wait for, by the condition of `depends_on`. */
export function awaitedIn({ services = {} }: ComposeFile): Awaited {
  const needs = Object.values(services).flatMap(({ depends_on = {} }) => Object.entries(depends_on));
  const withCondition = (wanted: string) =>
    new Set(needs.filter(([, { condition }]) => condition === wanted).map(([name]) => name));
  return {
    completed: withCondition("service_completed_successfully"),
    healthy: withCondition("service_healthy"),
  };
}

/** Returns a service's lifecycle, or `undefined` if only its tasks can show it. */
export function lifecycleOf(name: string, service: Service, awaited: Awaited): Lifecycle | undefined {
  const { deploy = {}, ports = [], restart, "x-ports": routes = [] } = service;
  if (awaited.completed.has(name) || deploy.mode?.endsWith("-job")) return "one-off";
  const alwaysRestarts = deploy.restart_policy?.condition
    ? deploy.restart_policy.condition === "any"
    : restart === "always" || restart === "unless-stopped";
  const isServer = ports.length + routes.length > 0 || awaited.healthy.has(name) || alwaysRestarts;
  return LIFECYCLES.find(word => word === labelOf(service)) ?? (isServer ? "server" : undefined);
}

/** Returns whether `deploy.restart_policy` says when a task is restarted. It then wins over the lifecycle. */
export function hasRestartPolicy({ deploy }: Service): boolean {
  return (deploy?.restart_policy?.condition ?? deploy?.restart_policy?.max_attempts) !== undefined;
}

/** Reports an invalid lifecycle label, and notes a `restart` that does not apply. */
export function checkLifecycle(name: string, service: Service, awaited: Awaited, reading: Reading): void {
  const label = labelOf(service);
  if (label !== undefined && !LIFECYCLES.some(word => word === label))
    reading.complain(`services.${name}.deploy.labels.${LIFECYCLE_LABEL}`, "takes `server` or `one-off`");
  const { restart = "always", healthcheck } = service;
  if (["always", "unless-stopped"].includes(restart) || hasRestartPolicy(service)) return;
  const lifecycle = lifecycleOf(name, service, awaited);
  const text =
    "does not apply to a server. It is always restarted, so that a drain or a reboot cannot stop it";
  if (lifecycle === "server") reading.note(`services.${name}.restart`, text);
  if (lifecycle === undefined && healthcheck && !healthcheck.disable)
    reading.note(`services.${name}.restart`, `${text}. The service is one once it passes its health check`);
}

const labelOf = ({ deploy, labels }: Service): string | undefined =>
  (deploy?.labels?.[LIFECYCLE_LABEL] ?? labels?.[LIFECYCLE_LABEL])?.trim().toLowerCase();
