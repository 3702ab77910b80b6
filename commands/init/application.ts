/** Finds and checks the application's compose file. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { swarmPorts } from "../../components/network/ports";
import { whyNoBuildx } from "../../components/stack/build/buildx";
import { checkBuilds } from "../../components/stack/build/images";
import { type Compose, readCompose } from "../../components/stack/compose/compose";
import { reservedPorts } from "../../components/stack/ports";
import { type Flags, refuse, say } from "./questions";

/** In the order in which Docker Compose looks for them. */
const FILES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

export interface Application {
  readonly name: string;
  /** The absolute path of the compose file. */
  readonly file: string;
  readonly compose: Compose;
}

export async function readApplication(flags: Flags): Promise<Application> {
  const file =
    flags.compose ??
    FILES.find(name => existsSync(name)) ??
    refuse(
      `${process.cwd()} has no compose.yaml or docker-compose.yml. Run \`init\` in your application's folder, or name the file with --compose`,
    );
  const name = flags.name ?? nameOf(path.dirname(path.resolve(file)));
  if (!/^[a-z\d][\w-]{0,39}$/i.test(name) || RESERVED.includes(name))
    refuse(`--name: use at most 40 letters, digits, "-" and "_", and none of ${RESERVED.join(", ")}`);
  const compose = readCompose({ name, files: [file], variables: {}, profiles: [], builds: true });
  const warn = (warning: string) => say(`warning: ${warning}`);
  const errors = [...compose.faults, ...reservedPorts(compose, swarmPorts())];
  if (errors.length === 0) errors.push(...checkBuilds(compose, compose.builds, "", warn).faults);
  const lines = errors.map(({ path: at, reason }) => `\n  - ${at}: ${reason}`);
  if (errors.length > 0) refuse(`fix ${file}, and run \`init\` again:${lines.join("")}`);
  compose.warnings.forEach(warn);
  const missing = Object.keys(compose.builds).length > 0 && (await whyNoBuildx());
  if (missing) refuse(`${file} builds images, but ${missing}`);
  say(`${file} has the services ${Object.keys(compose.file.services).join(", ")}.`);
  return { name, file: path.resolve(file), compose };
}

/** The ingress's stack, and the namespaces of configuration keys that are not the project's. */
const RESERVED = ["ingress", "pulumi", "digitalocean", "command", "tls"];

function nameOf(folder: string): string {
  const plain = path.basename(folder).normalize("NFD").replaceAll(/\p{M}/gu, "").toLowerCase();
  const name =
    plain
      .slice(0, 30)
      .match(/[a-z\d]+/g)
      ?.join("-") ?? "app";
  return RESERVED.includes(name) ? "app" : name;
}
