/**
 * Warns of nodes whose role was changed by hand, and that a `pulumi up` has left in that role.
 *
 * The pools' `reconcile` Commands run in parallel, so one pool's script cannot tell whether another pool's script is about
 * to promote or demote a node. Each script therefore only reports the roles that it sees at its end, and the program
 * compares the reports when all scripts have finished.
 */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { log } from "../../common/log";
import { valuesIn } from "../../last-state/commands";
import type { Role } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { RosterEntry } from "../commands/script";

/** The `reconcile` Command of a pool. A Command that `--target` has skipped may have no input and no output. */
export interface ReconciledPool {
  /** Whether the Command has run in this `pulumi up`. */
  readonly hasRun: boolean;
  readonly stdin?: string;
  readonly stdout?: string;
}

/** The role of each node of the swarm, by the node's ID. */
type Roles = Readonly<Record<string, Role | undefined>>;

/** Logs a warning for each node that has the wrong role once all pools are reconciled. */
export function warnOfWrongRoles(
  context: SwarmContext,
  pools: readonly { readonly name: string; readonly reconciled: remote.Command }[],
): void {
  const commands = pools.map(({ name, reconciled }) =>
    pulumi.output({ name, stdin: reconciled.stdin, stdout: reconciled.stdout }),
  );
  pulumi.all(commands).apply(async finished => {
    const last = await context.last;
    const reconciled = finished.map(pool => ({ ...pool, hasRun: pool.stdin !== last.sentTo(pool.name) }));
    for (const warning of roleWarnings(reconciled)) void log.warn(warning, context.parent);
  });
}

/** Returns a warning for each node whose role in the swarm differs from the role of its pool. */
export function roleWarnings(pools: readonly ReconciledPool[]): string[] {
  // Each pool's script gets the desired role and the pool's nodes (`roster`) on stdin, and prints the roles of all
  // nodes.
  const reports = pools.map(({ hasRun, stdout }) => (hasRun ? reportedRoles(stdout) : undefined));
  const anyReport = reports.find(report => report !== undefined);
  if (!anyReport) return [];

  return pools.flatMap(({ stdin }, index) => {
    // Only a pool's own script changes the roles of the pool's nodes. If that script has not run, every report is current.
    const roles = reports[index] ?? anyReport;
    const { role: desired, roster = [] } = valuesIn(stdin) as { role?: Role; roster?: RosterEntry[] };
    return roster.flatMap(({ id, name }) => {
      const actual = roles[id];
      return actual === undefined || actual === desired ? [] : [wrongRoleWarning(name, actual)];
    });
  });
}

/** Returns the report in the output of `reconcile-pool.py`. LEGACY: earlier versions printed no report. */
function reportedRoles(stdout = ""): Roles | undefined {
  const report = stdout.match(/\{"roles".*\}$/gm)?.at(-1);
  return report === undefined ? undefined : (JSON.parse(report) as { roles: Roles }).roles;
}

function wrongRoleWarning(node: string, actual: Role): string {
  const desired = actual === "manager" ? "worker" : "manager";
  const fix = actual === "manager" ? "demote" : "promote";
  return (
    `${node} is a ${actual} in the swarm, but a ${desired} in the configuration, and this update has not changed the node's role. ` +
    `To ${fix} the node, set \`swarm.reconcile\` to a new value, and run \`pulumi up\`. ` +
    "Changing `swarm.reconcile` also undoes manual changes to the availability of all nodes"
  );
}
