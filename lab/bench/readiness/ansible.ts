/** Installs ansible-core into its own directory and runs playbooks with it. */
import { access, readFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

const REQUIREMENTS = path.join(__dirname, "..", "contenders", "requirements.txt");

/** Returns the pinned version of ansible-core: the one line of `requirements.txt`. */
export async function ansibleVersion(): Promise<string> {
  return (await readFile(REQUIREMENTS, "utf8")).trim();
}

/** Runs a playbook. `hosts` is the number of hosts to configure in parallel. @throws If the playbook fails. */
export type Playbook = (inventory: string, playbook: string, hosts: number) => Promise<unknown>;

/** Installs ansible-core under `scratch` unless it is already installed, and returns a function that runs a playbook. */
export async function ansible(scratch: string, say: (line: string) => void): Promise<Playbook> {
  const version = await ansibleVersion();
  const home = path.join(scratch, version);
  const binary = path.join(home, "bin", "ansible-playbook");
  const isInstalled = await access(binary).then(
    () => true,
    () => false,
  );
  if (!isInstalled) {
    say(`installing ${version}`);
    await execa("python3", ["-m", "venv", home]);
    await execa(path.join(home, "bin", "pip"), ["install", "--quiet", "--requirement", REQUIREMENTS]);
  }
  return (inventory, playbook, hosts) =>
    execa(binary, ["--inventory", inventory, playbook], {
      env: {
        // Ansible's documentation recommends these settings for speed: fewer SSH operations, and all hosts in parallel.
        ANSIBLE_PIPELINING: "True",
        ANSIBLE_FORKS: String(hosts),
        ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
        ANSIBLE_NOCOLOR: "True",
        SSH_AUTH_SOCK: undefined,
      },
      timeout: 10 * 60_000,
    });
}
