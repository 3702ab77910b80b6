/** Creates a droplet image with Docker preinstalled, so that nodes created from the image have nothing to install. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { generatePrivateKey, type PrivateKey } from "sshpk";

import { swarmPorts } from "../../../components/network/ports";
import { parseDaemon } from "../../../components/nodes/daemon";
import { userData } from "../../../components/nodes/user-data";
import { chooseAccount } from "../../account/cluster-account";
import type { Api } from "../../common/api";
import { type Json, report as toStderr, show } from "../../common/print";
import { CommandFailed, interruptible, messageOf } from "../../common/process";
import type { Source } from "../../pulumi/cli";
import type { Cluster } from "../../pulumi/cluster";
import { readConfig } from "../../pulumi/config";
import { settingsOf } from "../../pulumi/settings";
import { readStack } from "../../pulumi/state";
import { Ssh } from "../../remote/ssh";
import { Droplets } from "./droplets";

/** The options of `makeImage`. */
export interface ImageOptions {
  readonly region: string;
  /** The slug of a droplet size. Droplets that use the image need a disk that is at least as large. */
  readonly size: string;
  /** The slug of the distribution image to start from. */
  readonly from: string;
  /** The version of the Docker engine, as in `SwarmClusterArgs`. */
  readonly dockerVersion: string;
  /** The mirror of Docker's package repository, as in `SwarmClusterArgs`. */
  readonly dockerMirror: string;
}

/** A finished image: a snapshot in the DigitalOcean account. */
export interface MadeImage {
  /** The snapshot's ID, which the user sets as the `image` argument of a node pool. */
  readonly id: string;
  readonly name: string;
  /** The only region that has the image. */
  readonly region: string;
}

type Say = (line: string) => void;
/** Deletes the resource at a path of the API. Never fails, so that one error cannot hide another. */
type Remove = (resource: string, title: string) => Promise<void>;

const CLEAN_SCRIPT = readFileSync(path.join(__dirname, "scripts", "clean.sh"), "utf8");
/** A shell command that prints the result of provisioning the host, or the current step if provisioning is still running. */
const PROVISIONING_STATUS =
  "cd /var/lib/digitalocean-swarm && { cat prepared || cat preparing; } 2>/dev/null";
const HOST = "image";
const PREPARE_SECONDS = 900;

/**
 * Creates a droplet, provisions it like a node, and takes a snapshot of it. Deletes the droplet afterwards, even after an
 * error.
 * @param say - Is called with a line for each step.
 * @throws CommandFailed with the step that failed and the reason, and with each resource that could not be deleted.
 */
export async function makeImage(api: Api, options: ImageOptions, say: Say): Promise<MadeImage> {
  const leftovers: string[] = [];
  const remove: Remove = (resource, title) =>
    api.remove(resource).catch((error: unknown) => {
      leftovers.push(`Delete ${title} in DigitalOcean's control panel. ${messageOf(error)}`);
    });

  const image = buildImage(api, options, say, remove);
  const outcome = await image.then(describeImage, messageOf);
  if (leftovers.length > 0) throw new CommandFailed([outcome, ...leftovers].join("\n"));
  return image;
}

function describeImage({ id, name }: MadeImage): string {
  return `${name} is ready: set a pool's \`image\` to "${id}"`;
}

function buildImage(api: Api, options: ImageOptions, say: Say, remove: Remove): Promise<MadeImage> {
  const name = `swarm-image-${Date.now()}`;
  const loginKey = generatePrivateKey("ed25519");
  const hostKey = generatePrivateKey("ed25519");

  return interruptible(async signal => {
    const droplets = new Droplets(api, signal);
    // Register the login key with the account. A droplet created without an account SSH key would demand a new root password
    // at the first login.
    const accountKey = { name, public_key: loginKey.toPublic().toString("ssh") };
    const key = await api.make<{ id: number }>("account/keys", accountKey, "ssh_key");

    try {
      say(`creating the droplet ${name}: ${options.from}, ${options.size} in ${options.region}`);
      const id = await droplets.make({ ...dropletRequest(options, hostKey), name, ssh_keys: [key.id] });
      try {
        const cluster = singleNodeCluster(await droplets.address(id), hostKey, loginKey);
        const version = await Ssh.within(cluster, ssh => prepare(ssh, droplets, say), signal);
        say("taking the snapshot, which needs several minutes");
        const snapshot = await droplets.snapshot(id, `docker-${version}-${options.from}`);
        return { id: String(snapshot.id), name: snapshot.name, region: options.region };
      } finally {
        say(`deleting the droplet ${name}`);
        await remove(`droplets/${id}`, `the droplet ${name}`);
      }
    } finally {
      await remove(`account/keys/${key.id}`, `the SSH key ${name}`);
    }
  });
}

/** Returns the body of the API request for a droplet that installs Docker at its first boot. */
function dropletRequest({ region, size, from, ...engine }: ImageOptions, hostKey: PrivateKey): object {
  const user_data = userData({
    ...engine,
    image: from,
    daemon: parseDaemon({}),
    cloudInit: { config: {}, script: "" },
    ports: swarmPorts(),
    user: "root",
    hostPrivateKey: hostKey.toString("openssh"),
    hostPublicKey: hostKey.toPublic().toString("ssh"),
  });
  return { region, size, image: from, user_data };
}

/** Wraps the droplet in a one-node `Cluster` object, because the `Ssh` class accepts only a cluster. */
function singleNodeCluster(address: string, hostKey: PrivateKey, loginKey: PrivateKey): Cluster {
  const addresses = { hostname: HOST, publicAddress: address, privateAddress: address };
  const sshHostKey = hostKey.toPublic().toString("ssh");
  return {
    nodes: [{ ...addresses, name: HOST, role: "manager", pool: HOST, nodeId: HOST, sshHostKey }],
    controlEndpoint: address,
    user: "root",
    port: 22,
    privateKey: loginKey.toString("openssh"),
  };
}

/**
 * Turns an SSH error into a progress message, because SSH is expected to fail while a droplet boots.
 * @throws CommandFailed if `ssh` is not installed.
 */
function progressOfSshError(error: unknown): string {
  if (error instanceof CommandFailed) throw error;
  return `waiting for SSH: ${messageOf(error)}`;
}

/** Waits until the host is provisioned, then removes its host-specific files. @returns the version of the Docker engine. */
async function prepare(ssh: Ssh, droplets: Droplets, say: Say): Promise<string> {
  // This droplet is not behind the cluster's firewall.
  ssh.advisesAccess = false;
  let lastStatus = "";
  await droplets.waitFor("the Docker engine to be installed", PREPARE_SECONDS, async () => {
    const status = await ssh
      .bash(HOST, PROVISIONING_STATUS)
      .then(({ stdout }) => stdout.trim(), progressOfSshError);
    if (status === "ok") return true;
    // The host reports a failure as "while STEP: ...". Any other text is progress.
    if (status.startsWith("while ")) throw new CommandFailed(`the droplet could not be prepared: ${status}`);

    if (status !== "" && status !== lastStatus) say(status);
    lastStatus = status;
    return undefined;
  });

  const { code, stdout, stderr } = await ssh.bash(HOST, CLEAN_SCRIPT, [], { seconds: 120 });
  if (code !== 0) throw new CommandFailed(`the droplet could not be cleaned: ${stderr.trim()}`);
  return stdout.trim();
}

interface ImageFlags extends Omit<ImageOptions, "region"> {
  readonly region?: string;
  readonly config?: string;
}

/** `image`: creates a droplet image, and prints its ID. */
export async function main(source: Source, { region, config, ...options }: Json & ImageFlags): Promise<void> {
  const values = await readConfig(source, config);
  const imageRegion = region ?? settingsOf(values).region;
  if (imageRegion === undefined) throw new CommandFailed("the configuration has no region: add `--region`");

  // With a configuration file, there is no Pulumi stack to read.
  const state = config === undefined ? (await readStack({ stack: source.stack })).state : [];
  const { api } = await chooseAccount({ state, readConfig: () => Promise.resolve(values) });
  const image = await makeImage(api, { ...options, region: imageRegion }, toStderr);
  show(options, image, () => `${describeImage(image)}\n`);
}
