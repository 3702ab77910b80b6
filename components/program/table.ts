/** Declares the keys of the configuration that `swarmFromConfig` reads. */
import { INGRESS } from "../applications/ingress/args";
import { STACK } from "../applications/stack/args";
import { CLUSTER } from "../cluster/table";
import { keys, names, string, type Table } from "../common/kinds";

/** The `name` in this repository's Pulumi.yaml. */
export const PROJECT_OF_CLONE = "digitalocean-swarm";

/** The cluster's name if the configuration has no `name`. */
export const DEFAULT_CLUSTER_NAME = "swarm";

const without = (table: Table, ...omitted: string[]): Table =>
  Object.fromEntries(Object.entries(table).filter(([key]) => !omitted.includes(key)));

/**
 * The valid keys of the stack's configuration: the cluster's arguments, plus its name, its ingress and its Docker
 * stacks.
 */
export const KEYS: Table = {
  name: { kind: "string", acceptsOutput: false },
  ...CLUSTER,
  ingress: keys(without(INGRESS, "cluster", "name")),
  stacks: {
    ...names(keys({ ...without(STACK, "cluster"), variables: names({ ...string, isExact: true }) })),
    hint: "name the stack: `stacks: { shop: { compose: compose.yaml } }`",
  },
};

/** The keys that providers and other programs often have too, as in `aws:region` and `gcp:project`. */
export const COMMON_KEYS: readonly string[] = ["name", "region", "project", "tags", "maintenance"];
