/** `rollback`: returns a stack to an earlier release. See components/scripts/cli/rollback.py. */
import { currentUser } from "../../components/common/git";
import { EXIT_PROBLEM, print, report } from "../common/print";
import { CommandFailed } from "../common/process";
import { confirm } from "../common/prompt";
import { describeRelease, holding, type Release, type Summary } from "../inspect/releases";
import { withView } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";

interface Options {
  readonly to?: number;
  readonly yes?: boolean;
}

interface Plan {
  readonly live: Summary;
  readonly target: Summary;
  readonly restores: number;
  readonly deployed: number;
  readonly changes: readonly string[];
  readonly stays: readonly string[];
  readonly warnings: readonly string[];
}

export async function main(source: Source, named: string | undefined, options: Options): Promise<void> {
  const cluster = await clusterToChange(source);
  process.exitCode = await withView(cluster, "releases", (session, { releases }, control) => {
    const stack = stackIn(releases, named);
    return Manager.with(
      session,
      { action: "rollback", stack, to: options.to, who: currentUser() },
      manager => askAndRun(manager, stack, options),
      // Only this manager has the locks of deployments.
      control,
    );
  });
}

/** Returns the stack to roll back. @throws CommandFailed unless exactly one fits. */
export function stackIn(releases: readonly Release[], named?: string): string {
  const stacks = [...new Set(releases.map(({ stack }) => stack))];
  const [found, second] = stacks.filter(stack => (named ?? stack) === stack);
  if (found && !second) return found;

  if (stacks.length === 0)
    throw new CommandFailed("no release is recorded yet. Use `git revert` and `pulumi up` instead");
  const problem = named === undefined ? "several stacks have releases" : `${named} has no releases`;
  throw new CommandFailed(`${problem}: name one of ${stacks.join(", ")}`);
}

async function askAndRun(manager: Manager, stack: string, { yes }: Options): Promise<number> {
  const plan = await manager.answer<Plan>();
  print(textOf(stack, plan));
  if (!yes && !(await confirm())) throw new CommandFailed("nothing was changed");

  report(
    "The manager continues if this command is interrupted. `digitalocean-swarm releases` then shows the result.",
  );
  const { restores, deployed } = plan;
  const { hasPassed, isLive } = await manager.answer<{ hasPassed: boolean; isLive: boolean }>("go");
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
    restores === deployed
      ? `${stack} runs release ${restores} again.\n`
      : `${holding(stack, restores, deployed)}\n`,
  );
  return 0;
}

function textOf(stack: string, { live, target, changes, stays, warnings }: Plan): string {
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map(line => `  ${line}`)] : [];
  return [
    ...section(`Rolls ${stack} back`, [`from ${describeRelease(live)}`, `to   ${describeRelease(target)}`]),
    ...section("Goes back:", changes),
    ...section("Stays:", [...stays, "all volumes, secrets, replicas, resources and other settings"]),
    ...section("Warning:", warnings),
    "",
  ].join("\n");
}
