/** The methods of creating a swarm on running hosts that the benchmarks compare. Each method measures its own duration. */
import { rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { CliDriver, hasPulumiCli } from "../../drivers/cli";
import { ansible } from "./ansible";
import { type BenchHost, type BenchHosts, sshCommand } from "./hosts";

/** When a run started, and when all nodes had their roles and labels. Both times are in ms since the epoch. */
export interface TimeSpan {
  readonly from: number;
  readonly to: number;
}

/** One of the compared methods of creating a swarm: this project, a shell script or an Ansible playbook. */
export interface Contender {
  readonly name: string;
  /**
   * Waits for the droplets to boot, and installs Docker. The Pulumi program has no such step, because its droplets install
   * Docker through cloud-init.
   * @throws If the installation fails.
   */
  install?(hosts: BenchHosts, dockerMirror: string): Promise<unknown>;
  /** Creates the swarm, and returns the start and end times. @throws If the swarm cannot be created. */
  run(hosts: BenchHosts): Promise<TimeSpan>;
}

const FILES = path.join(__dirname, "..", "contenders");
const TIMEOUT_MS = 10 * 60_000;
/** The value for Pulumi's `--parallel` option. The default, four per core, is too low for all nodes to join in parallel. */
const PARALLEL = 64;

/** Returns a benchmark method that creates the swarm with a shell script, which gets the hosts in environment variables. */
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
      return timed(() =>
        execa("bash", [path.join(FILES, file)], { env, killDescendants: true, timeout: TIMEOUT_MS }),
      );
    },
  };
}

/** Installs Docker on a host, as soon as the host accepts SSH logins. */
async function installOn(hosts: BenchHosts, { publicAddress }: BenchHost, mirror: string): Promise<void> {
  const env = { SSH: sshCommand(hosts).join(" "), HOST: `root@${publicAddress}`, DOCKER_MIRROR: mirror };
  await execa("bash", [path.join(FILES, "install-on.sh")], {
    env,
    killDescendants: true,
    timeout: TIMEOUT_MS,
  });
}

const installInParallel: Contender["install"] = (hosts, mirror) =>
  Promise.all(hosts.hosts.map(host => installOn(hosts, host, mirror)));

const installSequentially: Contender["install"] = async (hosts, mirror) => {
  for (const host of hosts.hosts) await installOn(hosts, host, mirror);
};

/** This project's Pulumi program, timed from the start of its first SSH operation to the end of its last. */
const program: Contender = {
  name: "the Swarm component",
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

/** Returns the compared methods of creating a swarm, with the Pulumi program first. @throws If the Pulumi CLI is missing. */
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
    script("a parallel shell script", "parallel.sh", installInParallel),
    script("the tutorials' commands", "tutorial.sh", installSequentially),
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

async function timed(run: () => Promise<unknown>): Promise<TimeSpan> {
  const from = Date.now();
  await run();
  return { from, to: Date.now() };
}
