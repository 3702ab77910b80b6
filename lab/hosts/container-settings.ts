/** The settings of a droplet's container. */
import type Docker from "dockerode";

import { cgroupParent } from "../engine/cgroups";
import type { EngineInfo } from "../engine/engine";
import { LAB_LABEL } from "../engine/paths";
import type { HostSpec } from "./hosts";

/** The label whose value is the droplet's id. */
export const DROPLET_LABEL = "digitalocean-swarm.droplet";

/** Adds a setting that the engine has had since 20.10 and `@types/dockerode` lacks. */
type HostConfig = Docker.HostConfig & { readonly CgroupnsMode: "private" | "host" };

/** The inputs to a container's settings, other than the droplet itself. */
export interface ContainerContext {
  readonly lab: string;
  readonly image: string;
  readonly publicNetwork: string;
  /** The droplet's directory on this machine. */
  readonly directory: string;
  readonly info: EngineInfo;
  /** Whether droplets may reach the world outside this machine. */
  readonly egress: boolean;
  /** How long a stock droplet's agents hold each lock at its first boot, in seconds. */
  readonly agentSeconds: number;
}

/**
 * Returns the name of the volume with a droplet's /var/lib/docker. It needs a volume, because an overlay file system
 * cannot be stacked on the container's own overlay.
 */
export function volumeName(lab: string, id: number): string {
  return `${lab}-droplet-${id}`;
}

/**
 * Returns the settings of a droplet's container. The container runs a whole operating system, so it gets nearly all
 * rights. It does not get `--privileged`, which fails if this machine itself lacks a capability.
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
    // The systemd of trixie refuses version 1 of control groups without these flags.
    const flags = "systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1";
    environment.push(`SYSTEMD_PROC_CMDLINE=${flags}`);
  }
  const memory = info.MemoryLimit === true ? spec.memoryMiB * 1024 * 1024 : undefined;
  const hostConfig: HostConfig = {
    NetworkMode: publicNetwork,
    CapAdd: ["ALL"],
    CapDrop: ["SYS_RESOURCE"],
    // An empty list of masked paths is what `--security-opt systempaths=unconfined` means. Only the command line has
    // that option and translates it; the engine does not know it.
    SecurityOpt: ["seccomp=unconfined", "apparmor=unconfined"],
    MaskedPaths: [],
    ReadonlyPaths: [],
    DeviceCgroupRules: ["a *:* rwm"],
    // In this machine's cgroup namespace, systemd would remount and fill the file system that all containers share.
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

/** Creates the container in both its networks, and does not start it. */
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
 * Returns the option that names an interface. Engines before 28 ignore it: there the droplet's first process renames
 * the interfaces.
 */
export function interfaceName(name: "eth0" | "eth1"): Record<string, string> {
  return { "com.docker.network.endpoint.ifname": name };
}
