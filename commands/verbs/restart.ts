/** `restart`: replaces the tasks of a service. See components/scripts/cli/restart.py. */
import { httpRanges } from "../../components/network/ports";
import { EXIT_PROBLEM, print, report } from "../common/print";
import { CommandFailed } from "../common/process";
import type { Subject } from "../inspect/data";
import { inspectFiles } from "../inspect/files";
import { serviceIn } from "../inspect/services";
import { type ServiceList, withView } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { type Cluster, managerNames } from "../pulumi/cluster";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";
import type { Session } from "../remote/session";

interface Outcome {
  readonly error?: string;
  readonly hasHealthCheck?: boolean;
}

export async function main(source: Source, service: string): Promise<void> {
  const cluster = await clusterToChange(source);
  const { controlEndpoint: address, openPorts } = cluster;
  process.exitCode = await withView(cluster, "services", async (session, swarm, control) => {
    const name = serviceIn(swarm, service).Spec.Name;
    const { error, hasHealthCheck } = await Manager.with(
      session,
      { action: "restart", name, address, http_ranges: openPorts ? httpRanges(openPorts) : [] },
      async manager => {
        const { containers } = await manager.answer<{ containers: Subject[] }>();
        await refuseToDropFiles(session, name, containers);
        return manager.answer<Outcome>("go");
      },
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

/** The first manager has the locks of deployments, so another one acts only while that one is down. */
function fallbackManager({ nodes: [first] }: Cluster, { nodes, from }: ServiceList): string {
  const isReady = nodes.some(({ ID, Status }) => ID === first?.nodeId && Status.State === "ready");
  return first && isReady ? first.name : from;
}

/** Unlike `docker compose restart`, a swarm replaces the containers and their anonymous volumes. */
async function refuseToDropFiles(session: Session, name: string, containers: Subject[]): Promise<void> {
  const { warnings, unchecked } = await inspectFiles(session, containers, true);
  for (const line of unchecked) report(`note: ${line}`);
  if (warnings.length === 0) return;

  const [manager] = managerNames(session.cluster);
  throw new CommandFailed(
    [
      `${name} was not restarted, because it would lose files.`,
      ...warnings.map(({ what, todo }) => `  ${what}.\n    ${todo}.`),
      `To restart it now without them, run \`digitalocean-swarm ssh ${manager} docker service update --force ${name}\``,
    ].join("\n"),
  );
}
