/** Reports the cluster's leftovers, and the rules of `access allow`. */
import type { Problem } from "../../../components/common/problem";
import type { Account } from "../../account/cluster-account";
import { listFirewalls } from "../../account/firewalls";
import { accessNote, findLeftovers, type Leftover } from "../../account/leftovers";
import { ownerOf } from "../../account/owner";
import { ApiRefusal } from "../../common/api";
import type { Stack } from "../../pulumi/state";

export interface LeftoverReport {
  /** The leftovers that no deployment is creating. */
  readonly leftovers: readonly Leftover[];
  readonly notes: readonly Problem[];
  readonly unchecked: readonly string[];
}

export const SEE_ORPHANS = "`digitalocean-swarm orphans`";

/**
 * Finds the leftovers of the cluster with this tag.
 *
 * A deployment creates a resource before it saves the state. So if the account has an unknown resource, this function reads
 * the state again.
 */
export async function checkLeftovers(
  { api, droplets }: Account,
  tag: string | undefined,
  stack: Stack,
  readStackAgain: () => Promise<Stack>,
): Promise<LeftoverReport> {
  const unchecked: string[] = [];
  const firewalls = await listFirewalls(api).catch((error: unknown) => {
    if (!(error instanceof ApiRefusal) || error.status === 401) throw error;
    unchecked.push(`other firewalls of the nodes are unchecked: ${error.message}`);
    return [];
  });
  const listing = { droplets: await droplets(), firewalls };
  const isOfCluster = (found: { readonly tag: string }) => found.tag === tag;
  const leftoversIn = (known: Stack) => findLeftovers(ownerOf(known), listing).ours.filter(isOfCluster);

  const { ours, accessRules } = findLeftovers(ownerOf(stack), listing);
  // The second state lacks a resource that a deployment has deleted in the meantime, but the first state has that resource.
  const confirmed = ours.some(isOfCluster)
    ? leftoversIn(await readStackAgain()).filter(({ id }) => ours.some(leftover => leftover.id === id))
    : [];
  return {
    leftovers: confirmed.filter(({ mayBeInProgress }) => !mayBeInProgress),
    notes: [
      ...confirmed.filter(({ mayBeInProgress }) => mayBeInProgress).map(inProgressNote),
      ...accessRules.filter(isOfCluster).map(accessNote),
    ],
    unchecked,
  };
}

function inProgressNote({ kind, name }: Leftover): Problem {
  return {
    about: name,
    what: `the ${kind} ${name} is not in Pulumi's state yet: a deployment is creating the ${kind}, or was interrupted`,
    todo: `If no deployment is running, run ${SEE_ORPHANS}`,
  };
}

/** Describes a leftover that is not a node of the swarm. */
export function leftoverProblem({ kind, id, name }: Leftover): Problem {
  const todo = `Run ${SEE_ORPHANS}, which says how to delete the ${kind}`;
  return kind === "droplet"
    ? {
        about: name,
        what: `the droplet ${name} (${id}) has the cluster's tag and is billed, but is not in Pulumi's state`,
        todo,
      }
    : {
        about: "firewall",
        what: `the firewall ${name} is a copy of the cluster's firewall, but is not in Pulumi's state. Its ports stay open, whatever the configuration says`,
        todo,
      };
}
