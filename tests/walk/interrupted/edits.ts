/** The edits of an interrupted walk. Each edit is possible after each other edit. */
import { newKeyPair } from "../../e2e/fixtures/login-keys";
import { type Config, nextRevision, type PoolKind, renamed, withPool } from "./config";
import { type Ending, interruptionsAt } from "./endings";

export interface Edit {
  readonly apply: (config: Config) => Config;
  /** How the edit's update can end early. */
  readonly endings: readonly Ending[];
  /** How many nodes the pool `web` has before the edit. @default 1 */
  readonly workers?: number;
  /** The pool whose first node must have the data. @default any node has it */
  readonly dataIn?: PoolKind;
}

const CREATION: readonly Ending[] = [
  "new droplets get 503",
  "new droplets get 422",
  "a droplet's response is lost",
  ...interruptionsAt("a droplet is created", "a node joins", "a join has ended"),
];
const REMOVAL: readonly Ending[] = [
  "deletions of droplets get 403",
  ...interruptionsAt("a removal begins", "tasks stop", "a node has left", "a droplet is deleted"),
];
const RENAME = interruptionsAt("the host key is renamed", "a join has ended", "a pool is reconciled");
const NEW_FIRST_MANAGER: readonly Ending[] = [
  "assignments get 403",
  ...interruptionsAt("a node joins", "the reserved IP moves"),
  ...REMOVAL,
];

const addWorkers = (more: number) => (config: Config) =>
  withPool(config, "web", ({ count }) => ({ count: Math.max(0, count + more) }));
const replace = (kind: PoolKind) => (config: Config) =>
  withPool(config, kind, ({ revision }) => ({ revision: nextRevision(revision) }));
const newKey = (config: Config): Config => ({ ...config, ssh: newKeyPair() });

function replaceFirstManager(config: Config): Config {
  const revision = nextRevision(config.managers.nodes?.[0]?.revision);
  return { ...config, managers: { ...config.managers, nodes: { 0: { revision } } } };
}

function addBlockVolume(config: Config): Config {
  return withPool(replace("db")(config), "db", ({ volumes = {} }) => ({
    volumes: { ...volumes, [`more${Object.keys(volumes).length}`]: { size: 1 } },
  }));
}

export const EDITS: Readonly<Record<string, Edit>> = {
  "rename a pool and add a worker": {
    apply: config => addWorkers(1)(renamed(config, "web")),
    endings: ["new droplets get 503", ...interruptionsAt("a node joins")],
    dataIn: "web",
  },
  "replace the first manager": { apply: replaceFirstManager, endings: NEW_FIRST_MANAGER },
  "remove a pool's last worker": { apply: addWorkers(-1), endings: REMOVAL },
  "replace a node with a block volume": { apply: replace("db"), endings: [...REMOVAL, ...CREATION] },
  "add a worker": { apply: addWorkers(1), endings: CREATION },
  "change the SSH key and replace the first manager": {
    apply: config => newKey(replaceFirstManager(config)),
    endings: NEW_FIRST_MANAGER,
  },
  "rename a pool with a block volume": {
    apply: config => renamed(config, "db"),
    endings: RENAME,
    dataIn: "db",
  },
  "remove a worker": { apply: addWorkers(-1), endings: REMOVAL, workers: 2 },
  "add a pool": {
    apply: config => ({ ...config, workers: { ...config.workers, extra: { count: 1 } } }),
    endings: CREATION,
  },
  "change the SSH key": {
    apply: newKey,
    endings: ["new keys get 403", "deletions of keys get 403", ...interruptionsAt("the SSH key is added")],
  },
  "rename a pool": { apply: config => renamed(config, "web"), endings: RENAME, dataIn: "web" },
  "replace a worker": { apply: replace("web"), endings: [...CREATION, ...REMOVAL] },
  "change the number of managers": {
    apply: config => ({
      ...config,
      managers: { ...config.managers, count: config.managers.count === 1 ? 3 : 1 },
    }),
    endings: interruptionsAt("a pool is reconciled", "a node joins", "a removal begins", "a node has left"),
  },
  "add a block volume": { apply: addBlockVolume, endings: [...REMOVAL, ...CREATION] },
  "rename a pool and replace its worker": {
    apply: config => replace("web")(renamed(config, "web")),
    endings: [...RENAME, ...CREATION, ...REMOVAL],
    dataIn: "web",
  },
};
