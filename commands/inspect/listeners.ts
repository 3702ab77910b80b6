/** Parses the listening sockets of a host's containers from the output of inspect.sh. */

/** A listening socket. */
export interface Listener {
  readonly protocol: string;
  readonly port: number;
  /** Whether the socket is bound to a loopback address, which is only reachable from inside the container. */
  readonly isLoopback: boolean;
}

/** The container of a task. */
export interface TaskView {
  readonly serviceId: string;
  readonly listeners: readonly Listener[];
}

/**
 * Matches 127.0.0.0/8 (also IPv4-mapped) and ::1 in /proc/net/tcp, which prints each group of four bytes in reverse order.
 */
const LOOPBACK = /^((0{16}FFFF0000)?.{6}7F|0{24}01000000)$/;

/**
 * Parses the service ID and the listening sockets of each container.
 * @param text - One `SERVICE tcp:ADDRESS:PORT ...;` entry per container. Addresses and ports are hexadecimal.
 */
export function parseTaskSockets(text: string): TaskView[] {
  return text
    .split(";")
    .filter(Boolean)
    .map(line => {
      const [serviceId = "", ...sockets] = line.trim().split(" ");
      const listeners = sockets.map(socket => {
        const [protocol = "", address = "", port = ""] = socket.split(":");
        return { protocol, port: parseInt(port, 16), isLoopback: LOOPBACK.test(address) };
      });
      return { serviceId, listeners };
    });
}
