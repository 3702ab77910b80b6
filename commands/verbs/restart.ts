/** `restart`: replaces the tasks of a service. See nodes-program/src/cli/restart.py. */
import { httpRanges } from "../../components/network/ports";
import { EXIT_PROBLEM, print, report } from "../common/print";
import { findService } from "../inspect/services";
import { type ServiceList, withView } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import type { Cluster } from "../pulumi/cluster";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";

interface Outcome {
  readonly error?: string;
  readonly hasHealthCheck?: boolean;
}

/** `restart`: has a manager restart a service, and prints whether the service is healthy afterwards. */
export async function main(
  source: Source,
  service: string,
  { force = false }: { readonly force?: boolean },
): Promise<void> {
  const cluster = await clusterToChange(source);
  const { controlEndpoint: address, openPorts } = cluster;
  process.exitCode = await withView(cluster, "services", async (session, swarm, control) => {
    const name = findService(swarm, service).Spec.Name;
    const { error, hasHealthCheck } = await Manager.with(
      session,
      { action: "restart", name, force, address, http_ranges: openPorts ? httpRanges(openPorts) : [] },
      manager => manager.response<Outcome>(),
      swarm.from === control ? control : fallbackManager(cluster, swarm),
    );

    if (error) report(`error: ${error}`);
    else
      print(
        `${name} has restarted, and ${hasHealthCheck ? "is healthy" : "is running. It has no health check"}.\n`,
      );
    return error ? EXIT_PROBLEM : 0;
  });
}

/**
 * Returns the first manager, which has the deployment locks. If that manager is not ready, returns the
 * manager that responded.
 */
function fallbackManager({ nodes: [first] }: Cluster, { nodes, from }: ServiceList): string {
  const isReady = nodes.some(({ ID, Status }) => ID === first?.nodeId && Status.State === "ready");
  return first && isReady ? first.name : from;
}
