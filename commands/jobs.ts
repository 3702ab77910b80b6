/** Runs a job or a one-off by hand, and prints the log of a job's last run. See components/scripts/jobs. */
import type { Cluster } from "./cluster";
import type { JobStatus, SwarmView } from "./inspect/swarm";
import { CommandFailed } from "./process";
import type { Ssh } from "./ssh";
import { Manager } from "./volumes/manager";

interface Message {
  readonly stdout?: string;
  readonly stderr?: string;
  /** Set in the last message. */
  readonly status?: number;
  readonly error?: string;
}

const report = (line: string) => void process.stderr.write(`${line}\n`);

/** @returns the exit status of the run. */
export function runJob(cluster: Cluster, ssh: Ssh, { from }: SwarmView, name: string): Promise<number> {
  const follow = async (manager: Manager): Promise<number> => {
    for (;;) {
      const { stdout = "", stderr = "", status, error } = await manager.answer<Message>();
      process.stdout.write(stdout);
      process.stderr.write(stderr);
      if (error) report(`${name} failed: ${error}`);
      if (status !== undefined) return status;
    }
  };
  return Manager.with({ cluster, ssh, report }, { action: "run", name }, follow, from);
}

/** @param tail - A number of lines, or `all`. */
export async function printLastRun(
  ssh: Ssh,
  manager: string,
  { name, lastRun, log }: Pick<JobStatus, "name" | "log"> & Partial<JobStatus>,
  tail: string,
): Promise<void> {
  if (lastRun === "") {
    report(`${name} has not run yet`);
    return;
  }
  const script = `set -o pipefail; docker config inspect --format '{{printf "%s" .Spec.Data}}' "$1" | head -n -1 | tail -n "$2"`;
  const { code, stdout, stderr } = await ssh.bash(manager, script, [log, tail === "all" ? "+1" : tail]);
  if (code !== 0) throw new CommandFailed(`the log of ${name} cannot be read: ${stderr.trim()}`);
  process.stdout.write(stdout);
}
