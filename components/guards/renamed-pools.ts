/**
 * Refuses an update that would replace a pool's droplets or host key only because Pulumi's state has them under another name
 * of that pool. That happens if a rename is reverted or edited, above all after a failed update.
 */
import type { ExistingCluster } from "../account/existing-cluster";
import { raise, type ValidationError } from "../common/errors";
import { withoutSuffix } from "../nodes/generated-names";
import { lookUpNode, type WantedNode } from "../nodes/node";
import type { Wanted } from "./wanted";

const HOST_KEY = "-host-key";

/** @throws InvalidArgsError that names the `formerName` which keeps the pool's droplets. */
export function refuseLostNames(
  { errorPrefix, nodes, args }: Wanted,
  existingCluster: ExistingCluster,
): void {
  const workers = nodes.filter(({ role }) => role === "worker");
  const namesInUse = Object.entries(args.workers ?? {}).flatMap(([pool, { formerName = pool }]) => [
    pool,
    formerName,
  ]);
  const errors = [...Map.groupBy(workers, ({ pool }) => pool)].flatMap(([pool, members]) => {
    const formerPool = members[0]?.formerPool;
    const storedNames = new Set([
      ...namesWithSameKey(pool, formerPool, existingCluster),
      ...members
        .flatMap(node => poolWithDropletOf(node, existingCluster) ?? [])
        .filter(name => !namesInUse.includes(name)),
    ]);
    storedNames.delete(pool);
    return errorFor(pool, formerPool, [...storedNames]);
  });
  raise(errorPrefix, errors);
}

/**
 * Returns the names under which the state has a pool with the same host key. Pulumi renames the key before the pool's other
 * resources, and deletes the pool's former component last. So an unfinished rename shows as one key under two names.
 */
function namesWithSameKey(pool: string, formerPool = pool, { cluster, last }: ExistingCluster): string[] {
  const keysByName = [
    ...[...last.pools].map(([name, { hostKey }]) => ({ name, key: hostKey })),
    ...[...last.keys]
      .filter(([name]) => name.endsWith(HOST_KEY))
      .map(([name, { publicKeyOpenssh }]) => ({
        name: name.slice(0, -HOST_KEY.length),
        key: publicKeyOpenssh,
      })),
  ].flatMap(({ name, key }) => (key ? { pool: name.slice(cluster.length + 1), name, key } : []));

  const ownNames = [`${cluster}-${pool}`, `${cluster}-${formerPool}`];
  const ownKeys = keysByName.filter(({ name }) => ownNames.includes(name)).map(({ key }) => key);
  return keysByName.filter(({ key }) => ownKeys.includes(key)).map(stored => stored.pool);
}

/** For a node without a droplet, returns the pool in the state that has a droplet which was created for that node. */
function poolWithDropletOf(node: WantedNode, { cluster, last }: ExistingCluster): string | undefined {
  if (lookUpNode(last.droplets, cluster, node)) return undefined;

  // A droplet keeps its first name when its pool is renamed.
  const numberAndRevision = node.name.slice(node.pool.length);
  const [resource] =
    [...last.droplets].find(
      ([resource, { name = "" }]) =>
        withoutSuffix(name) === `${cluster}-${node.name}` && resource.endsWith(numberAndRevision),
    ) ?? [];
  return resource?.slice(cluster.length + 1, -numberAndRevision.length);
}

/** @param otherNames - The pool's names in the state, apart from its present name. */
function errorFor(
  pool: string,
  formerPool: string | undefined,
  otherNames: readonly string[],
): ValidationError[] {
  const [missed] = otherNames.filter(name => name !== formerPool);
  if (missed === undefined) return [];

  const problem = `an earlier update has renamed this pool, and Pulumi's state still has the name ${missed}. This update would replace the pool's droplets or its host key, so nothing was changed`;
  const advice =
    otherNames.length === 1
      ? `To keep them, give the pool \`formerName: ${missed}\``
      : `First restore the edit that renames the pool between ${otherNames.join(" and ")}, and finish that update`;
  return [{ path: `workers.${pool}`, reason: `${problem}. ${advice}` }];
}
