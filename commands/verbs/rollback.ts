/** `rollback`: returns a stack to an earlier release. See nodes-program/src/cli/rollback.py. */
import { currentUser } from "../../components/common/git";
import { hasHold, ROLE_LABEL, type Rollback } from "../../components/common/rollback";
import { EXIT_PROBLEM, print, report } from "../common/print";
import { CommandFailed } from "../common/process";
import { confirm, prompt } from "../common/prompt";
import {
  describeRelease,
  partialRollbackProblems,
  type Release,
  rollbackNotice,
  type Summary,
} from "../inspect/releases";
import { withView } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";

interface Options {
  readonly to?: number;
  readonly include?: readonly string[];
  readonly yes?: boolean;
}

interface Plan {
  readonly live: Summary;
  readonly target: Summary;
  readonly takesOver: boolean;
  readonly changes: readonly string[];
  readonly stays: readonly string[];
  readonly warnings: readonly string[];
}

/** A service that stays, unless the user says that it is no database. */
interface Question {
  readonly service: string;
  readonly change: string;
}

interface Outcome {
  readonly hasPassed: boolean;
  readonly isLive: boolean;
  readonly release: Rollback;
}

/** `rollback`: rolls back the named stack, or the only stack that has releases. */
export async function main(source: Source, stackName: string | undefined, options: Options): Promise<void> {
  const cluster = await clusterToChange(source);
  process.exitCode = await withView(cluster, "releases", (session, { releases }, control) => {
    const stack = chooseStack(releases, stackName);
    return Manager.with(
      session,
      {
        action: "rollback",
        stack,
        to: options.to,
        include: options.include,
        asks: !options.yes && process.stdin.isTTY,
        who: currentUser(),
      },
      manager => confirmAndRun(manager, stack, options),
      // Only this manager has the locks of deployments.
      control,
    );
  });
}

/**
 * Returns the stack to roll back: the named stack, or else the only stack that has releases.
 * @throws CommandFailed if that stack has no releases, or if there are several stacks and none is named.
 */
export function chooseStack(releases: readonly Release[], stackName?: string): string {
  const stacks = [...new Set(releases.map(({ stack }) => stack))];
  const [match, second] = stacks.filter(stack => (stackName ?? stack) === stack);
  if (match && !second) return match;

  if (stacks.length === 0)
    throw new CommandFailed("no release is recorded yet. Use `git revert` and deploy instead");
  const problem = stackName === undefined ? "several stacks have releases" : `${stackName} has no releases`;
  throw new CommandFailed(`${problem}: name one of ${stacks.join(", ")}`);
}

/**
 * Prompts about each possible database, prints the manager's plan, and starts the rollback once the user
 * confirms. Returns the exit status.
 */
async function confirmAndRun(manager: Manager, stack: string, { yes }: Options): Promise<number> {
  let plan = await manager.response<Plan | Question>();
  while ("service" in plan)
    plan = await manager.response<Plan | Question>(await confirmDatabaseRollback(plan));
  print(formatPlan(stack, plan));
  if (!yes && !(await confirm())) throw new CommandFailed("nothing was changed");

  report(
    "The manager continues if this command is interrupted. `digitalocean-swarm releases` then shows the result.",
  );
  return reportOutcome(stack, await manager.response<Outcome>("go"));
}

/** Prompts whether to roll back a service that may be a database. */
async function confirmDatabaseRollback({ service, change }: Question): Promise<"yes" | "no"> {
  print(
    `${service} has data and may be a database, which an older version can damage. To skip this question in future, set the service's label \`${ROLE_LABEL}\` to \`application\` or \`database\`.\n`,
  );
  const answer = await prompt(`Roll ${service} back too, ${change}? (yes/no) [no] `);
  return /^y(es)?$/i.test(answer.trim()) ? "yes" : "no";
}

/**
 * Prints the result of a rollback, and returns the exit status. The rollback counts as failed if it left
 * services on a later version, or if the restored release has not passed its health checks. After a success,
 * also says whether later deployments will keep the rollback in place (a hold).
 */
function reportOutcome(stack: string, { hasPassed, isLive, release }: Outcome): number {
  const { restores = 0 } = release;
  const [partial] = isLive ? partialRollbackProblems(stack, release) : [];
  if (partial) {
    report(`error: ${partial.what}. ${partial.todo}`);
    return EXIT_PROBLEM;
  }
  if (!hasPassed && isLive) {
    report(
      `error: ${stack} now runs release ${restores}, but a URL still fails. \`digitalocean-swarm logs ${stack}\` may show why. Another \`rollback\` would go further back`,
    );
    return EXIT_PROBLEM;
  }
  if (!hasPassed) {
    report(
      `error: release ${restores} of ${stack} has failed its checks. \`digitalocean-swarm status\` shows what is live`,
    );
    return EXIT_PROBLEM;
  }

  print(
    hasHold(release) ? `${rollbackNotice(stack, release)}\n` : `${stack} runs release ${restores} again.\n`,
  );
  return 0;
}

/**
 * Formats what a rollback changes and what it keeps. `takesOver` means that it interrupts a running
 * deployment.
 */
function formatPlan(stack: string, { live, target, takesOver, changes, stays, warnings }: Plan): string {
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map(line => `  ${line}`)] : [];
  return [
    ...section(`Rolls ${stack} back`, [
      `from ${takesOver ? "a running deployment, which will fail" : describeRelease(live)}`,
      `to   ${describeRelease(target)}`,
    ]),
    ...section(
      "Goes back:",
      takesOver ? [...changes, "all other settings that the deployment has changed"] : changes,
    ),
    ...section("Stays:", [
      ...stays,
      takesOver ? "all volumes" : "all volumes, secrets, replicas, resources and other settings",
    ]),
    ...section("Warning:", warnings),
    "",
  ].join("\n");
}
