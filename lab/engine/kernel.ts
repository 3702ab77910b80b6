/** Settings of this machine's kernel that a lab needs. They are restored when the last lab is removed. */
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { enginePaths } from "./paths";
import type { Report } from "./prerequisites";

/** A setting, as sysctl names it. */
export interface KernelSetting {
  readonly name: string;
  /** The lowest value that is enough. */
  readonly least: number;
  /** The reason for the setting, shown to a user who has to set it by hand. */
  readonly why: string;
}

/** IP forwarding, which only labs with egress need. */
export const FORWARDING: KernelSetting = {
  name: "net.ipv4.ip_forward",
  least: 1,
  why: "this machine has to route for droplets with egress",
};

/**
 * The limit of inotify instances per user. A droplet's systemd, engine and services use about ten, and to the kernel all
 * droplets are one user. Many systems allow 128, which a dozen droplets use up: the next droplet exits while it boots.
 */
export const INOTIFY: KernelSetting = {
  name: "fs.inotify.max_user_instances",
  least: 1024,
  why: "droplets that find none left end while they boot",
};

/**
 * Makes a new network namespace take its settings from the one that it is made in. By default it takes those of this machine. But
 * Docker relies on the namespace of its routing mesh to inherit IP forwarding from the droplet.
 */
export const INHERITANCE: KernelSetting = {
  name: "net.core.devconf_inherit_init_net",
  least: 3,
  why: "the routing mesh of a droplet would pass no answer on",
};

/**
 * Raises a setting that is too low, and saves its former value.
 * @param root - The directory of the kernel's settings.
 * @throws If this user may not change it. The error says what to do.
 */
export async function raise(setting: KernelSetting, report: Report, root = "/proc/sys"): Promise<void> {
  const { name, least, why } = setting;
  const file = fileOf(root, name);
  const before = (await readFile(file, "utf8")).trim();
  if (Number(before) >= least) return;
  try {
    await writeFile(file, String(least));
  } catch (error) {
    throw new Error(`${name} is ${before}: ${why}. Run as root, or set it with: sysctl -w ${name}=${least}`, {
      cause: error,
    });
  }
  report(`set ${name} from ${before} to ${least}, until the last lab is down`);
  await mkdir(marks(), { recursive: true, mode: 0o700 });
  await writeFile(path.join(marks(), name), before, { flag: "wx" }).catch((error: unknown) => {
    // The value to restore is the one from before the first lab.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  });
}

/** Restores the settings that {@link raise} changed, unless somebody else has changed them since. */
export async function restoreKernel(report: Report, root = "/proc/sys"): Promise<void> {
  for (const { name, least } of [FORWARDING, INOTIFY, INHERITANCE]) {
    if (!(await readdir(marks()).catch((): string[] => [])).includes(name)) continue;
    const before = (await readFile(path.join(marks(), name), "utf8")).trim();
    if (Number(await readFile(fileOf(root, name), "utf8")) === least) {
      report(`setting ${name} back to ${before}`);
      await writeFile(fileOf(root, name), before);
    }
    await rm(path.join(marks(), name), { force: true });
  }
}

function fileOf(root: string, name: string): string {
  return path.join(root, ...name.split("."));
}

function marks(): string {
  return path.join(enginePaths().directory, "kernel");
}
