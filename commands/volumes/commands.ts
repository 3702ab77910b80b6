/** The command `volumes` and those below it. docs/data.md says what they are for. */
import type { Command } from "commander";

import type { Cluster } from "../cluster";
import { CommandFailed } from "../process";
import { Ssh } from "../ssh";
import { exportData, type ExportOptions, importData } from "./archive";
import type { Session } from "./disk";
import { listData, listText } from "./list";
import { move } from "./move";

const NAME = [
  "<name>",
  "a volume, such as shop_rows, or a path",
  (name: string) => name.replace(/(?<=.)\/+$/, ""),
] as const;
const FROM = ["--from <node>", "the node whose copy is meant, if there are several"] as const;

/** Runs `act` with SSH to a cluster. Progress goes to stderr. */
export function inSession<T>(cluster: Cluster, act: (session: Session) => Promise<T>): Promise<T> {
  return Ssh.within(cluster, ssh =>
    act({ cluster, ssh, report: line => void process.stderr.write(`${line}\n`) }),
  );
}

/** Adds the commands to the program. */
export function addVolumes(program: Command, clusterOf: () => Promise<Cluster>): void {
  const volumes = program
    .command("volumes")
    .description("lists the data of services with its nodes; moves, exports and imports it")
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
    .argument("<node>", "its name or hostname")
    .option(...FROM)
    .action(async (name: string, node: string, { from }: Pick<ExportOptions, "from">) =>
      inSession(await clusterOf(), session => move(session, name, node, from)),
    );
  volumes
    .command("export")
    .description("prints data as a tar file")
    .argument(NAME[0], "a volume, a path, or an anonymous volume as `volumes` lists it", NAME[2])
    .option("--stop", "stop its services meanwhile, as the files of a database need")
    .option(...FROM)
    .action(async (name: string, options: ExportOptions) => {
      if (process.stdout.isTTY) throw new CommandFailed("this prints a tar file: add `>data.tar`");
      await inSession(await clusterOf(), session => exportData(session, name, options, process.stdout));
    });
  volumes
    .command("import")
    .description("makes new data of the tar file on stdin")
    .argument(...NAME)
    .argument("[node]", "its name or hostname; by default one that fits the services that wait for the data")
    .action(async (name: string, node?: string) => {
      if (process.stdin.isTTY) throw new CommandFailed("this reads a tar file: add `<data.tar`");
      await inSession(await clusterOf(), session => importData(session, name, node, process.stdin));
    });
}
