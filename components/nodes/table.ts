/** Declares the types of the arguments of nodes and pools, for ../cluster/table.ts. */
import {
  all,
  anything,
  boolean,
  enumOf,
  type Keys,
  keys,
  list,
  names,
  number,
  plain,
  required,
  slug,
  string,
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
  ...all(boolean, "monitoring", "backups", "ipv6"),
} satisfies Partial<Keys<NodeOptions>>;
const NODE = {
  ...DROPLET,
  labels: names(string),
  availability: enumOf(Availability),
  revision: plain(slug),
} satisfies Keys<NodeOptions>;
/** Arguments that both a cluster and its pools have. */
export const SOFTWARE = {
  dockerVersion: { ...slug, normalize: written => written.toLowerCase().replace(/^v(?=\d)/, "") },
  daemon: {
    ...keys({
      ...all(string, "logDriver", "metricsAddress"),
      ...all(names(string), "logOptions", "labels"),
      ...all(list(string), "registryMirrors", "insecureRegistries"),
      raw: anything,
    } satisfies Keys<DaemonOptions>),
    acceptsOutput: true,
  },
  cloudInit: string,
} satisfies Partial<Keys<PoolOptions>>;
export const POOL = {
  ...SOFTWARE,
  ...NODE,
  count: required(plain(number), COUNT),
  skip: plain(list(plain(number))),
  nodes: names(keys(NODE)),
  tags: list(string),
} satisfies Keys<PoolOptions>;
const VOLUME = {
  size: number,
  ...all(string, "snapshot", "existing"),
  docker: plain(boolean),
  formerName: plain(string),
} satisfies Keys<VolumeOptions>;
export const WORKERS = {
  ...POOL,
  volumes: names(keys(VOLUME)),
  ...all(plain(boolean), "publicAddress", "reservedIps"),
  formerName: plain(string),
} satisfies Keys<WorkerPoolOptions>;
