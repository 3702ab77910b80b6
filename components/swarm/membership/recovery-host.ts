/** Chooses the manager on which a higher `swarm.generation` recovers the swarm. */
import * as pulumi from "@pulumi/pulumi";

import { lastOutput } from "../../last-state/outputs";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { managerWithState } from "./ask-managers";
import { hasJoined, loginsOf } from "./joined-hosts";

/**
 * Returns the position, among the managers, of the manager that recovers the swarm. That is the first
 * manager, unless only a later manager still has the swarm's state. A preview does not ask the managers, so the choice
 * is unknown there.
 */
export function recoveryPosition(context: SwarmContext): pulumi.Output<number> {
  const { managers, settings, namePrefix } = context;

  const choose = async (): Promise<number | typeof pulumi.unknown> => {
    const { generations } = await context.last;
    if (generations.includes(settings.generation) || !surroundings().reachesHosts) return 0;

    const haveJoined = await Promise.all(managers.map(node => hasJoined(context, node)));
    if (!haveJoined.includes(true, 1)) return 0;
    if (pulumi.runtime.isDryRun()) return pulumi.unknown;

    const survivors = managers.filter((_, position) => haveJoined[position]);
    const clusterId = await lastOutput("Swarm", namePrefix, "clusterId");
    const chosen = await managerWithState(await loginsOf(context, survivors), clusterId);
    return Math.max(
      0,
      managers.findIndex(({ name }) => name === chosen),
    );
  };
  return pulumi.output(choose()) as pulumi.Output<number>;
}
