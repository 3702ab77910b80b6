/** Edits of the stack's configuration: the next `up` takes them all at once. */
import { type Asked, type Model, type NodeAsked, nodesOf, poolOf, withPool } from "./model";
import type { Kind, Step } from "./step";

const AVAILABILITIES = ["active", "pause", "drain"] as const;
const LABELS: readonly Readonly<Record<string, string>>[] = [
  { tier: "web" },
  { tier: "db", disk: "an 'ssd' $HOME" },
  {},
];
const MOST_WORKERS = 3;

function edit(model: Model, text: string, asked: Asked): Step {
  return { text: `ask for ${text}`, next: { ...model, asked } };
}

const pools = ({ workers }: Asked) => ["manager", ...Object.keys(workers)];

/** Changes the number of nodes in a pool. */
const scale: Kind = model =>
  pools(model.asked).flatMap(pool => {
    const args = poolOf(model.asked, pool);
    return (pool === "manager" ? [1, 3, 5] : [0, 1, 2, MOST_WORKERS])
      .filter(count => count !== args.count)
      .map(count =>
        edit(model, `count ${count} of pool ${pool}`, withPool(model.asked, pool, { ...args, count })),
      );
  });

/** Adds the pool `db`, or removes it. */
const addPool: Kind = model => {
  const { db, ...others } = model.asked.workers;
  return [
    db
      ? edit(model, "no pool db", { ...model.asked, workers: others })
      : edit(model, "a pool db", withPool(model.asked, "db", { count: 1 })),
  ];
};

/** Removes a node from its pool with `skip`, or uses the skipped indices again. */
const skip: Kind = model =>
  pools(model.asked).flatMap(pool => {
    const { skip: skipped = [], ...args } = poolOf(model.asked, pool);
    if (skipped.length > 0)
      return [edit(model, `pool ${pool} without gaps`, withPool(model.asked, pool, { ...args, skip: [] }))];
    // The number of managers stays the same, so a manager with a new index takes the place of the skipped one.
    const count = pool === "manager" ? args.count : args.count - 1;
    return nodesOf(model.asked)
      .filter(node => node.pool === pool)
      .map(({ index, place }) =>
        edit(
          model,
          `pool ${pool} without ${place}`,
          withPool(model.asked, pool, { ...args, count, skip: [index] }),
        ),
      );
  });

/** Returns the possible edits of a pool or a node. */
const differences = ({ revision = "r0" }: NodeAsked): [string, NodeAsked][] => [
  ["another revision", { revision: `r${Number(revision.slice(1)) + 1}` }],
  ...AVAILABILITIES.map((availability): [string, NodeAsked] => [
    `availability ${availability}`,
    { availability },
  ]),
  ...LABELS.map((labels): [string, NodeAsked] => [`labels ${JSON.stringify(labels)}`, { labels }]),
];

const ofPool: Kind = model =>
  pools(model.asked).flatMap(pool => {
    const args = poolOf(model.asked, pool);
    return differences(args).map(([text, difference]) =>
      edit(model, `${text} of pool ${pool}`, withPool(model.asked, pool, { ...args, ...difference })),
    );
  });

const ofNode: Kind = model =>
  nodesOf(model.asked).flatMap(({ pool, index, place }) => {
    const args = poolOf(model.asked, pool);
    const own = args.nodes?.[index] ?? {};
    return differences({ revision: args.revision, ...own }).map(([text, difference]) => {
      const nodes = { ...args.nodes, [index]: { ...own, ...difference } };
      return edit(model, `${text} of ${place}`, withPool(model.asked, pool, { ...args, nodes }));
    });
  });

/** Rotations that are made before nodes join: they need the first manager, a new root CA needs every node. */
const ROTATIONS = ["workerTokenRotation", "managerTokenRotation", "caRotation"] as const;

/** Returns whether one of these rotations is asked for, and not made yet. */
export function isRotating({ asked, standing }: Model): boolean {
  return ROTATIONS.some(key => asked.swarm[key] !== standing.swarm[key]);
}

/** Raises the number of a rotation, which cannot be taken back. There is no such step while the cluster is broken. */
const rotate: Kind = model => {
  const { asked, troubles } = model;
  if (Object.keys(troubles).length > 0) return [];
  const { swarm, firewall, dockerApi } = asked;
  const steps = ROTATIONS.map(key =>
    edit(model, `another ${key}`, { ...asked, swarm: { ...swarm, [key]: swarm[key] + 1 } }),
  );
  if (firewall.dockerApiFrom)
    steps.push(
      edit(model, "another dockerApi.renewal", { ...asked, dockerApi: { renewal: dockerApi.renewal + 1 } }),
    );
  return swarm.autolock ? [...steps, rotateUnlockKey(model)] : steps;
};

function rotateUnlockKey(model: Model): Step {
  const unlockKeyRotation = model.unlockKeyRotation + 1;
  const { asked } = model;
  const next = { ...asked, swarm: { ...asked.swarm, unlockKeyRotation } };
  return edit({ ...model, unlockKeyRotation }, "another unlockKeyRotation", next);
}

/** Changes a setting of the whole swarm that can be taken back. */
const settings: Kind = model => {
  const { asked, unlockKeyRotation } = model;
  const { swarm, firewall } = asked;
  const { dockerApiFrom, ...closed } = firewall;
  return [
    swarm.autolock
      ? edit(model, "no autolock", {
          ...asked,
          swarm: { ...swarm, autolock: false, unlockKeyRotation: undefined },
        })
      : edit(model, "autolock", { ...asked, swarm: { ...swarm, autolock: true, unlockKeyRotation } }),
    dockerApiFrom
      ? edit(model, "no Docker API", { ...asked, firewall: closed })
      : edit(model, "the Docker API", { ...asked, firewall: { ...closed, dockerApiFrom: closed.sshFrom } }),
    ...[30, 90]
      .filter(days => days !== swarm.certificateDays)
      .map(certificateDays =>
        edit(model, `certificates of ${certificateDays} days`, {
          ...asked,
          swarm: { ...swarm, certificateDays },
        }),
      ),
    edit(model, "another reconcile", putBack(asked)),
  ];
};

/** Returns the configuration with another `reconcile`, which undoes all changes by hand. */
export function putBack(asked: Asked): Asked {
  const { swarm } = asked;
  return { ...asked, swarm: { ...swarm, reconcile: String(Number(swarm.reconcile) + 1) } };
}

/** All edits, by kind. */
export const EDITS: readonly Kind[] = [scale, addPool, skip, ofPool, ofNode, rotate, settings];
