/** The shell commands that add a reserved IP to a droplet's public interface and remove it. They run inside the droplet. */

const shell = (script: string, address: string): string[] => ["/bin/sh", "-c", script, "sh", address];

/**
 * Returns the command that adds a reserved IP to eth0. It also sends a gratuitous ARP, so that other droplets and this
 * machine stop sending the IP's traffic to the previous droplet.
 */
export function attaching(address: string): string[] {
  return shell(
    'ip address replace "$1/32" dev eth0 && busybox arping -q -U -c 1 -w 1 -I eth0 "$1"; ' +
      'ip -brief address show dev eth0 | grep -qF " $1/32"',
    address,
  );
}

/** Returns the command that removes a reserved IP from eth0. */
export function detaching(address: string): string[] {
  return shell(
    'ip address delete "$1/32" dev eth0 2>/dev/null; ! ip -brief address | grep -qF " $1/32"',
    address,
  );
}
