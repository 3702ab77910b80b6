/** `npm run smoke`: tests the product on DigitalOcean, with a small cluster that it destroys again. */
import "../../commands/common/broken-pipe";

import { isIP } from "node:net";
import { homedir } from "node:os";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Command } from "commander";

import { Api } from "../../commands/common/api";
import { CommandFailed, interruptible, messageOf, run } from "../../commands/common/process";
import { confirm } from "../../commands/common/prompt";
import { redactor } from "../../commands/common/redact";
import { parseSettings } from "../../commands/pulumi/wanted";
import { checkMachine, fetchPublicAddress } from "../../commands/verbs/doctor/machine";
import { checkLeftovers, destroy, inventory } from "./cleanup";
import { Project, ROOT } from "./project";
import { Report } from "./report";
import { type Settings, stepsOf } from "./steps";

/** The price of a load balancer, in US dollars for an hour. */
const BALANCER_PRICE = 0.018;
/** How long `--cleanup` waits for a test that is still running. */
const WAIT_MINUTES = 20;

type Options = Omit<Settings, "address"> & {
  readonly address?: string;
  readonly yes?: boolean;
  readonly cleanup?: boolean;
};

const say = (line: string): void => void process.stderr.write(`${line}\n`);

async function main(options: Options): Promise<boolean> {
  const { token, endpoint } = parseSettings({});
  if (!token)
    throw new CommandFailed(
      "there is no API token. Run `read -rs DIGITALOCEAN_TOKEN && export DIGITALOCEAN_TOKEN`, and paste it",
    );
  const api = new Api(token, endpoint);
  const machine = await checkMachine();
  const lack = machine.find(({ todo, isWarning }) => todo && !isWarning);
  if (lack) throw new CommandFailed(`${lack.what}: ${lack.todo}`);
  const folder = path.resolve(".smoke");
  if (options.cleanup) await awaitEarlier(folder);
  const earlier = Project.find(folder);
  if (earlier) await finishEarlier(api, earlier, token);
  if (options.cleanup) return true;
  if (earlier)
    throw new CommandFailed("the earlier cluster is destroyed, and nothing was tested. Run this again");

  const address = options.address ?? (await fetchPublicAddress()) ?? "";
  if (!isIP(address))
    throw new CommandFailed("this machine's public IP address is not known: add `--address`");
  const before = await inventory(api, options.domain);
  say(await costOf(api, options));
  if (!options.yes && !(await confirm())) throw new CommandFailed("nothing was created");
  const report = new Report(say);
  const project = Project.create(folder, { before, domain: options.domain });
  await interruptible(async signal => {
    signal.addEventListener("abort", () =>
      say("Interrupted. Please wait: Pulumi ends its steps, then the cluster is destroyed."),
    );
    for (const step of stepsOf(project, { ...options, address }, signal))
      if (!(await report.run(step, signal))) break;
    await cleanUp(api, project, report);
  });
  const { stdout: commit } = await run("git", ["-C", ROOT, "describe", "--always", "--dirty"]);
  const { region, size, image } = options;
  const facts = [
    `commit ${commit.trim() || "unknown"}, on ${process.platform} ${process.arch}`,
    ...machine.map(({ what }) => what),
  ];
  const text = report.text([...facts, `${size} with ${image} in ${region}, at ${api.endpoint}`]);
  process.stdout.write(`\n${forOthers(text, [token, project.run.passphrase, address])}\n`);
  return !report.hasFailed;
}

/** Removes secrets and this machine's paths from a report. */
function forOthers(text: string, secrets: readonly string[]): string {
  return redactor(secrets)(text).replaceAll(ROOT, ".").replaceAll(`${homedir()}/`, "~/");
}

async function awaitEarlier(folder: string): Promise<void> {
  const project = Project.find(folder);
  if (!project?.isInUse) return;
  say(`Waiting up to ${WAIT_MINUTES} minutes for the smoke test in process ${project.run.pid} to exit.`);
  const end = Date.now() + WAIT_MINUTES * 60_000;
  const isRunning = () => project.isInUse;
  while (isRunning() && Date.now() < end) await sleep(1000);
}

async function finishEarlier(api: Api, project: Project, token: string): Promise<void> {
  if (project.isInUse)
    throw new CommandFailed(`another smoke test is running, as process ${project.run.pid}`);
  const report = new Report(say);
  say(`An earlier run has not destroyed its cluster ${project.run.name}. This run does only that.`);
  await interruptible(() => cleanUp(api, project, report));
  if (report.hasFailed) throw new CommandFailed(forOthers(report.text([]), [token, project.run.passphrase]));
}

async function cleanUp(api: Api, project: Project, report: Report): Promise<void> {
  const isDestroyed = await report.run(["Destroy the cluster", () => destroy(project)]);
  await report.run(["Check that nothing is left in the account", () => checkLeftovers(api, project)]);
  if (isDestroyed) project.remove();
  else say("The cluster was not destroyed, and costs money. Run `npm run smoke` again: it tries once more.");
}

async function costOf(api: Api, { size, region, domain }: Options): Promise<string> {
  const sizes = await api.list<{ slug: string; price_hourly: number }>("sizes", "sizes");
  const price = sizes.find(({ slug }) => slug === size)?.price_hourly;
  if (price === undefined) throw new CommandFailed(`there is no size "${size}"`);
  const cents = Math.ceil(100 * (3 * price + (domain ? BALANCER_PRICE : 0)));
  const ingress = domain ? `, a load balancer and a DNS record below ${domain}` : "";
  return `This creates up to 3 droplets of the size ${size} in ${region}${ingress}, and destroys them again. They cost about ${cents} US cents an hour.`;
}

const program = new Command("npm run smoke --")
  .description(
    "Tests the product on DigitalOcean, with the token in DIGITALOCEAN_TOKEN, and prints a report.",
  )
  .option("--region <slug>", "the droplets' region", "fra1")
  .option("--size <slug>", "the droplets' size", "s-1vcpu-2gb")
  .option("--image <slug>", "the droplets' image", "debian-13-x64")
  .option("--domain <name>", "a domain in DigitalOcean's DNS, to test HTTPS with a name below it")
  .option("--address <address>", "this machine's public IP address; by default a service is asked")
  .option("--set <path=value...>", "further keys of the configuration, as for `pulumi config set --path`", [])
  .option("--cleanup", "test nothing: wait for an earlier run to exit, and destroy what it has left")
  .option("--yes", "do not ask");

// The cluster is to be destroyed even if the terminal is closed. Writing to that fails with EIO, not EPIPE.
for (const stream of [process.stdout, process.stderr])
  if (stream.isTTY) stream.removeAllListeners("error").on("error", () => undefined);
main(program.parse().opts<Options>()).then(
  hasPassed => (process.exitCode = hasPassed ? 0 : 1),
  (error: unknown) => {
    say(`error: ${messageOf(error)}`);
    process.exitCode = 2;
  },
);
