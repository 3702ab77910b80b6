/** Keeps the HAProxy containers that simulate load balancers in sync with the API's load balancers, droplets and tags. */
import { messageOf } from "../../engine/errors";
import type { HostBalancer, Hosts } from "../../hosts/hosts";
import { type AddressPools, PUBLIC_POOL } from "../address-pools";
import type { Behaviour } from "../behaviour";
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
  readonly behaviour: Behaviour;
  readonly settings: Settings;
  readonly log: (line: string) => void;
}

/** Creates, configures and removes the machines that run the load balancers. */
export class Balancers {
  /** The settings last applied to each load balancer's machine, as JSON, by load balancer id. */
  private readonly applied = new Map<string, string>();

  public constructor(private readonly parts: BalancerParts) {}

  /** Boots the machine of a new load balancer. */
  public boot(balancer: LoadBalancerRecord): void {
    const { store, hosts, behaviour, settings, log } = this.parts;
    const { balancersFail } = behaviour.current;
    this.enqueue(balancer, async hostId => {
      try {
        if (balancersFail) throw new Error("the lab was told to fail this load balancer");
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
        await this.configure(balancer, hostId);
        balancer.status = "active";
      } catch (error) {
        balancer.status = "errored";
        log(`load balancer ${balancer.name} failed to start: ${messageOf(error)}`);
      }
    });
  }

  /** Removes a load balancer's machine and its record. @throws If the machine cannot be removed. The record is then kept. */
  public async remove(balancer: LoadBalancerRecord): Promise<void> {
    const { store, hosts, lanes, addresses } = this.parts;
    await lanes.run(laneOf(balancer), async () => {
      if (balancer.hostId !== undefined) await hosts.remove(balancer.hostId);
      if (!store.loadBalancers.delete(balancer.id)) return;
      addresses.free(PUBLIC_POOL, balancer.publicAddress);
      addresses.free(balancer.vpcId, balancer.privateAddress);
      this.applied.delete(balancer.id);
      store.changed();
    });
  }

  /**
   * Reconfigures every load balancer whose settings are out of date. Call it after a load balancer, droplet or tag changes.
   */
  public changed(): void {
    for (const balancer of this.parts.store.loadBalancers.all())
      if (
        balancer.status === "active" &&
        this.applied.get(balancer.id) !== JSON.stringify(this.wanted(balancer))
      )
        this.enqueue(balancer, hostId => this.configure(balancer, hostId));
  }

  /** After a server restart, checks which load balancer machines are running and applies their settings again. */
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
      // If the job fails, the next call of `changed` retries the configuration.
      .catch((error: unknown) => log(`load balancer ${balancer.name}: ${messageOf(error)}`));
  }

  private async configure(balancer: LoadBalancerRecord, hostId: number): Promise<void> {
    const wanted = this.wanted(balancer);
    await this.parts.hosts.balance(hostId, wanted);
    this.applied.set(balancer.id, JSON.stringify(wanted));
  }

  /** Returns the settings that a load balancer's machine should have. Only droplets in the same VPC become targets. */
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
