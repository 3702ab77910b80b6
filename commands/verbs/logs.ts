/** `logs`: prints the logs of services, and of the last runs of jobs. */
import { JOB_LABEL } from "../../components/stack/compose/translate/lifecycle";
import { report } from "../common/print";
import { CommandFailed } from "../common/process";
import { stackOf } from "../inspect/facts";
import { isNamed, servicesIn, withServices } from "../inspect/services";
import type { JobList, JobStatus, ServiceList } from "../inspect/swarm";
import { type LogOptions, ServiceLogs } from "../logs/service-logs";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";
import type { Ssh } from "../remote/ssh";

export async function main(source: Source, names: readonly string[], options: LogOptions): Promise<void> {
  await withServices(await currentCluster(source), async (session, swarm) => {
    const { jobs = [], removedJobs = [] } = names.some(name => mayBeJob(swarm, name))
      ? await Manager.request<JobList>(session, { action: "jobs" }, swarm.from)
      : {};
    const removed = removedJobs.filter(({ name }) => names.includes(name));
    const deployed = servicesIn(
      swarm,
      names.filter(name => !removed.some(job => job.name === name)),
    ).map(({ ID, Spec }) => jobs.find(({ name }) => name === Spec.Name) ?? { service: ID });
    const ids: string[] = [];
    for (const origin of [...deployed, ...removed])
      if ("log" in origin && !origin.service)
        await printLastRun(session.ssh, swarm.from, origin, options.tail);
      else ids.push(origin.service);
    return new ServiceLogs(words => session.ssh.start(swarm.from, words), options).print(ids);
  });
}

/** An unknown name may be that of a removed job. */
function mayBeJob({ services }: ServiceList, name: string): boolean {
  const found = services.filter(service => isNamed(service, name) || stackOf(service) === name);
  return found.length === 0 || found.some(({ Spec }) => Spec.Labels?.[JOB_LABEL] !== undefined);
}

/** @param tail - A number of lines, or `all`. */
async function printLastRun(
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
