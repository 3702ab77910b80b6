/** Destroys the cluster of a smoke test, and asks DigitalOcean what is left. */
import { setTimeout as sleep } from "node:timers/promises";

import type { Api } from "../../commands/common/api";
import { CommandFailed, messageOf } from "../../commands/common/process";
import type { Project } from "./project";
import type { Report } from "./report";

/** The API's lists, each with its key in the answer. */
const LISTS = {
  droplets: "droplets",
  "droplets?type=gpus": "droplets",
  reserved_ips: "reserved_ips",
  firewalls: "firewalls",
  tags: "tags",
  "account/keys": "ssh_keys",
};
const INGRESS_LISTS = { load_balancers: "load_balancers", certificates: "certificates" };
/** How long a deleted resource may stay in its list, in seconds. */
const REMOVAL_SECONDS = 120;
/** How often a failed `destroy` is repeated, and the pause before each repetition, in seconds. */
const REPETITIONS = 3;
const PAUSE_SECONDS = 20;

interface Resource {
  readonly id?: string | number;
  readonly name?: string;
  readonly ip?: string;
}

/** Lists what the account has of the kinds that a smoke test creates. */
export async function inventory(api: Api, domain?: string): Promise<string[]> {
  const zones = domain ? await api.list<Resource>("domains", "domains") : [];
  const records = zones
    .filter(({ name }) => `.${domain}`.endsWith(`.${name}`))
    .map(({ name }) => [`domains/${name}/records`, "domain_records"] as const);
  if (domain && records.length === 0) throw new CommandFailed(`${domain} is not in the account's DNS`);
  const lists = [...Object.entries({ ...LISTS, ...(domain && INGRESS_LISTS) }), ...records].map(
    async ([path, key]) =>
      (await api.list<Resource>(path, key)).map(
        ({ id, name, ip }) => `${path}: ${[name, id, ip].filter(Boolean).join(" ")}`,
      ),
  );
  return (await Promise.all(lists)).flat();
}

/**
 * Destroys the cluster. The first attempt is a plain `pulumi destroy`, whose error goes into the report even if a
 * repetition succeeds: that error shows how the real API behaves.
 */
export async function destroy(project: Project, report: Report): Promise<string | undefined> {
  if (!(await project.hasStack())) return "nothing was created";
  // A run that was killed has left its lock.
  await project.pulumi(["cancel", "--yes"]);

  const args = ["destroy", "--yes", "--skip-preview", "--suppress-outputs", "--suppress-progress"];
  for (let repetition = 0; ; repetition++) {
    try {
      await project.pulumi(repetition === 0 ? args : [...args, "--refresh"]);
      return repetition === 0 ? undefined : `at attempt ${repetition + 1}`;
    } catch (error) {
      if (repetition === REPETITIONS) throw error;
      if (repetition === 0) report.quote("The first `pulumi destroy` failed", project.transcript.lines);
      project.transcript.add(`${messageOf(error)}. Trying again with --refresh in ${PAUSE_SECONDS} s.`);
      await sleep(PAUSE_SECONDS * 1000);
    }
  }
}

/** Lists what the account has now, and did not have before the run. */
export async function newResources(api: Api, { run }: Project): Promise<string[]> {
  return (await inventory(api, run.domain)).filter(resource => !run.before.includes(resource));
}

/** @throws CommandFailed that lists what the account has now, and did not have before. */
export async function checkLeftovers(api: Api, project: Project): Promise<undefined> {
  for (const end = Date.now() + REMOVAL_SECONDS * 1000; ;) {
    const left = await newResources(api, project);
    if (left.length === 0) return;
    if (Date.now() > end)
      throw new CommandFailed(
        `These are new in the account, and may cost money. Delete them in the control panel, unless somebody else has created them meanwhile:\n${left.join("\n")}`,
      );
    await sleep(3000);
  }
}
