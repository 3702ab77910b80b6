import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs } from "./cluster/args";
import { childrenOf, type ClusterChildren, registerChildren } from "./cluster/children";
import { ClusterGates } from "./cluster/gates";
import { lostLabels } from "./cluster/lost-labels";
import { type ClusterNodeOutput, outputsOf } from "./cluster/outputs";
import {
  assignWorkerAddresses,
  type ClusterContext,
  clusterTags,
  createUserTags,
  type Pools,
  sharedPoolArgs,
  swarmInternals,
  swarmNodes,
} from "./cluster/parts";
import { type ClusterSettings, resolve } from "./cluster/resolve";
import { ClusterResources } from "./cluster/resources";
import { isRestored, settingsOwnerOf } from "./cluster/restore";
import { warnOfArguments } from "./cluster/warnings";
import type { Lenient } from "./common/lenient";
import { known } from "./common/run";
import { ifCreated, orLastValue } from "./common/skipped";
import { warnOfDeletedFirewall } from "./guards/console-changes";
import { DeletionProtection } from "./guards/deletion-protection";
import { releaseVolumes } from "./guards/lost-volumes";
import { restoreRemovedTag } from "./guards/removed-tag";
import { CLUSTER_TYPE } from "./guards/renamed-cluster";
import { warnOfTwins } from "./guards/unknown-droplets";
import { adviceOf } from "./last-state/advice";
import { followAliases } from "./last-state/components";
import { STATE_FORMAT } from "./last-state/format";
import { afterSettingsCheck, ignoredSettingsOutput } from "./last-state/ignored-settings";
import { lastOutput } from "./last-state/outputs";
import { lastSwarm } from "./last-state/swarm";
import { openPorts } from "./network/firewall";
import { Network } from "./network/network";
import type { OpenPortsOutput } from "./network/ports";
import type { UserTags } from "./network/tags";
import { vpcOf } from "./network/vpc";
import { turnsProxyOff } from "./nodes/daemon";
import { defaultImageOf } from "./nodes/default-image";
import { type LoginKey, loginKey } from "./nodes/login-key";
import type { SwarmNode } from "./nodes/node";
import { NodePool } from "./nodes/node-pool";
import { assignToProject } from "./nodes/project";
import { type AccessOutput, type ClusterInfrastructure, registerCluster } from "./ssh/access";
import type { SshProxyOutput } from "./ssh/args";
import { proxyOutput } from "./ssh/resolve";
import type { DockerApiOutput } from "./swarm/docker-api/docker-api";
import { Swarm } from "./swarm/swarm";
import { needsUpdate } from "./swarm/updates/software";

/** A Docker Swarm on DigitalOcean. This repository's own Pulumi program exports this component's outputs as stack outputs. */
export class SwarmCluster extends pulumi.ComponentResource {
  /** The swarm's own ID. */
  public readonly clusterId: pulumi.Output<string>;
  /** The manager nodes. The first entry is the manager that initialised the swarm, or its replacement. */
  public readonly managers: pulumi.Output<ClusterNodeOutput[]>;
  /** The worker nodes, ordered by pool. */
  public readonly workers: pulumi.Output<ClusterNodeOutput[]>;
  /**
   * Address of the control plane. Depending on the argument `controlEndpoint`, this is a reserved IP that always points
   * to the first manager, or the first manager's own address. The output resolves once the swarm responds at that
   * address.
   */
  public readonly controlEndpoint: pulumi.Output<string>;
  /** Token with which workers join the swarm. Secret. */
  public readonly workerToken: pulumi.Output<string>;
  /** Token with which managers join the swarm. Secret. */
  public readonly managerToken: pulumi.Output<string>;
  /** Key that unlocks a manager after its Docker engine restarts. Secret. Only set with `swarm.autolock`. */
  public readonly unlockKey?: pulumi.Output<string>;
  /** User for SSH: root, or `ssh.user`. */
  public readonly sshUser: pulumi.Output<string>;
  /** Port for SSH: 22, or `ssh.port`. */
  public readonly sshPort: pulumi.Output<number>;
  /** Private key for SSH, in OpenSSH or PEM format. Secret. */
  public readonly sshPrivateKey: pulumi.Output<string>;
  /** SSH host key of the control endpoint, in OpenSSH format: a line of `known_hosts` without the address. */
  public readonly sshHostKey: pulumi.Output<string>;
  /** The bastion that SSH goes through. Only with `ssh.proxy`. */
  public readonly sshProxy?: SshProxyOutput;
  /**
   * Address and SSH credentials of the cluster, to pass to a `SwarmStack`. Secret. The output resolves once all nodes
   * have joined and have their labels. You need not export it from your Pulumi stack: `clusterFromStack` derives it
   * from the other outputs.
   */
  public readonly access: pulumi.Output<AccessOutput>;
  /**
   * The swarm's `ssh://` URL, for `DOCKER_HOST` and `docker context create --docker host=...`. The output resolves once
   * the swarm responds at that address.
   */
  public readonly dockerHost: pulumi.Output<string>;
  /** Address and client certificate of the Docker API over TLS. Only with `firewall.dockerApiFrom`. */
  public readonly dockerApi?: DockerApiOutput;
  /**
   * The tag on all droplets of the cluster. Use it in load balancers, databases' trusted sources and additional
   * firewalls.
   */
  public readonly tag: pulumi.Output<string>;
  /**
   * The tags in the `tags` arguments of the cluster and of its pools, by name. The output resolves once these tags
   * exist. Give `tags.web` instead of `"web"` to your own load balancer or firewall, so that Pulumi creates the tag first.
   * A tag that you have passed as an Output is not included.
   */
  public readonly tags: pulumi.Output<Record<string, string>>;
  /** Id of the cluster's firewall. */
  public readonly firewallId: pulumi.Output<string>;
  /**
   * The ports that the firewall opens for services. `status` and `SwarmStack` use this list to detect that a published
   * port is blocked.
   */
  public readonly openPorts: pulumi.Output<OpenPortsOutput>;
  /** Id of the VPC that the droplets are in. */
  public readonly vpcId: pulumi.Output<string>;
  /** CIDR range of the VPC that the droplets are in. */
  public readonly vpcRange: pulumi.Output<string>;

  /**
   * @param name - Prefix of every resource's name and every hostname: lower case letters, digits and hyphens.
   * @throws InvalidArgsError that lists every validation error, before any resource is created.
   */
  public constructor(
    name: string,
    clusterArgs: Lenient<SwarmClusterArgs>,
    opts?: pulumi.ComponentResourceOptions,
    /** Not for users: Pulumi derives the plugin's schema from the parameter `args`, whose type must be an interface. */
    args: SwarmClusterArgs = clusterArgs as SwarmClusterArgs,
  ) {
    const settings = resolve(name, args);
    const gates = new ClusterGates();
    const checked = afterSettingsCheck(
      settingsOwnerOf(name, settings.args, settings.errorPrefix),
      settings.ignored.misplaced,
      followAliases("swarm", opts),
    );
    const resources = new ClusterResources();
    super(CLUSTER_TYPE, name, {}, resources.collect(gates.afterPreflight(checked)));
    gates.startPreflight(name, settings, this, opts?.parent);
    // Log the warnings only after the cluster is registered. If a preflight check refuses the cluster, it never gets a
    // URN, and a warning that waits for that URN would block all later log messages.
    this.urn.apply(() => warnOfArguments(settings, this));

    const context = { name, settings, gates, child: { parent: this } };
    const key = loginKey(name, settings.args.ssh, context.child);
    const userTags = createUserTags(context);

    // Step 1: create the droplets behind a firewall.
    const network = createNetwork(context, userTags);
    const pools = createDroplets(context, network, key);

    // Steps 2 to 5: initialise the swarm, read the tokens, join, and promote. See `formSwarm` in swarm/swarm.ts.
    const swarm = createSwarm(context, network, key, pools);
    assignWorkerAddresses(context, pools, swarm);

    // Set the outputs. `orLast` falls back to the previous update's value if Pulumi has skipped a resource.
    const { user, port, proxy } = settings.ssh;
    const vpc = network.vpc ?? vpcOf(pools.managers.vpcId, gates.found);
    const orLast = <T>(key: keyof SwarmCluster, output: pulumi.Output<T>): pulumi.Output<T> =>
      orLastValue(output, lastOutput("SwarmCluster", name, key));
    const controlEndpoint = pulumi
      .all([swarm.controlAddress, swarm.firstManager])
      .apply(([address]) => address);
    this.clusterId = swarm.clusterId;
    // `hostOf` in nodes/addresses.ts gives each node its `dropletId`.
    this.managers = swarm.managers as pulumi.Output<ClusterNodeOutput[]>;
    this.workers = swarm.workers as pulumi.Output<ClusterNodeOutput[]>;
    this.controlEndpoint = orLast("controlEndpoint", controlEndpoint);
    this.workerToken = orLast("workerToken", swarm.workerToken);
    this.managerToken = orLast("managerToken", swarm.managerToken);
    if (swarm.unlockKey) this.unlockKey = swarm.unlockKey;
    this.sshUser = pulumi.output(user);
    this.sshPort = pulumi.output(port);
    this.sshPrivateKey = key.privateKey;
    this.sshHostKey = pools.managers.hostKey.apply(hostKey => hostKey.trim());
    if (proxy) this.sshProxy = proxyOutput(proxy, key.privateKey);
    this.access = this.accessTo(swarm);
    this.dockerHost = pulumi.interpolate`ssh://${user}@${this.controlEndpoint}${port === 22 ? "" : `:${port}`}`;
    if (swarm.dockerApi) this.dockerApi = swarm.dockerApi;
    this.tag = network.tag.name;
    this.tags = orLast("tags", userTags.names);
    this.firewallId = orLast("firewallId", network.firewall.id);
    this.openPorts = openPorts(settings.network.firewall);
    this.vpcId = orLast("vpcId", vpc.id);
    this.vpcRange = orLast("vpcRange", vpc.range);

    registerChildren(this, network, pools);
    this.registerForStacks(name, settings, pools, swarm, resources);
    this.registerOutputs({
      ...outputsOf(this),
      ...ignoredSettingsOutput("SwarmCluster", name),
      stateFormat: STATE_FORMAT,
      advice: this.clusterId.apply(() => adviceOf(this)),
    });
  }

  /**
   * The cluster's firewall, tag and droplets. They are not outputs, so only the TypeScript or JavaScript program that
   * creates the cluster has them.
   */
  public get resources(): ClusterChildren {
    return childrenOf(this);
  }

  /**
   * Returns the address and SSH credentials with which stacks are deployed, once the swarm is ready for them. The
   * whole object is secret, because Pulumi YAML loses a secret that is nested in a plain output.
   */
  private accessTo(swarm: Swarm): pulumi.Output<AccessOutput> {
    // A stack is deployed only once its backups, alerts and image store are known to work.
    const { volumeBackups, alertUrl, settings } = swarm.context.args;
    const mustAwaitTimers = volumeBackups ?? alertUrl ?? settings.ports.store;
    const timersReady = mustAwaitTimers
      ? [known(swarm.scheduled.apply(commands => pulumi.all(commands.map(({ urn }) => urn))))]
      : [];

    // A rotation of the root CA disconnects each node for a moment.
    const rotationDone = known(swarm.workerToken).then(() => undefined);

    return pulumi.secret({
      // Wait for the URN of the Command that follows all pools, rather than its result. URNs and the reserved IP are known in a preview, so
      // `host` stays known when nodes are added or removed, and the preview shows no change to a `SwarmStack`.
      host: pulumi
        .all([swarm.context.controlAddress, swarm.recorded.urn, timersReady, rotationDone])
        .apply(([address]) => address),
      port: this.sshPort,
      user: this.sshUser,
      privateKey: this.sshPrivateKey,
      hostKey: this.sshHostKey,
      ...(this.sshProxy ? { proxy: this.sshProxy } : {}),
    });
  }

  /** Registers the cluster, so that the stacks and the ingress of the same program can look it up by its `access`. */
  private registerForStacks(
    name: string,
    settings: ClusterSettings,
    pools: Pools,
    swarm: Swarm,
    resources: ClusterResources,
  ): void {
    const { deletionProtection = false, volumeBackups } = settings.args;
    // Some of the cluster's resources are created in `apply` callbacks. All exist once these Outputs have resolved.
    const allResourcesExist = [this.access, swarm.scheduled];
    const daemons = [settings.rollout, ...Object.values(settings.rollout.pools)].map(({ daemon }) => daemon);

    registerCluster(this.access, this.sshHostKey, {
      resource: this,
      dependencies: () => resources.dependencies(this, allResourcesExist),
      protection: new DeletionProtection(name, this, deletionProtection, allResourcesExist),
      privateKey: this.sshPrivateKey,
      ports: settings.swarm.ports,
      openPorts: this.openPorts,
      nodes: pulumi.all([this.managers, this.workers]).apply(lists => lists.flat()),
      lostLabels: () => lostLabels(name, settings.nodes),
      sshFrom: settings.network.firewall.sshFrom,
      infrastructure: infrastructureOf(this, settings, pools, swarm),
      generation: settings.swarm.generation,
      turnsProxyOff: pulumi.all(daemons).apply(all => all.every(turnsProxyOff)),
      backups: {
        areOn: Boolean(volumeBackups),
        areRestored: isRestored(settings.args),
      },
      lastLogin: async () => (await lastSwarm(name)).controlLogin,
    });
  }
}

/** Describes the network and the managers, for which an ingress creates its load balancer and its firewall. */
function infrastructureOf(
  cluster: SwarmCluster,
  settings: ClusterSettings,
  { managers, firstManager }: Pools,
  swarm: Swarm,
): ClusterInfrastructure {
  return {
    region: settings.region,
    tag: cluster.tag,
    vpcId: cluster.vpcId,
    vpcRange: cluster.vpcRange,
    controlAddress: swarm.context.controlAddress,
    firstManager: firstManager.name,
    firstManagerId: firstManager.host.apply(({ dropletId }) => Number(dropletId)),
    availabilities: managers.nodes.map(({ availability }) => availability),
    maintenance: settings.rollout.maintenance,
    updatesManagers: needsUpdate(swarm.context.firstManager, settings.rollout, swarm.context.last),
  };
}

/** Creates the cluster's tag and firewall in network/network.ts, and its VPC and reserved IP if the arguments ask for them. */
function createNetwork({ name, settings, gates, child }: ClusterContext, userTags: UserTags): Network {
  const { errorPrefix, region, swarm } = settings;
  const { ports, addressPools } = swarm;
  const network = new Network(
    name,
    { ...settings.network, errorPrefix, region, ports, addressPools, found: gates.found, userTags },
    child,
  );

  void warnOfDeletedFirewall(network.firewall, gates.last);
  void gates.found.then(found => restoreRemovedTag(network.tag, found));
  return network;
}

/** Creates the droplets and volumes of all pools. Each droplet waits for the firewall. */
function createDroplets(context: ClusterContext, network: Network, key: LoginKey): Pools {
  const { name, settings, gates, child } = context;
  const sharedTags = clusterTags(context, network);
  const shared = { ...sharedPoolArgs(context, network, key), firewall: network.firewall };

  const pools = Object.entries(settings.software).map(([pool, software]) => {
    const nodes = settings.nodes.filter(node => node.pool === pool);
    const tags = pulumi.all([sharedTags, settings.poolTags[pool] ?? []]).apply(lists => lists.flat());
    const formerName = settings.args.workers?.[pool]?.formerName;
    const defaultImage = gates.found.then(found => defaultImageOf({ name: pool, formerName, nodes }, found));
    const args = { ...shared, nodes, defaultImage, software, tags };
    return [pool, new NodePool(`${name}-${pool}`, args, child)] as const;
  });

  // The first entry is always the manager pool: `resolve` lists that pool first, and rejects a cluster without
  // managers.
  const [managers, ...workers] = pools.map(([, pool]) => pool) as [NodePool, ...NodePool[]];
  const [firstManager] = managers.nodes as [SwarmNode];
  releaseVolumes(gates.preflight, managers);
  void warnOfTwins(
    pools.flatMap(([, { droplets }]) => droplets),
    network.tag,
    gates.found,
  );
  if (settings.project !== undefined) assignToProject(name, settings.project, [managers, ...workers], child);
  return { managers, workers, byName: Object.fromEntries(pools), firstManager };
}

/** Forms a swarm from the droplets of all pools. */
function createSwarm(context: ClusterContext, network: Network, key: LoginKey, pools: Pools): Swarm {
  const { name, settings, child } = context;
  const { reservedIp } = network;
  return new Swarm(
    name,
    {
      nodes: swarmNodes(context, pools),
      ssh: { ...settings.ssh, privateKey: key.privateKey },
      controlAddress: reservedIp
        ? ifCreated(reservedIp, reservedIp.ipAddress)
        : pools.firstManager.host.apply(({ publicAddress }) => publicAddress),
      reservedIp,
      deletedWith: network.tag,
      dockerApi: settings.dockerApi,
      deleteData: settings.args.deleteData,
      internal: swarmInternals(context, network, pools),
    },
    child,
  );
}
