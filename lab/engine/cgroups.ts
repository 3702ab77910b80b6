/** Mounts cgroups if the machine's init system has not, and gives each lab a parent cgroup for its droplets. */
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rmdir, writeFile } from "node:fs/promises";

import { execa } from "execa";

import { type Report, searchPath } from "./prerequisites";

const ROOT = "/sys/fs/cgroup";

/** Mounts cgroups if none are mounted: v2 if it offers the cpu, memory and pids controllers, otherwise v1. */
export async function ensureCgroups(report: Report): Promise<void> {
  const mounts = await readFile("/proc/mounts", "utf8");
  if (mounts.split("\n").some(line => / cgroup2? /.test(line))) return;
  report("mounting the kernel's control groups");
  await mount(["-t", "cgroup2", "none", ROOT]);
  const controllers = (await readFile(`${ROOT}/cgroup.controllers`, "utf8")).split(/\s+/);
  if (["cpu", "memory", "pids"].every(controller => controllers.includes(controller))) return;
  await execa("umount", [ROOT], { env: { PATH: searchPath() }, timeout: 10_000 });
  await mountVersion1();
}

/** Returns the parent cgroup of a lab's droplets, in the format that Docker expects for the given cgroup driver. */
export function cgroupParent(lab: string, driver?: string): string {
  return driver === "systemd" ? sliceOf(lab) : `/${sliceOf(lab)}`;
}

/**
 * Gives a lab's droplets ten times the default share of the CPU. Call it once a droplet has started, which creates the cgroup.
 *
 * Outside a cgroup, each thread of Pulumi gets the same share as all droplets together. Their engines then miss each other's
 * heartbeats, which Pulumi cannot cause on DigitalOcean. systemd puts Pulumi into a cgroup too, so nothing is changed there.
 */
export async function prioritizeDroplets(lab: string, driver?: string): Promise<void> {
  if (process.getuid?.() !== 0 || driver === "systemd") return;
  const shares = {
    [`${ROOT}/cpu/${sliceOf(lab)}/cpu.shares`]: "10240",
    [`${ROOT}/${sliceOf(lab)}/cpu.weight`]: "1000",
  };
  for (const [file, share] of Object.entries(shares)) if (existsSync(file)) await writeFile(file, share);
}

/** Returns the CPU time that a lab's droplets have used, including droplets that have been deleted. */
export async function dropletCpuSeconds(lab: string): Promise<number> {
  const version1 = `${ROOT}/cpuacct/${sliceOf(lab)}/cpuacct.usage`;
  if (existsSync(version1)) return Number(await readFile(version1, "utf8")) / 1e9;
  const version2 = `${ROOT}/${sliceOf(lab)}/cpu.stat`;
  // The lab's cgroup does not exist until the first droplet starts.
  if (!existsSync(version2)) return 0;
  return Number(/^usage_usec (\d+)/m.exec(await readFile(version2, "utf8"))?.[1]) / 1e6;
}

/**
 * Removes the cgroup of a lab that has no droplets left. Without root this does nothing, and the cgroup remains until a
 * reboot.
 */
export async function removeCgroup(lab: string): Promise<void> {
  if (process.getuid?.() !== 0 || !existsSync(ROOT)) return;
  // cgroup v1 has a separate hierarchy for each controller.
  for (const hierarchy of [".", ...(await readdir(ROOT))])
    if (existsSync(`${ROOT}/${hierarchy}/${sliceOf(lab)}`))
      await removeTree(`${ROOT}/${hierarchy}/${sliceOf(lab)}`);
}

async function removeTree(group: string): Promise<void> {
  for (const entry of await readdir(group, { withFileTypes: true }))
    if (entry.isDirectory()) await removeTree(`${group}/${entry.name}`);
  await rmdir(group);
}

/** Returns the name of a lab's systemd slice. Hyphens are replaced, because systemd reads them as nesting levels. */
function sliceOf(lab: string): string {
  return `swarm_lab_${lab.replaceAll("-", "_")}.slice`;
}

async function mountVersion1(): Promise<void> {
  await mount(["-t", "tmpfs", "-o", "mode=755", "cgroup", ROOT]);
  // The columns of each line: name, hierarchy, number of groups, enabled.
  const table = (await readFile("/proc/cgroups", "utf8")).trim().split("\n").slice(1);
  for (const line of table) {
    const [name, , , enabled] = line.split(/\s+/);
    if (name === undefined || enabled !== "1") continue;
    await mkdir(`${ROOT}/${name}`);
    await mount(["-t", "cgroup", "-o", name, name, `${ROOT}/${name}`]);
  }
  await mkdir(`${ROOT}/systemd`);
  await mount(["-t", "cgroup", "-o", "none,name=systemd", "systemd", `${ROOT}/systemd`]);
}

async function mount(args: readonly string[]): Promise<void> {
  await execa("mount", args, { env: { PATH: searchPath() }, timeout: 10_000 });
}
