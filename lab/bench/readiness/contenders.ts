/** The contenders: different ways to make a swarm of running hosts. Each measures its own time. */
import { rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import execa from "execa";

import { CliDriver, hasPulumiCli } from "../../drivers/cli";
import { ansible } from "./ansible";
import { type BenchHost, type BenchHosts, sshCommand } from "./hosts";

/** The start of a run, and the moment when all nodes had their roles and labels; in ms since the epoch. */
export interface Took {
  readonly from: number;
  readonly to: number;
}

/** One way to make the swarm. */
export interface Contender {
  readonly name: string;
  /**
   * Waits for the droplets to boot, and installs the engine. The Pulumi program lacks this step, because its droplets install
   * the engine themselves.
   * @throws If it fails.
   */
  install?(hosts: BenchHosts, dockerMirror: string): Promise<unknown>;
  /** Makes the swarm. @throws If it fails. */
  run(hosts: BenchHosts): Promise<Took>;
}

const FILES = path.join(__dirname, "..", "contenders");
const LONGEST_MS = 10 * 60_000;
/** Pulumi's `--parallel`. It is above the default of four per core, so that the program can join all nodes at once. */
const PARALLEL = 64;

/** Returns a contender that runs a shell script. The script gets the hosts in environment variables. */
function script(name: string, file: string, install: Contender["install"]): Contender {
  return {
    name,
    install,
    async run(hosts) {
      const env = {
        NODES: hosts.hosts
          .map(host => [host.name, host.role, host.publicAddress, host.privateAddress].join(" "))
          .join("\n"),
        SSH: sshCommand(hosts).join(" "),
      };
      return timed(() => execa("bash", [path.join(FILES, file)], { env, timeout: LONGEST_MS }));
    },
  };
}

/** Installs the engine on a host, as soon as the host accepts SSH logins. */
async function installOn(hosts: BenchHosts, { publicAddress }: BenchHost, mirror: string): Promise<void> {
  const env = { SSH: sshCommand(hosts).join(" "), HOST: `root@${publicAddress}`, DOCKER_MIRROR: mirror };
  await execa("bash", [path.join(FILES, "install-on.sh")], { env, timeout: LONGEST_MS });
}

const allAtOnce: Contender["install"] = (hosts, mirror) =>
  Promise.all(hosts.hosts.map(host => installOn(hosts, host, mirror)));

const inTurns: Contender["install"] = async (hosts, mirror) => {
  for (const host of hosts.hosts) await installOn(hosts, host, mirror);
};

/** The Pulumi program. Its time runs from the start of its first remote copy or Command to the end of its last one. */
const program: Contender = {
  name: "this program",
  async run({ dir }) {
    const state = path.join(dir, "stack");
    await rm(state, { recursive: true, force: true });
    const driver = new CliDriver(state, "bench", { name: "bench", main: path.join(FILES, "swarm.ts") });
    const up = await driver.up({ "bench:hosts": path.join(dir, "hosts.json") }, { parallel: PARALLEL });
    const steps = up.steps.filter(({ urn }) => urn.includes("command:remote:"));
    return {
      from: Math.min(...steps.map(({ started }) => started)),
      to: Math.max(...steps.map(({ ended }) => ended)),
    };
  },
};

/** Returns all contenders, with the Pulumi program first. @throws If the Pulumi CLI is missing. */
export async function contenders(scratch: string, say: (line: string) => void): Promise<Contender[]> {
  if (!(await hasPulumiCli()))
    throw new Error("this benchmark needs the Pulumi CLI, and there is no `pulumi` on PATH");
  const playbook = await ansible(scratch, say);
  const play = async (hosts: BenchHosts, file: string, variables = "") => {
    const inventory = path.join(hosts.dir, "inventory");
    await writeFile(inventory, inventoryOf(hosts) + variables);
    return playbook(inventory, path.join(FILES, file), hosts.hosts.length);
  };
  return [
    program,
    script("the same in parallel", "parallel.sh", allAtOnce),
    script("the tutorials' commands", "tutorial.sh", inTurns),
    {
      name: "an Ansible playbook",
      install: (hosts, mirror) => play(hosts, "install.yml", `docker_mirror=${mirror}\n`),
      run: hosts => timed(() => play(hosts, "playbook.yml")),
    },
  ];
}

function inventoryOf(hosts: BenchHosts): string {
  const [, ...options] = sshCommand(hosts);
  const lines = (role: "manager" | "worker") =>
    hosts.hosts
      .filter(host => host.role === role)
      .map(host => `${host.name} ansible_host=${host.publicAddress} private=${host.privateAddress}`);
  return `[managers]
${lines("manager").join("\n")}
[workers]
${lines("worker").join("\n")}
[first]
${hosts.hosts[0]?.name ?? ""}
[all:vars]
ansible_user=root
ansible_ssh_common_args=${options.join(" ")}
ansible_ssh_retries=10
`;
}

async function timed(run: () => Promise<unknown>): Promise<Took> {
  const from = Date.now();
  await run();
  return { from, to: Date.now() };
}
