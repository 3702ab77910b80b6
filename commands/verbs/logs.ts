/** `logs`: prints the logs of services, and of the last runs of jobs. */
import { printable } from "../../components/common/advice";
import { JOB_LABEL } from "../../components/stack/compose/translate/lifecycle";
import { EXIT_PROBLEM, report } from "../common/print";
import { CommandFailed } from "../common/process";
import { stackOf } from "../inspect/facts";
import { isNamed, servicesIn, withServices } from "../inspect/services";
import type { JobList, JobStatus, ServiceList } from "../inspect/swarm";
import { Backlog } from "../logs/backlog";
import { type Entry, Printer, receive } from "../logs/entries";
import { type History, reachNotes, readKept, type Selection } from "../logs/kept";
import { type LogOptions, sinceOf, tailOf } from "../logs/options";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";
import type { Session } from "../remote/session";
import type { Ssh } from "../remote/ssh";

const SLOW_MS = 10_000;

/** What follows the old lines of the tasks: see components/scripts/cli/logs.py. */
interface Summary {
  readonly warnings: readonly string[];
  /** The nodes that have tasks, and are down. */
  readonly down: readonly string[];
  readonly history?: History;
}

type Job = Pick<JobStatus, "name" | "log"> & Partial<JobStatus>;

interface Wanted extends Selection {
  /** The names of the services that have tasks, by ID. */
  readonly services: Readonly<Record<string, string>>;
  /** The jobs that do not run now. */
  readonly idleJobs: readonly Job[];
}

export async function main(source: Source, names: readonly string[], options: LogOptions): Promise<void> {
  const { follow = false, timestamps = false } = options;
  const tail = tailOf(options);
  const since = sinceOf(options);

  await withServices(await currentCluster(source), async (session, swarm) => {
    const wanted = { ...(await select(session, swarm, names)), tail };
    const { services } = wanted;
    const printer = new Printer(timestamps);

    const relay = async (script: Manager) => {
      const code = await printBacklog(session, swarm, wanted, { script, printer });
      if (follow && Object.keys(services).length > 0)
        await receive(script, entries => printer.print(entries));
      return code;
    };
    return Manager.with(session, { action: "logs", services, tail, since, follow }, relay, swarm.from).catch(
      (error: unknown) => {
        if ((error as NodeJS.ErrnoException).code !== "EPIPE") throw error;
        return 0;
      },
    );
  });
}

async function select(
  session: Session,
  swarm: ServiceList,
  names: readonly string[],
): Promise<Omit<Wanted, "tail">> {
  const { jobs = [], removedJobs = [] } = names.some(name => mayBeJob(swarm, name))
    ? await Manager.request<JobList>(session, { action: "jobs" }, swarm.from)
    : {};
  const removed = removedJobs.filter(({ name }) => names.includes(name));
  const others = names.filter(name => !removed.some(job => job.name === name));
  const noServices = others.filter(name => !swarm.services.some(service => isNamed(service, name)));
  const stacks = noServices.filter(name => swarm.services.some(service => stackOf(service) === name));
  const unknown = noServices.filter(name => !stacks.includes(name));

  const deployed = servicesIn(
    swarm,
    others.filter(name => !unknown.includes(name)),
  ).map(
    ({ ID, Spec }) =>
      jobs.find(({ name }) => name === Spec.Name) ?? { name: Spec.Name, service: ID, log: "" },
  );
  const all = [...deployed, ...removed];
  return {
    names: { services: all.map(({ name }) => name), stacks, unknown },
    services: Object.fromEntries(
      all.filter(({ service }) => service).map(({ service, name }) => [service, name]),
    ),
    idleJobs: all.filter(({ service }) => !service),
  };
}

/** Docker is read first, so that a file which it rotates meanwhile is found among the kept ones. @returns the exit status. */
async function printBacklog(
  session: Session,
  swarm: ServiceList,
  wanted: Wanted,
  { script, printer }: { script: Manager; printer: Printer },
): Promise<number> {
  const backlog = new Backlog();
  const add = (entries: Entry[]) => entries.forEach(entry => backlog.add(entry));
  const slow = setTimeout(() => {
    if (process.stderr.isTTY) report("waiting for the nodes to send their logs");
  }, SLOW_MS).unref();

  const { history, down, warnings: ofTasks } = await receive<Summary>(script, add);
  const { kept, warnings: ofNodes } = history?.isKept
    ? await readKept(session, swarm, { ...wanted, ...history }, add)
    : { kept: [], warnings: down.map(node => `the logs on ${node} are missing: it is down`) };
  clearTimeout(slow);

  const isKept = (name: string) => kept.some(({ known }) => known.includes(name));
  // A node that has not answered may have any log.
  const isCertain = ofNodes.length === 0 || !history?.isKept;
  // This refuses a name that is not that of a removed service either.
  if (isCertain)
    servicesIn(
      swarm,
      wanted.names.unknown.filter(name => !isKept(name)),
    );
  for (const job of wanted.idleJobs.filter(({ name }) => !isKept(name))) {
    await printLastRun(session.ssh, swarm.from, job, wanted.tail);
    if (history && isCertain && job.lastRun !== "")
      report(`note: ${job.name} has only its last run's log: see \`logRetention\``);
  }
  await printer.print(backlog.drain());

  const warnings = [...ofTasks, ...ofNodes];
  const notes = history && isCertain ? reachNotes(history, kept, jobsCreated(swarm)) : [];
  for (const note of notes) report(`note: ${printable(note)}`);
  for (const warning of warnings) report(`warning: ${printable(warning)}`);
  return warnings.length > 0 ? EXIT_PROBLEM : 0;
}

function jobsCreated({ services }: ServiceList): Record<string, number> {
  const jobs = services.filter(({ Spec }) => Spec.Labels?.[JOB_LABEL] !== undefined);
  return Object.fromEntries(
    jobs.map(({ Spec, CreatedAt = "" }) => [Spec.Name, Date.parse(CreatedAt) / 1000]),
  );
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
  { name, lastRun, log }: Job,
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
