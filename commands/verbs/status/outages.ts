/** Explains why a cluster does not respond although its droplets exist: SSH is blocked, a disk is full, or the swarm's state is damaged. */
import { ALLOW_ACCESS } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import { REVERT_FIRST } from "../../../components/common/rollback";
import type { ClusterView } from "../../inspect/inspect";
import { TOO_SLOW } from "../../remote/ssh";
import type { AccountView } from "./account-view";
import { refusalOf } from "./hosts";

/** Matches an engine's errors about its Raft log and snapshots. components/scripts/shared/damaged.sh has the same pattern. */
const DAMAGED = /WAL|wal:|walpb:|snap:|snapshot/;

/**
 * Reports that no host responds to SSH. Returns an empty list if the account's problems already explain the
 * outage. Returns `undefined` if a host responds, or if the hosts fail for different reasons.
 */
export function sshOutageProblems(
  { hosts }: ClusterView,
  { findings, running, blocked }: AccountView,
): Problem[] | undefined {
  const errors = [...hosts].flatMap(([name, host]) =>
    "error" in host && host.error !== TOO_SLOW ? { name, ...host } : [],
  );
  // Quote one host's error, preferably from a droplet that DigitalOcean reports as running.
  const first = errors.find(({ name }) => running?.includes(name)) ?? errors[0];
  const isAnyHostReachable = errors.length < hosts.size;
  if (!first || isAnyHostReachable) return undefined;
  const isExplainedByAccount = (running?.length === 0 && findings.length > 0) || blocked?.includes("ssh");
  if (isExplainedByAccount) return [];

  const what = `this machine cannot connect to any node over SSH (${first.name}: ${first.error})`;
  const [refusal, ...otherKinds] = new Set(errors.map(({ error }) => refusalOf(error)));
  if (otherKinds.length > 0 || (refusal && hosts.size === 1)) return undefined;
  if (refusal) {
    const firstStep = first.error.includes("Connection refused")
      ? "Check that this machine's network allows SSH. "
      : "";
    const todo = `${firstStep}${refusal.todo(first.name)}. Then do the same for the other nodes`;
    return [{ about: "swarm", what, todo }];
  }

  return [
    running?.length
      ? {
          about: "swarm",
          what: `${what}, although DigitalOcean reports that droplet as running`,
          todo: `${ALLOW_ACCESS}. Otherwise reboot the droplet; see docs/recovery.md`,
        }
      : {
          about: "swarm",
          what,
          todo: `${ALLOW_ACCESS}. Otherwise check that the droplets exist and are powered on`,
        },
  ];
}

const STEPS_WITHOUT_LEADER = [
  `1. ${REVERT_FIRST}.`,
  "2. Raise `swarm.generation` by one, and deploy. That keeps the volumes and the damaged files.",
  "If no other manager is intact, the deployment forms a new swarm, which lacks any services that you deployed by hand; see docs/recovery.md",
].join("\n    ");

/** Finds the managers that cannot read their copy of the swarm's state. */
export function damagedStateProblems({ swarm, hosts }: ClusterView): Problem[] {
  return [...hosts].flatMap(([about, host]) => {
    const { LocalNodeState: state, Error: error = "" } =
      ("view" in host ? host.view.engine?.Swarm : undefined) ?? {};
    // A full disk causes similar errors, and is reported separately.
    if (state !== "error" || !DAMAGED.test(error) || error.includes("no space left")) return [];

    return {
      about,
      what: `the swarm's state on ${about} is damaged: ${error}`,
      todo:
        "view" in swarm
          ? "Set `swarm.reconcile` to another value and deploy, which makes the node rejoin with its volumes"
          : STEPS_WITHOUT_LEADER,
    };
  });
}

/** Finds the hosts whose disk is too full for Docker. components/scripts/shared/disk-problems.sh words that problem. */
export function fullDiskProblems({ hosts }: ClusterView): Problem[] {
  return [...hosts.values()].flatMap(host =>
    "view" in host ? host.view.problems.filter(({ what }) => what.endsWith("so Docker cannot run")) : [],
  );
}
