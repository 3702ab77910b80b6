/** This package, as it is installed or cloned. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

export const PACKAGE_ROOT = path.dirname(require.resolve("digitalocean-swarm/package.json"));

export const MANIFEST = JSON.parse(readFileSync(path.join(PACKAGE_ROOT, "package.json"), "utf8")) as {
  readonly name: string;
  readonly version: string;
};
