/**
 * Prepares a manager for its join, in two cases that join.sh cannot handle alone, because another host must be asked in
 * between. Pulumi's state has no record of these steps, so each update repeats them until the join has succeeded.
 */
import { UserError } from "../../common/errors";
import { known } from "../../common/run";
import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { RepairFacts } from "../commands/script";
import { engineAddresses } from "./addresses";
import { demoteManagers, engineStates, listFailures, type Survey } from "./ask-managers";
import { isFormerMember, joinedManagers, loginsOf } from "./joined-hosts";
import type { ListedNode } from "./members";
import { type Host, repairFacts } from "./repair-facts";
import { mayRepair, repairHost } from "./repair-host";

/**
 * Repairs the engines of the managers on which Docker does not respond, without which the swarm may have no leader. That
 * needs no report of the swarm, because it changes no swarm folder.
 * @returns Whether any repair has succeeded. That may give the swarm a leader, with which the other managers can be repaired.
 * @throws UserError with the first error, if all repairs have failed.
 */
export async function repairEngines(context: SwarmContext, clusterId: string): Promise<boolean> {
  const managers = await joinedManagers(context);
  const { states } = await engineStates(await loginsOf(context, managers));
  const stopped = managers.filter(({ name }) => states.get(name)?.state === "");

  const repairs = stopped.map(node => repair(context, node, clusterId));
  const results = await Promise.allSettled(repairs);
  if (results.some(({ status }) => status === "fulfilled")) return true;

  await Promise.all(repairs);
  return false;
}

/**
 * Takes the first manager's dead entries out of the Raft group, if its host is about to join as a new node. Only the first
 * manager joins as a voter. Beside its dead entry it would be the fourth of four voters, and if its join failed halfway,
 * the other two would lose their leader. The further managers are promoted after their dead entries are removed.
 */
export async function demoteDeadPredecessors(
  context: SwarmContext,
  survey: Survey,
  clusterId: string,
): Promise<void> {
  const { firstManager, managers } = context;
  const host = await hostOf(context, firstManager);
  const further = managers.slice(1);
  const voters = survey.nodes.filter(({ role }) => role === "manager");
  // A new revision changes a node's name. A manager that was joined by hand has no name.
  const isReplaced = ({ name }: ListedNode) =>
    name !== "" && !further.some(node => name === node.name || name === node.formerName);
  // No two hosts have one address, so the entry at this host's address is dead once the host is outside the swarm.
  const predecessors = voters.filter(
    voter => voter.address === host.address || (!voter.works && isReplaced(voter)),
  );
  const others = further.filter(({ name }) => voters.some(voter => voter.name === name && voter.works));
  if (predecessors.length === 0 || others.length === 0) return;

  const { isOutside } = await repair(
    context,
    firstManager,
    clusterId,
    repairFacts(survey, host, managers.length),
  );
  if (!isOutside) return;

  const ids = predecessors.map(({ id }) => id);
  const failures = await demoteManagers(await loginsOf(context, others), clusterId, ids);
  if (failures.length > 0)
    throw new UserError(
      `${firstManager.name} has not joined, because no manager could demote its dead predecessor:${listFailures(failures)}\n` +
        "Run `digitalocean-swarm status`, fix what it reports for those managers, and then run `pulumi up` again",
    );
}

async function repair(
  context: SwarmContext,
  node: SwarmNode,
  clusterId: string,
  facts?: RepairFacts,
): ReturnType<typeof repairHost> {
  const { settings, firstManager } = context;
  return repairHost(context, node, {
    CLUSTER: clusterId,
    IS_FORMER_MEMBER: (await isFormerMember(context, node)) ? "true" : "",
    IS_FIRST: node === firstManager ? "true" : "",
    IS_REPAIR: mayRepair(settings) ? "true" : "",
    ADVERTISE: (await hostOf(context, node)).address,
    BOOT_SECONDS: settings.timeouts.boot,
    ...facts,
  });
}

async function hostOf({ settings }: SwarmContext, { name, host }: SwarmNode): Promise<Host> {
  const facts = await known(host);
  return {
    name,
    hostname: facts?.hostname ?? "",
    address: facts ? engineAddresses(facts, settings).advertise : "",
  };
}
