import { EXIT_PROBLEM, type Json, show } from "../common/print";
import { eachOf, messageOf } from "../common/process";
import { viewOf } from "../inspect/membership";
import { inspected } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { type Cluster, managerNames } from "../pulumi/cluster";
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

/** Unlocks a manager, or prints `locked` if that fails. The key is passed on stdin, so that `ps` does not show it. */
const SCRIPT = `main() {
  state=$(docker info --format '{{.Swarm.LocalNodeState}}' </dev/null) || exit 1
  case $state in
  locked) docker swarm unlock >/dev/null && echo unlocked || echo locked ;;
  active) echo active ;;
  *) echo "is not in the swarm (state: $state)" >&2 && exit 1 ;;
  esac
}
main; exit
`;
/** Prints the swarm's unlock key, on a manager that has a leader. */
const READ_KEY = "docker swarm unlock-key --quiet </dev/null\n";
const SECONDS = 120;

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
 *
 * If somebody has turned on autolock or rotated the key by hand, the stack's outputs lack the current key. That key is
 * then read from a manager that has a leader.
 */
export async function unlock(cluster: Cluster, ssh: Ssh): Promise<Unlocked[]> {
  const managers = managerNames(cluster);
  const attempts = await eachOf(managers, managers.length, name => tryKey(ssh, name, cluster.unlockKey));
  if (!attempts.some(({ state }) => state === "locked")) return attempts;

  const currentKey = await readCurrentKey(ssh, attempts);
  return eachOf(attempts, attempts.length, async attempt => {
    const { name } = attempt;
    const result = attempt.state === "locked" && currentKey ? await tryKey(ssh, name, currentKey) : attempt;
    if (result.state !== "locked") return result;

    const byHand = `\`digitalocean-swarm ssh ${name} -t 'docker swarm unlock'\``;
    if (currentKey)
      return {
        name,
        fault: `the swarm's current key does not unlock it (${result.fault}). If the key was rotated while that manager was down, enter the former key: ${byHand}. Without that key, run \`digitalocean-swarm ssh ${name} 'docker swarm leave --force'\`, which keeps the volumes, and then \`digitalocean-swarm status\``,
      };

    const reason = cluster.unlockKey
      ? `the output \`unlockKey\` does not unlock it (${result.fault})`
      : "the stack has no output `unlockKey`";
    return {
      name,
      fault: `${reason}, and no manager with a leader can give the key. Enter the key yourself: ${byHand}`,
    };
  });
}

/** Tries one key on a manager. If the manager stays `locked`, `fault` has Docker's error. */
async function tryKey(ssh: Ssh, name: string, key = ""): Promise<Unlocked> {
  try {
    const { code, stdout, stderr } = await ssh.bash(name, SCRIPT, [], {
      stdin: `${key}\n`,
      seconds: SECONDS,
    });
    const state = stdout.trim();
    if (code !== 0) return { name, fault: stderr.trim() };
    return state === "locked" ? { name, state, fault: stderr.trim() } : { name, state };
  } catch (error) {
    return { name, fault: messageOf(error) };
  }
}

/** Returns the swarm's unlock key, or `undefined` if none of the unlocked managers has a leader. */
async function readCurrentKey(ssh: Ssh, attempts: readonly Unlocked[]): Promise<string | undefined> {
  const unlocked = attempts.filter(({ fault }) => fault === undefined);
  const responses = await eachOf(unlocked, unlocked.length, ({ name }) =>
    inspected(ssh.bash(name, READ_KEY, [], { seconds: SECONDS })),
  );
  const printed = responses.map(response => viewOf(response)?.stdout).join("\n");
  return /^SWMKEY-\S+/m.exec(printed)?.[0];
}
