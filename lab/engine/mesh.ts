/** The routing mesh and the virtual addresses of services need IPVS in this machine's kernel, which the droplets share. */
import { existsSync } from "node:fs";

import { execa } from "execa";

/** Returns whether the kernel supports IPVS. Loads the kernel modules first, because droplets cannot load them. */
export async function hasMesh(): Promise<boolean> {
  // Ignore modprobe's result, because it can fail even though IPVS is built into the kernel.
  await execa("modprobe", ["--all", "ip_vs", "ip_vs_rr", "xt_ipvs"], { reject: false, timeout: 60_000 });
  return existsSync("/proc/net/ip_vs");
}

/** Adapts a compose file to this kernel. Without IPVS there is no routing mesh, so `ports: ["80:80"]` gets `mode: host`. */
export async function forThisKernel(compose: string): Promise<string> {
  if (await hasMesh()) return compose;
  return compose.replaceAll(
    /ports: \["(\d+):(\d+)"\]/g,
    "ports: [{ published: $1, target: $2, mode: host }]",
  );
}

/** Returns the line that lets other services reach a service on this kernel. Without IPVS there are no virtual IPs. */
export async function endpointForThisKernel(): Promise<string> {
  return (await hasMesh()) ? "" : "\n    deploy: { endpoint_mode: dnsrr }";
}
