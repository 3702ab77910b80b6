/** Lists the arguments of nodes and their pools, for ../table.ts. */
import {
  all,
  type Keys,
  keys,
  list,
  names,
  needed,
  now,
  number,
  slug,
  text,
  truth,
  word,
} from "../common/kinds";
import {
  Availability,
  type NodeOptions,
  type PoolOptions,
  type VolumeOptions,
  type WorkerPoolOptions,
} from "./args";

const COUNT = "say how many nodes there are, as in `{ count: 3 }`";

/** Arguments of a node that are passed to its droplet unchanged. */
export const DROPLET = {
  ...all(slug, "size", "image"),
  ...all(truth, "monitoring", "backups", "ipv6"),
} satisfies Partial<Keys<NodeOptions>>;
const NODE = {
  ...DROPLET,
  labels: names(text),
  availability: word(Availability),
  revision: now(slug),
} satisfies Keys<NodeOptions>;
export const POOL = {
  ...NODE,
  count: needed(now(number), COUNT),
  skip: now(list(now(number))),
  nodes: names(keys(NODE)),
} satisfies Keys<PoolOptions>;
const VOLUME = { size: needed(number, "say how many GiB it has") } satisfies Keys<VolumeOptions>;
export const WORKERS = { ...POOL, volumes: names(keys(VOLUME)) } satisfies Keys<WorkerPoolOptions>;
