/** The routing mesh and the virtual addresses of services need IPVS in this machine's kernel, which the droplets share. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";

/** Returns whether the kernel has IPVS. It loads the modules first, as a droplet cannot. */
export async function hasMesh(): Promise<boolean> {
  // A kernel may have IPVS built in, or no modules at all, so the file decides.
  // If there is no modprobe, execa would keep this process alive until the timeout.
  await new Promise(ended =>
    execFile("modprobe", ["--all", "ip_vs", "ip_vs_rr", "xt_ipvs"], { timeout: 60_000 }, ended),
  );
  return existsSync("/proc/net/ip_vs");
}

/** Returns the text of a compose file as it serves on this kernel: without IPVS, `ports: ["80:80"]` gets `mode: host`. */
export async function forThisKernel(compose: string): Promise<string> {
  if (await hasMesh()) return compose;
  return compose.replaceAll(
    /ports: \["(\d+):(\d+)"\]/g,
    "ports: [{ published: $1, target: $2, mode: host }]",
  );
}
