#!/usr/bin/env node
/** The `digitalocean-swarm` CLI, which inspects and manages the cluster of a Pulumi stack. See docs/commands.md. */
import "./broken-pipe";

import { setTimeout as sleep } from "node:timers/promises";

import { Command, CommanderError, InvalidArgumentError } from "commander";

import { DEFAULT_IMAGE } from "../components/nodes/args";
import { DOCKER_MIRROR } from "../components/nodes/user-data";
import { addAccess } from "./access";
import { Api } from "./api";
import { bundle } from "./bundle/bundle";
import { type Cluster, nodeOf } from "./cluster";
import { readConfig } from "./config";
import { makeSshContext, makeTlsContext, removeContext } from "./context";
import { currentCluster } from "./current-cluster";
import { checksText } from "./doctor/check";
import { doctor, type DoctorOptions } from "./doctor/doctor";
import { wantedOf } from "./doctor/wanted";
import { type ImageOptions, makeImage } from "./image/image";
import { addInit } from "./init/command";
import { inspectCluster } from "./inspect/inspect";
import { inspectSwarm } from "./inspect/swarm";
import { findOrphans, orphansText } from "./orphans";
import { readOutputs, type Source } from "./outputs";
import { MANIFEST } from "./package";
import { CommandFailed, messageOf } from "./process";
import { confirm } from "./prompt";
import { batchesOf, planOf, replace } from "./replace";
import { Ssh } from "./ssh";
import { CONTROL } from "./ssh-files";
import { readState } from "./state";
import { accountOf } from "./status/account";
import { checkPorts } from "./status/ports";
import { reportOn, textOf } from "./status/report";
import { checkUrls } from "./status/urls";
import { takeBack } from "./take-back";
import { addTaskCommands } from "./tasks";
import { mermaid } from "./topology/mermaid";
import { topologyOf } from "./topology/model";
import { svg } from "./topology/svg";
import { unlock } from "./unlock";
import { addVolumes } from "./volumes/commands";
import { describeMove, moveToSuccessors, pendingMoves } from "./volumes/follow";

/** Exit status of a command that ran and found a problem. */
const EXIT_PROBLEM = 1;
/** Exit status of a command that could not run to completion. */
const EXIT_ERROR = 2;
/** The pause between two refreshes of `status --watch`, in ms. */
const REDRAW_MS = 5000;

interface Json {
  readonly json?: boolean;
}

interface ImageFlags extends Omit<ImageOptions, "region"> {
  readonly region?: string;
  readonly config?: string;
}

const say = (text: string) => void process.stdout.write(text);
/** Prints a result as JSON with `--json`, and otherwise as text formatted by `textFor`. */
const show = <T>({ json }: Json, result: T, textFor: (result: T) => string) =>
  say(json ? `${JSON.stringify(result, null, 2)}\n` : textFor(result));
const JSON_FLAG = ["--json", "print JSON"] as const;
const CONFIG_FLAG = [
  "--config <file>",
  "read the configuration from a file with the output of `pulumi config --json --show-secrets`",
] as const;

function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("It must be a whole number of at least 1.");
  return Number(text);
}

const program = new Command("digitalocean-swarm")
  .description("Inspects and manages the Docker Swarm of a Pulumi stack.")
  .version(MANIFEST.version, "--version", "print the version of this command")
  .enablePositionalOptions()
  .exitOverride()
  .option(
    "--stack <name>",
    "the Pulumi stack to use, from the project in this directory; by default the selected stack",
  )
  .option(
    "--outputs <file>",
    "read the stack's outputs from a JSON file (- for stdin) instead of from Pulumi",
  );
const source = () => program.opts<Source>();
const clusterAndState = () => currentCluster(source());
const clusterOf = async (): Promise<Cluster> => (await clusterAndState()).cluster;

addInit(program);

program
  .command("status")
  .description("shows nodes, services and data, and reports each problem with its fix")
  .option(...JSON_FLAG)
  .option("--watch", "refresh every few seconds, until Ctrl-C")
  .action(async (options: Json & { readonly watch?: boolean }) => {
    const cluster = await clusterOf();
    const inspectAccount = accountOf(cluster, source());
    await Ssh.within(cluster, async ssh => {
      do {
        let urls: ReturnType<typeof checkUrls> | undefined;
        const [inspection, account] = await Promise.all([
          inspectCluster(cluster, ssh, swarm => void (urls = checkUrls(cluster, swarm))),
          inspectAccount(),
        ]);
        const ports = await checkPorts(cluster, inspection);
        const report = reportOn(cluster, inspection, new Date(), account, ports, await urls);
        // Clear the screen only once the new report is ready, so that the previous report stays visible until then.
        if (options.watch && !options.json) say("\u001b[2J\u001b[H");
        show(options, report, textOf);
        process.exitCode = report.healthy ? 0 : report.looked ? EXIT_PROBLEM : EXIT_ERROR;
        if (options.watch) await sleep(REDRAW_MS);
      } while (options.watch);
    });
  });

program
  .command("ssh")
  .description("opens a shell on a node, or runs a command on it")
  .argument("[node]", "the node's name, such as web-1; by default a manager")
  .argument("[command...]", "the command to run instead of a shell")
  .passThroughOptions()
  .action(async (name: string | undefined, command: readonly string[]) => {
    const cluster = await clusterOf();
    const host = name === undefined ? CONTROL : nodeOf(cluster, name).name;
    process.exitCode = await Ssh.within(cluster, ssh => ssh.shell(host, command));
  });

addTaskCommands(program, clusterOf);

program
  .command("context")
  .description(
    "creates or updates a Docker context for the cluster, for use as in: docker --context NAME node ls",
  )
  .argument("[name]", "the context's name", "swarm")
  .option("--tls", "connect over TLS instead of SSH, using the stack output `dockerApi`")
  .option("--remove", "remove the context and its stored SSH key")
  .action(async (name: string, { tls, remove }: { readonly tls?: boolean; readonly remove?: boolean }) => {
    if (remove) await removeContext(name);
    else await (tls ? makeTlsContext : makeSshContext)(await clusterOf(), name);
    say(
      remove
        ? `The context ${name} is removed.\n`
        : `The context ${name} is ready: docker --context ${name} node ls\n`,
    );
  });

program
  .command("unlock")
  .description("unlocks all locked managers, for example after a power cut")
  .option(...JSON_FLAG)
  .action(async (options: Json) => {
    const cluster = await clusterOf();
    const managers = await Ssh.within(cluster, ssh => unlock(cluster, ssh));
    show(options, managers, all =>
      all
        .map(
          ({ name, state, fault }) =>
            `${name}: ${fault ? `could not be unlocked: ${fault}` : String(state)}\n`,
        )
        .join(""),
    );
    process.exitCode = managers.some(({ fault }) => fault !== undefined) ? EXIT_PROBLEM : 0;
  });

program
  .command("doctor")
  .description("checks the prerequisites for creating a cluster, and diagnoses an existing cluster")
  .option(...JSON_FLAG)
  .option(...CONFIG_FLAG)
  .option("--address <address>", "this machine's public IP address; by default it is looked up online")
  .action(async (options: Json & DoctorOptions) => {
    const checks = await doctor(source(), options);
    show(options, checks, checksText);
    process.exitCode = checks.some(({ todo, isWarning }) => todo !== undefined && !isWarning)
      ? EXIT_PROBLEM
      : 0;
  });

program
  .command("topology")
  .description("draws the current services and nodes, as a Mermaid diagram or an SVG image")
  .option("--svg", "print SVG instead of Mermaid")
  .option(...JSON_FLAG)
  .action(async (options: Json & { readonly svg?: boolean }) => {
    const cluster = await clusterOf();
    const swarm = await Ssh.within(cluster, ssh => inspectSwarm(cluster, ssh));
    if ("error" in swarm)
      throw new CommandFailed(`no manager could report the swarm's state: ${swarm.error}`);
    show(options, topologyOf(cluster, swarm.view), options.svg ? svg : mermaid);
  });

program
  .command("bundle")
  .description("prints the logs and state of all nodes for a bug report, with secrets masked")
  .option("--lines <count>", "the number of lines from the end of each log", count, 1000)
  .option(...CONFIG_FLAG)
  .action(async ({ lines, config }: { readonly lines: number; readonly config?: string }) => {
    say(await bundle(await readOutputs(source()), await readConfig(source(), config), lines));
  });

program
  .command("replace")
  .description(
    "replaces the droplets of a pool or node in batches with `pulumi up --replace`; run it again to resume",
  )
  .argument("<pool|node>", "a pool such as web, or a node such as web-1")
  .option(
    "--parallel <count>",
    "the number of workers to replace at a time; managers are always replaced one at a time",
    count,
    1,
  )
  .option("--yes", "do not ask for confirmation")
  .action(
    async (target: string, { parallel, yes }: { readonly parallel: number; readonly yes?: boolean }) => {
      const { cluster, state } = await clusterAndState();
      const plan = await planOf(cluster, source(), target);
      if (plan.begun) say("First, `pulumi up` finishes the interrupted replacement.\n");
      batchesOf(plan.nodes, parallel).forEach((batch, i) => {
        say(`${i + 1}. replace ${batch.map(({ name }) => name).join(", ")}\n`);
      });
      // Continue if this query fails: the control endpoint may point to the dead node that is being replaced. Skipping the
      // query is safe, because `pulumi up` itself refuses to remove a node that has data.
      const moves = await pendingMoves(cluster, state, plan.nodes).catch((error: unknown) => {
        say(`Could not check whether these nodes have data: ${messageOf(error)}\n`);
        return [];
      });
      for (const move of moves) say(`   ${describeMove(state, move)}\n`);
      if (moves.length > 0)
        say(
          "Expect `pulumi up` to refuse to remove a node with data. This command then moves the data and runs `pulumi up` again.\n",
        );
      if (!yes && !(await confirm())) throw new CommandFailed("nothing was replaced");
      await replace(plan, source(), parallel, async nodes => {
        const now = await clusterAndState();
        return moveToSuccessors(now.cluster, now.state, nodes);
      });
    },
  );

addVolumes(program, clusterOf);

addAccess(program, source);

program
  .command("image")
  .description("creates a droplet image with Docker preinstalled, so that new nodes are ready sooner")
  .option(
    "--region <slug>",
    "the region to create the image in; by default the region in the stack's configuration",
  )
  .option("--size <slug>", "the smallest droplet size that will use the image", "s-1vcpu-1gb")
  .option("--from <slug>", "the distribution image to start from", DEFAULT_IMAGE)
  .option("--docker-version <version>", "a version such as 28.5.1, `any`, or `distribution`", "any")
  .option("--docker-mirror <url>", "a mirror of Docker's package repository", DOCKER_MIRROR)
  .option(...JSON_FLAG)
  .option(...CONFIG_FLAG)
  .action(async ({ region, config, ...options }: Json & ImageFlags) => {
    const wanted = wantedOf(await readConfig(source(), config));
    const where = region ?? wanted.region;
    if (where === undefined) throw new CommandFailed("the configuration has no region: add `--region`");
    const api = new Api(wanted.token ?? "", wanted.endpoint);
    const report = (line: string) => void process.stderr.write(`${line}\n`);
    const made = await makeImage(api, { ...options, region: where }, report);
    show(options, made, ({ id, name }) => `${name} is ready: set a pool's \`image\` to "${id}"\n`);
  });

program
  .command("orphans")
  .description("lists droplets that have the cluster's tag but are not in the stack's state")
  .option(...JSON_FLAG)
  // `--stack` is also accepted here, because `npm run orphans -- --stack NAME` puts it after the command's name.
  .option("--stack <name>", "the Pulumi stack to use; the same as the global option")
  .action(async (options: Json & Pick<Source, "stack">) => {
    const of = { ...source(), ...options };
    const { token = "", endpoint } = wantedOf(await readConfig(of));
    const api = new Api(token, endpoint);
    const found = await findOrphans(api, await readState(of));
    show(options, found, orphans => orphansText(orphans, api));
    process.exitCode = found.length > 0 ? EXIT_PROBLEM : 0;
  });

program
  .command("take-back")
  .description(
    "cancels a pending replacement of the reserved IP or the VPC, started by an earlier version of this package",
  )
  .action(async () => say(await takeBack(source())));

program.parseAsync().catch((error: unknown) => {
  process.exitCode = EXIT_ERROR;
  // Commander has already printed the error, or the requested help text, so only the exit status is left to set.
  if (error instanceof CommanderError) {
    if (error.exitCode === 0) process.exitCode = 0;
    return;
  }
  const known = error instanceof CommandFailed;
  const text =
    error instanceof Error ? (known ? error.message : (error.stack ?? error.message)) : String(error);
  process.stderr.write(`error: ${text}\n`);
});
