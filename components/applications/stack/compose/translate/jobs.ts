/** Turns the top-level `jobs` into services, for nodes-program/src/jobs: https://docs.docker.com/reference/compose-file/jobs/ */
import { parseCron, zoneNamed } from "../../../../common/cron";
import { HIDDEN } from "../load/variables";
import { boolean, either, keys, list, named, oneOf, string } from "../shapes";
import { getOwnProperty, type Tree, treeOf } from "../tree";
import type { TranslationContext } from "./context";
import { JOB_LABEL, LIFECYCLE_LABEL } from "./lifecycle";

const SERVICE_ONLY_KEYS = [
  "deploy",
  "restart",
  "scale",
  "extends",
  "pre_start",
  "post_start",
  "pre_stop",
  "ports",
  "x-ports",
];
const TRIGGERS = keys({
  manual: boolean,
  schedule: either(
    string,
    list(
      either(
        string,
        keys({
          cron: string,
          timezone: string,
          concurrency: oneOf("forbid", "queue"),
          missed_fires: oneOf("one", "skip"),
        }),
      ),
    ),
  ),
});

/** Validates the top-level `jobs`, and returns the services together with a one-off service for each job. */
export function withJobs(services: Tree, jobs: unknown, translation: TranslationContext): Tree {
  const { addError, note } = translation;
  note("jobs", "Docker calls this key experimental, so its syntax may change");
  const jobServices = named((job, at, _, name) => {
    const { triggers, ...service } = treeOf(job);
    if (getOwnProperty(services, name))
      addError(at, "has the name of a service; rename the job or the service");
    for (const key of SERVICE_ONLY_KEYS)
      if (getOwnProperty(service, key)) addError(`${at}.${key}`, "is only for services; remove it");

    const labels = {
      [JOB_LABEL]: JSON.stringify(triggersOf(triggers, `${at}.triggers`, translation)),
      [LIFECYCLE_LABEL]: "one-off",
    };

    return {
      ...service,
      deploy: { replicas: "1", endpoint_mode: "dnsrr", restart_policy: { condition: "none" }, labels },
    };
  })(jobs, "jobs", addError);

  const allServices = { ...services, ...jobServices };
  for (const [name, service] of Object.entries(allServices))
    for (const dependency of Object.keys(treeOf(treeOf(service).depends_on)))
      if (getOwnProperty(jobServices, dependency))
        addError(
          `services.${name}.depends_on`,
          `names the job ${dependency}, which no deployment runs; make that job a service`,
        );
  return allServices;
}

/** Validates a job's `triggers`, and returns the normalized schedule. Returns `{}` for a job without a schedule. */
function triggersOf(written: unknown, at: string, { addError }: TranslationContext): object {
  const { manual, schedule = [] } = TRIGGERS(written ?? {}, at, addError) ?? {};
  const [entry, ...more] = [schedule].flat();
  if (entry === undefined) {
    if (!manual) addError(at, "needs a `schedule`, or `manual: true`");
    return {};
  }

  if (manual)
    addError(
      `${at}.manual`,
      "cannot be true with a `schedule`; remove `manual`. You can still run a scheduled job manually",
    );
  if (more.length > 0)
    addError(
      `${at}.schedule`,
      "takes only one entry; use lists such as `6,18` in the cron expression, or add a second job",
    );

  const { cron = "", timezone = "UTC", ...rest } = typeof entry === "string" ? { cron: entry } : entry;
  const parsed = parseCron(cron);
  const zone = zoneNamed(timezone.trim());
  if ("error" in parsed && !cron.includes(HIDDEN)) addError(`${at}.schedule[0].cron`, parsed.error);
  if (!zone && !timezone.includes(HIDDEN))
    addError(`${at}.schedule[0].timezone`, `"${timezone}" is not a time zone such as Europe/Berlin`);
  const fields = "error" in parsed ? cron.trim().split(/\s+/) : parsed.fields;
  return { manual, cron: fields.join(" "), timezone: zone, ...rest };
}
