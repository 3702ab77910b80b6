/** Chooses the manager on which a higher `swarm.generation` recovers the swarm. */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { lastOutput } from "../../last-state/outputs";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { type EngineState, type EngineStates, engineStates, listFailures } from "./ask-managers";
import { joinedManagers, loginsOf } from "./joined-hosts";

/**
 * Returns the position, among the managers, of the manager that recovers the swarm. That is the first
 * manager, unless only a later manager still has the swarm's state. A preview does not ask the managers, so the choice
 * is unknown there.
 */
export function recoveryPosition(context: SwarmContext): pulumi.Output<number> {
  const { managers, firstManager, settings, namePrefix, args } = context;

  const choose = async (): Promise<number | typeof pulumi.unknown> => {
    const { generations } = await context.last;
    if (generations.includes(settings.generation) || !surroundings().reachesHosts) return 0;

    const survivors = await joinedManagers(context);
    if (survivors.every(node => node === firstManager)) return 0;
    if (pulumi.runtime.isDryRun()) return pulumi.unknown;

    const { states, failures } = await engineStates(await loginsOf(context, survivors));
    // bootstrap.sh checks the first manager itself.
    const unasked = failures.filter(({ name }) => name !== firstManager.name);
    const clusterId = await lastOutput("Swarm", namePrefix, "clusterId");
    const chosen = managerWithState({ states, failures: unasked }, clusterId, args.cluster !== undefined);
    const position = managers.findIndex(({ name }) => name === chosen);
    return Math.max(position, 0);
  };
  return pulumi.output(choose()) as pulumi.Output<number>;
}

/**
 * Returns the name of the first manager that can recover the swarm, or `undefined` if none has the swarm's state.
 *
 * @param clusterId - The ID of the swarm that is to be recovered. A manager with the leader of another swarm is passed over.
 * @param areDroplets - Whether the managers are the droplets of a `SwarmCluster`.
 * @throws UserError if a new swarm might replace a state that is intact.
 */
export function managerWithState(
  { states, failures }: EngineStates,
  clusterId: unknown,
  areDroplets: boolean,
): string | undefined {
  const firstWith = (condition: (engine: EngineState) => boolean) =>
    [...states].find(([, engine]) => condition(engine))?.[0];

  // An expired certificate stops a manager, and leaves its state intact. See nodes-program/src/shared/expired.sh.
  const usable =
    firstWith(engine => engine.isManager && ["", clusterId].includes(engine.clusterId)) ??
    firstWith(({ error }) => error.includes("not valid after"));
  if (usable) return usable;

  const locked = firstWith(({ state }) => state === "locked");
  if (locked)
    throw new UserError(
      `no new swarm was created, because ${locked} is locked, and may have the swarm's state. Run \`digitalocean-swarm unlock\`, and then \`pulumi up\` again`,
    );

  const silent = firstWith(({ state }) => state === "");
  if (silent)
    throw new UserError(
      `no new swarm was created, because Docker does not respond on ${silent}, which may have the swarm's state. Set \`swarm.generation\` back, and see "Docker has failed" in docs/troubleshooting.md`,
    );

  const giveUp = areDroplets
    ? "copy the data off its disk, delete its droplet, and run `pulumi up --refresh`"
    : "remove it from `nodes`, or change its `identity` once you have rebuilt its host";
  if (failures.length > 0)
    throw new UserError(
      `no new swarm was created, because these managers may have the swarm's state, and this machine's \`ssh\` could not ask them:${listFailures(failures)}\n` +
        `Check that OpenSSH's client is installed, and that those hosts are on and accept the login. Then run \`pulumi up\` again. If a manager is permanently lost, ${giveUp}`,
    );
  return undefined;
}
