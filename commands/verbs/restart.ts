/** `restart`: replaces the tasks of a service. See components/scripts/cli/restart.py. */
import { EXIT_PROBLEM, print, report } from "../common/print";
import { serviceIn, withServices } from "../inspect/services";
import type { Source } from "../pulumi/cli";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";

interface Outcome {
  readonly error?: string;
  readonly hasHealthCheck?: boolean;
}

export async function main(source: Source, service: string): Promise<void> {
  await withServices(await clusterToChange(source), async (session, swarm) => {
    const name = serviceIn(swarm, service).Spec.Name;
    const { error, hasHealthCheck } = await Manager.request<Outcome>(
      session,
      { action: "restart", name },
      swarm.from,
    );
    if (error) report(`error: ${error}`);
    else
      print(
        `${name} has restarted, and ${hasHealthCheck ? "is healthy" : "is running. It has no health check"}.\n`,
      );
    return error ? EXIT_PROBLEM : 0;
  });
}
