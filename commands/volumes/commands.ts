/** The `volumes` command and its subcommands, which docs/data.md describes. */
import type { Command } from "commander";

import type { Cluster } from "../cluster";
import { CommandFailed } from "../process";
import { Ssh } from "../ssh";
import { exportData, type ExportOptions, importData } from "./archive";
import { backUp, backupsText, listBackups } from "./backups";
import { parseTime, type RestoreOptions } from "./choose-backup";
import type { Session } from "./disk";
import { listData, listText } from "./list";
import { move } from "./move";
import { removeData, type RemoveOptions } from "./remove";
import { restore, restoreMissing } from "./restore";

const NAME = [
  "<name>",
  "a volume, such as shop_rows, or a path",
  (name: string) => name.replace(/(?<=.)\/+$/, ""),
] as const;
const FROM = ["--from <node>", "the node to read from, if several nodes have a copy"] as const;
const YES = ["--yes", "do not ask for confirmation"] as const;
const PREFIX = [
  "--prefix <prefix>",
  "read the backups of another cluster that has the same bucket and password",
] as const;

/** Runs `act` with SSH access to the cluster's hosts. Progress messages are printed to stderr. */
export function inSession<T>(cluster: Cluster, act: (session: Session) => Promise<T>): Promise<T> {
  return Ssh.within(cluster, ssh =>
    act({ cluster, ssh, report: line => void process.stderr.write(`${line}\n`) }),
  );
}

/** Adds the `volumes` command and its subcommands to the CLI. */
export function addVolumes(program: Command, clusterOf: () => Promise<Cluster>): void {
  const volumes = program
    .command("volumes")
    .description(
      "lists the volumes and paths of services with their nodes; subcommands move, copy, back up and restore them",
    )
    .enablePositionalOptions()
    .option("--json", "print JSON")
    .action(async ({ json }: { readonly json?: boolean }) => {
      const cluster = await clusterOf();
      const data = await inSession(cluster, listData);
      process.stdout.write(json ? `${JSON.stringify(data, null, 2)}\n` : listText(cluster, data));
    });
  volumes
    .command("move")
    .description("stops the services, copies their data to another node, and starts them there")
    .argument(...NAME)
    .argument("<node>", "the target node's name or hostname")
    .option(...FROM)
    .action(async (name: string, node: string, { from }: Pick<ExportOptions, "from">) =>
      inSession(await clusterOf(), session => move(session, name, node, from)),
    );
  volumes
    .command("export")
    .description("writes a volume or path to stdout as a tar archive")
    .argument(NAME[0], "a volume, a path, or an anonymous volume as `volumes` lists it", NAME[2])
    .option(
      "--stop",
      "stop the services that use the data during the export, so that database files are consistent",
    )
    .option(...FROM)
    .action(async (name: string, options: ExportOptions) => {
      if (process.stdout.isTTY)
        throw new CommandFailed("this command writes a tar archive to stdout: add `>data.tar`");
      await inSession(await clusterOf(), session => exportData(session, name, options, process.stdout));
    });
  volumes
    .command("import")
    .description("creates a volume or path from the tar archive on stdin")
    .argument(...NAME)
    .argument(
      "[node]",
      "the target node's name or hostname; by default a node that can run the services that need the data",
    )
    .action(async (name: string, node?: string) => {
      if (process.stdin.isTTY)
        throw new CommandFailed("this command reads a tar archive from stdin: add `<data.tar`");
      await inSession(await clusterOf(), session => importData(session, name, node, process.stdin));
    });
  volumes
    .command("remove")
    .description("deletes a volume that no service uses")
    .argument(...NAME)
    .option(FROM[0], "the node to delete it from, if several nodes have a copy")
    .option(...YES)
    .action(async (name: string, options: RemoveOptions) =>
      inSession(await clusterOf(), session => removeData(session, name, options)),
    );
  addBackups(volumes, clusterOf);
}

function addBackups(volumes: Command, clusterOf: () => Promise<Cluster>): void {
  volumes
    .command("backup")
    .description("backs up all data now, to the bucket of `volumeBackups`")
    .action(async () => inSession(await clusterOf(), backUp));
  volumes
    .command("backups")
    .description("lists the backups with their times and sizes")
    .argument("[name]", NAME[1], NAME[2])
    .option(...PREFIX)
    .option("--json", "print JSON")
    .action(
      async (
        name: string | undefined,
        { prefix, json }: { readonly prefix?: string; readonly json?: boolean },
      ) => {
        const found = await inSession(await clusterOf(), session =>
          listBackups(session, name ? [name] : [], prefix),
        );
        const list = {
          ...found,
          backups: found.backups.filter(backup => backup.name === (name ?? backup.name)),
        };
        process.stdout.write(json ? `${JSON.stringify(list, null, 2)}\n` : backupsText(list));
        if (list.errors.length > 0) throw new CommandFailed(list.errors.join("\n"));
      },
    );
  volumes
    .command("restore")
    .description("restores volumes or paths in one stop, and keeps their present files under other names")
    .argument(
      "[names...]",
      "volumes or paths, optionally followed by their node; by default all data that no node has",
    )
    .option("--at <time>", "use the last backup until this day or time in UTC, such as 2026-12-24", parseTime)
    .option("--as <name>", "restore into this volume or path instead", NAME[2])
    .option(FROM[0], "the node whose backups to use, if several nodes had data of this name")
    .option(...PREFIX)
    .option(...YES)
    .action(async (words: readonly string[], options: RestoreOptions) =>
      inSession(await clusterOf(), session =>
        words.length === 0 ? restoreMissing(session, options) : restore(session, words.map(NAME[2]), options),
      ),
    );
}
