/**
 * Collects the logs of a smoke test's droplets. The command `bundle` needs the cluster's outputs, which do not exist if
 * the first deployment has failed, so this file finds the droplets and the keys in Pulumi's state.
 */
import { CommandFailed } from "../../commands/common/process";
import type { Cluster } from "../../commands/pulumi/cluster";
import { type Deployment, DROPLET, type StateResource } from "../../commands/pulumi/state";
import { Ssh } from "../../commands/remote/ssh";
import { collectHostLogs } from "../../commands/verbs/bundle/bundle";
import { revealSecrets } from "../../components/last-state/secrets";
import type { NodeOutput } from "../../components/nodes/node";
import type { Project } from "./project";
import type { Report } from "./report";
import { APPLICATION } from "./steps";

/** How many of the last lines of each log are saved, and how many the report shows. */
const SAVED_LINES = 2000;
const QUOTED_LINES = 15;
/** The file that has the result of a node's first boot, and the logs of that boot. */
const BOOT_RESULT = "/var/lib/digitalocean-swarm/prepared";
const BOOT_LOGS = ["/var/log/digitalocean-swarm-prepare.log", "/var/log/cloud-init-output.log"];

type Login = Partial<Pick<Cluster, "user" | "port" | "privateKey">>;

/**
 * Saves the logs of each droplet. If a droplet has not finished its first boot, the report quotes that boot's logs.
 * @throws CommandFailed if a droplet cannot be reached, after the logs of the other droplets are saved.
 */
export async function collectLogs(project: Project, report: Report): Promise<string> {
  const state = (await project.hasStack()) ? await stateOf(project) : [];
  const nodes = state.filter(({ type }) => type === DROPLET).map(droplet => nodeOf(droplet, state));
  const withAddress = nodes.filter(({ publicAddress }) => publicAddress);
  const problems = nodes
    .filter(({ publicAddress }) => !publicAddress)
    .map(({ name }) => `${name}: Pulumi's state has no address for this droplet`);

  const collect = async (ssh: Ssh, { name }: NodeOutput) => {
    const logs = await collectHostLogs(ssh, name, SAVED_LINES);
    const result = fileIn(logs, BOOT_RESULT);
    project.transcript.save(`${name}.log`, logs);
    if (result === undefined) problems.push(`${name}: ${logs.trim()}`);
    else if (result.join() !== "ok")
      for (const log of BOOT_LOGS)
        report.quote(`${log} of ${name}`, fileIn(logs, log)?.slice(-QUOTED_LINES) ?? []);
  };
  if (withAddress[0]) {
    const login = await loginOf(project, state);
    const cluster = { ...login, nodes: withAddress, controlEndpoint: withAddress[0].publicAddress };
    // With a signal, Ctrl-C does not end this process, which still has to destroy the cluster.
    const { signal } = new AbortController();
    await Ssh.within(cluster, ssh => Promise.all(withAddress.map(node => collect(ssh, node))), signal);
  }

  if (problems.length > 0) throw new CommandFailed(problems.join("\n"));
  return nodes.length === 1 ? "1 droplet" : `${nodes.length} droplets`;
}

async function stateOf(project: Project): Promise<readonly StateResource[]> {
  const exported = await project.pulumi(["stack", "export", "--show-secrets"], { isQuiet: true });
  const { deployment } = JSON.parse(exported, revealSecrets) as { deployment?: Deployment };
  return deployment?.resources ?? [];
}

/** Returns the lines of a file in the output of collect.sh, or `undefined` if the script has not got that far. */
function fileIn(logs: string, file: string): string[] | undefined {
  const section = logs.split("\n$ ").find(text => text.startsWith(`cat ${file}\n`));
  return section?.trimEnd().split("\n").slice(1);
}

/** Describes a droplet as a host for SSH. The droplet need not have joined the swarm. */
function nodeOf({ parent, outputs = {} }: StateResource, state: readonly StateResource[]): NodeOutput {
  const hostKey = state.find(({ type, parent: pool }) => pool === parent && type.endsWith(":PrivateKey"));
  const { name = "", ipv4Address = "" } = outputs as Partial<Record<string, string>>;
  return {
    name,
    hostname: name,
    role: "worker",
    pool: "",
    nodeId: "",
    publicAddress: ipv4Address,
    privateAddress: "",
    sshHostKey: String(hostKey?.outputs?.publicKeyOpenssh).trim(),
  };
}

/** Returns the SSH login: the generated key and the defaults, unless `--set` has changed them. */
async function loginOf(project: Project, state: readonly StateResource[]): Promise<Required<Login>> {
  const printed = await project.pulumi(["config", "--json", "--show-secrets"], { isQuiet: true });
  const config = JSON.parse(printed) as Partial<Record<string, { objectValue?: Login }>>;
  const generatedKey = state.find(({ urn }) => urn.endsWith(`:PrivateKey::${project.run.name}-ssh`));

  const {
    user = "root",
    port = 22,
    privateKey = String(generatedKey?.outputs?.privateKeyOpenssh),
  } = config[`${APPLICATION}:ssh`]?.objectValue ?? {};
  return { user, port, privateKey };
}
