/** `run`: runs a job or a one-off now. See components/scripts/cli/run.py. */
import { report } from "../common/print";
import { serviceIn, withServices } from "../inspect/services";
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

export async function main(source: Source, job: string): Promise<void> {
  await withServices(await clusterToChange(source), (session, swarm) => {
    const name = serviceIn(swarm, job).Spec.Name;
    return Manager.with(session, { action: "run", name }, manager => follow(manager, name), swarm.from);
  });
}

/** Prints the run's output, and returns its exit status. */
async function follow(manager: Manager, name: string): Promise<number> {
  for (;;) {
    const { stdout = "", stderr = "", status, error } = await manager.answer<Message>();
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    if (error) report(`${name} failed: ${error}`);
    if (status !== undefined) return status;
  }
}
