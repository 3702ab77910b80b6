/**
 * Defines how each key of the Compose Specification is handled, matching the table in docs/compose.md. A swarm receives only
 * the keys that the Docker CLI converts: https://github.com/docker/cli/blob/v28.5.2/cli/compose/convert/service.go
 */
import { command } from "./command";
import { pairs } from "./load/long-forms";
import {
  all,
  boolean,
  bytes,
  count,
  cpus,
  dropped,
  duration,
  either,
  fileMode,
  fraction,
  integer,
  items,
  keys,
  list,
  named,
  NO,
  oneOf,
  port,
  refused,
  restart,
  type Shape,
  type Shaped,
  size,
  string,
} from "./shapes";
import { isTree } from "./tree";

const strings = list(string);
export const values: Shape<Record<string, string>> = (value, at, addError) =>
  named((entry, here) => string(entry ?? "", here, addError))(pairs(value), at, addError);
const noDevices = refused("Swarm cannot pass devices to its tasks; run this container outside the swarm");
const noFixedAddress = refused(
  "Swarm assigns network addresses itself; remove this key, and reach services by their names",
);

const update = keys({
  parallelism: count,
  ...all(duration, "delay", "monitor"),
  failure_action: oneOf("continue", "pause", "rollback"),
  max_failure_ratio: fraction,
  order: oneOf("start-first", "stop-first"),
});
const deploy = keys({
  mode: oneOf("replicated", "global", "replicated-job", "global-job"),
  endpoint_mode: oneOf("vip", "dnsrr"),
  replicas: count,
  labels: values,
  ...all(update, "update_config", "rollback_config"),
  resources: keys({
    limits: keys({ cpus, memory: size, pids: integer }),
    reservations: keys({
      cpus,
      memory: size,
      generic_resources: list(keys({ discrete_resource_spec: keys({ kind: string, value: integer }) })),
      devices: noDevices,
    }),
  }),
  restart_policy: keys({
    condition: oneOf("none", "on-failure", "any"),
    max_attempts: count,
    ...all(duration, "delay", "window"),
  }),
  placement: keys({
    constraints: strings,
    preferences: list(keys({ spread: string })),
    max_replicas_per_node: count,
  }),
});
const published = keys({
  ...all(port, "target", "published"),
  protocol: oneOf("tcp", "udp", "sctp"),
  mode: oneOf("ingress", "host"),
  host_ip: string,
  ...all(dropped, "name", "app_protocol"),
});
const unsupported = refused("Swarm stacks do not support this key; remove it");
/**
 * Validates a tmpfs mode. The default, 1777, is omitted, because adding it to an existing service's spec would restart the
 * tasks.
 */
export const tmpfsMode: Shape<number> = (value, at, addError) => {
  const mode = fileMode(value, at, addError);
  return mode === 0o1777 ? undefined : mode;
};
/** Normalizes a `security_opt` entry to `no-new-privileges`, `label=disable` or `label=type:TYPE`. */
const securityOption: Shape<string> = (value, at, addError) => {
  const option = string(value, at, addError)?.trim().replace(/[:=]/, "=");
  if (option === undefined || /^no-new-privileges=(false|0)$/i.test(option)) return undefined;
  if (/^no-new-privileges(=true|=1)?$/i.test(option)) return "no-new-privileges";
  if (/^label=(disable|(user|role|type|level):.+)$/.test(option)) return option;
  addError(at, "Swarm supports only `no-new-privileges` and SELinux's `label`; remove this option");
  return undefined;
};
const mount = keys({
  type: oneOf("volume", "bind", "tmpfs"),
  ...all(string, "source", "target"),
  read_only: boolean,
  consistency: dropped,
  bind: keys({ propagation: string, selinux: dropped, create_host_path: boolean, recursive: unsupported }),
  volume: keys({ nocopy: boolean, subpath: string, labels: unsupported }),
  tmpfs: keys({ size: bytes, mode: tmpfsMode }),
  image: keys({ subpath: string }),
});

/**
 * Validates environment variables. A name without a value stays `null` here, and later gets the value of the stack's
 * variable with the same name.
 */
export const environment: Shape<Record<string, string | null>> = (value, at, addError) =>
  Array.isArray(value) && value.some(isTree)
    ? refused(
        'has an item in the form `- NAME: value`; write `- NAME=value`. If the value contains ": ", put the whole item in quotes',
      )(value, at, addError)
    : named((entry, here) => (entry === null ? null : string(entry, here, addError)))(
        pairs(value),
        at,
        addError,
      );
const privileged = refused(
  "Swarm cannot run privileged tasks; list the capabilities that the service needs in `cap_add`",
  ...NO,
);
/** A hook of `pre_start`. */
const preStartHook = keys({
  ...all(string, "image", "user", "working_dir"),
  command,
  environment,
  privileged,
  per_replica: refused("a `pre_start` hook runs once per service, not per replica; remove this key", ...NO),
});

/** Service keys that Swarm supports unchanged. */
const KEPT = {
  ...all(string, "image", "hostname", "isolation", "stop_signal", "user", "working_dir"),
  ...all(boolean, "init", "read_only", "stdin_open", "tty"),
  ...all(strings, "cap_add", "cap_drop", "dns", "dns_search", "extra_hosts"),
  ...all(command, "command", "entrypoint"),
  ...all(values, "labels", "sysctls"),
  ...all(
    items(keys({ ...all(string, "source", "target", "uid", "gid"), mode: fileMode })),
    "configs",
    "secrets",
  ),
  environment,
  deploy,
  healthcheck: keys({
    test: either(string, strings),
    disable: boolean,
    retries: count,
    ...all(duration, "interval", "timeout", "start_period", "start_interval"),
  }),
  logging: keys({ driver: string, options: values }),
  networks: named(
    keys({
      aliases: strings,
      driver_opts: values,
      ...all(noFixedAddress, "ipv4_address", "ipv6_address", "mac_address", "link_local_ips"),
      ...all(unsupported, "interface_name", "gw_priority"),
      priority: dropped,
    }),
  ),
  ports: items(published),
  security_opt: list(securityOption),
  stop_grace_period: duration,
  ulimits: named(either(integer, keys(all(integer, "soft", "hard")))),
  volumes: items(mount),
};
/** Service keys that Swarm supports in a different form. translate/service.ts converts them. */
const TRANSLATED = {
  ...all(string, "container_name", "platform", "pull_policy"),
  ...all(size, "mem_limit", "mem_reservation"),
  ...all(integer, "pids_limit", "oom_score_adj"),
  scale: count,
  ...all(strings, "links", "tmpfs"),
  ...all(items(keys({ path: string, required: boolean, format: oneOf("raw") })), "env_file", "label_file"),
  cpus,
  depends_on: named(
    keys({
      condition: oneOf("service_started", "service_healthy", "service_completed_successfully"),
      required: boolean,
      restart: dropped,
    }),
  ),
  pre_start: list(preStartHook),
  restart,
  shm_size: bytes,
  "x-ports": list(string),
  // Accepted unchecked here. translate/builds.ts validates `build`, but only if the stack builds images.
  build: (value: unknown) => value,
};
/** Service keys that are ignored: they mean nothing to Swarm, or were already applied while loading the files. */
const DROPPED = all(dropped, "attach", "develop", "expose", "extends", "profiles", "pull_refresh_after");
const REFUSED = {
  network_mode: refused(
    "Swarm does not support network modes; publish ports with `mode: host`, and use a service's name in place of localhost to reach that service. A service that calls no other service can instead join the external network `host`",
    "bridge",
    "default",
    "",
  ),
  privileged,
  runtime: refused(
    "Swarm tasks always use their node's default runtime; set that runtime in the cluster's `daemon.raw`",
    "runc",
  ),
  volumes_from: refused(
    "Swarm cannot share another container's volumes, because tasks may run on different nodes; mount the volume by name in each service",
  ),
  external_links: refused(
    "Swarm does not support links; join the other service's network as an external network",
  ),
  use_api_socket: refused("Swarm does not support this key; mount /var/run/docker.sock instead", ...NO),
  mac_address: noFixedAddress,
  ...all(noDevices, "devices", "device_cgroup_rules", "gpus"),
  ...all(
    refused("a Swarm task cannot share a namespace with its node or another task; remove this key"),
    "cgroup",
    "cgroup_parent",
    "ipc",
    "pid",
    "userns_mode",
    "uts",
  ),
  ...all(
    refused("Swarm can limit only CPUs, memory and the number of processes; use `deploy.resources`"),
    "blkio_config",
    "cpu_count",
    "cpu_percent",
    "cpu_period",
    "cpu_quota",
    "cpu_rt_period",
    "cpu_rt_runtime",
    "cpu_shares",
    "cpuset",
    "mem_swappiness",
    "memswap_limit",
    "oom_kill_disable",
    "storage_opt",
  ),
  ...all(unsupported, "annotations", "dns_opt", "domainname", "group_add"),
  ...all(
    refused("Swarm does not run lifecycle hooks; put the command into the entrypoint"),
    "post_start",
    "pre_stop",
  ),
  ...all(
    refused("this key needs Docker Desktop or Windows; remove it"),
    "credential_spec",
    "models",
    "provider",
  ),
};
/** The validators for all keys of a compose service. */
export const SERVICE_KEYS = { ...KEPT, ...TRANSLATED, ...DROPPED, ...REFUSED };

const OBJECT = { name: string, labels: values, external: either(boolean, keys({ name: string })) };
const DRIVER = { driver: string, driver_opts: values };
const content = keys({
  ...OBJECT,
  ...DRIVER,
  ...all(string, "file", "content", "environment", "template_driver"),
});
const service = keys(SERVICE_KEYS);

/** Validates a whole compose file. */
export const FILE = keys({
  ...all(dropped, "version", "name"),
  "x-local-variables": strings,
  services: named(service),
  networks: named(
    keys({
      ...OBJECT,
      ...DRIVER,
      ...all(boolean, "internal", "attachable"),
      ipam: keys({
        driver: string,
        config: list(
          keys({ subnet: string, ...all(noFixedAddress, "gateway", "ip_range", "aux_addresses") }),
        ),
      }),
      enable_ipv4: refused("a stack's networks always have IPv4; remove this key", "true"),
      enable_ipv6: refused("a stack's networks do not support IPv6; remove this key", ...NO),
    }),
  ),
  volumes: named(keys({ ...OBJECT, ...DRIVER })),
  ...all(named(content), "configs", "secrets"),
});

export type ComposeFile = Shaped<typeof FILE>;
export type Service = Shaped<typeof service>;
