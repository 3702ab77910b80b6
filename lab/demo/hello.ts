import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { forThisKernel } from "../engine/mesh";

const FILE = path.resolve(__dirname, "../../examples/hello/compose.yaml");

/**
 * Returns the demo's stack, with the busybox that each droplet has, because the lab reaches no registry. The image is not given as
 * a variable: without a saved configuration the program takes every variable for a secret, and hides it in messages.
 */
export async function helloStack(): Promise<{ readonly compose: string }> {
  const compose = (await readFile(FILE, "utf8")).replace(/\$\{IMAGE:-.*?\}/, "lab/workload:1");
  return { compose: await forThisKernel(compose) };
}
