/** The verbs and options of the CLI, in the order of its help. */
import * as path from "node:path";

import type { Command as TypedCommand } from "@commander-js/extra-typings";
import { Command } from "commander";

import { DEFAULT_IMAGE, DOCKER_MIRROR } from "../../components/nodes/args";
import { MANIFEST, PACKAGE_ROOT } from "../common/package";
import { withoutSecrets } from "../common/usage-errors";
import { verb } from "./action";
import { addEnv } from "./env";
import { addInit } from "./init";
import {
  collect,
  CONFIG_FLAG,
  count,
  DISMISS_FLAG,
  FORCE_RUN_FLAG,
  JSON_FLAG,
  NODE_FLAG,
  onOrOff,
  STACK_FLAG,
  tcpPort,
  USER_FLAG,
  YES_FLAG,
} from "./options";
import { addStaging } from "./staging";
import { addVolumes } from "./volumes";

const SERVICE = "a service such as shop_web, or just web if only one stack has such a service";
const FOOTER = `
Add --help after a command for its options. Messages refer to the manual in
${path.join(PACKAGE_ROOT, "docs")}`;

const root: Command = new Command("digitalocean-swarm")
  .description(
    "Deploys, inspects and manages a Docker Swarm. Run it in your Pulumi project's\nfolder, or in the folder that contains deploy/.",
  )
  .version(MANIFEST.version, "--version", "print the version of this command")
  .enablePositionalOptions()
  .exitOverride()
  .configureOutput({ outputError: (text, write) => write(withoutSecrets(text, root.args)) })
  .configureHelp({
    subcommandTerm: command => `${command.name()} ${command.usage()}`.replace(" [options]", ""),
  })
  .addHelpText("after", FOOTER)
  .option(...STACK_FLAG)
  .option(
    "--outputs <file>",
    "read the Pulumi stack's outputs from a JSON file (- for stdin) instead of from Pulumi",
  );

/** The same object, with types that follow the declared arguments and options. */
export const program = root as unknown as TypedCommand;

program.commandsGroup("Daily commands:");
program
  .command("deploy")
  .summary("deploys the application, and updates the cluster")
  .description(
    "runs `pulumi up`, and prints what changes, what it waits for, and the URL or the cause of a failure",
  )
  .option(...YES_FLAG)
  .action(verb("deploy/deploy"));
program
  .command("status")
  .summary("shows the cluster, and each problem with its fix")
  .description("shows nodes, services and data, and reports each problem with its fix")
  .option(...JSON_FLAG)
  .option("--watch", "refresh every few seconds, until Ctrl-C")
  .action(verb("status/status"));
program
  .command("logs")
  .summary("prints logs from all nodes")
  .description("prints the logs of services or of a stack, from all nodes")
  .argument("<service|stack...>", `${SERVICE}, or shop for all services of that stack`)
  .option("-f, --follow", "keep printing new lines until Ctrl-C")
  .option(
    "-n, --tail <count>",
    "the number of lines from the end of each task's log, or `all`; by default 100, or all with --since",
  )
  .option(
    "--since <time>",
    "only lines newer than this, such as 10m, 7d or 2026-01-02T13:00 (UTC); with `logRetention`, also the lines of removed tasks",
  )
  .option("-t, --timestamps", "show the time of each line")
  .action(verb("logs"));
addEnv(program);
program
  .command("exec")
  .summary("runs a shell or a command in a container")
  .description("opens a shell in a task of a service, or runs a command in that task")
  .argument("<service>", SERVICE)
  .argument("[command...]", "the command to run instead of a shell")
  .option(...NODE_FLAG)
  .option(...USER_FLAG)
  .passThroughOptions()
  .action(verb("exec"));
program
  .command("forward")
  .summary("opens a tunnel to a service, such as a database")
  .description(
    "forwards a port of 127.0.0.1 to a task of a service over SSH, until Ctrl-C; if that port is taken on this machine, a free port is used",
  )
  .argument("<service>", SERVICE)
  .argument("<port>", "the TCP port in the container, such as 5432", tcpPort)
  .action(verb("forward/forward"));
program
  .command("restart")
  .summary("restarts a service, and waits until it is healthy")
  .description(
    "replaces the containers of a service in its update order, and waits until they are healthy; only files in named volumes and host paths are kept",
  )
  .argument("<service>", SERVICE)
  .option("--force", "restart even if that deletes files outside volumes")
  .action(verb("restart"));
program
  .command("releases")
  .summary("lists who has released which commit")
  .description("lists the releases of each stack, newest first, with commit, author and time")
  .option(...JSON_FLAG)
  .action(verb("releases"));
program
  .command("rollback")
  .summary("returns to an earlier release")
  .description(
    "returns a stack's applications to an earlier release, without a build; databases, volumes and secrets stay as they are",
  )
  .argument("[stack]", "a stack of the swarm, such as shop; needed only if there are several stacks")
  .option("--to <number>", "a number from `releases`; by default the previous version", count)
  .option(
    "--include <service>",
    "also roll back this service, even if it may be a database; can be repeated",
    collect,
  )
  .option(...YES_FLAG)
  .action(verb("rollback"));
program
  .command("maintenance-page")
  .summary("shows visitors a maintenance page")
  .description(
    "makes the proxy answer a stack's URLs with 503 and a plain page, or ends that; the services keep running, and you can still deploy",
  )
  .argument("<on|off>", "whether visitors get the page", onOrOff)
  .argument("[stack]", "a stack of the swarm, such as shop; needed only if there are several stacks")
  .action(verb("maintenance-page"));
program
  .command("run")
  .summary("runs a job, or a command in a new container")
  .description(
    "runs a job or a one-off now, or runs a command in a new container of a service's live version, which releases leave alone; exits with its status",
  )
  .argument("<job|service>", "a job or a one-off, such as dump or shop_migrate; with a command, any service")
  .argument("[command...]", "the command to run instead of the service's own")
  .option(...DISMISS_FLAG)
  .option(...FORCE_RUN_FLAG)
  .passThroughOptions()
  .action(verb("run"));
addVolumes(program);
program
  .command("ssh")
  .summary("runs a shell or a command on a node")
  .description("opens a shell on a node, or runs a command on that node")
  .argument("[node]", "the node's name, such as web-1; by default a manager")
  .argument("[command...]", "the command to run instead of a shell")
  .passThroughOptions()
  .action(verb("ssh"));

program.commandsGroup("Setup:");
addInit(program);
addStaging(program);
program
  .command("doctor")
  .summary("checks this machine and the account")
  .description("checks the prerequisites for creating a cluster, and diagnoses an existing cluster")
  .option(...JSON_FLAG)
  .option(...CONFIG_FLAG)
  .option("--address <address>", "this machine's public IP address; by default it is looked up online")
  .action(verb("doctor/doctor"));
program
  .command("context")
  .summary("connects your local `docker` to the swarm")
  .description(
    "creates or updates a Docker context for the cluster, for use as in: docker --context NAME node ls",
  )
  .argument("[name]", "the context's name", "swarm")
  .option("--tls", "connect over TLS instead of SSH, using the stack output `dockerApi`")
  .option("--remove", "remove the context and its stored SSH key")
  .action(verb("context"));
const access = program.command("access").description("temporarily opens SSH to one more IP address");
access
  .command("allow")
  .description("opens SSH to an address until `access revoke`; replaces the address that you allowed before")
  .argument("<address>", "one IP address, such as a CI runner's")
  .action(verb("access", "allowAccess"));
access
  .command("revoke")
  .description("removes the firewall rules that `access allow` added, for everybody")
  .option("--own", "remove only your own rule; all CI runs count as one owner")
  .action(verb("access", "revokeAccess"));

program.commandsGroup("Nodes:");
program
  .command("replace")
  .summary("replaces droplets, and moves their data")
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
  .option(...YES_FLAG)
  .action(verb("replace/replace"));
program
  .command("image")
  .summary("creates a droplet image with Docker installed")
  .description("creates a droplet image with Docker preinstalled, so that new nodes are ready sooner")
  .option(
    "--region <slug>",
    "the region to create the image in; by default the region in the Pulumi stack's configuration",
  )
  .option("--size <slug>", "the smallest droplet size that will use the image", "s-1vcpu-1gb")
  .option("--from <slug>", "the distribution image to start from", DEFAULT_IMAGE)
  .option("--docker-version <version>", "a version such as 28.5.1, `any`, or `distribution`", "any")
  .option("--docker-mirror <url>", "a mirror of Docker's package repository", DOCKER_MIRROR)
  .option(...JSON_FLAG)
  .option(...CONFIG_FLAG)
  .action(verb("image/image"));
program
  .command("unlock")
  .summary("unlocks all locked managers")
  .description("unlocks all locked managers, for example after a power cut")
  .option(...JSON_FLAG)
  .action(verb("unlock"));

program.commandsGroup("Troubleshooting:");
program
  .command("topology")
  .summary("draws which services run on which nodes")
  .description("draws the current services and nodes, as a Mermaid diagram or an SVG image")
  .option("--svg", "print SVG instead of Mermaid")
  .option(...JSON_FLAG)
  .action(verb("topology/topology"));
program
  .command("bundle")
  .summary("collects logs for a bug report")
  .description("prints the logs and state of all nodes for a bug report, with secrets masked")
  .option("--lines <count>", "the number of lines from the end of each log", count, 1000)
  .option(...CONFIG_FLAG)
  .action(verb("bundle/bundle"));
program
  .command("orphans")
  .summary("lists leftover resources that Pulumi's state lacks")
  .description(
    "lists droplets, firewalls, volumes, load balancers and unassigned reserved IPs that are not in Pulumi's state; works after `pulumi destroy` too",
  )
  .option(...JSON_FLAG)
  .action(verb("orphans/orphans"));
program.helpCommand("help [command]", "prints the options of a command");
// An error of `pulumi up` names this verb when it is needed.
program
  .command("take-back", { hidden: true })
  .description(
    "cancels a pending replacement of the reserved IP or the VPC, started by an earlier version of this package",
  )
  .action(verb("take-back"));

for (const command of root.commands.flatMap(parent => [parent, ...parent.commands]))
  if (!command.options.some(({ long }) => long === "--stack")) command.option(...STACK_FLAG);
