/** The steps that run `up`: with all edits at once, and with the documented remedies for the faults. */
import * as assert from "node:assert/strict";

import { RunFailed } from "../../lab/drivers";
import { unknownDroplets } from "../e2e/clients/swarm";
import { webService } from "../e2e/fixtures/service";
import type { World } from "../e2e/runner/world";
import { dataOf } from "./data";
import { putBack } from "./edits";
import { checkCluster, removeOrphans } from "./invariants";
import { type Asked, hasQuorum, type Model, nodesOf, voters } from "./model";
import type { Kind } from "./step";

/** Options of an `up`. */
interface Way {
  readonly asked: Asked;
  readonly refresh: boolean;
  readonly replace: readonly string[];
}

/** Returns the `up` that docs/recovery.md advises for the cluster's troubles. */
export function wayOut(model: Model): Way {
  const { troubles, unfinished, drained, standing } = model;
  const isInterrupted = unfinished.length > 0;
  let { asked } = model;
  const found = new Set(Object.values(troubles));
  // The swarm has to recover first. Changes to its managers come later.
  if (!hasQuorum(model))
    asked = {
      ...asked,
      managers: standing.managers,
      swarm: { ...asked.swarm, generation: asked.swarm.generation + 1 },
    };
  // New managers find the swarm through a sound manager that stays, or through the control endpoint, which leads to the first.
  else if (isFirstManagerLost(model) && !staysAny(model)) asked = { ...asked, managers: standing.managers };
  const isOutOfStep = found.has("stranger") || found.has("demoted") || found.has("promoted");
  // The interrupted run may have undone a drain by hand, or removed a node that is now to stay.
  const mayHaveChanged = isInterrupted && (drained.length > 0 || mayHaveLeft({ ...model, asked }));
  if (isOutOfStep || mayHaveChanged) asked = putBack(asked);
  const wanted = new Set(nodesOf(asked).map(({ name }) => name));
  const off = nodesOf(standing).filter(({ place, name }) => troubles[place] === "off" && wanted.has(name));
  return {
    asked,
    refresh: isInterrupted || found.has("deleted"),
    replace: off.map(({ name }) => `swarm-${name}`),
  };
}

function isFirstManagerLost({ standing, troubles }: Model): boolean {
  const [first] = nodesOf(standing);
  return first !== undefined && troubles[first.place] !== undefined;
}

/** Returns whether the new configuration keeps at least one sound manager. */
function staysAny({ asked, standing, troubles }: Model): boolean {
  const wanted = nodesOf(asked).map(({ name }) => name);
  return nodesOf(standing).some(
    ({ role, place, name }) => role === "manager" && !troubles[place] && wanted.includes(name),
  );
}

/** Returns whether an unfinished `up` was to remove a node that is asked for again. */
function mayHaveLeft({ asked, standing, unfinished }: Model): boolean {
  const names = (one: Asked) => nodesOf(one).map(({ name }) => name);
  const wanted = names(asked);
  return unfinished
    .map(names)
    .some(tried => names(standing).some(name => wanted.includes(name) && !tried.includes(name)));
}

/** Returns the model after an `up` that has ended. */
function mended(model: Model, { asked }: Way): Model {
  const { standing, troubles, drained, unlockKeyRotation } = model;
  const isPutBack = asked.swarm.reconcile !== standing.swarm.reconcile || voters(model).up.length === 0;
  const before = new Map(nodesOf(standing).map(node => [node.place, node]));
  const stay = nodesOf(asked).filter(({ place, name, availability }) => {
    const old = before.get(place);
    return !troubles[place] && old?.name === name && old.availability === availability;
  });
  return {
    asked,
    standing: asked,
    troubles: {},
    drained: isPutBack ? [] : drained.filter(place => stay.some(node => node.place === place)),
    unfinished: [],
    refusing: false,
    unlockKeyRotation,
  };
}

/** Moments to kill `up` at, each with the resource that its output names then. A refresh of that resource does not count. */
const MOMENTS = {
  "a droplet is made": "Droplet \\S+",
  "a node joins": "\\S+-join",
  "a pool is reconciled": "\\S+-reconcile",
  "a node leaves": "\\S+-leave",
};
const moment = (resource: string) => new RegExp(`^ *[-+~]+ .*${resource} (?!refresh)|^ +${resource}: `, "m");

/** Runs `up` to its end, unless the API refuses a droplet. */
export const up: Kind = model => {
  const way = wayOut(model);
  const after = mended(model, way);
  return [
    {
      text: "up",
      how: describe(way, model),
      // The model does not know whether this `up` needs a droplet, so it counts as unfinished even if it succeeds.
      next: model.refusing ? unfinished(model, way) : after,
      act: async world => {
        try {
          await runUp(world, model, way);
        } catch (error) {
          if (!isRefused(model, error)) throw error;
        } finally {
          if (model.refusing) await world.lab.clearFaults();
        }
      },
    },
  ];
};

/**
 * Raises the generation of a swarm that has its quorum, which leaves the swarm as it is. If the first manager is to be a new
 * host without the swarm's state, `up` refuses to make a second swarm, and the generation stays as before.
 */
export const needlessGeneration: Kind = model => {
  if (model.unfinished.length > 0 || model.refusing || !hasQuorum(model)) return [];
  const { swarm } = model.asked;
  const raised = { ...swarm, generation: swarm.generation + 1 };
  const way = wayOut({ ...model, asked: { ...model.asked, swarm: raised } });
  const first = nodesOf(way.asked)[0]?.name;
  const goesOn = voters(model).up.some(({ name, role }) => name === first && role === "manager");
  return [
    {
      text: "up with another generation",
      next: goesOn ? mended(model, way) : { ...model, unfinished: [way.asked] },
      act: async world => {
        if (goesOn) return runUp(world, model, way);
        const { asked, ...options } = way;
        const log = await world.upFails({ ...asked }, options);
        assert.match(log, /no new swarm was created, because/);
      },
    },
  ];
};

/** Runs an `up` that must succeed, and checks the cluster afterwards. */
async function runUp(world: World, model: Model, way: Way): Promise<void> {
  // If no manager has the state any more, the old swarm and its services are lost.
  const isNew = voters(model).up.length === 0;
  const clusterId = isNew ? undefined : world.output("clusterId");
  const { changes, log } = await dataOf(world).up(way.asked, { refresh: way.refresh, replace: way.replace });
  if (hasNothingToDo({ ...model, asked: way.asked }))
    assert.deepEqual(
      { ...changes, same: 0 },
      { create: 0, update: 0, replace: 0, delete: 0, same: 0 },
      `up changed something where nothing was asked for:\n${log}`,
    );
  if (model.unfinished.length > 0) await removeOrphans(world);
  else assert.deepEqual(await unknownDroplets(world), [], "there are droplets that nobody knows");
  if (isNew) await webService(world);
  await checkCluster(world, mended(model, way), clusterId);
  await dataOf(world).check();
}

/** Runs `up`, and kills it at one of the moments. If that moment never comes, `up` runs to its end. */
export const killedUp: Kind = model => {
  const way = wayOut(model);
  if (hasNothingToDo(model)) return [];
  return Object.entries(MOMENTS).map(([when, resource]) => ({
    text: `up, killed when ${when}`,
    how: describe(way, model),
    next: unfinished(model, way),
    act: async world => {
      const { asked, ...options } = way;
      try {
        await killedWhen(world, asked, options, moment(resource));
      } catch (error) {
        if (!isRefused(model, error)) throw error;
      } finally {
        if (model.refusing) await world.lab.clearFaults();
      }
    },
  }));
};

/** Returns whether an `up` failed because the API refused a droplet. */
function isRefused({ refusing }: Model, error: unknown): boolean {
  return refusing && error instanceof RunFailed && error.log.includes("droplet limit");
}

/** Returns whether the cluster is as it is asked for. Faults that pass by themselves and drains by hand do not count. */
export function hasNothingToDo({ asked, standing, troubles, unfinished }: Model): boolean {
  return (
    unfinished.length === 0 &&
    Object.keys(troubles).length === 0 &&
    JSON.stringify(asked) === JSON.stringify(standing)
  );
}

function describe({ asked, refresh, replace }: Way, model: Model): string {
  const { reconcile, generation } = asked.swarm;
  const words = [
    ...(refresh ? ["--refresh"] : []),
    ...replace.map(name => `--replace ${name}`),
    ...(reconcile !== model.asked.swarm.reconcile ? ["with another reconcile"] : []),
    ...(generation !== model.asked.swarm.generation ? ["with another generation"] : []),
  ];
  return words.length > 0 ? ` (${words.join(", ")})` : "";
}

function unfinished(model: Model, { asked }: Way): Model {
  return { ...model, asked, unfinished: [...model.unfinished, asked], refusing: false };
}

async function killedWhen(
  world: World,
  asked: Asked,
  options: Omit<Way, "asked">,
  said: RegExp,
): Promise<void> {
  const kill = new AbortController();
  const onOutput = (text: string) => {
    if (said.test(text)) kill.abort();
  };
  try {
    await dataOf(world).up(asked, { ...options, onOutput, kill: kill.signal });
  } catch (error) {
    if (!(error instanceof RunFailed && kill.signal.aborted)) throw error;
  }
  await world.driver.cancel();
}
