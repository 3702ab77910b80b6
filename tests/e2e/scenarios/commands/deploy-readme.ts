/** Checks what the README shows of its first example: the screen of a release, and the picture of the cluster. */
import * as assert from "node:assert/strict";

import { blockOf } from "../../clients/reader";
import type { Example } from "../../fixtures/first-example";

/** Returns a screen's lines without numbers and waits, which depend on the machine's speed. */
const stableLinesOf = (screen: string) =>
  screen
    .trim()
    .split("\n")
    .filter(line => !line.startsWith("  waits for "))
    .map(line => line.trimEnd().replaceAll(/\d+(\.\d+)?/g, "N"));

/** @param screen - What `deploy` has printed after an edit of the application's code. */
export function assertScreenOfReadme({ reader }: Example, screen: string): void {
  assert.deepEqual(
    stableLinesOf(`$ digitalocean-swarm deploy\n${screen}`),
    stableLinesOf(reader.adapted(blockOf("README.md", "is live"))),
  );
}

/** Draws the picture that `--topology docs/images/topology.svg` saves. */
export async function drawExample({ world, reader }: Example): Promise<void> {
  const picture = await reader.run("digitalocean-swarm topology --svg");
  for (const name of ["shop_web", "shop_db", "manager-0"]) assert.ok(picture.includes(name), picture);
  // A droplet of the lab reports the CPUs and the memory of this machine, instead of those of s-1vcpu-2gb.
  world.picture = picture.replace(/\d+ CPUs?, [\d.]+ GB/, "1 CPU, 2 GB");
}
