/** Reads what nodes-program/src/deploy/apply/report.py has printed, in this update or in an earlier one. */
import type { PortRoute, Route } from "../../network/url-check";

/** A service of a stack, as of the last deployment. */
export interface ServiceOutput {
  /** The service's name in the swarm, such as `shop_web`. */
  readonly name: string;
  /** The service's image, including the digest if the image comes from a registry. */
  readonly image: string;
  /** The number of running tasks. */
  readonly replicas: number;
  /** The published ports, such as `80/tcp`. */
  readonly ports: string[];
  /** The URLs from the service's `x-ports`. */
  readonly urls: string[];
}

export interface DeploymentResult {
  readonly services: ServiceOutput[];
  readonly routes: readonly Route[];
  /** The address of the ingress at the time of the deployment. */
  readonly address?: string;
  /** The published ports whose label allows a 5xx status. */
  readonly allowedPorts: readonly PortRoute[];
}

/** @param servicesJson - The result line of `stdout`. */
export function parseDeploymentResult(servicesJson: string, stdout: string): DeploymentResult {
  const { ports = [] } = JSON.parse(/\{"ports".*\}$/m.exec(stdout)?.[0] ?? "{}") as { ports?: PortRoute[] };
  const printed = JSON.parse(stdout.match(/\{"routes".*\}$/gm)?.at(-1) ?? "{}") as Partial<DeploymentResult>;

  // LEGACY: earlier versions have printed no routes, and the first versions no `urls` either.
  const listed = JSON.parse(servicesJson) as Omit<ServiceOutput, "urls">[];
  const services = listed.map((service): ServiceOutput => ({ urls: [], ...service }));
  const routes =
    printed.routes ??
    services
      .filter(({ replicas }) => replicas > 0)
      .flatMap(({ name, urls }) => urls.map(url => ({ url, service: name, ids: [] })));

  return { services, routes, address: printed.address, allowedPorts: ports };
}
