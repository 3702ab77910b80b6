import type * as pulumi from "@pulumi/pulumi";

import type { Report } from "../common/reader";
import type { DaemonOptions } from "./args";

/** The keys for a host's daemon.json, in the format that the script `daemon.py` expects. */
export interface Daemon {
  /** Default settings. They are all skipped if the daemon.json in the droplet's image already sets any of them. */
  readonly defaults: Readonly<Record<string, unknown>>;
  /** Keys that are always set. */
  readonly wanted: Readonly<Record<string, unknown>>;
}

/** Docker's default log driver, whose files log collectors can read. It needs `ROTATION`, or logs would fill the disk. */
const DEFAULT_LOG_DRIVER = "json-file";
const ROTATION = { "max-size": "10m", "max-file": "3" };
const ROTATING_DRIVERS = ["json-file", "local"];
const MIRROR = /^https?:\/\/[^\s/?#@]+(\/[^\s?#@]*)?$/;
const LOG_DRIVER = /^[\w./:@-]+$/;
const REGISTRY = /^[^\s/]+(\/\d{1,3})?$/;
const ADDRESS = /^([\w.-]+|\[[0-9a-fA-F:]+\]):\d{1,5}$/;

/** Maps each daemon.json key that has a dedicated argument to the name of that argument. */
const DEDICATED_ARGUMENTS: Readonly<Record<string, string>> = {
  "log-driver": "daemon.logDriver",
  "log-opts": "daemon.logOptions",
  "registry-mirrors": "daemon.registryMirrors",
  "insecure-registries": "daemon.insecureRegistries",
  "metrics-addr": "daemon.metricsAddress",
  labels: "daemon.labels",
  "swarm-default-advertise-addr": "swarm.advertise",
};
const ON_COMMAND_LINE =
  "is already set on dockerd's command line in docker.service, and dockerd does not start if an option is set twice";
const TLS = "configures the Docker API over TLS, which this program sets up: use `firewall.dockerApiFrom`";
const OLD_SWARM = "belongs to the standalone Swarm from before Docker 1.12, and does not apply to swarm mode";
/** Keys that are refused, and why. */
const REFUSAL_BY_KEY: Readonly<Record<string, string>> = {
  hosts: `${ON_COMMAND_LINE}. To expose the Docker API on a port, use \`firewall.dockerApiFrom\``,
  containerd: ON_COMMAND_LINE,
  tls: TLS,
  tlsverify: TLS,
  tlscacert: TLS,
  tlscert: TLS,
  tlskey: TLS,
  "cluster-store": OLD_SWARM,
  "cluster-advertise": OLD_SWARM,
};

/** Converts the `daemon` argument to daemon.json keys. Validation errors are reported with paths relative to `daemon`. */
export function parseDaemon(options: pulumi.Unwrap<DaemonOptions>, report: Report = throwError): Daemon {
  const { logDriver, logOptions, registryMirrors, insecureRegistries, metricsAddress, labels, raw } = options;
  if (logDriver !== undefined && !LOG_DRIVER.test(logDriver))
    report(`"${logDriver}" is not a driver's name such as \`${DEFAULT_LOG_DRIVER}\``, ".logDriver");

  registryMirrors?.forEach((mirror, i) => {
    if (!MIRROR.test(mirror))
      report(
        `"${mirror}" is not a mirror's address such as \`https://mirror.example\``,
        `.registryMirrors[${i}]`,
      );
  });

  insecureRegistries?.forEach((registry, i) => {
    if (!REGISTRY.test(registry))
      report(
        `"${registry}" is neither a registry such as \`registry.example:5000\` nor a CIDR range`,
        `.insecureRegistries[${i}]`,
      );
  });

  if (metricsAddress !== undefined && !ADDRESS.test(metricsAddress))
    report(
      `"${metricsAddress}" is not an address with a port, such as \`127.0.0.1:9323\``,
      ".metricsAddress",
    );

  for (const key of Object.keys(labels ?? {}))
    if (!/^[^\s=]+$/.test(key))
      report(`"${key}" is not a valid label key: it must not contain whitespace or "="`, ".labels");
  checkRaw(raw ?? {}, report);

  const configuresLogs = logDriver !== undefined || logOptions !== undefined;
  const logs = logKeys(logDriver, logOptions);
  const wanted = {
    ...raw,
    ...(configuresLogs ? logs : {}),
    ...(registryMirrors ? { "registry-mirrors": registryMirrors } : {}),
    ...(insecureRegistries ? { "insecure-registries": insecureRegistries } : {}),
    ...(metricsAddress === undefined ? {} : { "metrics-addr": metricsAddress }),
    ...(labels ? { labels: Object.entries(labels).map(([key, value]) => `${key}=${value}`) } : {}),
  };

  return { defaults: configuresLogs ? {} : logs, wanted };
}

/**
 * Merges a pool's daemon.json settings (`wanted`) over the cluster's settings. Labels, written as `KEY=VALUE`, are
 * merged by key. `defaults` has the default log settings, which are dropped if a log driver is set.
 */
export function mergeDaemons(clusterDaemon: Daemon, poolDaemon: Daemon): Daemon {
  const labels = [clusterDaemon, poolDaemon].flatMap(({ wanted }) => (wanted.labels ?? []) as string[]);
  const byKey = new Map(labels.map(label => [label.split("=")[0], label]));
  const wanted = {
    ...clusterDaemon.wanted,
    ...poolDaemon.wanted,
    ...(byKey.size > 0 ? { labels: [...byKey.values()] } : {}),
  };

  return { defaults: "log-driver" in wanted ? {} : clusterDaemon.defaults, wanted };
}

/**
 * Returns a warning about settings that break only some Docker versions. Such settings are not an error, because the
 * Docker version may come from the droplet's image, and is then unknown to the program.
 */
export function warningOf({ wanted }: Daemon): string | undefined {
  // https://github.com/moby/moby/blob/v28.5.2/libnetwork/service_linux.go (initIngressConfiguration)
  return wanted.iptables === false
    ? "daemon.raw.iptables is `false`: with Docker 28.0.1 or later, this makes the swarm's published ports unreachable, because an iptables chain for the ingress network is missing. Remove the setting"
    : undefined;
}

export const turnsProxyOff = ({ wanted }: Daemon): boolean => wanted["userland-proxy"] === false;

/** A `Report` function that throws, for options that have already been validated. */
function throwError(reason: string): never {
  throw new Error(`daemon ${reason}`);
}

/**
 * Returns the daemon.json keys for a log driver and its options. The driver and its options are always set together,
 * because a driver rejects another driver's options.
 */
function logKeys(
  driver = DEFAULT_LOG_DRIVER,
  options: Readonly<Record<string, string>> = {},
): Daemon["defaults"] {
  return {
    "log-driver": driver,
    "log-opts": { ...(ROTATING_DRIVERS.includes(driver) ? ROTATION : {}), ...options },
  };
}

/**
 * Reports each key of `daemon.raw` that has a dedicated argument, or that would break the engine or the
 * swarm.
 */
function checkRaw(raw: Readonly<Record<string, unknown>>, report: Report): void {
  for (const key of Object.keys(raw)) {
    const dedicatedArgument = DEDICATED_ARGUMENTS[key];
    if (dedicatedArgument !== undefined)
      report(`has an option of its own: use \`${dedicatedArgument}\``, `.raw.${key}`);
    const reason = REFUSAL_BY_KEY[key];
    if (reason !== undefined) report(reason, `.raw.${key}`);
  }

  // https://docs.docker.com/engine/daemon/live-restore/
  if (raw["live-restore"])
    report(
      "is incompatible with swarm mode, and would keep the Docker engine from starting: remove the setting",
      ".raw.live-restore",
    );

  // https://docs.docker.com/engine/network/firewall-nftables/
  if (raw["firewall-backend"] === "nftables" && !enablesSwarmNftables(raw.features))
    report(
      "prevents the host from joining a swarm before Docker 29.10, and is not tested with newer versions. Remove the setting",
      ".raw.firewall-backend",
    );
}

/**
 * Returns whether `features` enables `swarm-nftables`, the experimental nftables support for overlay networks in some
 * Docker versions.
 */
function enablesSwarmNftables(features: unknown): boolean {
  return Boolean((features as Record<string, unknown> | undefined)?.["swarm-nftables"]);
}
