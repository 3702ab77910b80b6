/** Encrypted overlay networks need ESP and the modules of their tunnel in this machine's kernel, which the droplets share. */
import { existsSync } from "node:fs";

import { execa } from "execa";

import { NO_FALLBACK_TUNNELS, raise } from "./kernel";
import type { Report } from "./prerequisites";

/** nodes-program/src/boot/tunnel.sh has the same list. */
const MODULES = ["xfrm_user", "esp4", "fou", "ipip"];

/** Returns whether a droplet finds all modules of the tunnel loaded. */
export const hasTunnelModules = (): boolean => MODULES.every(name => existsSync(`/sys/module/${name}`));

/** Loads the modules if this machine has all of them, because droplets cannot load modules. */
export async function loadTunnelModules(report: Report): Promise<void> {
  if (!(await modprobe("--dry-run"))) return;
  await raise(NO_FALLBACK_TUNNELS, report);
  if (!(await modprobe()))
    report(`could not load ${MODULES.join(", ")}: encrypted overlay networks will not work`);
}

/** Returns whether modprobe is installed and succeeds. */
async function modprobe(...flags: readonly string[]): Promise<boolean> {
  const { failed } = await execa("modprobe", [...flags, "--all", ...MODULES], {
    reject: false,
    timeout: 60_000,
  });
  return !failed;
}
