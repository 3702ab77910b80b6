/** `logs`: prints the logs of services, and of the last runs of jobs. */
import { JOB_LABEL } from "../../components/stack/compose/translate/lifecycle";
import { report } from "../common/print";
import { CommandFailed } from "../common/process";
import { stackOf } from "../inspect/facts";
import { isNamed, servicesIn, withServices } from "../inspect/services";
import type { JobList, JobStatus, ServiceList } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";
import type { Ssh } from "../remote/ssh";

/** The options of `docker service logs`. */
interface LogOptions {
  readonly follow?: boolean;
  readonly tail: string;
  readonly since?: string;
  readonly timestamps?: boolean;
}

export async function main(
  source: Source,
  names: readonly string[],
  { follow, tail, since, timestamps }: LogOptions,
): Promise<void> {
  const flags = Object.entries({ follow, tail, since, timestamps }).flatMap(([key, value]) =>
    value === undefined ? [] : `--${key}=${value}`,
  );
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
      if ("log" in origin && !origin.service) await printLastRun(session.ssh, swarm.from, origin, tail);
      else ids.push(origin.service);
    // `docker service logs` accepts only one service. It prefixes each line with the task's name.
    const each = `echo ${ids.join(" ")} | xargs -r -n 1 -P ${follow ? 0 : 1} "$@" || exit 1`;
    return session.ssh.attach(
      swarm.from,
      ["sh", "-c", each, "sh", "docker", "service", "logs", ...flags],
      false,
    );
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
