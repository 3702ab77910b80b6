import type * as pulumi from "@pulumi/pulumi";

import { map, parseEnum, type Reader, type Report } from "../common/reader";
import {
  Availability,
  DEFAULT_SIZE,
  type ManagerPoolOptions,
  type NodeOptions,
  type WorkerPoolOptions,
} from "./args";
import type { DropletSettings, Role, WantedNode } from "./node";
import { DROPLET } from "./table";
import { checkFormerName, checkVolumeNameLengths, resolveVolumes } from "./volumes";

/** Name of the managers' pool. */
export const MANAGERS = "manager";
/**
 * Docker recommends at most seven managers:
 * https://docs.docker.com/engine/swarm/admin_guide/#add-manager-nodes-for-fault-tolerance
 */
const MAX_MANAGERS = 7;
/** A `count` of this size or more is assumed to be a typo. */
const MAX_NODES = 10_000;
/** The maximum length of a hostname without dots (one DNS label): https://www.rfc-editor.org/rfc/rfc1035#section-2.3.4 */
const LONGEST_HOSTNAME = 63;
/** The length of the random suffix that Pulumi appends to a droplet's name, such as "-1a2b3c4". */
const RANDOM_SUFFIX_LENGTH = 8;
/** The maximum length of a cluster's or a pool's name. */
export const LONGEST_NAME = 20;
const HOSTNAME_LABEL = new RegExp(`^[a-z]([a-z0-9-]{0,${LONGEST_NAME - 2}}[a-z0-9])?$`);
const HOSTNAME_RULE = `use at most ${LONGEST_NAME} lower case letters, digits and hyphens, starting with a letter`;
const REVISION = /^[a-z0-9]([a-z0-9-]{0,10}[a-z0-9])?$/;

/** Reports a validation error if the name cannot be used in a hostname. */
export function checkName(name: string, what: string, report: Report): void {
  if (!HOSTNAME_LABEL.test(name)) report(`"${name}" cannot ${what} a hostname: ${HOSTNAME_RULE}`);
}

/**
 * Validates the names and arguments of all pools, and returns their nodes, the managers first. `reader` collects the
 * errors.
 */
export function resolveNodes(
  reader: Reader,
  cluster: string,
  args: {
    readonly managers: ManagerPoolOptions;
    readonly workers?: Readonly<Record<string, WorkerPoolOptions>>;
  },
): WantedNode[] {
  checkManagerCount(reader, args.managers);
  const nodes = resolvePool(reader, "managers", MANAGERS, "manager", args.managers);
  checkHostnames(reader, "managers", cluster, nodes);

  const pools = [MANAGERS, ...Object.keys(args.workers ?? {})];
  for (const [pool, poolArgs] of Object.entries(args.workers ?? {})) {
    const path = `workers.${pool}`;
    checkName(pool, "be part of", reader.at(path));
    if (pool === MANAGERS)
      reader.addError(path, `"${MANAGERS}" is the managers' own pool; choose another name`);

    // For example, `web-1-a-0` could be node 0 of the pool `web-1-a`, or node 1 of the pool `web` with a revision.
    const confusablePool = pools.find(
      candidate => pool.startsWith(`${candidate}-`) && /^\d+-[a-z]/.test(pool.slice(candidate.length + 1)),
    );
    if (confusablePool !== undefined)
      reader.addError(
        path,
        `its node names could be mistaken for those of the pool "${confusablePool}"; choose another name`,
      );
    checkFormerName(reader, path, pool, args.workers ?? {}, [MANAGERS]);
    const workers = resolvePool(reader, path, pool, "worker", poolArgs);
    checkHostnames(reader, path, cluster, workers);
    checkVolumeNameLengths(reader, `${path}.volumes`, cluster, workers.at(-1));
    nodes.push(...workers);
  }

  return nodes;
}

/** Reports a validation error if a hostname in the pool would be too long. */
function checkHostnames(reader: Reader, path: string, cluster: string, nodes: readonly WantedNode[]): void {
  const longest = Math.max(0, ...nodes.map(({ name }) => `${cluster}-${name}`.length + RANDOM_SUFFIX_LENGTH));
  if (longest > LONGEST_HOSTNAME)
    reader.addError(
      path,
      `has hostnames of ${longest} characters, and ${LONGEST_HOSTNAME} is the limit: shorten the name of the cluster or of the pool, or a revision`,
    );
}

/** Reports a validation error if the number of managers is zero, too large, or even without `allowEvenCount`. */
function checkManagerCount(reader: Reader, { count, allowEvenCount }: ManagerPoolOptions): void {
  const report = reader.at("managers.count");
  if (count === 0) report("is 0; a swarm needs a manager: 1, 3, 5 or 7");
  if (count > MAX_MANAGERS)
    report(
      `is ${count}; more than ${MAX_MANAGERS} managers make every change slower and are not recommended. Add workers instead`,
    );
  else if (count > 0 && count % 2 === 0 && !allowEvenCount)
    report(
      `is ${count}, an even number: the swarm survives the loss of ${count / 2 - 1} of them, the same as with ${count - 1} managers, but has one more manager that can fail. Choose ${count - 1} or ${count + 1}, or set \`allowEvenCount\``,
    );
}

/**
 * Validates a pool's arguments, and returns its nodes in the order of their numbers. Each node gets the pool's
 * settings, overridden by the node's entry in `nodes`.
 *
 * @param path - The location of the arguments, for errors, such as `workers.web`.
 */
export function resolvePool(
  reader: Reader,
  path: string,
  pool: string,
  role: Role,
  args: WorkerPoolOptions,
): WantedNode[] {
  const isValidCount = Number.isInteger(args.count) && args.count >= 0;
  if (!isValidCount) reader.addError(`${path}.count`, `is ${args.count}; expected a whole number from 0 up`);
  else if (args.count >= MAX_NODES)
    reader.addError(`${path}.count`, `is ${args.count}; a pool must have fewer than ${MAX_NODES} nodes`);

  args.skip?.forEach((index, i) => {
    if (!Number.isInteger(index) || index < 0)
      reader.addError(`${path}.skip[${i}]`, `is ${index}; expected a node's number, from 0 up`);
  });

  const numbers = isValidCount && args.count < MAX_NODES ? indices(args.count, args.skip) : [];
  const poolSettings = resolveNode(reader, path, args);
  const settingsByNode = new Map<number, NodeOrPoolSettings>();

  for (const [key, node] of Object.entries(args.nodes ?? {})) {
    const at = `${path}.nodes.${key}`;
    settingsByNode.set(Number(key), resolveNode(reader, at, node));
    if (!/^\d+$/.test(key)) reader.addError(at, `"${key}" is not a node's number; use "0" for the first`);
    else if (isValidCount && !numbers.includes(Number(key)))
      reader.addError(
        at,
        "there is no such node in the pool: remove this entry, or check `count` and `skip`",
      );
  }

  const volumes = args.volumes && resolveVolumes(reader, `${path}.volumes`, args.volumes, args.count);
  return numbers.map(index => {
    const {
      droplet,
      labels,
      availability,
      revision = poolSettings.revision,
    } = settingsByNode.get(index) ?? {};
    // The name of a node with volumes omits the revision. A new name would make Pulumi create the new droplet first,
    // while the volumes are still attached to the old droplet.
    const nameIn = (poolName: string) =>
      [poolName, index, ...(revision === undefined || volumes ? [] : [revision])].join("-");

    return {
      name: nameIn(pool),
      ...(args.formerName ? { formerName: nameIn(args.formerName), formerPool: args.formerName } : {}),
      role,
      pool,
      index,
      droplet: {
        size: DEFAULT_SIZE,
        ...poolSettings.droplet,
        ...droplet,
        ...(args.publicAddress === false ? { publicNetworking: false } : {}),
      },
      ...(droplet?.image === undefined ? {} : { hasOwnImage: true }),
      ...(args.reservedIps ? { hasReservedIp: true } : {}),
      labels: mergeLabels(poolSettings.labels, labels),
      availability: availability ?? poolSettings.availability ?? "active",
      ...(volumes ? { volumes } : {}),
      revision: revision ?? "",
    };
  });
}

/** Returns the numbers of a pool's nodes: the first `count` numbers from 0 up that are not in `skip`. */
export function indices(count: number, skip: readonly number[] = []): number[] {
  const skipped = new Set(skip);
  const numbers: number[] = [];
  for (let index = 0; numbers.length < count; index++) if (!skipped.has(index)) numbers.push(index);
  return numbers;
}

type Labels = pulumi.Input<Record<string, string>>;

/** The validated settings of a single node or of a pool. */
type NodeOrPoolSettings = Partial<Pick<WantedNode, "labels" | "availability" | "revision">> & {
  readonly droplet: Partial<DropletSettings>;
};

/** Validates the settings that can be given for a whole pool or for a single node. */
function resolveNode(reader: Reader, path: string, args: NodeOptions): NodeOrPoolSettings {
  const { labels, availability } = args;
  const revision = args.revision as string | undefined;
  if (revision !== undefined && !REVISION.test(revision))
    reader.addError(
      `${path}.revision`,
      `"${revision}" cannot be part of a hostname: use at most 12 lower case letters, digits and hyphens`,
    );

  return {
    droplet: Object.fromEntries(Object.entries(args).filter(([key]) => key in DROPLET)),
    labels: labels === undefined ? undefined : reader.read(`${path}.labels`, labels, checkLabels),
    availability:
      availability === undefined
        ? undefined
        : reader.read(`${path}.availability`, availability, parseEnum(Object.values(Availability))),
    revision,
  };
}

/** Reports a validation error for each invalid label. */
export function checkLabels(
  labels: Readonly<Record<string, string>>,
  report: Report,
): Record<string, string> {
  for (const [key, value] of Object.entries(labels)) {
    if (!/^[a-zA-Z0-9]([a-zA-Z0-9._/-]*[a-zA-Z0-9])?$/.test(key))
      report(`"${key}" is not a valid label key: use letters, digits, ".", "_", "/" and "-"`);
    if (key.startsWith("digitalocean-swarm."))
      report(`"${key}" is reserved for this program's own labels: choose another name`);
    if (/\p{Cc}/u.test(value)) report("has a line break or another control character", `.${key}`);
  }
  return labels;
}

function mergeLabels(poolLabels: Labels | undefined, nodeLabels: Labels | undefined): Labels {
  if (!poolLabels || !nodeLabels) return poolLabels ?? nodeLabels ?? {};
  return map([poolLabels, nodeLabels], ([pool, node]) => ({ ...pool, ...node }));
}
