/** The interface through which programs start a lab, inspect it, change things behind Pulumi's back, and remove it. */
import { readFile, rm } from "node:fs/promises";

import { gatewayOf } from "./api/addresses";
import type { BehaviourSettings } from "./api/behaviour";
import type { FaultSpec } from "./api/faults";
import { removeCgroup } from "./engine/cgroups";
import { dataExists, removeData, stopDaemon } from "./engine/daemon";
import { type Engine, ensureEngine, findEngine } from "./engine/engine";
import { INHERITANCE, INOTIFY, raise, restoreKernel } from "./engine/kernel";
import { endLoopsBelow } from "./engine/loop";
import { hasMesh } from "./engine/mesh";
import { removeObjects } from "./engine/objects";
import { LAB_LABEL, labDirectory } from "./engine/paths";
import { type Report, requireLinux } from "./engine/prerequisites";
import { ensureAuthority } from "./hosts/certificate";
import { execIn, type ExecResult } from "./hosts/exec";
import { removeImages } from "./image/image";
import { repositoriesDirectory } from "./packages/repository";
import { REPOSITORY_PORT } from "./packages/server";
import { answers, endpointOf, serverLog, startServer, stopServer } from "./server-process";
import { allSettings, ensureSettings, type LabChoices, type LabSettings, loadSettings } from "./settings";
import { type LabDroplet, own, ownNames, ownPaths, type Status } from "./status";

export type { LabDroplet } from "./status";

/** A lab that is up. */
export class Lab {
  /** The lab accepts any token. This one is in Pulumi.lab.yaml. */
  public readonly token = "lab";
  public readonly endpoint: string;

  public constructor(
    private readonly settings: LabSettings,
    private readonly engine: Engine,
  ) {
    this.endpoint = endpointOf(settings);
  }

  /** The URL of the lab's stand-in for Docker's package repository, for stock droplets. */
  public get dockerMirror(): string {
    return `http://${gatewayOf(this.settings.publicRange)}:${REPOSITORY_PORT}`;
  }

  /** The environment with which a Node.js program on this machine looks up the lab's domains, and trusts its load balancers. */
  public async visitorEnvironment(): Promise<Record<string, string>> {
    return {
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --require ${JSON.stringify(require.resolve("./names/preload.js"))}`,
      SWARM_LAB_NAME_SERVER: gatewayOf(this.settings.publicRange),
      NODE_EXTRA_CA_CERTS: await this.authority(),
    };
  }

  /** Returns the file with the certificate of the authority that signs those of load balancers. */
  public authority(): Promise<string> {
    return ensureAuthority(labDirectory(this.name));
  }

  public get name(): string {
    return this.settings.name;
  }

  /** Returns all droplets except those that were seeded. */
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
  public async exec(hostname: string, command: readonly string[]): Promise<ExecResult> {
    return execIn(this.engine.docker, (await this.container(hostname)).container, command);
  }

  /** Returns the container of a droplet, and the socket of the engine that runs it. */
  public async container(hostname: string): Promise<{ readonly socket: string; readonly container: string }> {
    const filters = { label: [`${LAB_LABEL}=${this.name}`] };
    const containers = await this.engine.docker.listContainers({ filters });
    const { id } = await this.droplet(hostname);
    const found = containers.find(({ Names }) => Names.some(name => name.endsWith(`-${id}`)));
    if (!found) throw new Error(`${hostname} does not run`);
    return { socket: this.engine.socket, container: found.Id };
  }

  /** Lists what exists in the lab, a line each, except what was seeded, default VPCs and the default project. */
  public async leftovers(): Promise<string[]> {
    const filters = { label: [`${LAB_LABEL}=${this.name}`] };
    const containers = await this.engine.docker.listContainers({ all: true, filters });
    const { Volumes: volumes } = await this.engine.docker.listVolumes({ filters: JSON.stringify(filters) });
    return [
      ...ownNames(await this.status()),
      ...containers.map(({ Names }) => `container ${Names.join(" ")}`).sort(),
      // The engine lists the volumes in no fixed order.
      ...volumes.map(({ Name }) => `volume ${Name}`).sort(),
    ];
  }

  /** Deletes everything that {@link leftovers} finds in the account. It does not delete droplets, so delete them first. */
  public async removeLeftovers(): Promise<void> {
    for (const path of ownPaths(await this.status())) await this.request("DELETE", `/v2/${path}`);
  }

  /** Returns the last requests to the API, oldest first, a line each. */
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

  /** Makes the next matching requests fail. */
  public async setFault(fault: FaultSpec): Promise<void> {
    await this.request("POST", "/lab/faults", fault);
  }

  public async clearFaults(): Promise<void> {
    await this.request("DELETE", "/lab/faults");
  }

  /** Makes the lab less friendly, or friendlier, until {@link behaveAsUsual} is called. */
  public async behave(changes: Partial<BehaviourSettings>): Promise<void> {
    await this.request("POST", "/lab/behaviour", changes);
  }

  /** Undoes the changes of {@link behave}. Deletions that it slowed down finish now. */
  public async behaveAsUsual(): Promise<void> {
    await this.request("DELETE", "/lab/behaviour");
  }

  /** Puts somebody else's resources into the account, or restores them if they were seeded before. */
  public async seed(): Promise<void> {
    await this.request("POST", "/lab/seed");
  }

  /** Lists the seeded things that are gone or changed, a line each. */
  public async seedTouched(): Promise<string[]> {
    return (await this.seedStatus()).touched;
  }

  /** Returns whether somebody else's things are in the account. */
  public async isSeeded(): Promise<boolean> {
    return (await this.seedStatus()).seeded > 0;
  }

  /**
   * Resets the account to a new one, without even a default VPC. Snapshots and NAT gateways are neither checked nor removed.
   * @throws If the account has any other resource that was not seeded, except default VPCs and the default project.
   */
  public async emptyAccount(): Promise<void> {
    await this.request("DELETE", "/lab/seed");
  }

  /** Returns the addresses that the next droplets and the next reserved IPs get, in this order. */
  public async addressesToCome(count: number): Promise<{ public: string[]; reserved: string[] }> {
    const response = await this.request("GET", `/lab/addresses?count=${count}`);
    return (await response.json()) as { public: string[]; reserved: string[] };
  }

  /** Starts an action on a droplet, as somebody would by hand: `power_off`, `power_on`, `reboot` ... */
  public async act(hostname: string, type: string): Promise<void> {
    const { id } = await this.droplet(hostname);
    await this.request("POST", `/v2/droplets/${id}/actions`, { type });
  }

  /** Deletes a droplet, as somebody would by hand. */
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
 * Starts a lab: installs what is missing, finds or starts an engine, builds the droplet image, starts the API. It keeps
 * what exists already.
 */
export async function labUp(choices: LabChoices, report: Report): Promise<Lab> {
  requireLinux();
  const settings = await ensureSettings(choices);
  const engine = await ensureEngine(report);
  await raise(INOTIFY, report);
  if (await hasMesh()) await raise(INHERITANCE, report);
  if (!(await answers(settings))) {
    report(`starting the lab "${settings.name}"`);
    await startServer(settings, report);
  }
  return new Lab(settings, engine);
}

/** Returns a lab that is up, or `undefined` if it is not. */
export async function labStatus(name: string): Promise<Lab | undefined> {
  const settings = await loadSettings(name);
  if (!settings || !(await answers(settings))) return undefined;
  const engine = await findEngine();
  return engine && new Lab(settings, engine);
}

/**
 * Removes a lab: its server, containers, networks, volumes and state. With the last lab it also stops the engine that
 * was started for the labs. The image stays for the next lab, unless `purge` is set.
 */
export async function labDown(
  { name, purge = false }: { readonly name: string; readonly purge?: boolean },
  report: Report,
): Promise<void> {
  requireLinux();
  report(`removing the lab "${name}"`);
  await stopServer(name);
  // If the engine was killed or the machine went down, the engine still has the lab's objects when it starts again.
  const mayHaveObjects = (await loadSettings(name)) !== undefined && (await dataExists());
  const engine = (await findEngine()) ?? (mayHaveObjects ? await ensureEngine(report) : undefined);
  if (engine) {
    await removeObjects(engine, name, report);
    await removeCgroup(name);
    if (purge) await removeImages(engine.docker, report);
  }
  await endLoopsBelow(labDirectory(name));
  await rm(labDirectory(name), { recursive: true, force: true });
  if ((await allSettings()).length > 0) return;
  await restoreKernel(report);
  if (engine?.ours) await stopDaemon(report);
  if (purge) await Promise.all([removeData(), rm(repositoriesDirectory(), { recursive: true, force: true })]);
}
