/** Creates droplets in the lab for benchmarks, either set up by this project's cloud-init user data or left unconfigured. */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { swarmPorts } from "../../../components/network/ports";
import { DOCKER_MIRROR } from "../../../components/nodes/args";
import { parseDaemon } from "../../../components/nodes/daemon";
import { userData } from "../../../components/nodes/user-data";
import { ApiClient, POLL_MS } from "../../client";
import { waitFor } from "../../engine/wait";
import type { Lab } from "../../lab";

export interface BenchHost {
  /** The host's name, which is also its hostname. */
  readonly name: string;
  readonly role: "manager" | "worker";
  readonly publicAddress: string;
  readonly privateAddress: string;
}

/** The hosts of a benchmark, and the SSH keys needed to log in to them as root. */
export interface BenchHosts {
  /** The hosts, with the first manager at the beginning. */
  readonly hosts: readonly BenchHost[];
  /** OpenSSH private key. */
  readonly privateKey: string;
  /** The public SSH host key, which all hosts share, in OpenSSH format. */
  readonly hostKey: string;
  /** The directory in which {@link firstOf} writes `key`, `known_hosts` and `hosts.json` (this object as JSON). */
  readonly dir: string;
}

/** The file in which a host records the result of its boot-time setup: `ok`, or the reason for the failure. */
export const PREPARED = "/var/lib/digitalocean-swarm/prepared";
const MANAGERS = 3;
const BOOT_MS = 600_000;
/** The most droplets that DigitalOcean creates in one request. */
const PER_REQUEST = 10;

/** Creates droplets in a lab and waits until all have finished their boot-time setup. The first three are managers. */
export async function createHosts(lab: Lab, count: number, dir: string): Promise<BenchHosts> {
  const made = await requestHosts(lab, count, dir, "ubuntu-24-04-x64", host =>
    userData({
      dockerVersion: "any",
      dockerMirror: DOCKER_MIRROR,
      securityUpdates: "image",
      daemon: parseDaemon({}),
      cloudInit: { config: {}, script: "" },
      ports: swarmPorts(),
      user: "root",
      hostPrivateKey: host.private,
      hostPublicKey: host.public,
    }),
  );
  await Promise.all(made.hosts.map(({ name }) => untilPrepared(lab, name)));
  return made;
}

/** Creates stock droplets, whose user data only sets the host key. It does not wait for them to boot. */
export function createStockHosts(
  lab: Lab,
  counts: { readonly managers: number; readonly workers: number },
  dir: string,
  image: string,
): Promise<BenchHosts> {
  const cloudConfig = (host: KeyPair) => {
    const ssh_keys = { ed25519_private: host.private, ed25519_public: host.public.trim() };
    return `#cloud-config\n${JSON.stringify({ ssh_keys })}\n`;
  };
  return requestHosts(lab, counts.managers + counts.workers, dir, image, cloudConfig, counts.managers);
}

interface KeyPair {
  readonly private: string;
  readonly public: string;
}

async function requestHosts(
  lab: Lab,
  count: number,
  dir: string,
  image: string,
  userDataFor: (hostKey: KeyPair) => string,
  managers = MANAGERS,
): Promise<BenchHosts> {
  await rm(dir, { recursive: true, force: true });
  await mkdir(dir, { recursive: true, mode: 0o700 });
  const login = await keyPair(path.join(dir, "key"));
  const host = await keyPair(path.join(dir, "host-key"));
  const api = new ApiClient(lab.endpoint, lab.token);
  const key = await api.call<{ ssh_key: { id: number } }>("POST", "account/keys", {
    name: `bench-${count}`,
    public_key: login.public,
  });
  const names = Array.from({ length: count }, (_, i) =>
    i < managers ? `manager-${i}` : `worker-${i - managers}`,
  );
  for (let i = 0; i < count; i += PER_REQUEST)
    await api.call("POST", "droplets", {
      names: names.slice(i, i + PER_REQUEST),
      region: "fra1",
      size: "s-1vcpu-1gb",
      image,
      ssh_keys: [key.ssh_key.id],
      user_data: userDataFor(host),
    });
  const droplets = await lab.droplets();
  const hosts = names.map((name): BenchHost => {
    const droplet = droplets.find(({ hostname }) => hostname === name);
    if (!droplet) throw new Error(`the droplet ${name} was created, but the lab does not list it`);
    const { publicAddress, privateAddress } = droplet;
    return { name, role: name.startsWith("manager") ? "manager" : "worker", publicAddress, privateAddress };
  });
  return { hosts, privateKey: login.private, hostKey: host.public.trim(), dir };
}

/** Returns the first `count` hosts, and writes their SSH key, `known_hosts` and `hosts.json` to a separate directory. */
export async function firstOf(count: number, all: BenchHosts): Promise<BenchHosts> {
  const dir = path.join(all.dir, String(count));
  await mkdir(dir, { recursive: true, mode: 0o700 });
  const chosen = { ...all, dir, hosts: all.hosts.slice(0, count) };
  await writeFile(path.join(dir, "key"), all.privateKey, { mode: 0o600 });
  await writeFile(path.join(dir, "hosts.json"), JSON.stringify(chosen), { mode: 0o600 });
  const known = chosen.hosts.map(({ publicAddress }) => `${publicAddress} ${all.hostKey}\n`);
  await writeFile(path.join(dir, "known_hosts"), known.join(""));
  return chosen;
}

/** Returns `ssh` with the options for a login to the hosts. */
export function sshCommand({ dir }: Pick<BenchHosts, "dir">): string[] {
  const known = `UserKnownHostsFile=${path.join(dir, "known_hosts")}`;
  const options = ["IdentitiesOnly=yes", "BatchMode=yes", "LogLevel=ERROR", known];
  return ["ssh", "-F", "none", "-i", path.join(dir, "key"), ...options.flatMap(option => ["-o", option])];
}

async function keyPair(file: string): Promise<KeyPair> {
  await execa("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file]);
  return { private: await readFile(file, "utf8"), public: await readFile(`${file}.pub`, "utf8") };
}

async function untilPrepared(lab: Lab, name: string): Promise<void> {
  const what = `${name} to finish its boot-time setup`;
  await waitFor({ what, timeoutMs: BOOT_MS, intervalMs: POLL_MS }, async () => {
    const { stdout } = await lab.exec(name, ["cat", PREPARED]).catch(() => ({ stdout: "" }));
    return stdout.trim() === "ok" || undefined;
  });
}
