/**
 * Extracts the compose keys that control how services are deployed, such as `depends_on`, and that are not part of a Swarm
 * service spec.
 */
import type { ComposeFile } from "../table";
import { getOwnProperty, mapValues } from "../tree";
import { type Awaited, hasRestartPolicy, type Lifecycle, lifecycleOf } from "./lifecycle";

/** The deployment settings of one service, in the format that nodes-program/src/deploy/model/request.py expects. */
export interface Release {
  /** Maps each service that this service depends on to the condition to wait for. */
  readonly depends_on: Readonly<Record<string, string>>;
  /**
   * Whether the service's task runs only once, with no retry if it fails. False if the service waits for a dependency
   * with `service_started`, because that dependency may not be ready at the first attempt.
   */
  readonly once: boolean;
  /** Whether every deployment resolves the image tag to a digest again (`pull_policy: always`). */
  readonly always_pull: boolean;
  /** Whether the service is a server or a one-off. Undefined if the compose file does not determine it. */
  readonly lifecycle?: Lifecycle;
  readonly has_restart_policy: boolean;
  /**
   * The service's `container_name`. It becomes an alias on all of the service's networks, but is not meant for other stacks
   * to use.
   */
  readonly container_name?: string;
  /** The service's `platform` if it names ARM, which no droplet has. A refusal then names this key, not its constraint. */
  readonly platform?: string;
}

/** Returns the deployment settings of each service, indexed by service name. */
export function releaseOf(file: ComposeFile, awaited: Awaited): Record<string, Release> {
  const services = file.services ?? {};
  return mapValues(services, (service, name) => {
    const { depends_on, links = [], deploy, platform, pull_policy, restart } = service;
    const linked: typeof depends_on = Object.fromEntries(links.map(link => [link.replace(/:.*/, ""), {}]));
    const dependencies = Object.entries({ ...linked, ...depends_on })
      .filter(([dependency]) => getOwnProperty(services, dependency))
      .map(([dependency, { condition = "service_started" }]) => [dependency, condition] as const);
    const areDependenciesReady =
      dependencies.length > 0 && dependencies.every(([, condition]) => condition !== "service_started");

    return {
      depends_on: Object.fromEntries(dependencies),
      once:
        awaited.completed.has(name) &&
        areDependenciesReady &&
        restart === undefined &&
        !deploy?.restart_policy,
      always_pull: pull_policy === "always",
      lifecycle: lifecycleOf(name, service, awaited),
      has_restart_policy: hasRestartPolicy(service),
      container_name: service.container_name,
      platform: platform?.startsWith("linux/arm") ? platform : undefined,
    };
  });
}
