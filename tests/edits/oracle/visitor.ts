/** Checks that a service with a port keeps a task during a deployment, unless its update has to stop it. */
import { hasSamePlacement, isUnchanged, type Workload } from "../namespace";
import type { Observation } from "../observation";
import { Violation } from "./violation";

const startsFirst = ({ port, healthcheck, reserves, spread, mounts }: Workload): boolean =>
  port === "ingress" && healthcheck && !reserves && !spread && mounts.every(({ readOnly }) => readOnly);

/**
 * @param visits - The swarm before the deployment, and then during it.
 * @param mayRestart - Whether a service may get new tasks although it is unchanged.
 */
export function checkVisits(
  before: readonly Workload[],
  wanted: readonly Workload[],
  visits: readonly Observation[],
  mayRestart: (workload: Workload) => boolean,
): void {
  // A change of any service's placement may move those that share its volumes.
  const stays = (workload: Workload) =>
    before.some(old => old.id === workload.id && hasSamePlacement(old, workload));
  if (wanted.length !== before.length || !wanted.every(stays)) return;
  const keepsTasks = (site: Workload) => isUnchanged(site, before) && !mayRestart(site);
  for (const { id } of wanted.filter(site => site.port && (keepsTasks(site) || startsFirst(site)))) {
    const served = visits.map(({ running }) => running.some(({ service }) => service === id));
    // The manager and the nodes are not read at one moment, so a single miss proves nothing.
    if (served[0] && served.some((isUp, i) => !isUp && served[i + 1] === false))
      throw new Violation("site is down", `${id} had no task, although nothing required it to stop`, id);
  }
}
