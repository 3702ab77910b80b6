/** Ranks the services and ports at which visitors may enter an application. */
import { mayBeHttp } from "../../../../components/network/ports";
import { listOf } from "../../../../components/stack/compose/tree";
import { portsOf } from "../../../../components/stack/ports";
import { type Port, portText } from "../draft/finding";
import type { ServiceView, View } from "../draft/view";
import { BARE_COMMAND, DASHBOARD, DATA_STORE, DEBUG_PORTS, FRONT, PROXY, TOOL } from "../guesses";

export interface Front {
  readonly service: ServiceView;
  /** The port in the container. */
  readonly target: number;
}

export const frontText = ({ service, target }: Front): string => `${service.name}:${target}`;

/** Returns the ports that the swarm publishes, which are not those on 127.0.0.1. */
export function publishedPortsOf({ name, declared }: ServiceView, { compose }: View): Port[] {
  const onSwarm = new Set(portsOf(compose.file.services[name] ?? {}).map(portText));
  return (declared.ports ?? []).filter(port => onSwarm.delete(portText(port)));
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
export function frontsOf({ services }: Pick<View, "services">): Front[] {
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
        .map(target => ({ service, target })),
    );
}

/** Returns the likeliest front, unless several applications publish a port, or nothing shows on which port it serves. */
export function likelyFront(services: View["services"]): string | undefined {
  const all = frontsOf({ services });
  const fronts = all.filter(({ service }) => service === all[0]?.service);
  const isRival = ({ service: { name, declared } }: Front) =>
    portsOf(declared).length > 0 && !DASHBOARD.test(`${name} ${declared.image}`);
  if (all.slice(fronts.length).some(isRival)) return undefined;

  const isConfirmed = ({ service, target }: Front) =>
    imagePorts(service).includes(target) ||
    target === 80 ||
    service.environment.PORT === String(target) ||
    String(service.declared.healthcheck?.test).includes(`:${target}`);

  const [front, other] = fronts.length > 1 ? fronts.filter(isConfirmed) : fronts;
  return front && !other ? frontText(front) : undefined;
}
