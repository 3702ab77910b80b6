import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { forThisKernel } from "../engine/mesh";

const FILE = path.resolve(__dirname, "../../examples/hello/compose.yaml");

/**
 * Returns the demo's stack. It uses the busybox image that is preloaded on each droplet, because the lab cannot reach a
 * registry. The image name is written into the compose text instead of being passed as a variable: without a saved
 * configuration, the program treats every variable as a secret and masks its value in messages.
 */
export async function helloStack(): Promise<{ readonly compose: string }> {
  const compose = (await readFile(FILE, "utf8")).replace(/\$\{IMAGE:-.*?\}/, "lab/workload:1");
  return { compose: await forThisKernel(compose) };
}
