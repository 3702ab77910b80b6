/** The model of a walk's cluster: its configuration, and the faults since the last `up`. */
import { askedNodes } from "../e2e/clients/asked";

/** The settings of a pool, or of one of its nodes. */
export interface NodeAsked {
  readonly revision?: string;
  readonly availability?: "active" | "pause" | "drain";
  readonly labels?: Readonly<Record<string, string>>;
}

/** A pool, as the stack's configuration has it. */
export interface PoolAsked extends NodeAsked {
  readonly count: number;
  readonly skip?: number[];
  readonly nodes?: Readonly<Record<string, NodeAsked>>;
}

/** The swarm's options that a walk changes. */
export interface SwarmAsked {
  readonly allowMissingReplicas: true;
  readonly workerTokenRotation: number;
  readonly managerTokenRotation: number;
  readonly caRotation: number;
  /** Only with `autolock`: without it there is no key. */
  readonly unlockKeyRotation?: number;
  readonly autolock: boolean;
  readonly certificateDays: number;
  readonly reconcile: string;
  readonly generation: number;
}

/** The keys of the stack's configuration that a walk changes. */
export interface Asked {
  readonly managers: PoolAsked;
  readonly workers: Readonly<Record<string, PoolAsked>>;
  readonly swarm: SwarmAsked;
  readonly firewall: {
    readonly sshFrom: string[];
    readonly publish: string[];
    readonly dockerApiFrom?: string[];
  };
  readonly dockerApi: { readonly renewal: number };
  readonly timeouts: Readonly<Record<"ssh" | "boot" | "join" | "drain", number>>;
}

/**
 * The fault of a node, until an `up` mends it. `deleted` and `off` are about its droplet. A `stranger` is a host that is no
 * member of the swarm any more. `demoted` and `promoted` are changes by hand.
 */
export type Trouble = "deleted" | "off" | "stranger" | "demoted" | "promoted";

/** All that a walk knows. Nodes are identified by their place, such as `worker-1`, whatever their revision is. */
export interface Model {
  /** The configuration of the next `up`. */
  readonly asked: Asked;
  /** The configuration of the last `up` that succeeded. */
  readonly standing: Asked;
  readonly troubles: Readonly<Record<string, Trouble>>;
  /** The places of nodes that were drained by hand. They stay drained until the program sets their availability again. */
  readonly drained: readonly string[];
  /** The configurations of the `up`s that were cut short since the last successful one. Nobody knows how far they got. */
  readonly unfinished: readonly Asked[];
  /** Whether the API refuses the next droplet. */
  readonly refusing: boolean;
  /** The latest rotation of the unlock key, for when the swarm is locked again. */
  readonly unlockKeyRotation: number;
}

const START_ASKED: Asked = {
  managers: { count: 3 },
  workers: { worker: { count: 2, labels: { tier: "web" } } },
  swarm: {
    // A walk may leave fewer workers than its service has replicas.
    allowMissingReplicas: true,
    workerTokenRotation: 0,
    managerTokenRotation: 0,
    caRotation: 0,
    autolock: false,
    certificateDays: 90,
    reconcile: "0",
    generation: 0,
  },
  firewall: { sshFrom: ["198.18.0.0/15"], publish: ["80/tcp"] },
  dockerApi: { renewal: 0 },
  // A failure should come soon, also on a slow machine.
  timeouts: { ssh: 120, boot: 300, join: 90, drain: 30 },
};

/** The start of every walk: three managers and two workers. */
export const START: Model = {
  asked: START_ASKED,
  standing: START_ASKED,
  troubles: {},
  drained: [],
  unfinished: [],
  refusing: false,
  unlockKeyRotation: 0,
};

/** A node that is asked for. */
export interface PlacedNode {
  /** The name in the program, such as `worker-1-r2`. */
  readonly name: string;
  /** The name without the revision, such as `worker-1`. */
  readonly place: string;
  readonly pool: string;
  readonly index: number;
  readonly role: "manager" | "worker";
  readonly availability: string;
}

/** Returns the nodes that a configuration asks for, the managers first. */
export function nodesOf({ managers, workers }: Asked): PlacedNode[] {
  const config = { "digitalocean-swarm:managers": managers, "digitalocean-swarm:workers": workers };
  return askedNodes(config).map(({ name, role, availability }) => {
    const [pool = "", index = ""] = name.split("-");
    return { name, place: `${pool}-${index}`, pool, index: Number(index), role, availability };
  });
}

/** Returns a pool of either role, which must be there. */
export function poolOf({ managers, workers }: Asked, pool: string): PoolAsked {
  const found = pool === "manager" ? managers : workers[pool];
  if (!found) throw new Error(`there is no pool ${pool}`);
  return found;
}

/** Returns the configuration with this pool set to `args`, without the settings of nodes that the pool no longer has. */
export function withPool(asked: Asked, pool: string, args: PoolAsked): Asked {
  const put = (one: PoolAsked) =>
    pool === "manager"
      ? { ...asked, managers: one }
      : { ...asked, workers: { ...asked.workers, [pool]: one } };
  const indices = nodesOf(put(args)).flatMap(node => (node.pool === pool ? [String(node.index)] : []));
  const nodes = Object.entries(args.nodes ?? {}).filter(([index]) => indices.includes(index));
  return put({ ...args, nodes: Object.fromEntries(nodes) });
}

/** Returns the nodes that vote as managers: `all` includes those that are down, and `up` does not. */
export function voters({ standing, troubles }: Model): {
  readonly all: PlacedNode[];
  readonly up: PlacedNode[];
} {
  const all = nodesOf(standing).filter(({ role, place }) => {
    const trouble = troubles[place];
    return role === "manager" ? trouble !== "demoted" : trouble === "promoted";
  });
  return { all, up: all.filter(({ place }) => !isDown(troubles[place])) };
}

/** Returns whether the managers can still agree. */
export function hasQuorum(model: Model): boolean {
  const { all, up } = voters(model);
  return 2 * up.length > all.length;
}

/** Returns whether a node takes part in nothing: its droplet is gone or off, or it has left. */
function isDown(trouble: Trouble | undefined): boolean {
  return trouble === "deleted" || trouble === "off" || trouble === "stranger";
}
