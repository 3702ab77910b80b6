import { messageOf } from "../engine/errors";
import type { Report } from "../engine/prerequisites";
import { kindOf } from "../image/kinds";
import type { ContainerHostsOptions } from "./container-hosts-options";
import type { HostSpec } from "./hosts";

/**
 * Starts the package repository from which droplets install Docker. If that fails, the error is only logged and the droplet
 * still boots. The droplet's own setup script then fails, and reports the address that it cannot reach.
 */
export async function readyPackages(
  packages: ContainerHostsOptions["packages"],
  { image }: HostSpec,
  report: Report,
): Promise<void> {
  try {
    await packages?.(kindOf(image).engine === "none");
  } catch (error) {
    report(`could not start the package repository for droplets: ${messageOf(error)}`);
  }
}
