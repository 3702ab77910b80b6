/** Ranks the services and ports at which visitors may enter an application. */
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { listOf } from "../../../../components/applications/stack/compose/tree";
import { portsOf } from "../../../../components/applications/stack/ports";
import { mayBeHttp } from "../../../../components/network/ports";
import { type Port, portText } from "../draft/suggestion";
import { connectsTo, type ServiceView, type View } from "../draft/view";
import { BARE_COMMAND, DASHBOARD, DATA_STORE, DEBUG_PORTS, FRONT, TOOL } from "../guesses";

/** A service and a port at which visitors may enter the application. */
export interface Front {
  readonly service: ServiceView;
  /** The port in the container. */
  readonly target: number;
}

export const frontText = ({ service, target }: Front): string => `${service.name}:${target}`;

/** Returns the ports that the swarm publishes, which are not those on 127.0.0.1. */
export function publishedPortsOf({ name, declared }: ServiceView, { compose }: View): Port[] {
  const onSwarm = new Set(portsOf(compose.file.services[name] ?? {}).map(portText));
  // `delete` returns true only once for each port, which also drops duplicates.
  return (declared.ports ?? []).filter(port => onSwarm.delete(portText(port)));
}

/** Returns whether a service seems to be a development tool, such as a mail catcher or a test runner. */
export const isTool = ({ name, software, declared: { entrypoint = [], command } }: ServiceView): boolean =>
  TOOL.test(`${name} ${software}`) ||
  /^(tests?|pytest|e2e)$/.test(name) ||
  (!command && BARE_COMMAND.test([entrypoint].flat().join(" ")));

/**
 * Returns whether a service is a database, a cache or a message broker. An application's image may have a
 * name such as `shop-postgres`, so the name must start with the data store's.
 */
export const isDataStore = (service: ServiceView): boolean =>
  service.software.search(DATA_STORE) === 0 && !isTool(service);

export const isApplication = (service: ServiceView): boolean => !isTool(service) && !isDataStore(service);
const isDashboard = ({ name, declared }: ServiceView): boolean => DASHBOARD.test(`${name} ${declared.image}`);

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

/** Returns the ports that may serve the application over HTTP, the likeliest first. If services have the same port, `--port` takes the first. */
export function frontsOf({ services }: Pick<View, "services">): Front[] {
  const score = (service: ServiceView) => {
    const { name, software, declared, build } = service;
    const signs = [
      !isDashboard(service),
      portsOf(declared).length > 0,
      PROXY_SOFTWARE.test(`${name} ${software}`),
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

  // Port 443 expects TLS, and port 9000 of PHP-FPM expects FastCGI.
  const isHttp = (port: number, { stage, declared }: ServiceView) =>
    mayBeHttp(port) && port !== 443 && !(port === 9000 && `${stage?.base} ${declared.image}`.includes("fpm"));
  return services
    .filter(isApplication)
    .sort((a, b) => score(b) - score(a))
    .flatMap(service =>
      containerPorts(service)
        .filter(
          (port, _, ports) => isHttp(port, service) && (ports.length === 1 || !DEBUG_PORTS.includes(port)),
        )
        .map(target => ({ service, target })),
    );
}

/**
 * Returns the other application services that might use a service as their database or tool. Returns none for
 * a proxy, a service with a `build`, or a client of one of the stack's data stores, because such a service is neither.
 */
function possibleClientsOf(service: ServiceView, services: View["services"]): ServiceView[] {
  if (service.build || PROXY_SOFTWARE.test(`${service.name} ${service.software}`)) return [];

  const usesDataStore = services.some(store => isDataStore(store) && connectsTo(service, store));
  // A service without a port cannot be the site, unless it is built, and its Dockerfile has not declared the port.
  if (usesDataStore && services.every(({ build }) => !build)) return [];
  return services.filter(other => isApplication(other) && other.declared.image !== service.declared.image);
}

/**
 * Returns the service and port to propose as the public site. Returns `undefined` if another service or
 * port could be the site.
 */
export function defaultFront(services: View["services"]): Front | undefined {
  const candidates = frontsOf({ services });
  const site = candidates[0]?.service;
  const fronts = candidates.filter(({ service }) => service === site);

  // Workers often share the site's image, and so have its `EXPOSE`.
  const isWorker = ({ build, written }: ServiceView) =>
    build &&
    JSON.stringify(build) === JSON.stringify(site?.build) &&
    written.command &&
    !(written.ports ?? written.expose) &&
    site?.written.ports;

  // The compose file has already chosen the site if it publishes only that service, unless it serves the other.
  const hasPorts = ({ declared }: ServiceView) => portsOf(declared).length > 0;
  const yieldsToSite = (other: ServiceView) =>
    site &&
    hasPorts(site) &&
    !hasPorts(other) &&
    (PROXY_SOFTWARE.test(site.software) || !(site.name in (other.declared.depends_on ?? {})));
  const hasOtherCandidate = candidates.some(
    ({ service }) =>
      service !== site && !isDashboard(service) && !isWorker(service) && !yieldsToSite(service),
  );
  if (!site || hasOtherCandidate || possibleClientsOf(site, services).length > 0) return undefined;

  // Among several ports, choose the only port that is 80, or that the image, PORT or the health check names.
  const isConfirmed = ({ service, target }: Front) =>
    imagePorts(service).includes(target) ||
    target === 80 ||
    service.environment.PORT === String(target) ||
    String(service.declared.healthcheck?.test).includes(`:${target}`);

  const [front, secondFront] = fronts.length > 1 ? fronts.filter(isConfirmed) : fronts;
  return secondFront ? undefined : front;
}
