/**
 * Decides from the compose file whether a service is a long-running server or a one-off that exits.
 * nodes-program/src/deploy/plan/lifecycle.py decides the remaining cases during deployment.
 */
import { ROLE_LABEL } from "../../../../common/rollback";
import type { ComposeFile, Service } from "../table";
import type { TranslationContext } from "./context";

const LIFECYCLES = ["server", "one-off"] as const;
export const LIFECYCLE_LABEL = "digitalocean-swarm.lifecycle";
/** Marks a one-off as a job, and holds its triggers. */
export const JOB_LABEL = "digitalocean-swarm.job";

/** A server must keep running. A one-off is complete once it has exited with status 0. */
export type Lifecycle = (typeof LIFECYCLES)[number];

/** The services that other services wait for with `depends_on`, grouped by condition. */
export interface Awaited {
  readonly completed: ReadonlySet<string>;
  readonly healthy: ReadonlySet<string>;
}

/** Returns the services that other services wait for, grouped by the `depends_on` condition. */
export function awaitedIn({ services = {} }: ComposeFile): Awaited {
  const dependencies = Object.values(services).flatMap(({ depends_on = {} }) => Object.entries(depends_on));
  const withCondition = (wanted: string) =>
    new Set(dependencies.filter(([, { condition }]) => condition === wanted).map(([name]) => name));
  return {
    completed: withCondition("service_completed_successfully"),
    healthy: withCondition("service_healthy"),
  };
}

/**
 * Returns whether a service is a server or a one-off, or `undefined` if that can only be determined by watching its tasks.
 */
export function lifecycleOf(name: string, service: Service, awaited: Awaited): Lifecycle | undefined {
  const { deploy = {}, ports = [], restart, "x-ports": routes = [] } = service;
  if (awaited.completed.has(name) || deploy.mode?.endsWith("-job")) return "one-off";

  const alwaysRestarts = deploy.restart_policy?.condition
    ? deploy.restart_policy.condition === "any"
    : restart === "always" || restart === "unless-stopped";
  const isServer = ports.length + routes.length > 0 || awaited.healthy.has(name) || alwaysRestarts;
  return LIFECYCLES.find(word => word === labelOf(service)) ?? (isServer ? "server" : undefined);
}

/**
 * Returns whether `deploy.restart_policy` specifies when tasks restart. If so, it overrides the default for servers and
 * one-offs.
 */
export function hasRestartPolicy({ deploy }: Service): boolean {
  return (deploy?.restart_policy?.condition ?? deploy?.restart_policy?.max_attempts) !== undefined;
}

/** Reports an invalid lifecycle or role label, and tells the user if the service's `restart` setting will be ignored. */
export function checkLifecycle(
  name: string,
  service: Service,
  awaited: Awaited,
  translation: TranslationContext,
): void {
  const label = labelOf(service);
  if (label !== undefined && !LIFECYCLES.some(word => word === label))
    translation.addError(
      `services.${name}.deploy.labels.${LIFECYCLE_LABEL}`,
      "must be `server` or `one-off`",
    );

  if (![undefined, "application", "database"].includes(labelOf(service, ROLE_LABEL)))
    translation.addError(
      `services.${name}.${service.deploy?.labels?.[ROLE_LABEL] === undefined ? "" : "deploy."}labels.${ROLE_LABEL}`,
      "must be `application` or `database`",
    );

  const { restart = "always", healthcheck } = service;
  if (["always", "unless-stopped"].includes(restart) || hasRestartPolicy(service)) return;

  const lifecycle = lifecycleOf(name, service, awaited);
  const text =
    "does not apply to a server (a long-running service). A server is always restarted, so that a drain or a reboot cannot stop it";
  if (lifecycle === "server") translation.note(`services.${name}.restart`, text);

  if (lifecycle === undefined && healthcheck && !healthcheck.disable)
    translation.note(
      `services.${name}.restart`,
      `${text}. This service counts as a server once it passes its health check`,
    );
}

const labelOf = ({ deploy, labels }: Service, key = LIFECYCLE_LABEL): string | undefined =>
  (deploy?.labels?.[key] ?? labels?.[key])?.trim().toLowerCase();
