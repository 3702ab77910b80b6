/** Selects the ports that a service publishes on the swarm. */
import type { Service } from "../table";
import type { TranslationContext } from "./context";

type Ports = NonNullable<Service["ports"]>;
export type Port = Ports[number];

/** Returns a port in Compose's short syntax. */
export const portText = ({ published, target, protocol = "tcp" }: Port): string =>
  `${published ? `${published}:` : ""}${target}${protocol === "tcp" ? "" : `/${protocol}`}`;

const ALL_ADDRESSES = ["", "0.0.0.0", "::"];
export const LOOPBACK = /^(127(\.\d{1,3}){3}|::1|localhost)$/;

/**
 * Returns the ports to publish, without their host addresses. Ports bound to a loopback address are meant to be private, so
 * they are dropped.
 */
export function publishedPorts(name: string, ports: Ports, { addError, note }: TranslationContext): Ports {
  const at = `services.${name}.ports`;
  const published = new Map<string, Port>();
  const loopbackTargets = new Set<number>();
  ports.forEach(({ host_ip = "", ...port }, i) => {
    const { target, protocol = "tcp", mode = "ingress" } = port;
    if (port.published === 0) delete port.published;
    const key = port.published ? `${port.published}/${protocol} ${mode}` : `${protocol} ${mode} to ${target}`;
    if (!target) addError(`${at}[${i}]`, "needs a `target`: the port in the container");
    else if (LOOPBACK.test(host_ip)) loopbackTargets.add(target);
    else if (!ALL_ADDRESSES.includes(host_ip))
      addError(
        `${at}[${i}]`,
        "has a host address, but Swarm publishes a port on all addresses; remove the address, and restrict access with the firewall",
      );
    else if ((published.get(key)?.target ?? target) !== target)
      addError(
        `${at}[${i}]`,
        "publishes a port that is already mapped to another target; choose another published port",
      );
    else published.set(key, port);
  });

  const [first, ...others] = loopbackTargets;
  if (first !== undefined)
    note(
      at,
      `ports on 127.0.0.1 are not published. Other services reach this service as ${name}:${first}${others.length > 0 ? ` and ${others.length} more` : ""}. \`digitalocean-swarm forward ${name} ${first}\` connects your machine to the service. To publish the port, remove the address, and allow access in the firewall`,
    );
  return [...published.values()];
}
