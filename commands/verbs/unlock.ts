import { EXIT_PROBLEM, type Json, show } from "../common/print";
import { CommandFailed, eachOf, messageOf } from "../common/process";
import type { Source } from "../pulumi/cli";
import type { Cluster } from "../pulumi/cluster";
import { currentCluster } from "../pulumi/current-cluster";
import { Ssh } from "../remote/ssh";

/** The result for one manager. */
export interface Unlocked {
  readonly name: string;
  /** `unlocked` if this command unlocked the manager, or `active` if the manager was not locked. */
  readonly state?: string;
  /** Why the manager could not be unlocked. */
  readonly fault?: string;
}

/** Unlocks a manager. The key is passed on stdin, so that `ps` does not show it. */
const SCRIPT = `main() {
  state=$(docker info --format '{{.Swarm.LocalNodeState}}' </dev/null) || exit 1
  case $state in
  locked) docker swarm unlock >/dev/null && echo unlocked ;;
  active) echo active ;;
  *) echo "is not in the swarm (state: $state)" >&2 && exit 1 ;;
  esac
}
main; exit
`;

/** `unlock`: unlocks the managers, and prints the result for each manager. */
export async function main(source: Source, options: Json): Promise<void> {
  const cluster = await currentCluster(source);
  const managers = await Ssh.within(cluster, ssh => unlock(cluster, ssh));
  show(options, managers, results =>
    results
      .map(
        ({ name, state, fault }) => `${name}: ${fault ? `could not be unlocked: ${fault}` : String(state)}\n`,
      )
      .join(""),
  );
  process.exitCode = managers.some(({ fault }) => fault !== undefined) ? EXIT_PROBLEM : 0;
}

/**
 * Unlocks all managers that are locked, at the same time. After a power cut, the swarm has no leader until more than half of
 * the managers are unlocked.
 * @throws CommandFailed if the cluster has no unlock key.
 */
export async function unlock(cluster: Cluster, ssh: Ssh): Promise<Unlocked[]> {
  const { unlockKey, nodes } = cluster;
  if (unlockKey === undefined)
    throw new CommandFailed(
      "the stack has no output `unlockKey`: managers are only locked if `swarm.autolock` is on",
    );

  const managers = nodes.filter(({ role }) => role === "manager");
  return eachOf(managers, managers.length, async ({ name }) => {
    try {
      const { code, stdout, stderr } = await ssh.bash(name, SCRIPT, [], {
        stdin: `${unlockKey}\n`,
        seconds: 120,
      });
      return code === 0 ? { name, state: stdout.trim() } : { name, fault: stderr.trim() };
    } catch (error) {
      return { name, fault: messageOf(error) };
    }
  });
}
