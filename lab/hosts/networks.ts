/** Manages a lab's public network and VPCs, which are Docker bridge networks. */
import type Docker from "dockerode";

import { statusOf } from "../engine/errors";
import { LAB_LABEL } from "../engine/paths";
import { waitFor } from "../engine/wait";
import type { HostNetwork } from "./hosts";

const NETWORK_LABEL = "digitalocean-swarm.network";
const REMOVAL_MS = 15_000;

/** The networks of one lab. */
export class Networks {
  public constructor(
    private readonly docker: Docker,
    private readonly lab: string,
    /** Whether droplets may reach the internet. */
    private readonly egress: boolean,
  ) {}

  /** The name of the public network in the Docker engine. */
  public get publicName(): string {
    return `${this.lab}-public`;
  }

  /** Returns the name of a VPC's network in the Docker engine. */
  public vpcName(id: string): string {
    return `${this.lab}-vpc-${id}`;
  }

  /** Creates the public network. This machine is its gateway, and reaches the droplets by their public addresses. */
  public async createPublic(network: HostNetwork): Promise<void> {
    const existing = await this.find(this.publicName);
    if (existing !== undefined) {
      const range = existing.IPAM?.Config?.[0]?.Subnet;
      if (range === network.range && existing.Internal === !this.egress) return;
      throw new Error(
        `the network ${this.publicName} exists with other settings (${range ?? "no range"}, ` +
          `${existing.Internal ? "without" : "with"} egress): remove the lab first, with "down"`,
      );
    }
    await this.create(this.publicName, network, {
      Internal: !this.egress,
      IPAM: { Driver: "default", Config: [{ Subnet: network.range }] },
    });
  }

  /**
   * Creates a VPC's Docker network. Two labs may use the same VPC range, like two DigitalOcean accounts, but Docker rejects
   * overlapping networks. Docker is therefore left to pick an unrelated range, and the droplets configure their VPC addresses
   * themselves. This machine gets no address in the network, so that its own routes are not affected.
   */
  public async createVpc(network: HostNetwork): Promise<void> {
    const name = this.vpcName(network.id);
    if ((await this.find(name)) !== undefined) return;
    await this.create(name, network, {
      Options: {
        "com.docker.network.bridge.inhibit_ipv4": "true",
        "com.docker.network.bridge.enable_ip_masquerade": "false",
      },
    });
  }

  /**
   * Removes a VPC's network. Waits up to 15 s for the last droplet to be detached from it.
   *
   * Docker sometimes refuses to remove an empty network until the engine restarts, which would stop the droplets of all labs.
   * Such a network is left for `labDown`. It affects no later VPC, which gets another name and another range in Docker.
   */
  public async removeVpc(network: HostNetwork): Promise<void> {
    const name = this.vpcName(network.id);
    await waitFor(
      {
        what: `the network ${name} to have no droplets`,
        timeoutMs: REMOVAL_MS,
        intervalMs: 250,
        advice: "Remove the droplets of that VPC first.",
      },
      async () => {
        const existing = await this.find(name);
        if (existing === undefined) return true;
        const inDocker = this.docker.getNetwork(existing.Id);
        try {
          await inDocker.remove();
          return true;
        } catch (error) {
          if (statusOf(error) === 404) return true;
          if (statusOf(error) !== 403)
            throw new Error(`the network ${name} could not be removed`, { cause: error });
        }
        const { Containers: attached = {} } = await inDocker.inspect();
        return Object.keys(attached).length === 0 || undefined;
      },
    );
  }

  private async find(name: string): Promise<Docker.NetworkInspectInfo | undefined> {
    const networks = await this.docker.listNetworks({
      filters: { label: [`${LAB_LABEL}=${this.lab}`], name: [name] },
    });
    return networks.find(network => network.Name === name);
  }

  private async create(
    name: string,
    network: HostNetwork,
    settings: Partial<Docker.NetworkCreateOptions>,
  ): Promise<void> {
    try {
      await this.docker.createNetwork({
        Name: name,
        Driver: "bridge",
        Labels: { [LAB_LABEL]: this.lab, [NETWORK_LABEL]: network.id },
        ...settings,
      });
    } catch (error) {
      throw new Error(
        `the network ${name} (${network.range}) could not be created. If its range is in use on this machine, ` +
          "choose another range, or remove the network that uses it (docker network ls).",
        { cause: error },
      );
    }
  }
}
