/** Chooses the port on this machine. */
import { once } from "node:events";
import { type AddressInfo, connect, type Server } from "node:net";

import { MAX_PORT } from "../../usage/options";

export const LOOPBACK = "127.0.0.1";
/** The second choice is predictable, such as 15432, so that a client's saved settings keep working. */
const FALLBACK_PORT_OFFSET = 10_000;
const PROBE_MS = 3000;

/** Listens on the preferred port of the loopback address, or else on another. Returns the port. */
export async function listen(server: Server, preferred: number): Promise<number> {
  for (const port of [preferred, preferred + FALLBACK_PORT_OFFSET]) {
    if (port > MAX_PORT || (await isServed(LOOPBACK, port)) || (await isServed("::1", port))) continue;
    try {
      return await bind(server, port);
    } catch (error) {
      if (!["EADDRINUSE", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  }
  return bind(server, 0);
}

async function bind(server: Server, port: number): Promise<number> {
  await once(server.listen(port, LOOPBACK), "listening");
  return (server.address() as AddressInfo).port;
}

/**
 * Returns whether another program already serves a local port. Binding can succeed although a local database
 * serves `localhost`: on ::1, by Docker's NAT rules, or on macOS by the wildcard address. Clients would then
 * confuse that database with the cluster's.
 */
function isServed(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: PROBE_MS });
  return new Promise<boolean>(resolve => {
    socket.on("connect", () => resolve(true));
    socket.on("timeout", () => resolve(true));
    socket.on("error", () => resolve(false));
  }).finally(() => socket.destroy());
}
