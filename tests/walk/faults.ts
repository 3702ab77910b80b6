/** Breaks a cluster, or changes it by hand, behind the program's back. */
import * as assert from "node:assert/strict";

import { gone } from "../e2e/clients/swarm";
import type { World } from "../e2e/runner/world";
import { dataOf } from "./data";
import { isRotating } from "./edits";
import { hasQuorum, type Model, nodesOf, type PlacedNode, type Trouble, voters } from "./model";
import type { Kind, Step } from "./step";

/** The most nodes that are broken at once. More would not be a sensible way to treat a cluster. */
const MOST_TROUBLES = 2;

function trouble(model: Model, { place }: PlacedNode, what: Trouble): Model {
  return { ...model, troubles: { ...model.troubles, [place]: what } };
}

/**
 * Returns whether another fault is allowed. None is after an interrupted `up`, as nobody knows which nodes exist then, or
 * while a rotation is pending, as it needs the nodes that might break.
 */
function mayBreak(model: Model): boolean {
  return (
    model.unfinished.length === 0 && !isRotating(model) && Object.keys(model.troubles).length < MOST_TROUBLES
  );
}

/** Returns sound nodes that the managers' quorum can do without. */
function spare(model: Model): PlacedNode[] {
  if (!mayBreak(model)) return [];
  return nodesOf(model.standing).filter(
    node => !model.troubles[node.place] && hasQuorum(trouble(model, node, "off")),
  );
}

const deleted: Kind = model =>
  spare(model).map(node => ({
    text: `delete the droplet of ${node.place}`,
    next: trouble(model, node, "deleted"),
    act: async world => {
      await calm(world, model);
      await lose(world, [node]);
    },
  }));

const poweredOff: Kind = model =>
  spare(model).map(node => ({
    text: `power off ${node.place}`,
    next: trouble(model, node, "off"),
    act: async world => {
      await calm(world, model);
      const { hostname } = world.node(node.name);
      await world.lab.act(hostname, "power_off");
      await world.eventually(60, `${hostname} to be off`, async () => {
        const droplet = (await world.lab.droplets()).find(one => one.hostname === hostname);
        assert.equal(droplet?.status, "off");
      });
    },
  }));

const poweredOn: Kind = model =>
  nodesOf(model.standing)
    .filter(({ place }) => model.troubles[place] === "off" && model.unfinished.length === 0)
    .map(node => {
      const troubles = Object.fromEntries(
        Object.entries(model.troubles).filter(([place]) => place !== node.place),
      );
      return {
        text: `power on ${node.place}`,
        next: { ...model, troubles },
        act: async world => {
          await world.lab.act(world.node(node.name).hostname, "power_on");
          await unlock(world, model, node);
        },
      };
    });

/** Faults that pass by themselves, though a manager may have to be unlocked. */
const interruptions: Kind = model =>
  spare(model).flatMap((node): Step[] => [
    {
      text: `reboot ${node.place}`,
      next: model,
      act: async world => {
        await calm(world, model);
        await world.lab.act(world.node(node.name).hostname, "reboot");
        await unlock(world, model, node);
      },
    },
    {
      text: `kill the engine of ${node.place}`,
      next: model,
      act: async world => {
        await calm(world, model);
        await awake(world, node);
        await inside(world, node, "systemctl kill --signal=KILL docker.service");
        await unlock(world, model, node);
      },
    },
  ]);

const byHand: Kind = model =>
  spare(model).flatMap((node): Step[] => {
    const id = (world: World) => world.node(node.name).nodeId;
    const steps: Step[] = [
      {
        text: `make ${node.place} leave the swarm`,
        next: trouble(model, node, "stranger"),
        act: async world => {
          await calm(world, model);
          await awake(world, node);
          await inside(world, node, "docker swarm leave --force");
        },
      },
    ];
    if (node.role === "worker")
      steps.push({
        text: `remove ${node.place} from the swarm`,
        next: trouble(model, node, "stranger"),
        act: world => manage(world, model, `docker node rm --force ${id(world)}`),
      });
    if (node.availability === "active" && !model.drained.includes(node.place))
      steps.push({
        text: `drain ${node.place}`,
        next: { ...model, drained: [...model.drained, node.place] },
        act: world => manage(world, model, `docker node update --availability drain ${id(world)}`),
      });
    const { all, up } = voters(model);
    if (all.length === up.length)
      steps.push({
        text: `${node.role === "manager" ? "demote" : "promote"} ${node.place}`,
        next: trouble(model, node, node.role === "manager" ? "demoted" : "promoted"),
        act: async world => {
          const isManager = node.role === "manager";
          await manage(world, model, `docker node ${isManager ? "demote" : "promote"} ${id(world)}`, node);
          await world.eventually(60, `${node.place} to have its other role`, async () => {
            const role = await inside(world, node, "docker info --format '{{.Swarm.ControlAvailable}}'");
            assert.equal(role, String(!isManager));
          });
        },
      });
    return steps;
  });

/** Deletes so many managers that the quorum is lost. The way out is another generation. */
const quorumLost: Kind = model => {
  const { all } = voters(model);
  if (!mayBreak(model) || Object.keys(model.troubles).length > 0) return [];
  const step = (what: string, victims: readonly PlacedNode[]): Step => ({
    text: `delete the droplets of ${what}`,
    next: victims.reduce((before, node) => trouble(before, node, "deleted"), model),
    act: world => lose(world, victims),
  });
  // With autolock, one manager cannot go on alone.
  const canGoOn = all.length > 2 && !model.standing.swarm.autolock;
  return [step("all managers", all), ...(canGoOn ? [step("all managers but the first", all.slice(1))] : [])];
};

const refusal: Kind = model =>
  model.refusing
    ? []
    : [
        {
          text: "reach the account's droplet limit once",
          next: { ...model, refusing: true },
          act: world =>
            world.lab.setFault({
              method: "POST",
              path: "^/v2/droplets$",
              status: 422,
              message: "creating this/these droplet(s) will exceed your droplet limit",
              times: 1,
            }),
        },
      ];

/** The frequent faults. */
export const FAULTS: readonly Kind[] = [deleted, poweredOff, poweredOn, interruptions, byHand];
/** The rare faults. */
export const DISASTERS: readonly Kind[] = [quorumLost, refusal];

async function lose(world: World, nodes: readonly PlacedNode[]): Promise<void> {
  const hostnames = nodes.map(({ name }) => world.node(name).hostname);
  for (const hostname of hostnames) await world.lab.deleteDroplet(hostname);
  for (const hostname of hostnames) dataOf(world).lost(hostname);
  for (const hostname of hostnames) await gone(world, hostname);
}

/** Runs a command inside a node. The command must succeed. */
async function inside(world: World, { name }: PlacedNode, command: string): Promise<string> {
  const { code, stdout, stderr } = await world.inside(world.node(name), command);
  assert.equal(code, 0, `"${command}" on ${name}: ${stderr}`);
  return stdout.trim();
}

/** Waits for a node that was switched on a moment ago, or rebooted. */
async function awake(world: World, node: PlacedNode): Promise<void> {
  await world.eventually(120, `the engine of ${node.place} to answer`, async () => {
    await inside(world, node, "docker version");
  });
}

/** Waits until the managers agree, and runs a command on one of them other than `about`. */
async function manage(world: World, model: Model, command: string, about?: PlacedNode): Promise<void> {
  await calm(world, model);
  const manager = voters(model).up.find(({ place }) => place !== about?.place);
  assert.ok(manager, "there is no manager to ask");
  await inside(world, manager, command);
}

/** Waits until all managers that are up take part again, so that one more may fail. */
async function calm(world: World, model: Model): Promise<void> {
  const { up } = voters(model);
  const [first] = up;
  assert.ok(first, "there is no manager to ask");
  await world.eventually(90, "the managers to agree", async () => {
    const states = await inside(world, first, "docker node ls --format '{{.ManagerStatus}}'");
    assert.ok(
      states.includes("Leader") && (states.match(/Leader|Reachable/g) ?? []).length >= up.length,
      states,
    );
  });
}

/** Unlocks a manager, which waits for its key after a restart if the swarm is locked. */
async function unlock(world: World, { standing, troubles }: Model, node: PlacedNode): Promise<void> {
  if (!standing.swarm.autolock || (node.role === "worker" && troubles[node.place] !== "promoted")) return;
  await world.eventually(90, `${node.place} to be unlocked`, async () => {
    await inside(world, node, `docker swarm unlock <<<'${world.output("unlockKey")}'`);
  });
}
