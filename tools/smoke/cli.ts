/** `npm run smoke`: tests the product on DigitalOcean, with a small cluster that it destroys again. */
import "../../commands/common/broken-pipe";

import { isIPv4 } from "node:net";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Command } from "commander";

import { Api } from "../../commands/common/api";
import { CommandFailed, interruptible, messageOf, run } from "../../commands/common/process";
import { confirm } from "../../commands/common/prompt";
import { apiLoginOf } from "../../commands/pulumi/api-login";
import { checkMachine, fetchPublicAddress } from "../../commands/verbs/doctor/machine";
import { checkLeftovers, destroy, inventory, newResources } from "./cleanup";
import { collectLogs } from "./node-logs";
import { Project } from "./project";
import { Report } from "./report";
import { ROOT } from "./root";
import { type Settings, stepsOf } from "./steps";
import { Transcript } from "./transcript";

/** The price of a load balancer, in US dollars for an hour. */
const BALANCER_PRICE = 0.018;
/** How long `--cleanup` waits for a test that is still running. */
const WAIT_MINUTES = 20;
/** The folder that keeps the output of each run. */
const LOGS = ".smoke-logs";
const CLEANUP = "`npm run smoke -- --cleanup`";

type Options = Omit<Settings, "address"> & {
  readonly address?: string;
  readonly yes?: boolean;
  readonly keep?: boolean;
  readonly cleanup?: boolean;
};

const say = (line: string): void => void process.stderr.write(`${line}\n`);

async function main(options: Options): Promise<boolean> {
  const { token, endpoint } = apiLoginOf({});
  if (!token)
    throw new CommandFailed(
      "there is no API token. Run `read -rs DIGITALOCEAN_TOKEN && export DIGITALOCEAN_TOKEN`, and paste it",
    );
  if (options.loadBalancer && !options.domain) throw new CommandFailed("--load-balancer needs --domain");
  const api = new Api(token, endpoint);
  const machine = await checkMachine();
  const lack = machine.find(({ todo, isWarning }) => todo && !isWarning);
  if (lack) throw new CommandFailed(`${lack.what}: ${lack.todo}`);

  const transcript = new Transcript(path.resolve(LOGS, new Date().toISOString().replaceAll(":", "-")), say);
  transcript.mask(token);
  const folder = path.resolve(".smoke");
  if (options.cleanup) await awaitEarlier(Project.find(folder, transcript));
  const earlier = Project.find(folder, transcript);
  if (earlier) await finishEarlier(api, earlier);
  if (options.cleanup) return true;
  if (earlier)
    throw new CommandFailed("the earlier cluster is destroyed, and nothing was tested. Run this again");

  const address = options.address ?? (await fetchPublicAddress()) ?? "";
  if (!isIPv4(address))
    throw new CommandFailed("this machine's public IPv4 address is not known: add `--address`");
  transcript.mask(address, ...secretValuesIn(options.set));
  const before = await inventory(api, options.domain);
  const price = await hourlyPriceOf(api, options.size);
  say(announcementOf(options, price));
  if (!options.yes && !(await confirm())) throw new CommandFailed("nothing was created");

  const project = Project.create(folder, { before, domain: options.domain }, transcript);
  const report = new Report(transcript);
  await interruptible(async signal => {
    await test(project, { ...options, address }, report, signal);
    if (options.keep) await report.run(["Keep the cluster", () => keep(api, project, report, price)]);
    else await cleanUp(api, project, report);
  });

  const { stdout: commit } = await run("git", ["-C", ROOT, "describe", "--always", "--dirty"]);
  const text = report.text([
    `commit ${commit.trim() || "unknown"}, on ${process.platform} ${process.arch}`,
    ...machine.map(({ what }) => what),
    `${options.size} with ${options.image} in ${options.region}, at ${api.endpoint}`,
  ]);
  transcript.save("report.md", text);
  process.stdout.write(`\n${text}\n`);
  return !report.hasFailed;
}

/** Runs the steps until one fails. After a failure or an interruption, collects the nodes' logs. */
async function test(
  project: Project,
  settings: Settings,
  report: Report,
  signal: AbortSignal,
): Promise<void> {
  signal.addEventListener("abort", () =>
    say("Interrupted. Please wait: Pulumi ends its steps, and then the test cleans up."),
  );
  for (const step of stepsOf(project, settings, signal)) if (!(await report.run(step, signal))) break;
  if (report.hasFailed) await report.run(["Collect the nodes' logs", () => collectLogs(project, report)]);
}

/** Returns the values of `--set` whose paths suggest a secret. */
function secretValuesIn(pairs: readonly string[]): string[] {
  return pairs.flatMap(pair => /^[^=]*(?:secret|password|token|key|url)[^=]*=([^]*)/i.exec(pair)?.[1] ?? []);
}

async function awaitEarlier(project: Project | undefined): Promise<void> {
  if (!project?.isInUse) return;
  say(`Waiting up to ${WAIT_MINUTES} minutes for the smoke test in process ${project.run.pid} to exit.`);
  const end = Date.now() + WAIT_MINUTES * 60_000;
  const isRunning = () => project.isInUse;
  while (isRunning() && Date.now() < end) await sleep(1000);
}

async function finishEarlier(api: Api, project: Project): Promise<void> {
  if (project.isInUse)
    throw new CommandFailed(`another smoke test is running, as process ${project.run.pid}`);
  const report = new Report(project.transcript);
  say(`An earlier run has not destroyed its cluster ${project.run.name}. This run does only that.`);
  await interruptible(() => cleanUp(api, project, report));
  if (report.hasFailed) throw new CommandFailed(report.text([]));
  say("The cluster is destroyed.");
}

async function cleanUp(api: Api, project: Project, report: Report): Promise<void> {
  const isDestroyed = await report.run(["Destroy the cluster", () => destroy(project, report)]);
  await report.run(["Check that nothing is left in the account", () => checkLeftovers(api, project)]);
  if (isDestroyed) project.remove();
  else report.note(`The cluster was not destroyed, and costs money. To try again, run ${CLEANUP}.`);
}

/** Says in the report what the kept cluster costs, how to inspect it, and how to remove it. */
async function keep(api: Api, project: Project, report: Report, dropletPrice: number): Promise<string> {
  report.note(
    `The cluster is kept, and is billed until you run ${CLEANUP}. The next smoke test also destroys it. To run \`pulumi\` or \`digitalocean-swarm\` on the cluster, first run \`source ${path.relative(".", project.writeShellSetup())}\` in a new shell.`,
  );

  const resources = await newResources(api, project);
  const count = (list: string) => resources.filter(resource => resource.startsWith(list)).length;
  return `about ${centsOf(count("droplets"), dropletPrice, count("load_balancers"))} US cents an hour`;
}

/** Returns the price of a droplet, in US dollars for an hour. */
async function hourlyPriceOf(api: Api, size: string): Promise<number> {
  const sizes = await api.list<{ slug: string; price_hourly: number }>("sizes", "sizes");
  const price = sizes.find(({ slug }) => slug === size)?.price_hourly;
  if (price === undefined) throw new CommandFailed(`there is no size "${size}"`);
  return price;
}

function centsOf(droplets: number, dropletPrice: number, balancers: number): number {
  return Math.ceil(100 * (droplets * dropletPrice + balancers * BALANCER_PRICE));
}

/** Says what the test creates, and what that costs. */
function announcementOf({ size, region, domain, loadBalancer, keep }: Options, dropletPrice: number): string {
  const resources = [
    `up to 3 droplets of the size ${size} in ${region}`,
    ...(loadBalancer ? ["a load balancer"] : []),
    ...(domain ? [`a DNS record below ${domain}`] : []),
  ];
  const cents = centsOf(3, dropletPrice, loadBalancer ? 1 : 0);
  const end = keep ? `They stay until you run ${CLEANUP}.` : "The test destroys them again.";
  return `This creates ${new Intl.ListFormat("en").format(resources)}. They cost about ${cents} US cents an hour. ${end}`;
}

const program = new Command("npm run smoke --")
  .description(
    "Tests the product on DigitalOcean, with the token in DIGITALOCEAN_TOKEN, and prints a report.",
  )
  .option("--region <slug>", "the droplets' region", "fra1")
  .option("--size <slug>", "the droplets' size", "s-1vcpu-2gb")
  .option("--image <slug>", "the droplets' image", "debian-13-x64")
  .option("--domain <name>", "a domain in DigitalOcean's DNS, to test HTTPS with a name below it")
  .option("--load-balancer", "with --domain: serve HTTPS through a load balancer")
  .option("--address <address>", "this machine's public IPv4 address; by default a service is asked")
  .option("--set <path=value...>", "further keys of the configuration, as for `pulumi config set --path`", [])
  .option("--no-encryption", "skip the last step, which sends a file through an encrypted network")
  .option("--keep", "do not destroy the cluster, which then costs money until --cleanup")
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
