import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { parse } from "yaml";

import { CliDriver, CLUSTER, hasPulumiCli } from "./cli";
import type { Driver, StackConfig } from "./driver";
import { RehearsalDriver } from "./rehearsal";

export * from "./driver";
export * from "./quick-image";

/** Returns the kind of driver to use: `wanted` if given, otherwise `cli` if Pulumi is installed, otherwise `rehearsal`. */
export async function chooseKind(wanted?: Driver["kind"]): Promise<Driver["kind"]> {
  return wanted ?? ((await hasPulumiCli()) ? "cli" : "rehearsal");
}

/**
 * Creates the driver that runs `up` and `destroy` on a Pulumi stack, with either the Pulumi CLI or the lab's stand-in for it.
 * @param program - The file to run in place of the project's own program.
 */
export async function chooseDriver(
  dir: string,
  stack: string,
  wanted?: Driver["kind"],
  program?: string,
): Promise<Driver> {
  if ((await chooseKind(wanted)) === "rehearsal") return new RehearsalDriver(dir, stack, program);
  return new CliDriver(dir, stack, program === undefined ? undefined : { ...CLUSTER, main: program });
}

/** Returns the configuration in `Pulumi.lab.yaml`, with the DigitalOcean API endpoint set to `endpoint`. */
export async function labConfig(endpoint: string): Promise<StackConfig> {
  const text = await readFile(path.resolve(__dirname, "../..", "Pulumi.lab.yaml"), "utf8");
  const { config } = parse(text) as { config: StackConfig };
  return { ...config, "digitalocean:apiEndpoint": endpoint };
}
