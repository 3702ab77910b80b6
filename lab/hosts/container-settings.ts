/** The settings of a droplet's container. */
import type Docker from "dockerode";

import { cgroupParent } from "../engine/cgroups";
import type { EngineInfo } from "../engine/engine";
import { LAB_LABEL } from "../engine/paths";
import type { HostSpec } from "./hosts";

/** The label whose value is the droplet's id. */
export const DROPLET_LABEL = "digitalocean-swarm.droplet";

/** Adds `CgroupnsMode`, which Docker has supported since 20.10 but `@types/dockerode` does not declare. */
type HostConfig = Docker.HostConfig & { readonly CgroupnsMode: "private" | "host" };

/** The lab-wide values and paths that are needed, besides the droplet's specification, to configure its container. */
export interface ContainerContext {
  readonly lab: string;
  readonly image: string;
  readonly publicNetwork: string;
  /** The droplet's directory on this machine. */
  readonly directory: string;
  readonly info: EngineInfo;
  /** Whether droplets may reach the internet. */
  readonly egress: boolean;
  /**
   * How long the apt and dpkg locks are each held during a stock Debian droplet's first boot, in seconds. This simulates
   * DigitalOcean's agents and apt-daily, which hold those locks on a real droplet.
   */
  readonly agentSeconds: number;
}

/**
 * Returns the name of the Docker volume for a droplet's /var/lib/docker. That directory must be a volume, because the
 * droplet's Docker engine cannot stack overlay file systems on the container's own overlay.
 */
export function volumeName(lab: string, id: number): string {
  return `${lab}-droplet-${id}`;
}

/**
 * Returns the settings of a droplet's container. The container runs a full operating system, so it gets nearly all
 * capabilities. `--privileged` is not used, because it fails if this machine itself lacks a capability.
 */
export function containerSettings(spec: HostSpec, context: ContainerContext): Docker.ContainerCreateOptions {
  const { lab, image, publicNetwork, directory, info, egress, agentSeconds } = context;
  const environment = [
    "container=docker",
    `LAB_PUBLIC_ADDRESS=${spec.publicInterface.address}`,
    `LAB_PRIVATE_ADDRESS=${spec.privateInterface.address}/${spec.privateInterface.prefix}`,
    `LAB_GATEWAY=${spec.publicInterface.gateway ?? ""}`,
    `LAB_AGENT_SECONDS=${agentSeconds}`,
  ];
  if (spec.publicIpv6 !== undefined) environment.push(`LAB_IPV6=${spec.publicIpv6}`);
  if (!egress) environment.push("LAB_OFFLINE=1");
  if (info.CgroupVersion !== "2") {
    // Debian 13's systemd refuses to run on cgroup v1 without these flags.
    const flags = "systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1";
    environment.push(`SYSTEMD_PROC_CMDLINE=${flags}`);
  }
  const memory = info.MemoryLimit === true ? spec.memoryMiB * 1024 * 1024 : undefined;
  const hostConfig: HostConfig = {
    NetworkMode: publicNetwork,
    CapAdd: ["ALL"],
    CapDrop: ["SYS_RESOURCE"],
    // Empty `MaskedPaths` and `ReadonlyPaths` are the API's equivalent of `--security-opt systempaths=unconfined`, an option
    // that only the Docker CLI understands.
    SecurityOpt: ["seccomp=unconfined", "apparmor=unconfined"],
    MaskedPaths: [],
    ReadonlyPaths: [],
    DeviceCgroupRules: ["a *:* rwm"],
    // Without a private cgroup namespace, the droplet's systemd would remount and modify the cgroup tree that all containers
    // share.
    CgroupnsMode: "private",
    CgroupParent: cgroupParent(lab, info.CgroupDriver),
    Tmpfs: { "/run": "", "/run/lock": "", "/tmp": "exec" },
    Memory: memory,
    // A droplet gets no swap, so that it behaves the same on all machines.
    MemorySwap: memory,
    RestartPolicy: { Name: "no" },
    Mounts: [
      {
        Type: "volume",
        Source: volumeName(lab, spec.id),
        Target: "/var/lib/docker",
        VolumeOptions: {
          NoCopy: true,
          Labels: { [LAB_LABEL]: lab },
          DriverConfig: { Name: "local", Options: {} },
        },
      },
      { Type: "bind", Source: directory, Target: "/opt/lab", ReadOnly: true },
      { Type: "bind", Source: `${directory}/seed`, Target: "/var/lib/cloud/seed/nocloud", ReadOnly: true },
    ],
  };
  return {
    name: `${lab}-${spec.hostname.toLowerCase().replace(/[^a-z0-9_.-]/g, "-")}-${spec.id}`,
    Image: image,
    Hostname: spec.hostname,
    Env: environment,
    Labels: { [LAB_LABEL]: lab, [DROPLET_LABEL]: `${spec.id}` },
    StopSignal: "SIGRTMIN+3",
    HostConfig: hostConfig,
    NetworkingConfig: {
      EndpointsConfig: {
        [publicNetwork]: {
          IPAMConfig: { IPv4Address: spec.publicInterface.address },
          DriverOpts: interfaceName("eth0"),
        },
      },
    },
  };
}

/** Creates a droplet's container and attaches it to the public network and its VPC, without starting it. */
export async function createMachine(
  docker: Docker,
  spec: HostSpec,
  context: ContainerContext,
  vpcNetwork: string,
): Promise<Docker.Container> {
  const container = await docker.createContainer(containerSettings(spec, context));
  const options = { Container: container.id, EndpointConfig: { DriverOpts: interfaceName("eth1") } };
  await docker.getNetwork(vpcNetwork).connect(options);
  return container;
}

/**
 * Returns the driver option that sets a network interface's name. Docker ignores the option before version 28, so `lab-init`
 * renames the interfaces inside the droplet if necessary.
 */
export function interfaceName(name: "eth0" | "eth1"): Record<string, string> {
  return { "com.docker.network.endpoint.ifname": name };
}
