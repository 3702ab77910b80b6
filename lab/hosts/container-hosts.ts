/** Runs droplets as containers, each with its own systemd, sshd, cloud-init and Docker engine. */
import type Docker from "dockerode";

import { prioritizeDroplets } from "../engine/cgroups";
import { type EngineInfo, engineInfo } from "../engine/engine";
import { ignoreStatus, messageOf } from "../engine/errors";
import { FORWARDING, raise } from "../engine/kernel";
import { LAB_LABEL } from "../engine/paths";
import type { Report } from "../engine/prerequisites";
import { ensureImage } from "../image/image";
import { awaitBoot, awaitUnits, forceOff, shutDown } from "./boot";
import type { ContainerHostsOptions } from "./container-hosts-options";
import { createMachine, DROPLET_LABEL, volumeName } from "./container-settings";
import { DropletDirectories } from "./droplet-directories";
import { runInside } from "./exec";
import { whileThawing } from "./freezer";
import type {
  HostBalancer,
  HostFirewall,
  HostNetwork,
  Hosts,
  HostSpec,
  HostState,
  HostVolume,
  HostVolumeSpec,
} from "./hosts";
import { Networks } from "./networks";
import { readyPackages } from "./ready-packages";
import { attaching, detaching } from "./reserved-address";
import { Snapshots } from "./snapshots";
import { Volumes } from "./volumes";

/** Runs the machines of one lab as containers. Callers must not run two operations on the same host concurrently. */
export class ContainerHosts implements Hosts {
  private readonly docker: Docker;
  private readonly directories: DropletDirectories;
  private readonly volumes: Volumes;
  private readonly snapshots: Snapshots;
  private readonly networks: Networks;
  private info: Promise<EngineInfo> | undefined;
  private report: Report = () => undefined;

  public constructor(private readonly options: ContainerHostsOptions) {
    const { docker, lab, directory, egress, metadata } = options;
    this.docker = docker;
    this.directories = new DropletDirectories(directory, metadata);
    this.volumes = new Volumes(directory);
    this.snapshots = new Snapshots(docker, lab, directory);
    this.networks = new Networks(docker, lab, egress ?? false);
  }

  public async prepare(publicNetwork: HostNetwork, report: Report): Promise<void> {
    this.report = report;
    if (this.options.egress === true) await raise(FORWARDING, report);
    await ensureImage(this.docker, "ubuntu-24-04-x64", report);
    await this.networks.createPublic(publicNetwork);
  }

  public createNetwork(network: HostNetwork): Promise<void> {
    return this.networks.createVpc(network);
  }

  public removeNetwork(network: HostNetwork): Promise<void> {
    return this.networks.removeVpc(network);
  }

  public create(spec: HostSpec): Promise<void> {
    return this.do("create", spec.id, async () => {
      const existing = await this.find(spec.id);
      if (existing?.State === "running") return;
      // A stopped container may be left over from an incomplete creation, so it is removed and created again.
      if (existing !== undefined) await this.remove(spec.id);
      try {
        await this.boot(spec);
      } catch (error) {
        await this.remove(spec.id).catch(() => undefined);
        throw error;
      }
    });
  }

  public remove(id: number): Promise<void> {
    return this.do("remove", id, async () => {
      const existing = await this.find(id);
      if (existing !== undefined) {
        // Detach the volumes without flushing them, as in a power cut: data that was not yet written is lost.
        if (existing.State === "running") await this.setVolumes(id, []);
        await whileThawing(this.docker.getContainer(existing.Id), container =>
          ignoreStatus(404, container.remove({ force: true, v: true })),
        );
      }
      await ignoreStatus(404, this.docker.getVolume(volumeName(this.options.lab, id)).remove());
      await this.volumes.release(this.directories.of(id));
      await this.directories.remove(id);
    });
  }

  public powerOff(id: number, gracefully = false): Promise<void> {
    return this.do("power off", id, async () => {
      const container = await this.get(id);
      if (container.State !== "running") return;
      const machine = this.docker.getContainer(container.Id);
      if (!gracefully) await this.setVolumes(id, []);
      await (gracefully ? shutDown(machine) : forceOff(machine));
      await this.volumes.release(this.directories.of(id));
    });
  }

  public powerOn(id: number, firewall: HostFirewall, volumes: readonly HostVolume[]): Promise<void> {
    return this.do("power on", id, async () => {
      const container = await this.get(id);
      if (container.State === "running") {
        await this.applyFirewall(id, firewall);
        return this.setVolumes(id, volumes);
      }
      await this.directories.writeFirewall(id, firewall);
      const detachUnused = await this.volumes.attach(this.directories.of(id), volumes);
      await detachUnused();
      await this.docker.getContainer(container.Id).start();
      await awaitBoot(this.docker, container.Id);
    });
  }

  public state(id: number): Promise<HostState> {
    return this.do("inspect", id, async () => {
      const container = await this.find(id);
      if (container === undefined) return "missing";
      return container.State === "running" ? "running" : "off";
    });
  }

  public applyFirewall(id: number, firewall: HostFirewall): Promise<void> {
    return this.do("apply the firewall of", id, async () => {
      const container = await this.get(id);
      await this.directories.writeFirewall(id, firewall);
      if (container.State === "running") await this.run(container.Id, ["nft", "-f", "/opt/lab/firewall.nft"]);
    });
  }

  public balance(id: number, balancer: HostBalancer): Promise<void> {
    return this.do("configure the load balancer on", id, async () => {
      const container = await this.get(id);
      await awaitUnits(this.docker, container.Id);
      await this.directories.writeBalancer(id, balancer);
      await this.run(container.Id, ["python3", "/opt/lab/reload-balancer.py"]);
    });
  }

  public attachAddress(id: number, address: string): Promise<void> {
    return this.do("attach an address to", id, async () => {
      const container = await this.get(id);
      await this.run(container.Id, attaching(address));
    });
  }

  public detachAddress(id: number, address: string): Promise<void> {
    return this.do("detach an address from", id, async () => {
      const container = await this.find(id);
      // Nothing to do for a stopped droplet: powering off already removed all reserved IPs from its network interface.
      if (container?.State !== "running") return;
      await this.run(container.Id, detaching(address));
    });
  }

  public snapshot(id: number, name: string): Promise<void> {
    return this.do("make a snapshot of", id, async () =>
      this.snapshots.take(this.docker.getContainer((await this.get(id)).Id), name),
    );
  }

  public removeSnapshot(name: string): Promise<void> {
    return this.snapshots.remove(name);
  }

  public createVolume(volume: HostVolumeSpec): Promise<void> {
    return this.volumes.create(volume, this.report);
  }

  public removeVolume(id: string): Promise<void> {
    return this.volumes.remove(id);
  }

  public resizeVolume(id: string, size: number): Promise<void> {
    return this.volumes.resize(id, size);
  }

  public setVolumes(id: number, volumes: readonly HostVolume[]): Promise<void> {
    return this.do("set the volumes of", id, async () => {
      if (volumes.length === 0 && !(await this.volumes.known(this.directories.of(id)))) return;
      const container = await this.get(id);
      const detachUnused = await this.volumes.attach(this.directories.of(id), volumes);
      await this.run(container.Id, ["/usr/local/sbin/lab-volumes"]);
      await detachUnused();
    });
  }

  private async boot(spec: HostSpec): Promise<void> {
    const snapshot = await this.snapshots.find(spec.image);
    const image = snapshot ?? (await ensureImage(this.docker, spec.image, this.report));
    await readyPackages(this.options.packages, spec, this.report);
    const directory = this.directories.of(spec.id);
    await this.directories.create(spec);
    await this.directories.writeFirewall(spec.id, spec.firewall);
    await this.volumes.attach(directory, spec.volumes);
    const context = {
      lab: this.options.lab,
      image,
      publicNetwork: this.networks.publicName,
      directory,
      info: await (this.info ??= engineInfo(this.docker)),
      egress: this.options.egress ?? false,
      agentSeconds: this.options.agentSeconds ?? 10,
    };
    const container = await createMachine(this.docker, spec, context, this.networks.vpcName(spec.vpc.id));
    if (snapshot !== undefined) await this.snapshots.complete(container, spec.image);
    await container.start();
    await prioritizeDroplets(context.lab, context.info.CgroupDriver);
    await awaitBoot(this.docker, container.id);
  }

  /** Runs a command in a container. Does nothing if the container has stopped in the meantime (Docker responds with 409). */
  private run(container: string, command: readonly string[]): Promise<unknown> {
    return ignoreStatus(409, runInside(this.docker, container, command));
  }

  private async find(id: number): Promise<Docker.ContainerInfo | undefined> {
    const label = [`${LAB_LABEL}=${this.options.lab}`, `${DROPLET_LABEL}=${id}`];
    return (await this.docker.listContainers({ all: true, filters: { label } }))[0];
  }

  private async get(id: number): Promise<Docker.ContainerInfo> {
    const container = await this.find(id);
    if (container === undefined) throw new Error("the host's container is missing");
    return container;
  }

  private async do<Result>(what: string, id: number, action: () => Promise<Result>): Promise<Result> {
    try {
      return await action();
    } catch (error) {
      const reason = messageOf(error);
      throw new Error(`could not ${what} host ${id} of the lab ${this.options.lab}: ${reason}`, {
        cause: error,
      });
    }
  }
}
