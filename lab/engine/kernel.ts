/** Settings of this machine's kernel that a lab needs. They are restored when the last lab is removed. */
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { enginePaths } from "./paths";
import type { Report } from "./prerequisites";

/** A sysctl setting and the minimum value that the lab needs. */
export interface KernelSetting {
  readonly name: string;
  /** The minimum value that the lab needs. */
  readonly minimum: number;
  /** The reason for the setting, shown to a user who has to set it by hand. */
  readonly why: string;
}

/** IP forwarding, which is needed only if the lab was started with `--egress`. */
export const FORWARDING: KernelSetting = {
  name: "net.ipv4.ip_forward",
  minimum: 1,
  why: "--egress needs this machine to forward the droplets' packets",
};

/**
 * The limit of inotify instances per user. A droplet's systemd, Docker engine and services use about ten, and all droplets
 * count as the same user. The common limit of 128 is used up by a dozen droplets, and the next droplet then exits during
 * boot.
 */
export const INOTIFY: KernelSetting = {
  name: "fs.inotify.max_user_instances",
  minimum: 1024,
  why: "droplets fail to boot when the inotify instances run out",
};

/**
 * Makes a new network namespace inherit its settings from the namespace that creates it, rather than from this machine's
 * initial namespace. Docker creates a namespace for its routing mesh, and expects it to inherit the droplet's IP forwarding.
 */
export const INHERITANCE: KernelSetting = {
  name: "net.core.devconf_inherit_init_net",
  minimum: 3,
  why: "with this value, Docker's routing mesh in the droplets cannot forward responses",
};

/** Keeps the module ipip from adding a device tunl0 to every network namespace, as a real node does before loading it. */
export const NO_FALLBACK_TUNNELS: KernelSetting = {
  name: "net.core.fb_tunnels_only_for_init_net",
  minimum: 1,
  why: "with this value, the module ipip adds a device tunl0 to every container on this machine",
};

/**
 * Raises a sysctl setting if it is below the minimum, and saves the previous value so that it can be restored.
 * @param root - The directory of the kernel's settings.
 * @throws If the user has no permission to change the setting. The error includes the command to run.
 */
export async function raise(setting: KernelSetting, report: Report, root = "/proc/sys"): Promise<void> {
  const { name, minimum, why } = setting;
  const file = fileOf(root, name);
  const before = (await readFile(file, "utf8")).trim();
  if (Number(before) >= minimum) return;
  try {
    await writeFile(file, String(minimum));
  } catch (error) {
    throw new Error(
      `${name} is ${before}: ${why}. Run as root, or set it with: sysctl -w ${name}=${minimum}`,
      {
        cause: error,
      },
    );
  }
  report(`set ${name} from ${before} to ${minimum}, until the last lab is down`);
  await mkdir(savedValuesDirectory(), { recursive: true, mode: 0o700 });
  await writeFile(path.join(savedValuesDirectory(), name), before, { flag: "wx" }).catch((error: unknown) => {
    // If a previous value is already saved, keep it: it is the original from before any lab changed the setting.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  });
}

/** Restores the settings that {@link raise} changed, unless somebody else has changed them since. */
export async function restoreKernel(report: Report, root = "/proc/sys"): Promise<void> {
  for (const { name, minimum } of [FORWARDING, INOTIFY, INHERITANCE, NO_FALLBACK_TUNNELS]) {
    if (!(await readdir(savedValuesDirectory()).catch((): string[] => [])).includes(name)) continue;
    const before = (await readFile(path.join(savedValuesDirectory(), name), "utf8")).trim();
    if (Number(await readFile(fileOf(root, name), "utf8")) === minimum) {
      report(`setting ${name} back to ${before}`);
      await writeFile(fileOf(root, name), before);
    }
    await rm(path.join(savedValuesDirectory(), name), { force: true });
  }
}

function fileOf(root: string, name: string): string {
  return path.join(root, ...name.split("."));
}

function savedValuesDirectory(): string {
  return path.join(enginePaths().directory, "kernel");
}
