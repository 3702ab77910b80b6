/** Announces in a preview that an update interrupts the sites, because it stops their only proxy. */
import * as pulumi from "@pulumi/pulumi";

import { isRunByDeploy, log } from "../../common/log";
import { known } from "../../common/run";
import { lastFirewallDroplets } from "../../last-state/ingress";
import type { ServiceSnapshot, Snapshot } from "../../last-state/stacks";
import { changedKeys } from "../stack/preview/snapshot";
import type { ProxyPreview } from "../stack/program-ingress";
import type { Site } from "./site";

/** The settings that Docker changes without replacing a task. */
const OUTSIDE_TASKS = ["deploy.labels", "deploy.update_config", "deploy.rollback_config"];
/**
 * How long a restart interrupts the sites. Behind a load balancer, the stopping proxy fails its health check for a while,
 * and the new proxy must pass that check twice.
 */
const DURATIONS = { direct: "about 3 s", behindBalancer: "about half a minute" };

interface Ingress {
  readonly name: string;
  readonly resource: pulumi.Resource;
  readonly site: Site;
  readonly hasBalancer: boolean;
}

/** Returns the function that announces the interruptions. switch.ts announces a change of `loadBalancer`. */
export function announceInterruptions(ingress: Ingress): ProxyPreview {
  return async (before, after) => {
    const text = await interruptionOf(ingress, before, after);
    // A preview cannot tell whether `--target` leaves the change out, so it only informs. `deploy` has no such flag.
    const level = pulumi.runtime.isDryRun() && !isRunByDeploy() ? "info" : "warn";
    if (text) void log[level](text, ingress.resource);
  };
}

async function interruptionOf(
  { name, site, hasBalancer }: Ingress,
  before?: Snapshot,
  after?: Snapshot,
): Promise<string | undefined> {
  // The firewall names a droplet only if the ingress has no load balancer.
  const lastDroplets = await lastFirewallDroplets(name);
  const isNew = !lastDroplets || (before && !before.services.traefik);
  if (isNew || hasBalancer !== (lastDroplets.length === 0)) return undefined;

  const availabilities = (await known(site.availabilities)) ?? [];
  if (hasBalancer && availabilities.filter(availability => availability === "active").length > 1)
    return undefined;

  const manager = hasBalancer ? "the only active manager" : "the first manager";
  const cause = "because no other node runs the proxy";
  if (!hasBalancer && (await known(site.firstManagerId)) !== lastDroplets[0])
    return `replacing ${manager} interrupts all sites while the new droplet takes over, ${cause}`;
  if (await known(site.updatesManagers))
    return `updating ${manager} interrupts all sites until that node is back, ${cause}`;

  const duration = hasBalancer ? DURATIONS.behindBalancer : DURATIONS.direct;
  const restart = `the proxy restarts, which interrupts all sites for ${duration}, and closes open streams and WebSockets`;
  if (!before || !after) return `if the proxy's settings have changed, ${restart}`;
  if (replacesTasks(before.services.traefik, after.services.traefik)) return restart;
  if ((before.redeploy ?? "") !== (after.redeploy ?? "")) return `if Traefik has a newer image, ${restart}`;
  return undefined;
}

function replacesTasks(before?: ServiceSnapshot, after?: ServiceSnapshot): boolean {
  const changed = [
    ...changedKeys(before?.settings, after?.settings),
    ...changedKeys(before?.variables, after?.variables),
  ];
  return changed.some(key => !OUTSIDE_TASKS.includes(key));
}
