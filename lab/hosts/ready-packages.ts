import { messageOf } from "../engine/errors";
import type { Report } from "../engine/prerequisites";
import { kindOf } from "../image/kinds";
import type { ContainerHostsOptions } from "./container-hosts-options";
import type { HostSpec } from "./hosts";

/**
 * Makes the package repository ready. If that fails, the droplet still boots; its own preparation then fails and says what it
 * cannot reach.
 */
export async function readyPackages(
  packages: ContainerHostsOptions["packages"],
  { image }: HostSpec,
  report: Report,
): Promise<void> {
  try {
    await packages?.(kindOf(image).engine === "none");
  } catch (error) {
    report(`droplets have no packages: ${messageOf(error)}`);
  }
}
