/** What a smoke test does with its cluster. It uses the product as a user does: by Pulumi, the outputs and the commands. */
import { randomBytes } from "node:crypto";
import * as path from "node:path";

import { CommandFailed } from "../../commands/common/process";
import { awaitPage } from "./page";
import type { Project } from "./project";

const PORT = 8080;

export interface Settings {
  readonly region: string;
  readonly size: string;
  readonly image: string;
  /** The address by which this machine reaches the internet. */
  readonly address: string;
  readonly domain?: string;
  /** Further keys of the configuration, each as `PATH=VALUE`. */
  readonly set: readonly string[];
}

/** A title, and a function that may return a remark for the report. */
export type Step = readonly [title: string, act: () => Promise<string | undefined>];

export function stepsOf(project: Project, settings: Settings, signal: AbortSignal): Step[] {
  const { name } = project.run;
  const pulumi = (...args: string[]) => project.pulumi(args, signal);
  const swarm = (...args: string[]) => project.swarm(args, signal);
  const set = (...pairs: string[]) =>
    pulumi("config", "set-all", "--path", ...pairs.map(pair => `--plaintext=${pair}`));
  const up = (...flags: string[]) =>
    pulumi("up", "--yes", "--suppress-outputs", "--suppress-progress", ...flags);
  const sql = (command: string) =>
    swarm(
      "exec",
      "app_db",
      "psql",
      "--username",
      "postgres",
      "--tuples-only",
      "--no-align",
      "--command",
      command,
    );
  const host = settings.domain && `${name}.${settings.domain}`;
  const release = async (page: string) => {
    await set(`stacks.app.variables.PAGE=${page}`);
    await up();
    await awaitPage(`http://${await pulumi("stack", "output", "controlEndpoint")}:${PORT}/`, page, signal);
    return undefined;
  };

  const create = async () => {
    await pulumi("stack", "init", name);
    await set(
      `name=${name}`,
      ...clusterKeys(settings),
      ...settings.set.filter(pair => !pair.startsWith("stacks.")),
    );
    await up();
    return `Docker ${await swarm("ssh", "manager-0", "docker", "version", "--format", "{{.Server.Version}}")}`;
  };
  const deploy = async () => {
    const password = ["config", "set", "--secret", "--path", "stacks.app.variables.PASSWORD"];
    await project.pulumi(password, signal, randomBytes(16).toString("hex"));
    await set(
      `stacks.app.compose=${path.join(__dirname, "compose.yaml")}`,
      ...(host ? ingressKeys(host) : []),
      ...settings.set,
    );
    return release("first release");
  };
  const replace = async () => {
    const before = await pulumi("stack", "output", "--json", "workers");
    await swarm("replace", "worker", "--yes");
    if ((await pulumi("stack", "output", "--json", "workers")) === before)
      throw new CommandFailed("the output `workers` is the same as before");
    return undefined;
  };
  const read = async () => {
    const rows = await sql("TABLE notes");
    if (rows !== name) throw new CommandFailed(`the table has "${rows}", not "${name}"`);
    return undefined;
  };
  const silent = (act: () => Promise<unknown>) => () => act().then(() => undefined);
  const https: Step = [
    "Request the page over HTTPS",
    silent(() => awaitPage(`https://${host}/`, "second release", signal)),
  ];
  return [
    ["Create a manager and a worker", create],
    ["Deploy PostgreSQL and a web service", deploy],
    ["Write a row", silent(() => sql(`INSERT INTO notes VALUES ('${name}')`))],
    ["Release again", () => release("second release")],
    ["Replace the database's node", replace],
    ["Read the row", read],
    ...(host ? [https] : []),
    ["Check the status", silent(() => swarm("status"))],
    ["Check that nothing is left to change", silent(() => up("--expect-no-changes"))],
  ];
}

function clusterKeys({ region, size, image, address }: Settings): string[] {
  return [
    `region=${region}`,
    `firewall.sshFrom[0]=${address}`,
    `firewall.publish[0]=${PORT}/tcp`,
    ...["managers", "workers.worker"].flatMap(pool => [
      `${pool}.count=1`,
      `${pool}.size=${size}`,
      `${pool}.image=${image}`,
    ]),
  ];
}

/** The ingress gets a name of its own below the domain, so that it touches no record that exists. */
function ingressKeys(host: string): string[] {
  return [
    `ingress.domain=${host}`,
    "ingress.records[0]=@",
    `stacks.app.variables.HOST=${host}`,
    `stacks.app.overrides[0]=${path.join(__dirname, "https.yaml")}`,
  ];
}
