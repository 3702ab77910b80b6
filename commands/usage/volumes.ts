import type { Command } from "@commander-js/extra-typings";

import { parseAt } from "../common/time";
import { verb } from "./action";
import { JSON_FLAG, YES_FLAG } from "./options";

const FILE = "volumes/volumes";
const NAME = [
  "<name>",
  "a volume, such as shop_rows, or a path",
  (name: string) => name.replace(/(?<=.)\/+$/, ""),
] as const;
const FROM = ["--from <node>", "the node to read from, if several nodes have a copy"] as const;
const PREFIX = [
  "--prefix <prefix>",
  "read the backups of another cluster that has the same bucket and password",
] as const;

/** Declares the command `volumes` and its subcommands. */
export function addVolumes(program: Command): void {
  const volumes = program
    .command("volumes")
    .summary("lists, backs up, restores and moves data")
    .description(
      "lists the volumes and paths of services with their nodes; subcommands move, copy, back up and restore the data",
    )
    .enablePositionalOptions()
    .option(...JSON_FLAG)
    .action(verb(FILE));

  volumes
    .command("move")
    .description(
      "stops the services, copies their data to another node, and starts the services on that node",
    )
    .argument(...NAME)
    .argument("<node>", "the target node's name or hostname")
    .option(...FROM)
    .action(verb(FILE, "move"));

  volumes
    .command("export")
    .description("writes a volume or path to stdout as a tar archive")
    .argument(NAME[0], "a volume, a path, or an anonymous volume as `volumes` lists it", NAME[2])
    .option(
      "--stop",
      "stop the services that use the data during the export, so that database files are consistent",
    )
    .option(...FROM)
    .action(verb(FILE, "exportArchive"));

  volumes
    .command("import")
    .description("creates a volume or path from the tar archive on stdin")
    .argument(...NAME)
    .argument(
      "[node]",
      "the target node's name or hostname; by default a node that can run the services that need the data",
    )
    .action(verb(FILE, "importArchive"));

  volumes
    .command("remove")
    .description("deletes a volume that no service uses")
    .argument(...NAME)
    .option(FROM[0], "the node to delete the volume from, if several nodes have a copy")
    .option(...YES_FLAG)
    .action(verb(FILE, "remove"));
  addBackups(volumes);
}

/** Declares the subcommands of `volumes` that take, list and restore backups. */
function addBackups(volumes: Command<[], { json?: true }>): void {
  volumes
    .command("backup")
    .description("backs up all data now, to the bucket of `volumeBackups`")
    .action(verb(FILE, "backup"));

  volumes
    .command("backups")
    .description("lists the backups with their times and sizes")
    .argument("[name]", NAME[1], NAME[2])
    .option(...PREFIX)
    .option(...JSON_FLAG)
    .action(verb(FILE, "backups"));

  volumes
    .command("restore")
    .description(
      "restores volumes or paths while their services are stopped, and keeps the current files under new names",
    )
    .argument(
      "[names...]",
      "volumes or paths, optionally followed by their node; by default all data that no node has",
      (name: string, earlier?: readonly string[]) => [...(earlier ?? []), NAME[2](name)],
    )
    .option("--at <time>", "use the last backup up to this day or time in UTC, such as 2026-12-24", parseAt)
    .option("--as <name>", "restore into this volume or path instead", NAME[2])
    .option(FROM[0], "the node whose backups to use, if several nodes had data with this name")
    .option(...PREFIX)
    .option("--accept-damage", "restore the readable files of a backup whose other files are damaged")
    .option(...YES_FLAG)
    .action(verb(FILE, "restore"));
}
