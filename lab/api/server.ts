/**
 * The lab's API server. It implements the parts of DigitalOcean's API v2 that the DigitalOcean provider and a swarm need,
 * and delegates running the machines to `Hosts`.
 */
import { randomUUID } from "node:crypto";

import { type TypeBoxTypeProvider, TypeBoxValidatorCompiler } from "@fastify/type-provider-typebox";
import fastify from "fastify";

import type { Hosts } from "../hosts/hosts";
import type { LookUp } from "../names/server";
import { Actions } from "./actions";
import { AddressPools } from "./address-pools";
import { parseRange } from "./addresses";
import { Balancers } from "./balancers/balancers";
import { Behaviour, type BehaviourSettings } from "./behaviour";
import type { App, Context } from "./context";
import { lookUp } from "./domains/look-up";
import { Faults } from "./faults";
import { FirewallSync } from "./firewall-sync";
import { Lanes } from "./lanes";
import { Machines } from "./machines";
import { metadataRoutes } from "./metadata";
import { ensureFirstProject } from "./projects";
import { installProtocol } from "./protocol";
import { RateLimit } from "./rate-limit";
import { reconcile } from "./reconcile";
import { RequestLog } from "./request-log";
import { accountRoutes } from "./routes/account";
import { actionRoutes } from "./routes/actions";
import { catalogRoutes } from "./routes/catalog";
import { certificateRoutes } from "./routes/certificates";
import { domainRoutes } from "./routes/domains";
import { dropletActionRoutes } from "./routes/droplet-actions";
import { dropletCreateRoutes } from "./routes/droplet-create";
import { dropletRoutes } from "./routes/droplets";
import { firewallRoutes } from "./routes/firewalls";
import { imageRoutes } from "./routes/images";
import { keyRoutes } from "./routes/keys";
import { labRoutes } from "./routes/lab";
import { loadBalancerRoutes } from "./routes/load-balancers";
import { natGatewayRoutes } from "./routes/nat-gateways";
import { projectRoutes } from "./routes/projects";
import { reservedIpRoutes } from "./routes/reserved-ips";
import { tagRoutes } from "./routes/tags";
import { volumeActionRoutes } from "./routes/volume-actions";
import { volumeSnapshotRoutes } from "./routes/volume-snapshots";
import { volumeRoutes } from "./routes/volumes";
import { vpcRoutes } from "./routes/vpcs";
import type { Settings } from "./settings";
import { Store } from "./store";

/** The options of a lab's API. */
export interface ApiOptions {
  /** The backend that runs the droplets' machines. */
  readonly hosts: Hosts;
  /** The failures that tests inject into responses. Pass a list to share it with another server; by default a new list. */
  readonly faults?: Faults;
  /** The file in which the state is saved. Without it, the state is lost when the server exits. */
  readonly stateFile?: string;
  /** CIDR range of the droplets' public addresses, e.g. `198.18.0.0/24`. Its first address is the gateway. */
  readonly publicRange: string;
  /** Receives the server's log lines, which contain no secrets. By default nothing is logged. */
  readonly log?: (line: string) => void;
  readonly limits?: {
    /** Reserved IPs per account; 3 by default. */
    readonly reservedIpLimit?: number;
    /** Volumes per account; 100 by default. */
    readonly volumeLimit?: number;
    /** Requests per minute; 250 by default. */
    readonly requestsPerMinute?: number;
    /** Requests per hour; 5,000 by default. */
    readonly requestsPerHour?: number;
  };
  /** The lab's initial delays and limits, which a test can change later. */
  readonly behaviour?: Partial<BehaviourSettings>;
}

/** An API server that is ready to listen. Bind it to loopback only: `app.listen({ host: "127.0.0.1", port })`. */
export interface Api {
  readonly app: App;
  /**
   * The metadata service. Bind it to the gateway address of the public network, where the droplets' requests arrive. It
   * identifies droplets by the source address of their requests.
   */
  readonly metadata: App;
  /** Restarts a droplet's container. Call it when the container has exited because of a reboot from inside the droplet. */
  rebooted(id: number): void;
  /** Resolves a DNS query against the account's domains, for the lab's name server. */
  readonly lookUp: LookUp;
  /** Resolves when all background work on the droplets' machines, such as booting, and any follow-up work has finished. */
  settled(): Promise<void>;
  /** Stops listening, waits for all operations to finish, and saves the state. The droplets keep running. */
  close(): Promise<void>;
}

/**
 * Creates the API server: loads the saved state, prepares the hosts, and reconciles the hosts with the state.
 * @throws If a range or the state file is invalid, or the hosts cannot be prepared.
 */
export async function createApi(options: ApiOptions): Promise<Api> {
  const { hosts, publicRange } = options;
  parseRange(publicRange);
  const log = options.log ?? (() => undefined);
  const settings: Settings = {
    publicRange,
    reservedIpLimit: options.limits?.reservedIpLimit ?? 3,
    volumeLimit: options.limits?.volumeLimit ?? 100,
  };
  const context = assemble(settings, options, log);
  await hosts.prepare({ id: "public", range: publicRange }, log);
  ensureFirstProject(context.store);
  await reconcile(context, log);

  const app: App = fastify({
    genReqId: () => randomUUID(),
    // Tag names appear in URL paths, and can be up to 255 characters long.
    routerOptions: { maxParamLength: 255, ignoreDuplicateSlashes: true },
  }).withTypeProvider<TypeBoxTypeProvider>();
  app.setValidatorCompiler(TypeBoxValidatorCompiler);
  installProtocol(app, context, {
    rate: new RateLimit(options.limits?.requestsPerMinute ?? 250, options.limits?.requestsPerHour ?? 5000),
    log,
  });
  for (const addRoutes of [
    accountRoutes,
    actionRoutes,
    catalogRoutes,
    certificateRoutes,
    domainRoutes,
    dropletActionRoutes,
    dropletCreateRoutes,
    dropletRoutes,
    firewallRoutes,
    imageRoutes,
    keyRoutes,
    labRoutes,
    loadBalancerRoutes,
    natGatewayRoutes,
    projectRoutes,
    reservedIpRoutes,
    tagRoutes,
    volumeActionRoutes,
    volumeRoutes,
    volumeSnapshotRoutes,
    vpcRoutes,
  ]) {
    addRoutes(app, context);
  }
  await app.ready();
  const metadata: App = fastify().withTypeProvider<TypeBoxTypeProvider>();
  metadataRoutes(metadata, context);
  await metadata.ready();
  return {
    app,
    metadata,
    rebooted: id => context.machines.rebooted(id),
    lookUp: (name, type) => lookUp(context, name, type),
    settled: () => context.lanes.settled(),
    close: async () => {
      await Promise.all([app.close(), metadata.close()]);
      context.behaviour.reset();
      await context.lanes.settled();
      await context.store.flush();
    },
  };
}

function assemble(settings: Settings, options: ApiOptions, log: (line: string) => void): Context {
  const { hosts } = options;
  const store = new Store(options.stateFile);
  const behaviour = new Behaviour(options.behaviour);
  const addresses = new AddressPools(store, behaviour);
  const lanes = new Lanes();
  const actions = new Actions(store);
  const balancers = new Balancers({ store, hosts, lanes, addresses, behaviour, settings, log });
  const firewalls = new FirewallSync(store, hosts, lanes, log, () => balancers.changed());
  const machines = new Machines({
    store,
    hosts,
    lanes,
    actions,
    firewalls,
    addresses,
    behaviour,
    settings,
    log,
  });
  return {
    settings,
    store,
    hosts,
    lanes,
    actions,
    firewalls,
    machines,
    balancers,
    addresses,
    behaviour,
    faults: options.faults ?? new Faults(),
    requests: new RequestLog(),
  };
}
