/** `logs`: prints the logs of services, and of the last runs of jobs. */
import { JOB_LABEL } from "../../components/applications/stack/compose/translate/lifecycle";
import { printable } from "../../components/common/advice";
import { EXIT_PROBLEM, report } from "../common/print";
import { CommandFailed } from "../common/process";
import { stackOf } from "../inspect/facts";
import { isNamed, noSuchService, resolveServices, withServices } from "../inspect/services";
import type { JobList, JobStatus, ServiceList } from "../inspect/swarm";
import { Backlog } from "../logs/backlog";
import { type Entry, Printer, receive } from "../logs/entries";
import { type History, missingLogNotes, readLogArchives, type Selection } from "../logs/kept";
import { type LogOptions, parseSince, parseTail } from "../logs/options";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";
import type { Session } from "../remote/session";
import type { Ssh } from "../remote/ssh";

const SLOW_MS = 10_000;
/** A Unix time before all logs. The manager would take 0 for the present. */
const BEGINNING = 1;
const HOW_TO_KEEP_LOGS =
  "If the service was removed, as a failed migration is, Docker has deleted its log. To keep such logs from now on, set `logRetention.days`";

/** What follows the old lines of the tasks: see nodes-program/src/cli/logs.py. */
interface Summary {
  readonly warnings: readonly string[];
  /** The nodes that have tasks, and are down. */
  readonly down: readonly string[];
  readonly history?: History;
}

type Job = Pick<JobStatus, "name" | "log"> & Partial<JobStatus>;

interface LogSelection extends Selection {
  /** The names of the services that have tasks, by ID. */
  readonly services: Readonly<Record<string, string>>;
  /** The jobs that do not run now. */
  readonly idleJobs: readonly Job[];
  /** Whether the user gave `--since`. Otherwise the nodes' archives are searched only for the unknown names. */
  readonly hasPeriod: boolean;
}

/** `logs`: prints the existing lines in order of time, and then new lines with `--follow`. */
export async function main(source: Source, names: readonly string[], options: LogOptions): Promise<void> {
  const { follow = false, timestamps = false } = options;
  const tail = parseTail(options);
  const periodStart = parseSince(options);

  await withServices(await currentCluster(source), async (session, swarm) => {
    const selection = {
      ...(await resolveNames(session, swarm, names)),
      tail,
      hasPeriod: periodStart !== null,
    };
    const { services } = selection;
    // Only the archives have the log of a removed service, such as a migration that has failed.
    const since = periodStart ?? (selection.names.unknown.length > 0 ? BEGINNING : null);
    const printer = new Printer(timestamps);

    const relay = async (script: Manager) => {
      const code = await printBacklog(session, swarm, selection, { script, printer });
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

/**
 * Resolves the names on the command line to services, stacks and jobs. Unknown names are returned too,
 * because a node may have kept the logs of a removed service.
 */
async function resolveNames(
  session: Session,
  swarm: ServiceList,
  names: readonly string[],
): Promise<Omit<LogSelection, "tail" | "hasPeriod">> {
  const { jobs = [], removedJobs = [] } = names.some(name => mayBeJob(swarm, name))
    ? await Manager.request<JobList>(session, { action: "jobs" }, swarm.from)
    : {};
  // Sort the names into removed jobs, services, stacks and unknown names.
  const removed = removedJobs.filter(({ name }) => names.includes(name));
  const otherNames = names.filter(name => !removed.some(job => job.name === name));
  const nonServiceNames = otherNames.filter(name => !swarm.services.some(service => isNamed(service, name)));
  const stacks = nonServiceNames.filter(name => swarm.services.some(service => stackOf(service) === name));
  const unknown = nonServiceNames.filter(name => !stacks.includes(name));

  // For a job, `service` is the ID of the service of its newest run, or empty if that service is gone.
  const deployed = resolveServices(
    swarm,
    otherNames.filter(name => !unknown.includes(name)),
  ).map(
    ({ ID, Spec }) =>
      jobs.find(({ name }) => name === Spec.Name) ?? { name: Spec.Name, service: ID, log: "" },
  );
  const selected = [...deployed, ...removed];
  return {
    names: { services: selected.map(({ name }) => name), stacks, unknown },
    services: Object.fromEntries(
      selected.filter(({ service }) => service).map(({ service, name }) => [service, name]),
    ),
    idleJobs: selected.filter(({ service }) => !service),
  };
}

/**
 * Prints the existing log lines in order of time, and then says which logs are missing. Docker's logs are
 * read before the logs that the nodes have kept, so that a file which Docker rotates meanwhile is not missed.
 * @returns The exit status.
 */
async function printBacklog(
  session: Session,
  swarm: ServiceList,
  selection: LogSelection,
  { script, printer }: { script: Manager; printer: Printer },
): Promise<number> {
  const backlog = new Backlog();
  const add = (entries: Entry[]) => entries.forEach(entry => backlog.add(entry));
  const slowNotice = setTimeout(() => {
    if (process.stderr.isTTY) report("waiting for the nodes to send their logs");
  }, SLOW_MS).unref();

  // Collect Docker's logs, and then the logs that the nodes have archived for `logRetention`.
  const { history, down, warnings: taskWarnings } = await receive<Summary>(script, add);
  const { hasPeriod } = selection;
  const names = hasPeriod ? selection.names : { ...selection.names, services: [], stacks: [] };
  const { kept, warnings: nodeWarnings } = history?.isKept
    ? await readLogArchives(session, swarm, { ...selection, ...history, names }, add)
    : { kept: [], warnings: down.map(node => `the logs on ${node} are missing: the node is down`) };
  clearTimeout(slowNotice);

  const hasArchive = (name: string) => kept.some(({ known }) => known.includes(name));
  // A node that has not responded may have any log.
  const hasAllArchives = nodeWarnings.length === 0 || !history?.isKept;
  const missing = names.unknown.filter(name => !hasArchive(name)).map(name => noSuchService(swarm, name));
  if (missing[0] && hasAllArchives)
    throw new CommandFailed(history?.isKept ? missing[0] : `${missing[0]}. ${HOW_TO_KEEP_LOGS}`);
  // A job that is not running and has no archived log still has the log of its last run.
  for (const job of selection.idleJobs.filter(({ name }) => !(hasPeriod && hasArchive(name)))) {
    await printLastRun(session.ssh, swarm.from, job, selection.tail);
    if (hasPeriod && hasAllArchives && job.lastRun !== "")
      report(`note: ${job.name} has only its last run's log: see \`logRetention\``);
  }
  await printer.print(backlog.drain());

  const warnings = [...taskWarnings, ...nodeWarnings, ...missing];
  const notes =
    hasPeriod && history && hasAllArchives ? missingLogNotes(history, kept, jobCreationTimes(swarm)) : [];
  for (const note of notes) report(`note: ${printable(note)}`);
  for (const warning of warnings) report(`warning: ${printable(warning)}`);
  return warnings.length > 0 ? EXIT_PROBLEM : 0;
}

/** Returns the Unix time at which each job was created, by the job's name. */
function jobCreationTimes({ services }: ServiceList): Record<string, number> {
  const jobs = services.filter(({ Spec }) => Spec.Labels?.[JOB_LABEL] !== undefined);
  return Object.fromEntries(
    jobs.map(({ Spec, CreatedAt = "" }) => [Spec.Name, Date.parse(CreatedAt) / 1000]),
  );
}

/** Returns whether a name selects a job, or is unknown and so may belong to a removed job. */
function mayBeJob({ services }: ServiceList, name: string): boolean {
  const matches = services.filter(service => isNamed(service, name) || stackOf(service) === name);
  return matches.length === 0 || matches.some(({ Spec }) => Spec.Labels?.[JOB_LABEL] !== undefined);
}

/**
 * Prints the log of a job's last run, which is stored in a Docker config.
 * @param tail - A number of lines, or `all`.
 */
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
