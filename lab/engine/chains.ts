/** Detects and removes the iptables chains that dockerd creates and leaves behind when it exits. */
import { readdir, readFile, readlink } from "node:fs/promises";

import { execa } from "execa";

import { searchPath } from "./prerequisites";

const FILTER_CHAINS = [
  "DOCKER-USER",
  "DOCKER-FORWARD",
  "DOCKER-CT",
  "DOCKER-BRIDGE",
  "DOCKER-INTERNAL",
  "DOCKER-ISOLATION-STAGE-1",
  "DOCKER-ISOLATION-STAGE-2",
  "DOCKER",
];

/** Returns whether a Docker engine has already created its iptables chains on this machine. */
export async function chainsExist(): Promise<boolean> {
  return (await iptables(["-t", "filter", "-S", "DOCKER-USER"])) === 0;
}

/**
 * Returns whether any dockerd is running in this machine's network namespace, and therefore needs Docker's iptables chains.
 * It may be the system's engine, or one started with another `SWARM_LAB_HOME`. Engines inside droplets do not count, because
 * they have their own network namespaces and chains.
 */
export async function engineRuns(): Promise<boolean> {
  const own = await readlink("/proc/self/ns/net");
  for (const pid of (await readdir("/proc")).filter(name => /^\d+$/.test(name))) {
    // A process may exit while this loop inspects it, so read errors are ignored.
    const name = await readFile(`/proc/${pid}/comm`, "utf8").catch(() => "");
    if (name.trim() !== "dockerd") continue;
    if ((await readlink(`/proc/${pid}/ns/net`).catch(() => "")) === own) return true;
  }
  return false;
}

/** Removes Docker's iptables chains. Call it only when no Docker engine is running. */
export async function removeChains(): Promise<void> {
  for (const chain of FILTER_CHAINS) await iptables(["-t", "filter", "-D", "FORWARD", "-j", chain]);
  for (const chain of FILTER_CHAINS) await iptables(["-t", "filter", "-F", chain]);
  for (const chain of FILTER_CHAINS) await iptables(["-t", "filter", "-X", chain]);
  const local = ["-m", "addrtype", "--dst-type", "LOCAL", "-j", "DOCKER"];
  await iptables(["-t", "nat", "-D", "PREROUTING", ...local]);
  await iptables(["-t", "nat", "-D", "OUTPUT", "!", "-d", "127.0.0.0/8", ...local]);
  await iptables(["-t", "nat", "-F", "DOCKER"]);
  await iptables(["-t", "nat", "-X", "DOCKER"]);
}

/** Runs iptables and returns its exit status. It does not throw on failure, because a chain may simply not exist. */
async function iptables(args: readonly string[]): Promise<number | undefined> {
  const { exitCode } = await execa("iptables", ["--wait", "5", ...args], {
    reject: false,
    timeout: 10_000,
    env: { PATH: searchPath() },
  });
  return exitCode;
}
