/** The lab's command line: `npm run lab -- up | down | status | logs | shell | prepare`. */
import "../commands/common/broken-pipe";

import { spawnSync } from "node:child_process";

import Table from "cli-table3";
import { Command, InvalidArgumentError } from "commander";

import { messageOf } from "./engine/errors";
import { ensurePrerequisites, NEEDS, requireLinux } from "./engine/prerequisites";
import { type Lab, labDown, labStatus, labUp } from "./lab";

const print = (text: string) => void process.stdout.write(`${text}\n`);
const report = (line: string) => void process.stderr.write(`${line}\n`);

const cli = new Command("lab").description(
  "A local simulation of DigitalOcean's API, whose droplets are containers with systemd, cloud-init, sshd and dockerd",
);
interface UpOptions {
  readonly name: string;
  readonly port?: number;
  readonly egress?: boolean;
  readonly agentSeconds?: number;
  readonly seed?: boolean;
}

const named = (name: string) =>
  cli.command(name).option("--name <name>", "name of the lab; several labs can run side by side", "default");

named("up")
  .description("start the lab unless it is running; installs missing packages and builds the droplet image")
  .option("--port <port>", "port of the API on loopback; default: 8780 for the first lab", portNumber)
  .option("--egress", "let droplets reach the internet, for example to install packages")
  .option("--seed", "add resources that simulate another user of the account")
  .option(
    "--agent-seconds <seconds>",
    "how long simulated agents hold each of the apt and dpkg locks when a stock Debian droplet first boots; default: 10",
    seconds,
  )
  .action(async ({ seed, ...choices }: UpOptions) => {
    const lab = await labUp(choices, report);
    if (seed) await lab.seed();
    print(`The lab "${lab.name}" is running at ${lab.endpoint}. To use it from a Pulumi program, run:`);
    print(`  pulumi config set digitalocean:apiEndpoint ${lab.endpoint}`);
    print(`  pulumi config set digitalocean:token ${lab.token}`);
  });

named("down")
  .description("remove the lab with its droplets, networks and state")
  .option("--purge", "also remove the droplet image; the next lab has to rebuild it")
  .action(async (options: { name: string; purge?: boolean }) => {
    await labDown(options, report);
    print(
      options.purge
        ? "Removed."
        : "Removed. The droplet image is kept for the next lab; `down --purge` removes it too.",
    );
  });

named("status")
  .description("show the droplets and the most recent API requests")
  .action(async ({ name }: { name: string }) => {
    const lab = await need(name);
    print(`${lab.name}: ${lab.endpoint}`);
    const table = new Table({
      head: ["id", "hostname", "status", "public", "VPC", "tags"],
      style: { head: [], border: [] },
    });
    for (const droplet of await lab.droplets()) {
      table.push([
        droplet.id,
        droplet.hostname,
        droplet.status,
        droplet.publicAddress,
        droplet.privateAddress,
        droplet.tags.join(" "),
      ]);
    }
    print(table.toString());
    const touched = (await lab.isSeeded()) ? await lab.seedTouched() : undefined;
    if (touched?.length === 0) print("The resources that --seed added to the account are unchanged.");
    for (const line of touched ?? []) print(`The seeded ${line}.`);
    for (const line of await lab.requests(10)) print(line);
  });

named("logs")
  .description("show the server's log, or a droplet's journal with cloud-init's output")
  .argument("[hostname]", "host name of the droplet")
  .action(async (hostname: string | undefined, { name }: { name: string }) => {
    const lab = await need(name);
    const journal = ["sh", "-c", "cat /var/log/cloud-init-output.log; journalctl --no-pager -n 500"];
    print(hostname === undefined ? await lab.log() : (await lab.exec(hostname, journal)).stdout);
  });

named("shell")
  .description("open a shell in a droplet, or run a command there")
  .argument("<hostname>")
  .argument("[command...]")
  .action(async (hostname: string, command: string[], { name }: { name: string }) => {
    const { socket, container } = await (await need(name)).container(hostname);
    const terminal = process.stdin.isTTY ? ["-it"] : ["-i"];
    const run = command.length === 0 ? ["bash", "-l"] : command;
    const { status } = spawnSync(
      "docker",
      ["--host", `unix://${socket}`, "exec", ...terminal, container, ...run],
      { stdio: "inherit" },
    );
    process.exitCode = status ?? 1;
  });

cli
  .command("prepare")
  .description("install the Debian packages that the project's tests need (requires root)")
  .action(async () => {
    requireLinux();
    await ensurePrerequisites(NEEDS.tests, report);
  });

cli.parseAsync().catch((error: unknown) => {
  report(`error: ${messageOf(error)}`);
  process.exitCode = 1;
});

async function need(name: string): Promise<Lab> {
  const lab = await labStatus(name);
  if (!lab) throw new Error(`the lab "${name}" is not up; start it with: npm run lab -- up --name ${name}`);
  return lab;
}

function seconds(text: string): number {
  const count = Number(text);
  if (!(count >= 0 && count <= 3600)) throw new InvalidArgumentError("It must be 0 to 3600 seconds.");
  return count;
}

function portNumber(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1024 || port > 65535)
    throw new InvalidArgumentError("The port must be between 1024 and 65535.");
  return port;
}
