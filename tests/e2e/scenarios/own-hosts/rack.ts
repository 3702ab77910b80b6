/** Three hosts that have Docker and nothing of this package, and a Pulumi stack with a standalone `Swarm` on them. */
import * as assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { generatePrivateKey } from "sshpk";

import {
  chooseDriver,
  type Driver,
  type RunResult,
  type StackConfig,
  type UpResult,
} from "../../../../lab/drivers";
import { ssh } from "../../../../lab/ssh";
import { fencesOf } from "../../../../tools/markdown";
import { checkOut, commitOf } from "../../../upgrade/released-program";
import { ask } from "../../clients/account-api";
import { gone } from "../../clients/swarm";
import { inProject } from "../../fixtures/with-stacks";
import { recordComponents } from "../../runner/uses";
import { failing, type World } from "../../runner/world";
import type { HostEntry } from "./program";

const ROOT = path.resolve(__dirname, "../../../..");
const PAGE = "docs/migrating.md";
const NAMES = ["a", "b", "c"] as const;
export type Name = (typeof NAMES)[number];

/** Matches a warning, except the one about a provider that Pulumi has found on the PATH. */
export const WARNING = /warning: (?!using pulumi-)/;

/** Prints the units and files of this package on a host. */
const TRACES = `systemctl list-units --plain --no-legend --state=active 'digitalocean-swarm-*'
  find /etc /var/lib /usr/local /root /home -maxdepth 4 \\( -name '*digitalocean-swarm*' -o -name 'swarm-st*' \\) -prune -print`;

/** Gives a host the state that it had when it was created. */
const RESET = `systemctl stop 'digitalocean-swarm-*'; docker swarm leave --force
  docker ps -aq | xargs -r docker rm --force; docker volume ls -q | xargs -r docker volume rm
  { ${TRACES}; } | grep ^/ | xargs -r rm -rf; systemctl daemon-reload; gpasswd --delete admin docker; true`;

/** Creates a user with root's key and passwordless sudo, who is not in the group `docker`. */
const ADD_ADMIN = `useradd --create-home --shell /bin/bash --password '*' admin &&
  cp -r /root/.ssh /home/admin && chown -R admin /home/admin/.ssh &&
  echo 'admin ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admin`;

interface Machines {
  readonly addresses: Record<Name, Pick<HostEntry, "publicAddress" | "privateAddress">>;
  readonly privateKey: string;
  readonly keyId: number;
}

/** `manual` is the program of the page as it is printed, and `released` is the page's program in 0.12.0. */
type Program = "manual" | "released" | "extended";

export interface Settings {
  readonly user?: string;
  readonly options?: object;
  readonly compose?: string;
}

export class Rack {
  private driver?: Driver;
  private program: Program = "extended";
  private releasedFile?: string;

  private constructor(
    public readonly world: World,
    private readonly machines: Machines,
  ) {}

  public static async create(world: World): Promise<Rack> {
    return new Rack(world, await world.selection.once("machines", () => createMachines(world)));
  }

  /** Makes all hosts bare again, and starts an empty Pulumi stack. */
  public async reset(): Promise<void> {
    await Promise.all(NAMES.map(name => this.wipe(name)));
    await rm(this.folder, { recursive: true, force: true });
    await this.use("extended");
  }

  /** Makes a host bare, as a rebuild would. */
  public async wipe(name: Name): Promise<void> {
    await this.on(name, RESET);
  }

  /** Runs the Pulumi stack with this program from now on. */
  public async use(program: Program): Promise<void> {
    this.program = program;
    this.driver = await chooseDriver(this.folder, "own", "cli", await this.fileOf(program));
  }

  public manager(name: Name, more: Partial<HostEntry> = {}): HostEntry {
    return { name, role: "manager", ...this.machines.addresses[name], ...more };
  }

  public worker(name: Name, more: Partial<HostEntry> = {}): HostEntry {
    return this.manager(name, { role: "worker", ...more });
  }

  public async up(hosts: readonly HostEntry[], settings?: Settings): Promise<UpResult> {
    const result = await this.stack.up(this.config(hosts, settings), { onOutput: this.world.report });
    recordComponents(result.steps);
    return result;
  }

  public upFails(hosts: readonly HostEntry[], settings?: Settings): Promise<string> {
    return failing("up", this.up(hosts, settings));
  }

  public preview(hosts: readonly HostEntry[], settings?: Settings): Promise<RunResult> {
    return this.stack.preview(this.config(hosts, settings));
  }

  /** Asserts that a preview has no change and no warning. */
  public async unchanged(hosts: readonly HostEntry[], settings?: Settings): Promise<void> {
    const { changes, log } = await this.preview(hosts, settings);
    assert.deepEqual({ ...changes, same: 0 }, { create: 0, update: 0, replace: 0, delete: 0, same: 0 }, log);
    assert.doesNotMatch(log, WARNING);
  }

  public async destroy(): Promise<void> {
    await this.stack.destroy({ onOutput: this.world.report });
  }

  /** Runs a command on a host. The command must succeed. */
  public on(name: Name, command: string): Promise<string> {
    return run(this.machines.addresses[name].publicAddress, this.machines.privateKey, command);
  }

  /** Returns the nodes that a manager lists, such as `a Ready Leader`. */
  public async nodes(manager: Name = "a"): Promise<string[]> {
    const listed = await this.on(
      manager,
      "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'",
    );
    return listed
      .split("\n")
      .map(line => line.trim())
      .sort();
  }

  /** Returns a host's state in swarm mode and its node ID. */
  public membership(name: Name): Promise<string> {
    return this.on(name, "docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}}'");
  }

  public traces(name: Name): Promise<string> {
    return this.on(name, TRACES);
  }

  public async remove(): Promise<void> {
    for (const name of NAMES) await this.world.lab.deleteDroplet(name);
    for (const name of NAMES) await gone(this.world, name);
    await ask(this.world, "DELETE", `account/keys/${this.machines.keyId}`);
  }

  private get stack(): Driver {
    assert.ok(this.driver, "the rack has not been reset");
    return this.driver;
  }

  private get folder(): string {
    return path.join(this.world.dir, "own");
  }

  private config(hosts: readonly HostEntry[], settings: Settings = {}): StackConfig {
    const { privateKey } = this.machines;
    const controlAddress = hosts.find(({ role }) => role === "manager")?.publicAddress;
    const account = Object.entries(this.world.config()).filter(([key]) => key.startsWith("digitalocean:"));
    return {
      ...(this.program === "released" ? Object.fromEntries(account) : {}),
      ...inProject({ hosts, privateKey, controlAddress, ...settings }),
    };
  }

  private async fileOf(program: Program): Promise<string> {
    if (program === "extended") return path.join(__dirname, "program.ts");
    if (program === "manual")
      return writeProgram(await readFile(path.join(ROOT, PAGE), "utf8"), this.world.dir);
    if (this.releasedFile) return this.releasedFile;

    const folder = path.join(this.world.dir, "released");
    await rm(folder, { recursive: true, force: true });
    checkOut("0.12.0", folder);
    const page = execFileSync("git", ["show", `${commitOf("0.12.0")}:${PAGE}`], {
      cwd: ROOT,
      encoding: "utf8",
    });
    return (this.releasedFile = await writeProgram(page, folder));
  }
}

/** Writes the page's program into a folder, and returns its path. */
async function writeProgram(page: string, folder: string): Promise<string> {
  const program = fencesOf(page).find(({ language }) => language === "ts");
  assert.ok(program, `${PAGE} has no program`);
  const file = path.join(folder, "existing-swarm.ts");
  await mkdir(folder, { recursive: true });
  await writeFile(file, program.text);
  return file;
}

async function run(host: string, privateKey: string, command: string): Promise<string> {
  const { code, stdout, stderr } = await ssh({ host, user: "root", privateKey }, command);
  assert.equal(code, 0, `"${command}" on ${host}: ${stderr}`);
  return stdout.trim();
}

async function createMachines(world: World): Promise<Machines> {
  const pair = generatePrivateKey("ed25519");
  const privateKey = pair.toString("openssh");
  const { ssh_key: key } = await ask<{ ssh_key: { id: number } }>(world, "POST", "account/keys", {
    name: "by-hand",
    public_key: pair.toPublic().toString("ssh"),
  });
  const image = { region: "fra1", size: "s-1vcpu-2gb", image: "ubuntu-24-04-x64" };
  await ask(world, "POST", "droplets", { names: NAMES, ssh_keys: [key.id], ...image });

  const addresses: Partial<Machines["addresses"]> = {};
  for (const name of NAMES) {
    await world.eventually(180, `${name} to have its Docker engine`, async () => {
      const droplet = (await world.lab.droplets()).find(({ hostname }) => hostname === name);
      assert.ok(droplet);
      const { publicAddress, privateAddress } = droplet;
      await run(publicAddress, privateKey, "docker info");
      addresses[name] = { publicAddress, privateAddress };
    });
    await run(addresses[name]?.publicAddress ?? "", privateKey, ADD_ADMIN);
  }
  return { addresses: addresses as Machines["addresses"], privateKey, keyId: key.id };
}
