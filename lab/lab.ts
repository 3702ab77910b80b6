/** The programmatic interface to the lab: start it, inspect it, change resources outside Pulumi, and remove it. */
import { readFile, rm } from "node:fs/promises";

import { gatewayOf } from "./api/addresses";
import type { BehaviourSettings } from "./api/behaviour";
import type { FaultSpec } from "./api/faults";
import { removeCgroup } from "./engine/cgroups";
import { dataExists, removeData, stopDaemon } from "./engine/daemon";
import { type Engine, ensureEngine, findEngine } from "./engine/engine";
import { INHERITANCE, INOTIFY, raise, restoreKernel } from "./engine/kernel";
import { detachLoopsBelow } from "./engine/loop";
import { hasMesh } from "./engine/mesh";
import { removeObjects } from "./engine/objects";
import { LAB_LABEL, labDirectory } from "./engine/paths";
import { type Report, requireLinux } from "./engine/prerequisites";
import { loadTunnelModules } from "./engine/tunnel";
import { ensureAuthority } from "./hosts/certificate";
import { execIn, type ExecResult } from "./hosts/exec";
import { removeImages } from "./image/image";
import { repositoriesDirectory } from "./packages/repository";
import { REPOSITORY_PORT } from "./packages/server";
import { endpointOf, responds, serverLog, startServer, stopServer } from "./server-process";
import { allSettings, ensureSettings, type LabChoices, type LabSettings, loadSettings } from "./settings";
import { type LabDroplet, own, ownNames, ownPaths, type Status } from "./status";

export type { LabDroplet } from "./status";

/** A running lab. */
export class Lab {
  /** The API token. The lab accepts any token; this is the one that Pulumi.lab.yaml sets. */
  public readonly token = "lab";
  public readonly endpoint: string;

  public constructor(
    private readonly settings: LabSettings,
    private readonly engine: Engine,
  ) {
    this.endpoint = endpointOf(settings);
  }

  /** The URL of the lab's imitation of download.docker.com, from which stock Debian droplets install Docker. */
  public get dockerMirror(): string {
    return `http://${gatewayOf(this.settings.publicRange)}:${REPOSITORY_PORT}`;
  }

  /**
   * Returns environment variables that make a local Node.js program resolve the lab's domains and trust its TLS
   * certificates.
   */
  public async visitorEnvironment(): Promise<Record<string, string>> {
    return {
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --require ${JSON.stringify(require.resolve("./names/preload.js"))}`,
      SWARM_LAB_NAME_SERVER: gatewayOf(this.settings.publicRange),
      NODE_EXTRA_CA_CERTS: await this.authority(),
    };
  }

  /** Returns the path of the CA certificate that signs the load balancers' certificates. */
  public authority(): Promise<string> {
    return ensureAuthority(labDirectory(this.name));
  }

  public get name(): string {
    return this.settings.name;
  }

  /** Returns all droplets, except those that {@link seed} added to simulate another user of the account. */
  public async droplets(): Promise<LabDroplet[]> {
    const { droplets } = await this.status();
    return droplets.filter(own).map(droplet => ({
      id: droplet.id,
      hostname: droplet.name,
      status: droplet.status,
      size: droplet.size,
      image: droplet.image,
      publicAddress: droplet.public_address,
      privateAddress: droplet.private_address,
      tags: droplet.tags,
    }));
  }

  /** Runs a command inside a droplet, bypassing SSH and the firewall. */
  public async exec(hostname: string, command: readonly string[], seconds?: number): Promise<ExecResult> {
    return execIn(this.engine.docker, (await this.container(hostname)).container, command, seconds);
  }

  /** Returns the container of a droplet, and the socket of the engine that runs it. */
  public async container(hostname: string): Promise<{ readonly socket: string; readonly container: string }> {
    const filters = { label: [`${LAB_LABEL}=${this.name}`] };
    const containers = await this.engine.docker.listContainers({ filters });
    const { id } = await this.droplet(hostname);
    const found = containers.find(({ Names }) => Names.some(name => name.endsWith(`-${id}`)));
    if (!found) throw new Error(`the droplet ${hostname} is not running`);
    return { socket: this.engine.socket, container: found.Id };
  }

  /** Lists the lab's resources, one per line, except default VPCs, the default project and those that {@link seed} added. */
  public async leftovers(): Promise<string[]> {
    const filters = { label: [`${LAB_LABEL}=${this.name}`] };
    const containers = await this.engine.docker.listContainers({ all: true, filters });
    const { Volumes: volumes } = await this.engine.docker.listVolumes({ filters: JSON.stringify(filters) });
    return [
      ...ownNames(await this.status()),
      ...containers.map(({ Names }) => `container ${Names.join(" ")}`).sort(),
      // Sort the volumes, because Docker lists them in no fixed order.
      ...volumes.map(({ Name }) => `volume ${Name}`).sort(),
    ];
  }

  /** Deletes the account's resources that {@link leftovers} lists, except droplets. Delete the droplets first. */
  public async removeLeftovers(): Promise<void> {
    for (const path of ownPaths(await this.status())) await this.request("DELETE", `/v2/${path}`);
  }

  /** Returns the most recent API requests, oldest first, one per line. */
  public async requests(count: number): Promise<string[]> {
    const response = await this.request("GET", `/lab/requests?count=${count}`);
    const { requests } = (await response.json()) as {
      requests: { time: string; method: string; path: string; status: number; ms: number }[];
    };
    return requests.map(
      ({ time, method, path, status, ms }) => `${time} ${status} ${method} ${path} (${ms} ms)`,
    );
  }

  /** Returns the log of the lab's server. */
  public async log(): Promise<string> {
    return readFile(serverLog(this.name), "utf8");
  }

  /** Injects a failure: the next API requests that match `fault` get an error response. */
  public async setFault(fault: FaultSpec): Promise<void> {
    await this.request("POST", "/lab/faults", fault);
  }

  public async clearFaults(): Promise<void> {
    await this.request("DELETE", "/lab/faults");
  }

  /** Changes the lab's simulated delays and limits, until {@link behaveAsUsual} is called. */
  public async behave(changes: Partial<BehaviourSettings>): Promise<void> {
    await this.request("POST", "/lab/behaviour", changes);
  }

  /** Undoes the changes made by {@link behave}. Operations that those changes delayed continue immediately. */
  public async behaveAsUsual(): Promise<void> {
    await this.request("DELETE", "/lab/behaviour");
  }

  /** Renews all certificates, which gives each certificate a new id. */
  public async renewCertificates(): Promise<void> {
    await this.request("POST", "/lab/renew-certificates");
  }

  /** Adds resources that simulate another user of the account, or restores them if they were added before. */
  public async seed(): Promise<void> {
    await this.request("POST", "/lab/seed");
  }

  /** Lists the resources added by {@link seed} that have since been deleted or changed, one per line. */
  public async seedTouched(): Promise<string[]> {
    return (await this.seedStatus()).touched;
  }

  /** Returns whether {@link seed} has added resources to the account. */
  public async isSeeded(): Promise<boolean> {
    return (await this.seedStatus()).seeded > 0;
  }

  /**
   * Resets the account to the state of a new account, which has no VPC at all. Snapshots and NAT gateways are ignored.
   * @throws If the account contains anything other than default VPCs, the default project and what {@link seed} added.
   */
  public async emptyAccount(): Promise<void> {
    await this.request("DELETE", "/lab/seed");
  }

  /** Predicts the addresses of the next `count` droplets and the next `count` reserved IPs, in order of allocation. */
  public async addressesToCome(count: number): Promise<{ public: string[]; reserved: string[] }> {
    const response = await this.request("GET", `/lab/addresses?count=${count}`);
    return (await response.json()) as { public: string[]; reserved: string[] };
  }

  /** Starts a droplet action outside Pulumi, such as `power_off`, `power_on` or `reboot`. */
  public async act(hostname: string, type: string): Promise<void> {
    const { id } = await this.droplet(hostname);
    await this.request("POST", `/v2/droplets/${id}/actions`, { type });
  }

  /** Deletes a droplet outside Pulumi, as a user could in DigitalOcean's control panel. */
  public async deleteDroplet(hostname: string): Promise<void> {
    const { id } = await this.droplet(hostname);
    await this.request("DELETE", `/v2/droplets/${id}`);
  }

  private async droplet(hostname: string): Promise<LabDroplet> {
    const found = (await this.droplets()).find(droplet => droplet.hostname === hostname);
    if (!found) throw new Error(`there is no droplet ${hostname} in the lab "${this.name}"`);
    return found;
  }

  private async seedStatus(): Promise<{ seeded: number; touched: string[] }> {
    return (await (await this.request("GET", "/lab/seed")).json()) as { seeded: number; touched: string[] };
  }

  private async status(): Promise<Status> {
    return (await (await this.request("GET", "/lab/status")).json()) as Status;
  }

  private async request(method: string, path: string, body?: object): Promise<Response> {
    const response = await fetch(`${this.endpoint}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${this.token}`,
        ...(body ? { "content-type": "application/json" } : {}),
      },
      ...(body ? { body: JSON.stringify(body) } : {}),
    });
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
    return response;
  }
}

/**
 * Starts a lab: installs missing packages, finds or starts a Docker engine, builds the droplet image, and starts the API.
 * Steps that were already done are skipped.
 */
export async function labUp(choices: LabChoices, report: Report): Promise<Lab> {
  requireLinux();
  const settings = await ensureSettings(choices);
  const engine = await ensureEngine(report);
  await raise(INOTIFY, report);
  if (await hasMesh()) await raise(INHERITANCE, report);
  await loadTunnelModules(report);
  if (!(await responds(settings))) {
    report(`starting the lab "${settings.name}"`);
    await startServer(settings, report);
  }
  return new Lab(settings, engine);
}

/** Returns the running lab with this name, or `undefined` if it is not running. */
export async function labStatus(name: string): Promise<Lab | undefined> {
  const settings = await loadSettings(name);
  if (!settings || !(await responds(settings))) return undefined;
  const engine = await findEngine();
  return engine && new Lab(settings, engine);
}

/**
 * Removes a lab: its server, containers, networks, volumes and state. Removing the last lab also stops the Docker engine, if
 * a lab started it. The droplet image is kept for the next lab, unless `purge` is set.
 */
export async function labDown(
  { name, purge = false }: { readonly name: string; readonly purge?: boolean },
  report: Report,
): Promise<void> {
  requireLinux();
  report(`removing the lab "${name}"`);
  await stopServer(name);
  // If the lab's Docker engine was killed or the machine rebooted, start the engine again to remove the lab's containers.
  const mayHaveObjects = (await loadSettings(name)) !== undefined && (await dataExists());
  const engine = (await findEngine()) ?? (mayHaveObjects ? await ensureEngine(report) : undefined);
  if (engine) {
    await removeObjects(engine, name, report);
    await removeCgroup(name);
    if (purge) await removeImages(engine.docker, report);
  }
  await detachLoopsBelow(labDirectory(name));
  await rm(labDirectory(name), { recursive: true, force: true });
  if ((await allSettings()).length > 0) return;
  await restoreKernel(report);
  if (engine?.ours) await stopDaemon(report);
  if (purge) await Promise.all([removeData(), rm(repositoriesDirectory(), { recursive: true, force: true })]);
}
