/** Decides which ports of a service a swarm publishes. */
import type { Service } from "../table";
import type { Reading } from "./reading";

type Ports = NonNullable<Service["ports"]>;

const ALL_ADDRESSES = ["", "0.0.0.0", "::"];
const LOOPBACK = /^(127(\.\d{1,3}){3}|::1|localhost)$/;

/** Returns the ports without their addresses. A port on a loopback address is not for the public, and is left out. */
export function publishedPorts(name: string, ports: Ports, { complain, note }: Reading): Ports {
  const at = `services.${name}.ports`;
  const published = new Map<string, Ports[number]>();
  const inside = new Set<number>();
  ports.forEach(({ host_ip = "", ...port }, i) => {
    const { target, protocol = "tcp", mode = "ingress" } = port;
    if (port.published === 0) delete port.published;
    const key = port.published ? `${port.published}/${protocol} ${mode}` : `${protocol} ${mode} to ${target}`;
    if (!target) complain(`${at}[${i}]`, "needs a `target`: the port in the container");
    else if (LOOPBACK.test(host_ip)) inside.add(target);
    else if (!ALL_ADDRESSES.includes(host_ip))
      complain(
        `${at}[${i}]`,
        "has an address, and a swarm publishes a port on all of them; remove the address, and let the firewall say who reaches the port",
      );
    else if ((published.get(key)?.target ?? target) !== target)
      complain(`${at}[${i}]`, "publishes a port that leads to another target already; take another one");
    else published.set(key, port);
  });
  const [first, ...others] = inside;
  if (first !== undefined)
    note(
      at,
      `what is on 127.0.0.1 is not published. Other services reach it as ${name}:${first}${others.length > 0 ? ` and ${others.length} more` : ""}. To reach it from outside, remove the address: the firewall says who may`,
    );
  return [...published.values()];
}
