/** Ranks the services and ports at which visitors may enter an application. */
import { mayBeHttp } from "../../../components/network/ports";
import { listOf } from "../../../components/stack/compose/tree";
import { portsOf } from "../../../components/stack/ports";
import type { ServiceView, View } from "./draft";
import { BARE_COMMAND, DASHBOARD, DATA_STORE, DEBUG_PORTS, FRONT, PROXY, TOOL } from "./guesses";

export interface Front {
  readonly name: string;
  /** The port in the container. */
  readonly target: number;
}

export const isTool = ({ name, software, declared: { entrypoint = [], command } }: ServiceView): boolean =>
  TOOL.test(`${name} ${software}`) ||
  /^(tests?|pytest|e2e)$/.test(name) ||
  (!command && BARE_COMMAND.test([entrypoint].flat().join(" ")));

/** An application's image may have a name such as `shop-postgres`, so the name must start with the data store's. */
export const isDataStore = (service: ServiceView): boolean =>
  service.software.search(DATA_STORE) === 0 && !isTool(service);

/** Returns the ports on which a service's image says that it listens. */
export function imagePorts({ stage, software }: ServiceView): number[] {
  if (stage?.exposed.length) return stage.exposed;
  return /^(nginx|caddy|httpd)$/.test(software) ? [80] : [];
}

/** Returns the TCP ports of a service's container, from the compose file or else from its image. */
export function containerPorts(service: ServiceView): number[] {
  const { declared, written } = service;
  const ports = [
    ...portsOf(declared)
      .filter(({ protocol = "tcp" }) => protocol === "tcp")
      .map(({ target }) => target),
    ...Object.entries(declared.labels ?? {})
      .filter(([key]) => key.endsWith(".server.port"))
      .map(([, port]) => Number(port)),
    ...listOf(written.expose).map(port => parseInt(String(port))),
  ].filter(Boolean);
  return [...new Set(ports.length > 0 ? ports : imagePorts(service))];
}

/** Returns the ports that may serve the application over HTTP, the likeliest first. */
export function frontsOf({ services }: View): Front[] {
  const score = (service: ServiceView) => {
    const { name, software, declared, build } = service;
    const signs = [
      !DASHBOARD.test(`${name} ${declared.image}`),
      portsOf(declared).length > 0,
      PROXY.test(`${name} ${software}`),
      FRONT.test(name),
      portsOf(declared).some(({ published }) => published === 80),
      build !== undefined,
      !services.some(
        other => name in (other.declared.depends_on ?? {}) && portsOf(other.declared).length > 0,
      ),
    ];
    // Each sign outweighs all later ones.
    return signs.reduce((sum, sign) => 2 * sum + Number(sign), 0);
  };
  const isHttp = (port: number, { stage, declared }: ServiceView) =>
    mayBeHttp(port) && port !== 443 && !(port === 9000 && `${stage?.base} ${declared.image}`.includes("fpm"));
  return services
    .filter(service => !isTool(service) && !isDataStore(service))
    .sort((a, b) => score(b) - score(a))
    .flatMap(service =>
      containerPorts(service)
        .filter((port, _, all) => isHttp(port, service) && (all.length === 1 || !DEBUG_PORTS.includes(port)))
        .map(target => ({ name: service.name, target })),
    );
}
