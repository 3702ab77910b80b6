/** Reads the ports on which the containers of a host listen, as look.sh prints them. */

/** A socket that waits for clients. */
export interface Listener {
  readonly protocol: string;
  readonly port: number;
  /** Whether only the container itself reaches it. */
  readonly isLoopback: boolean;
}

/** The container of a task. */
export interface TaskView {
  readonly serviceId: string;
  readonly listeners: readonly Listener[];
}

/** 127.0.0.0/8, also inside an IPv6 address, and ::1. The kernel prints each four bytes with the last one first. */
const LOOPBACK = /^((0{16}FFFF0000)?.{6}7F|0{24}01000000)$/;

/** @param text - For each container `SERVICE tcp:ADDRESS:PORT ...;`, in hexadecimal as in /proc/net/tcp. */
export function tasksIn(text: string): TaskView[] {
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
