/** `run`: runs a job or a one-off now. See nodes-program/src/cli/run.py. */
import { report } from "../common/print";
import { findService, withServices } from "../inspect/services";
import type { Source } from "../pulumi/cli";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";

interface Message {
  readonly stdout?: string;
  readonly stderr?: string;
  /** Set in the last message. */
  readonly status?: number;
  readonly error?: string;
}

/** `run`: runs a job and prints its output. With `--dismiss`, only ends the alert for the job's last failure. */
export async function main(
  source: Source,
  job: string,
  options: { readonly dismiss?: boolean; readonly force?: boolean },
): Promise<void> {
  await withServices(await clusterToChange(source), (session, swarm) => {
    const name = findService(swarm, job).Spec.Name;
    if (options.dismiss)
      return Manager.with(
        session,
        { action: "dismiss", name },
        manager => reportDismissal(manager, name),
        swarm.from,
      );

    return Manager.with(
      session,
      { action: "run", name, force: options.force },
      manager => streamRunOutput(manager, name),
      swarm.from,
    );
  });
}

/** Prints whether the manager has ended the alert for a job's failed run. Returns the exit status. */
async function reportDismissal(manager: Manager, name: string): Promise<number> {
  const { dismissed } = await manager.response<{ dismissed: string }>();
  report(
    dismissed
      ? `the failure of ${name} at ${dismissed} is dismissed; the alert ends within three minutes`
      : `${name} has no failure to dismiss`,
  );
  return 0;
}

/** Prints the run's output, and returns its exit status. */
async function streamRunOutput(manager: Manager, name: string): Promise<number> {
  for (;;) {
    const { stdout = "", stderr = "", status, error } = await manager.response<Message>();
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    if (error) report(`${name} failed: ${error}`);
    if (status !== undefined) return status;
  }
}
