/** Writes a stack of the model as a compose file. */
import { ONE_OFF, SERVICES, type StackFile, type StackKey, withService } from "./model";
import { isStackScoped, type NamedMount, type Namespace, type Workload } from "./namespace";

/** The folder on each node with the workload's script and the pipe for its reports. */
export const NODE_FOLDER = "/run/edits";
/** The services call nobody. Setting up an overlay network for each stack on each node would cost more than the tasks do. */
const NETWORK = "bridge";
const NODE_LABEL = "node.labels.digitalocean-swarm.node";
const UNMOUNT_LABEL = "digitalocean-swarm.unmount";
/** Passes within a second, and then costs no processor time. */
const HEALTHCHECK = { test: ["CMD", "true"], start_period: "1m", start_interval: "500ms", interval: "10m" };

const command = (role: string) => ["sh", "/edits/workload.sh", role];
const mode = ({ readOnly }: NamedMount) => (readOnly ? "ro" : "rw");

export function composeFile(namespace: Namespace, stack: StackKey, file: StackFile): object {
  const withAllProfiles = SERVICES.reduce((all, key) => withService(all, key, { enabled: true }), file);
  const workloads = namespace.workloads({ [stack]: withAllProfiles });
  const volumes = workloads.flatMap(({ mounts }) => mounts).filter(({ source }) => source !== "path");
  return {
    services: Object.fromEntries(
      workloads.map(workload => [
        workload.key,
        {
          ...service(namespace, workload),
          ...(!file.services[workload.key].enabled && { profiles: ["off"] }),
        },
      ]),
    ),
    networks: { default: { name: NETWORK, external: true } },
    volumes: Object.fromEntries(volumes.map(mount => [mount.source, volume(mount)])),
  };
}

function volume({ source, name, external }: NamedMount): object {
  if (external) return { name, external };
  return isStackScoped(source) ? {} : { name };
}

function service(namespace: Namespace, workload: Workload): object {
  const { stack, key, mounts, fault, port, format, slow } = workload;
  return {
    image: fault === "image" ? "lab/workload:missing" : `lab/workload:${format ? `format-${format}` : 1}`,
    command: command(key === ONE_OFF ? "one-off" : "server"),
    environment: {
      NAMESPACE: namespace.name,
      SERVICE: workload.id,
      VERSION: workload.version,
      TASK: "{{.Task.ID}}",
      MOUNTS: mounts.map(mount => `${mount.target}:${mount.name}:${mode(mount)}`).join(" "),
      FORMAT: format ?? 0,
      DURATION: slow ? 12 : 0,
      FAULT: fault ?? "none",
    },
    volumes: [
      `${NODE_FOLDER}:/edits:ro`,
      ...mounts.map(
        mount => `${mount.source === "path" ? mount.name : mount.source}:${mount.target}:${mode(mount)}`,
      ),
    ],
    ports: port && [{ target: 80, published: namespace.port(stack, key, port), mode: port }],
    restart: workload.restart,
    healthcheck:
      fault === "hang"
        ? { ...HEALTHCHECK, test: ["CMD", "false"] }
        : workload.healthcheck
          ? HEALTHCHECK
          : undefined,
    pre_start: workload.preStart ? [{ command: command("step") }] : undefined,
    deploy: deploy(namespace, workload),
  };
}

function deploy(namespace: Namespace, workload: Workload): object {
  const { stack, key, replicas, constraint, spread, fault } = workload;
  const unmount = workload.unmount.map(source => namespace.data(stack, key, source)).join(",");
  return {
    replicas,
    endpoint_mode: workload.port === "ingress" ? "vip" : "dnsrr",
    resources: workload.reserves && { reservations: { memory: "8m" } },
    labels: {
      ...(unmount && { [UNMOUNT_LABEL]: unmount }),
      ...(workload.isApplication && { "digitalocean-swarm.role": "application" }),
      ...(workload.slow && { "digitalocean-swarm.lifecycle": "one-off" }),
    },
    // A task that exits keeps the default of 5 s: on a busy machine its exit may be noticed after more than a second.
    update_config: fault || key === ONE_OFF ? undefined : { monitor: "1s", parallelism: 0 },
    placement: {
      constraints: constraint && [`${NODE_LABEL} ${constraint.operator} ${constraint.node}`],
      preferences: spread === "preferences" ? [{ spread: NODE_LABEL }] : undefined,
      max_replicas_per_node: spread === "max_replicas_per_node" ? 1 : undefined,
    },
  };
}
