/** `replace`: replaces the droplets of a pool or node, and moves their data. */
import { print } from "../../common/print";
import { CommandFailed, messageOf } from "../../common/process";
import { confirm } from "../../common/prompt";
import type { Source } from "../../pulumi/cli";
import type { Cluster } from "../../pulumi/cluster";
import { clusterOf, refuseNewerFormat } from "../../pulumi/current-cluster";
import { readStack, readState, type StateResource } from "../../pulumi/state";
import { describeMove, moveToSuccessors, pendingMoves } from "./moves";
import { batchesOf, replace, resumeOrCreatePlan } from "./plan";

/** `replace`: prints the planned batches and data moves, prompts for confirmation, and replaces the nodes. */
export async function main(
  source: Source,
  target: string,
  { parallel, yes }: { readonly parallel: number; readonly yes?: boolean },
): Promise<void> {
  const { cluster, state } = await clusterAndState(source);
  const plan = resumeOrCreatePlan(cluster, state, target);
  if (plan.begun) print("First, `pulumi up` finishes the interrupted replacement.\n");
  batchesOf(plan.nodes, parallel).forEach((batch, i) => {
    print(`${i + 1}. replace ${batch.map(({ name }) => name).join(", ")}\n`);
  });

  // Continue if this query fails: the control endpoint may point to the dead node that is being replaced. Skipping the
  // query is safe, because `pulumi up` itself refuses to remove a node that has data.
  const moves = await pendingMoves(cluster, state, plan.nodes).catch((error: unknown) => {
    print(`Could not check whether these nodes have data: ${messageOf(error)}\n`);
    return [];
  });

  for (const move of moves) print(`   ${describeMove(state, move)}\n`);
  if (moves.length > 0)
    print(
      "Expect `pulumi up` to refuse to remove a node with data. This command then moves the data and runs `pulumi up` again.\n",
    );
  if (!yes && !(await confirm())) throw new CommandFailed("nothing was replaced");

  await replace(plan, source, parallel, async nodes => {
    const current = await clusterAndState(source);
    return moveToSuccessors(current.cluster, current.state, nodes);
  });
}

/** Reads the cluster and Pulumi's state. The state is read from Pulumi even with `--outputs`. */
async function clusterAndState(
  source: Source,
): Promise<{ cluster: Cluster; state: readonly StateResource[] }> {
  const stack = await readStack(source);
  const state = source.outputs === undefined ? stack.state : await readState(source);
  refuseNewerFormat({ ...stack, state });
  return { cluster: clusterOf({ ...stack, state }), state };
}
