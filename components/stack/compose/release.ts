/** The keys of a compose file that say how its services are released, and that no service in a swarm has. */
import type { ComposeFile } from "./table";
import { mapValues } from "./tree";

const COMPLETED = "service_completed_successfully";

/** How a service is released, as deploy-stack.py takes it. */
export interface Release {
  /** The condition for each service that it waits for. */
  readonly depends_on: Readonly<Record<string, string>>;
  /** Whether it gets no second try. Another one may help if a service that it needs has only started. */
  readonly once: boolean;
  /** Whether each deployment looks its tag up again. */
  readonly always_pull: boolean;
}

/** Returns how each service is released. */
export function releaseOf(file: ComposeFile): Record<string, Release> {
  const services = file.services ?? {};
  return mapValues(services, ({ depends_on = {}, deploy, pull_policy, restart }, name) => {
    const needs = Object.entries(depends_on)
      .filter(([other]) => other in services)
      .map(([other, { condition = "service_started" }]) => [other, condition] as const);
    const isAllReady = needs.length > 0 && needs.every(([, condition]) => condition !== "service_started");
    return {
      depends_on: Object.fromEntries(needs),
      once: isAwaited(name, file) && isAllReady && restart === undefined && !deploy?.restart_policy,
      always_pull: pull_policy === "always",
    };
  });
}

/** Returns whether another service waits for one to end. */
export function isAwaited(name: string, { services = {} }: ComposeFile): boolean {
  return Object.values(services).some(other => other.depends_on?.[name]?.condition === COMPLETED);
}
