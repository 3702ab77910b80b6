/** The last line of `deploy` after each kind of change to the cluster, while the only stack stays the same. */
import * as assert from "node:assert/strict";

import { provideProxy } from "../../clients/https";
import type { Example } from "../../fixtures/first-example";
import { provide } from "../../fixtures/public-images/images";

/** Returns the last line of a screen, without the line breaks that the terminal's width has added. */
const lastLineOf = (screen: string): string => screen.trim().replaceAll("\n  ", " ").split("\n").at(-1) ?? "";

/** @param deploy - Runs `deploy` with these flags, and returns its screen. */
export async function showResults(
  example: Example,
  deploy: (flags: string) => Promise<string>,
): Promise<void> {
  const { world, reader, swarm } = example;
  const endings: [string, RegExp][] = [];
  const change = async (config: Record<string, unknown>, ending: RegExp, flags = "--yes") => {
    await reader.configure(config, "prod");
    const screen = await deploy(flags);
    endings.push([lastLineOf(screen), ending]);
    return screen;
  };

  // Each droplet of the example waits for these images.
  await provideProxy(world, /jobs/);
  await provide(world, "postgres", "17", /jobs/);
  await deploy("--yes");
  await change({}, /^Unchanged: https:\/\/shop\.example\.org \(\d+ s\)$/);

  const jobs = { count: 1, image: "debian-13-x64" };
  await change({ workers: { jobs } }, /^Done in \d+ s: added the node jobs-0\b/);
  assert.match(
    await change(
      { "workers.jobs.revision": 2 },
      /^Done in \d+ s: replaced the node jobs-0 with jobs-0-2\b/,
      "",
    ),
    /creates Droplet swarm-jobs-0-2[^]*DELETES Droplet swarm-jobs-0[^]*yes\/no[^]*deleting Droplet/,
  );

  await swarm("ssh jobs-0-2 docker swarm leave");
  await change(
    { "swarm.reconcile": "a" },
    /: repaired the node jobs-0-2, which has rejoined under a new ID\.$/,
  );
  await change({ "workers.jobs.count": 0 }, /^Done in \d+ s: removed the node jobs-0-2\b/);

  await change(
    { "swarm.workerTokenRotation": 1, "firewall.sshFrom": ["198.18.0.0/15", "192.0.2.0/24"] },
    /^Done in \d+ s: rotated the workers' join token; changed Firewall swarm\.$/,
  );
  for (const [lastLine, expected] of endings) assert.match(lastLine, expected);
}
