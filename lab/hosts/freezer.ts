import { readdir, readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import type { Container, ContainerInspectInfo } from "dockerode";

import { ignoreStatus } from "../engine/errors";

/**
 * Calls `kill` for a droplet's container. With cgroup v1, the processes of a paused container in it ignore
 * SIGKILL until they are thawed.
 */
export async function whileThawing(
  container: Container,
  kill: (container: Container) => Promise<unknown>,
): Promise<void> {
  const killing = kill(container);
  if (await Promise.race([killing.then(() => true), sleep(2000, false, { ref: false })])) return;
  await ignoreStatus(404, container.inspect().then(thaw));
  await killing;
}

async function thaw({ Id, HostConfig }: ContainerInspectInfo): Promise<void> {
  const root = path.join("/sys/fs/cgroup/freezer", HostConfig.CgroupParent ?? "", Id, "docker");
  // The folder is missing with cgroup v2, and a cgroup may be removed at any moment.
  for (const name of await readdir(root).catch(() => [])) {
    const state = path.join(root, name, "freezer.state");
    if ((await readFile(state, "utf8").catch(() => "")) === "FROZEN\n") await writeFile(state, "THAWED");
  }
}
