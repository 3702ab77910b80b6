/** The routing mesh and the virtual addresses of services need IPVS in this machine's kernel, which the droplets share. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";

/** Returns whether the kernel supports IPVS. Loads the kernel modules first, because droplets cannot load them. */
export async function hasMesh(): Promise<boolean> {
  // Ignore modprobe's result, because it can fail even though IPVS is built into the kernel. Use execFile instead of execa:
  // if modprobe is not installed, execa would keep this process alive until the timeout.
  await new Promise(resolve =>
    execFile("modprobe", ["--all", "ip_vs", "ip_vs_rr", "xt_ipvs"], { timeout: 60_000 }, resolve),
  );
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
