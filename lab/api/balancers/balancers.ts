/** Keeps the machines of load balancers in sync with their records, and with changes to droplets and tags. */
import { messageOf } from "../../engine/errors";
import type { HostBalancer, Hosts } from "../../hosts/hosts";
import { type AddressPools, PUBLIC_POOL } from "../address-pools";
import type { Lanes } from "../lanes";
import { networksOf } from "../networks-of";
import type { Settings } from "../settings";
import type { Store } from "../store";
import type { LoadBalancerRecord } from "./record";

/** The parts of the API that {@link Balancers} uses. */
export interface BalancerParts {
  readonly store: Store;
  readonly hosts: Hosts;
  readonly lanes: Lanes;
  readonly addresses: AddressPools;
  readonly settings: Settings;
  readonly log: (line: string) => void;
}

/** Starts, changes and removes the machines of all load balancers. */
export class Balancers {
  /** The settings that each machine got last, as JSON, by the load balancer's id. */
  private readonly told = new Map<string, string>();

  public constructor(private readonly parts: BalancerParts) {}

  /** Boots the machine of a new load balancer. */
  public boot(balancer: LoadBalancerRecord): void {
    const { store, hosts, settings, log } = this.parts;
    this.enqueue(balancer, async hostId => {
      try {
        await hosts.create({
          id: hostId,
          hostname: balancer.name,
          image: "load-balancer",
          userData: "",
          sshKeys: [],
          memoryMiB: 512,
          ...networksOf(store, settings, balancer),
          volumes: [],
          firewall: {},
        });
        await this.tell(balancer, hostId);
        balancer.status = "active";
      } catch (error) {
        balancer.status = "errored";
        log(`load balancer ${balancer.name} does not run: ${messageOf(error)}`);
      }
    });
  }

  /** Removes a load balancer and its machine. @throws If the machine cannot be removed; then both stay. */
  public async remove(balancer: LoadBalancerRecord): Promise<void> {
    const { store, hosts, lanes, addresses } = this.parts;
    await lanes.run(laneOf(balancer), async () => {
      if (balancer.hostId !== undefined) await hosts.remove(balancer.hostId);
      if (!store.loadBalancers.delete(balancer.id)) return;
      addresses.free(PUBLIC_POOL, balancer.publicAddress);
      addresses.free(balancer.vpcId, balancer.privateAddress);
      this.told.delete(balancer.id);
      store.changed();
    });
  }

  /** Notes that a load balancer, a droplet or a tag changed. */
  public changed(): void {
    for (const balancer of this.parts.store.loadBalancers.all())
      if (
        balancer.status === "active" &&
        this.told.get(balancer.id) !== JSON.stringify(this.wanted(balancer))
      )
        this.enqueue(balancer, hostId => this.tell(balancer, hostId));
  }

  /** Finds out after a restart which machines run, and sends them their settings again. */
  public async restore(): Promise<void> {
    const { store, hosts } = this.parts;
    for (const balancer of store.loadBalancers.all())
      if (balancer.hostId !== undefined)
        balancer.status = (await hosts.state(balancer.hostId)) === "running" ? "active" : "errored";
    this.changed();
  }

  private enqueue(balancer: LoadBalancerRecord, job: (hostId: number) => Promise<void>): void {
    const { store, lanes, log } = this.parts;
    const { hostId } = balancer;
    if (hostId === undefined) return;
    void lanes
      .run(laneOf(balancer), async () => {
        if (store.loadBalancers.get(balancer.id) === undefined) return;
        await job(hostId);
        store.changed();
        await store.flush();
      })
      // The next change tries it again.
      .catch((error: unknown) => log(`load balancer ${balancer.name}: ${messageOf(error)}`));
  }

  private async tell(balancer: LoadBalancerRecord, hostId: number): Promise<void> {
    const wanted = this.wanted(balancer);
    await this.parts.hosts.balance(hostId, wanted);
    this.told.set(balancer.id, JSON.stringify(wanted));
  }

  /** Returns the settings for a load balancer's machine, which only reaches droplets in its own VPC. */
  private wanted({ content, vpcId }: LoadBalancerRecord): HostBalancer {
    const { health_check: check } = content;
    const { certificates, droplets } = this.parts.store;
    return {
      forwarding: content.forwarding_rules.map(rule => ({
        mode: rule.target_protocol === "http" ? "http" : "tcp",
        port: rule.entry_port,
        targetPort: rule.target_port,
        tlsFor: certificates.get(rule.certificate_id)?.domains,
      })),
      leastConnections: content.algorithm === "least_connections",
      redirectToHttps: content.redirect_http_to_https,
      proxyProtocol: content.enable_proxy_protocol,
      keepAlive: content.enable_backend_keepalive,
      idleSeconds: content.http_idle_timeout_seconds,
      check: {
        path: check.protocol === "http" ? check.path : undefined,
        port: check.port,
        intervalSeconds: check.check_interval_seconds,
        timeoutSeconds: check.response_timeout_seconds,
        healthy: check.healthy_threshold,
        unhealthy: check.unhealthy_threshold,
      },
      targets: droplets
        .all()
        .filter(({ id, tags }) => content.droplet_ids.includes(id) || tags.includes(content.tag))
        .filter(droplet => droplet.vpcId === vpcId && !droplet.deleting)
        .map(({ privateAddress }) => privateAddress),
    };
  }
}

const laneOf = ({ id }: LoadBalancerRecord): string => `load_balancer/${id}`;
