/** Declares the types of the arguments of nodes and pools, for ../table.ts. */
import {
  all,
  anything,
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
  type DaemonOptions,
  type NodeOptions,
  type PoolOptions,
  type VolumeOptions,
  type WorkerPoolOptions,
} from "./args";

const COUNT = "set the number of nodes, as in `{ count: 3 }`";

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
/** Arguments that both a cluster and its pools have. */
export const SOFTWARE = {
  dockerVersion: { ...slug, form: written => written.toLowerCase().replace(/^v(?=\d)/, "") },
  daemon: {
    ...keys({
      ...all(text, "logDriver", "metricsAddress"),
      ...all(names(text), "logOptions", "labels"),
      ...all(list(text), "registryMirrors", "insecureRegistries"),
      raw: anything,
    } satisfies Keys<DaemonOptions>),
    isLate: true,
  },
  cloudInit: text,
} satisfies Partial<Keys<PoolOptions>>;
export const POOL = {
  ...SOFTWARE,
  ...NODE,
  count: needed(now(number), COUNT),
  skip: now(list(now(number))),
  nodes: names(keys(NODE)),
} satisfies Keys<PoolOptions>;
const VOLUME = {
  size: number,
  ...all(text, "snapshot", "existing"),
  docker: now(truth),
  formerName: now(text),
} satisfies Keys<VolumeOptions>;
export const WORKERS = {
  ...POOL,
  volumes: names(keys(VOLUME)),
  ...all(now(truth), "publicAddress", "reservedIps"),
  formerName: now(text),
} satisfies Keys<WorkerPoolOptions>;
