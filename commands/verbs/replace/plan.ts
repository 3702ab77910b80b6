/** Replaces nodes in batches, with one `pulumi up --replace` for each batch. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import { REPLACED_DROPLETS } from "../../../components/nodes/node";
import { CommandFailed, messageOf, runInTerminal } from "../../common/process";
import type { Source } from "../../pulumi/cli";
import type { Cluster } from "../../pulumi/cluster";
import { DROPLET, readState, type StateResource } from "../../pulumi/state";

/**
 * The file that lists the droplets to replace. It stays in the directory of the Pulumi project until all droplets are
 * replaced, so that an interrupted run can be resumed.
 */
export const PLAN_FILE = ".digitalocean-swarm-replace.json";

/** A node that is to be replaced. */
export interface Replacement {
  readonly name: string;
  readonly role: string;
  /** The URN of its droplet in the stack. */
  readonly urn: string;
  /** The ID of the old droplet. */
  readonly dropletId: string;
}

/** The content of `PLAN_FILE`. */
export interface Plan {
  /** The name of a pool or a node. */
  readonly target: string;
  readonly nodes: readonly Replacement[];
}

/**
 * Returns the plan for replacing the pool or node `target`. If an earlier run was interrupted, resumes its plan: `nodes`
 * then lists only the nodes that remain to be replaced, and `all` lists every node of the plan.
 * @throws CommandFailed if a plan for another target or stack is not finished.
 */
export function resumeOrCreatePlan(
  cluster: Cluster,
  resources: readonly StateResource[],
  target: string,
): Plan & {
  readonly all: Plan["nodes"];
  readonly begun: boolean;
  readonly stateBefore: readonly StateResource[];
} {
  const savedPlan = existsSync(PLAN_FILE) ? (JSON.parse(readFileSync(PLAN_FILE, "utf8")) as Plan) : undefined;
  if (savedPlan && savedPlan.target !== target)
    throw new CommandFailed(
      `the replacement of ${savedPlan.target} is unfinished: run \`digitalocean-swarm replace ${savedPlan.target}\` first, or remove ${PLAN_FILE}`,
    );

  if (savedPlan) {
    const [stack, currentStack] = [savedPlan.nodes[0], resources[0]].map(pulumiStackName);
    if (stack !== currentStack)
      throw new CommandFailed(
        `the replacement of ${target} in the stack ${stack} is unfinished: run \`digitalocean-swarm --stack ${stack} replace ${target}\` first, or remove ${PLAN_FILE}`,
      );
    return {
      target,
      nodes: remainingNodes(savedPlan.nodes, resources),
      all: savedPlan.nodes,
      begun: true,
      stateBefore: resources,
    };
  }

  const nodes = nodesToReplace(cluster, resources, target);
  return { target, nodes, all: nodes, begun: false, stateBefore: resources };
}

/** Returns the stack's name in a URN: `dev` in `urn:pulumi:dev::PROJECT::TYPE::NAME`. */
const pulumiStackName = (resource?: { readonly urn: string }) => resource?.urn.split(":")[2] ?? "";

/**
 * Returns the nodes of the pool `target`, or the node `target`, each with its droplet's ID and URN.
 * @throws CommandFailed if no pool and no node has this name, or if a node's droplet is not in the Pulumi
 * state.
 */
export function nodesToReplace(
  { nodes }: Cluster,
  resources: readonly StateResource[],
  target: string,
): Replacement[] {
  const poolNodes = nodes.filter(({ pool }) => pool === target);
  const chosen =
    poolNodes.length > 0
      ? poolNodes
      : nodes.filter(({ name, hostname }) => [name, hostname].includes(target));
  if (chosen.length === 0) {
    const names = new Set([...nodes.map(({ pool }) => pool), ...nodes.map(({ name }) => name)]);
    throw new CommandFailed(
      `there is no pool and no node "${target}"; choose one of ${[...names].join(", ")}`,
    );
  }

  return chosen.map(({ name, role, dropletId = "" }) => {
    const droplet = resources.find(({ type, id }) => type === DROPLET && id === dropletId);
    if (!droplet)
      throw new CommandFailed(
        `Pulumi's state has no droplet for ${name}: run \`pulumi up --refresh\`, then run this command again`,
      );
    return { name, role, dropletId, urn: droplet.urn };
  });
}

/** Returns the nodes that have not been replaced yet: their old droplet is still in the Pulumi state. */
export function remainingNodes(
  nodes: readonly Replacement[],
  resources: readonly StateResource[],
): Replacement[] {
  const present = new Set(
    resources.filter(resource => !resource.delete).map(({ urn, id }) => `${urn} ${id ?? ""}`),
  );
  return nodes.filter(({ urn, dropletId }) => present.has(`${urn} ${dropletId}`));
}

/** Puts nodes into batches: up to `parallel` workers in each, but only one manager, as each manager counts for the quorum. */
export function batchesOf(nodes: readonly Replacement[], parallel: number): Replacement[][] {
  const batches: Replacement[][] = [];
  for (const node of nodes) {
    const last = batches.at(-1);
    const fits = last && last.length < parallel && node.role !== "manager" && last[0]?.role !== "manager";
    if (fits) last.push(node);
    else batches.push([node]);
  }
  return batches;
}

/**
 * Replaces the nodes of a plan, batch after batch.
 *
 * @param moveData - Called after a failed `pulumi up` to move the old nodes' data to their replacements. Returns whether it
 * moved any data.
 * @throws CommandFailed at the first `pulumi up` that fails. The message says how to resume.
 */
export async function replace(
  { target, nodes, all, begun, stateBefore }: ReturnType<typeof resumeOrCreatePlan>,
  { stack }: Source,
  parallel: number,
  moveData: (nodes: readonly Replacement[]) => Promise<boolean>,
): Promise<void> {
  const stackFlag = stack === undefined ? [] : ["--stack", stack];
  const up = async (description: string, batch: readonly Replacement[]): Promise<void> => {
    const flags = batch.flatMap(({ urn }) => ["--replace", urn]);
    // The Pulumi program cannot see `--replace` flags, so pass it the IDs of the droplets to replace. It needs them to check,
    // before any droplet is deleted, that the account can create the replacements.
    const env = { [REPLACED_DROPLETS]: batch.map(({ dropletId }) => dropletId).join(" ") };
    // Ctrl-C also reaches Pulumi, which finishes its running operations before it exits. Keep this process alive until
    // then.
    const interrupted = new AbortController();
    const onInterrupt = () => interrupted.abort();
    process.on("SIGINT", onInterrupt);
    const code = await runInTerminal(
      "pulumi",
      ["up", "--yes", "--skip-preview", ...stackFlag, ...flags],
      env,
    );
    process.off("SIGINT", onInterrupt);
    if (code === 0) return;

    // Pulumi refuses to remove a node that has data. Move the data, and then finish the update.
    let moveError = "";
    const hasMoved =
      !interrupted.signal.aborted &&
      (await moveData(all).catch((error: unknown) => {
        moveError = `\nNo data was moved: ${messageOf(error)}`;
        return false;
      }));
    if (hasMoved) return up(description, []);

    // If Pulumi has refused the first batch, nothing is unfinished, and the plan must not block other replacements.
    if (!begun && (await isUnchanged(stateBefore, { stack }))) rmSync(PLAN_FILE);
    throw new CommandFailed(
      `${description} failed, so no further nodes were replaced. Fix the error, then run \`digitalocean-swarm replace ${target}\` again to resume${moveError}`,
    );
  };

  if (!begun) writeFileSync(PLAN_FILE, JSON.stringify({ target, nodes } satisfies Plan));
  // When resuming, run a plain `pulumi up` first, because the interrupted run may have created a droplet that has not joined
  // the swarm yet.
  else await up("the `pulumi up` that finishes the interrupted replacement", []);

  for (const batch of batchesOf(nodes, parallel))
    await up(`the replacement of ${batch.map(({ name }) => name).join(", ")}`, batch);
  rmSync(PLAN_FILE);
}

/** Returns whether Pulumi's state still has exactly these resources. Returns false if the state cannot be read. */
async function isUnchanged(before: readonly StateResource[], source: Source): Promise<boolean> {
  const identities = (resources: readonly StateResource[]) =>
    resources.map(resource => JSON.stringify([resource.urn, resource.id, Boolean(resource.delete)])).sort();
  const after = await readState(source).catch(() => undefined);
  return after !== undefined && isDeepStrictEqual(identities(before), identities(after));
}
