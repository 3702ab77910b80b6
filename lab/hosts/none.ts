/** A fake implementation of `Hosts` for testing the API. It boots nothing, and records every call. */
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

/** A call of a method of {@link Hosts}, with the id of the host, network or volume, or the snapshot's name. */
export interface HostCall {
  readonly method: Exclude<keyof Hosts, "state">;
  readonly id: number | string;
}

/** The state of one simulated host. */
export interface SimulatedHost {
  readonly spec: HostSpec;
  state: "running" | "off";
  firewall: HostFirewall;
  readonly addresses: Set<string>;
  volumes: readonly HostVolume[];
  balancer?: HostBalancer;
}

/** In-memory hosts. */
export class NoHosts implements Hosts {
  /** The current state of all simulated hosts, by id. */
  public readonly hosts = new Map<number, SimulatedHost>();
  /** All volumes by id. */
  public readonly volumes = new Map<string, HostVolumeSpec>();
  /** The names of all snapshots. */
  public readonly snapshots = new Set<string>();
  /** All networks by id. */
  public readonly networks = new Map<string, HostNetwork>();
  /** Every call so far, oldest first. A call is added when it starts. */
  public readonly calls: HostCall[] = [];
  /** A test sets this to make calls fail: if it returns an error, the call is rejected with it. */
  public failure: ((call: HostCall) => Error | undefined) | undefined;
  private readonly held = new Map<HostCall["method"], Promise<void>>();

  public async prepare(publicNetwork: HostNetwork, report: (line: string) => void): Promise<void> {
    await this.record("prepare", publicNetwork.id);
    report("no hosts are booted in this lab");
  }

  public async createNetwork(network: HostNetwork): Promise<void> {
    await this.record("createNetwork", network.id);
    this.networks.set(network.id, network);
  }

  public async removeNetwork(network: HostNetwork): Promise<void> {
    await this.record("removeNetwork", network.id);
    this.networks.delete(network.id);
  }

  public async create(spec: HostSpec): Promise<void> {
    await this.record("create", spec.id);
    if (this.hosts.has(spec.id)) return;
    const { firewall, volumes } = spec;
    this.hosts.set(spec.id, { spec, state: "running", firewall, addresses: new Set(), volumes });
  }

  public async remove(id: number): Promise<void> {
    await this.record("remove", id);
    this.hosts.delete(id);
  }

  public async powerOff(id: number): Promise<void> {
    await this.record("powerOff", id);
    const host = this.find(id);
    host.state = "off";
    // As on a real host, powering off removes reserved IPs from the network interface.
    host.addresses.clear();
  }

  public async powerOn(id: number, firewall: HostFirewall, volumes: readonly HostVolume[]): Promise<void> {
    await this.record("powerOn", id);
    Object.assign(this.find(id), { state: "running", firewall, volumes });
  }

  public state(id: number): Promise<HostState> {
    return Promise.resolve(this.hosts.get(id)?.state ?? "missing");
  }

  public async applyFirewall(id: number, firewall: HostFirewall): Promise<void> {
    await this.record("applyFirewall", id);
    this.find(id).firewall = firewall;
  }

  public async balance(id: number, balancer: HostBalancer): Promise<void> {
    await this.record("balance", id);
    this.find(id).balancer = balancer;
  }

  public async attachAddress(id: number, address: string): Promise<void> {
    await this.record("attachAddress", id);
    this.find(id).addresses.add(address);
  }

  public async detachAddress(id: number, address: string): Promise<void> {
    await this.record("detachAddress", id);
    this.find(id).addresses.delete(address);
  }

  public async snapshot(id: number, name: string): Promise<void> {
    await this.record("snapshot", id);
    this.find(id);
    this.snapshots.add(name);
  }

  public async removeSnapshot(name: string): Promise<void> {
    await this.record("removeSnapshot", name);
    this.snapshots.delete(name);
  }

  public async createVolume(volume: HostVolumeSpec): Promise<void> {
    await this.record("createVolume", volume.id);
    this.volumes.set(volume.id, volume);
  }

  public async removeVolume(id: string): Promise<void> {
    await this.record("removeVolume", id);
    this.volumes.delete(id);
  }

  public async resizeVolume(id: string, size: number): Promise<void> {
    await this.record("resizeVolume", id);
    const volume = this.volumes.get(id);
    if (volume === undefined) throw new Error(`volume ${id} does not exist`);
    this.volumes.set(id, { ...volume, size });
  }

  public async setVolumes(id: number, volumes: readonly HostVolume[]): Promise<void> {
    await this.record("setVolumes", id);
    this.find(id).volumes = volumes;
  }

  /** Returns the ids with which a method was called, in order. */
  public called(method: HostCall["method"]): (number | string)[] {
    return this.calls.filter(call => call.method === method).map(call => call.id);
  }

  /** Runs `during`, and lets no call of the method finish until `during` has ended. */
  public holding<Result>(method: HostCall["method"], during: () => Promise<Result>): Promise<Result> {
    let release: () => void;
    this.held.set(method, new Promise(resolve => (release = resolve)));
    return during().finally(() => release());
  }

  private async record(method: HostCall["method"], id: number | string): Promise<void> {
    const call = { method, id };
    this.calls.push(call);
    await this.held.get(method);
    const failure = this.failure?.(call);
    if (failure !== undefined) throw failure;
  }

  private find(id: number): SimulatedHost {
    const host = this.hosts.get(id);
    if (host === undefined) throw new Error(`host ${id} does not exist`);
    return host;
  }
}
