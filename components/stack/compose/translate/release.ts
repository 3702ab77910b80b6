/** The keys of a compose file that say how its services are released, and that no service in a swarm has. */
import type { ComposeFile } from "../table";
import { mapValues, own } from "../tree";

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
  const awaited = awaitedIn(file);
  return mapValues(services, ({ depends_on, links = [], deploy, pull_policy, restart }, name) => {
    const linked: typeof depends_on = Object.fromEntries(links.map(link => [link.replace(/:.*/, ""), {}]));
    const needs = Object.entries({ ...linked, ...depends_on })
      .filter(([other]) => own(services, other))
      .map(([other, { condition = "service_started" }]) => [other, condition] as const);
    const isAllReady = needs.length > 0 && needs.every(([, condition]) => condition !== "service_started");
    return {
      depends_on: Object.fromEntries(needs),
      once: awaited.has(name) && isAllReady && restart === undefined && !deploy?.restart_policy,
      always_pull: pull_policy === "always",
    };
  });
}

/** Returns the services whose end another one waits for. */
export function awaitedIn({ services = {} }: ComposeFile): Set<string> {
  const needs = Object.values(services).flatMap(({ depends_on = {} }) => Object.entries(depends_on));
  return new Set(
    needs.filter(([, one]) => one.condition === "service_completed_successfully").map(([name]) => name),
  );
}
