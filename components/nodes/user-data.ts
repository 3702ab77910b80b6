import { readFileSync } from "node:fs";
import * as path from "node:path";

import type * as pulumi from "@pulumi/pulumi";

import { SCRIPTS } from "../common/scripts-folder";
import type { SwarmPorts } from "../network/ports";
import { DEFAULT_IMAGE, type SecurityUpdates } from "./args";
import { cloudConfigWithin, compressed } from "./cloud-config";
import { type Extra, mergeCloudConfigs } from "./cloud-init";
import { modulesOf } from "./cloud-init-modules";
import type { Daemon } from "./daemon";
import { END_UNUSED_CONNECTIONS, loginSetup, sshdConfig } from "./ssh-daemon";

/** The software of a new host; see `SwarmClusterArgs`. */
export interface HostSoftware {
  readonly dockerVersion: pulumi.Input<string>;
  readonly dockerMirror: pulumi.Input<string>;
  /** @default "on" for the default image, otherwise "image" */
  readonly securityUpdates?: pulumi.Input<SecurityUpdates>;
  readonly daemon: pulumi.Input<Daemon>;
  readonly cloudInit: pulumi.Input<Extra>;
  /**
   * The cluster's `maintenance` argument. A host is drained and updated when this value differs from the value stored on
   * the host. A new host needs no update, so it stores the current value at its first boot. @default none
   */
  readonly maintenance?: string;
}

/** Arguments of {@link userData}. */
export interface UserData extends Omit<pulumi.Unwrap<HostSoftware>, "daemon" | "cloudInit"> {
  readonly daemon: Daemon;
  readonly cloudInit: Extra;
  /** The droplet's image. It matters only without `securityUpdates`. @default none */
  readonly image?: string;
  /** The node's SSH port and swarm ports. The host blocks its containers from connecting to the swarm ports. */
  readonly ports: SwarmPorts;
  /** The SSH user. */
  readonly user: string;
  /** How long a deployment waits for the first boot, in seconds. @default 600 */
  readonly bootSeconds?: number;
  /** The droplet's volumes, each as `FOLDER=VOLUME`. @default none */
  readonly volumes?: readonly string[];
  /** The mount folder of the block volume that stores Docker's volumes. @default none */
  readonly dockerVolumes?: string;
  /**
   * The SSH host key (ed25519, OpenSSH format). Pulumi generates it in advance, so the host can be verified at the
   * first login.
   */
  readonly hostPrivateKey: string;
  readonly hostPublicKey: string;
}

/** The size of the user data that DigitalOcean accepts. */
const MAX_BYTES = 64 * 1024;

/** Reads a script and compresses it, because user data is limited in size; cloud-init decompresses it. */
function readCompressed(script: string): ReturnType<typeof compressed> {
  return compressed(readFileSync(path.join(SCRIPTS, script), "utf8"));
}
/** The boot scripts, each with the suffix of its file name on the host. */
const BOOT_SCRIPTS = [
  ["prepare", readCompressed("boot/prepare-host.sh")],
  ["apt", readCompressed("shared/apt.sh")],
  ["engine", readCompressed("shared/engine.sh")],
  ["guard", readCompressed("boot/guard.sh")],
  ["daemon", readCompressed("boot/daemon.py")],
] as const;
const VOLUMES = ["volumes", readCompressed("boot/volumes.sh")] as const;
const SBIN = "/usr/local/sbin/digitalocean-swarm-";
/** File on the host from which prepare-host.sh reads the keys for Docker's daemon.json. */
const DAEMON = "/var/lib/digitalocean-swarm/daemon.json";
/** Path of the user's `cloudInit` script, which prepare-host.sh runs before it installs the Docker engine. */
const EXTRA = `${SBIN}extra`;
/**
 * A boot command that runs before a new droplet's Docker engine first starts. If the image is a snapshot of a node, the
 * command deletes that node's swarm identity, which the new droplet would otherwise take over. If the image has no
 * daemon.json, the command writes one, which saves a restart of the engine.
 */
const BEFORE_FIRST_START = [
  `root=$(sed -n 's/.*"data-root": *"\\([^"]*\\)".*/\\1/p' "$0" 2>/dev/null)`,
  'rm -rf /var/lib/digitalocean-swarm "${root:-/var/lib/docker}/swarm"',
  '[ -e "$0" ] || { umask 077 && mkdir -p -m 755 "${0%/*}" && printf "%s\\n" "$1" >"$0"; }',
].join("; ");
/**
 * A boot command that makes all cloud-init modules run again if the first boot was interrupted. cloud-init marks a
 * module as done when the module starts, so it would skip the interrupted module.
 */
const RERUN_MODULES =
  "grep -qsx ok /var/lib/digitalocean-swarm/prepared || rm -f /var/lib/cloud/instance/sem/config_*";
const UNIT = "digitalocean-swarm-prepare.service";
/**
 * Excludes this package's systemd units from Ubuntu's needrestart, which restarts every unit whose libraries apt has
 * replaced. A restart would abort prepare-host.sh or a running backup, and start it from the beginning:
 * https://github.com/canonical/cloud-init/issues/5109
 */
const NO_NEEDRESTART = "$nrconf{override_rc}{qr(^digitalocean-swarm-)} = 0;\n";

/**
 * Returns the user data for cloud-init. The result is secret, because it contains the host's private SSH key.
 *
 * cloud-init writes keys and files before sshd starts. The user's files and commands follow this package's own. After
 * cloud-init has finished, prepare-host.sh starts and runs the user's script.
 */
export function userData(args: UserData): string {
  const login = { port: args.ports.ssh, user: args.user };
  const { config: account, bootcmd } = loginSetup(login);
  const { config: extra, script } = args.cloudInit;
  const { volumes = [] } = args;

  const config = {
    ssh_pwauth: false,
    ...account,
    ssh_keys: { ed25519_private: args.hostPrivateKey, ed25519_public: args.hostPublicKey.trim() },
    bootcmd: [
      ...bootcmd,
      [
        ...["cloud-init-per", "instance", "digitalocean-swarm-daemon", "sh", "-c", BEFORE_FIRST_START],
        ...["/etc/docker/daemon.json", JSON.stringify({ ...args.daemon.defaults, ...args.daemon.wanted })],
      ],
      ["sh", "-c", END_UNUSED_CONNECTIONS],
      ["sh", "-c", RERUN_MODULES],
    ],
    write_files: [
      {
        path: "/etc/ssh/sshd_config.d/10-digitalocean-swarm.conf",
        permissions: "0644",
        content: sshdConfig(login),
      },
      ...[...BOOT_SCRIPTS, ...(volumes.length > 0 ? [VOLUMES] : [])].map(([name, content]) => ({
        path: `${SBIN}${name}`,
        permissions: "0755",
        ...content,
      })),
      {
        path: "/etc/needrestart/conf.d/digitalocean-swarm.conf",
        permissions: "0644",
        content: NO_NEEDRESTART,
      },
      { path: DAEMON, permissions: "0600", content: JSON.stringify(args.daemon) },
      {
        path: `/etc/systemd/system/${UNIT}`,
        permissions: "0644",
        content: prepareHostUnit({
          DOCKER_VERSION: args.dockerVersion,
          DOCKER_MIRROR: args.dockerMirror,
          SECURITY_UPDATES: args.securityUpdates ?? (args.image === DEFAULT_IMAGE ? "on" : "image"),
          ASKED_MODULES: modulesOf({ ...account, ...extra }).join(" "),
          MAINTENANCE: args.maintenance ?? "",
          DAEMON,
          EXTRA: script && EXTRA,
          VOLUMES: volumes.join(" "),
          DOCKER_VOLUMES: args.dockerVolumes ?? "",
          BOOT_SECONDS: args.bootSeconds ?? "",
          LISTEN_PORT: args.ports.listen,
          DATA_PATH_PORT: args.ports.dataPath,
        }),
      },
      ...(script ? [{ path: EXTRA, permissions: "0700", content: script }] : []),
    ],
    runcmd: [["systemctl", "start", "--no-block", UNIT]],
  };

  return cloudConfigWithin(MAX_BYTES, mergeCloudConfigs(config, extra));
}

/**
 * Returns the systemd unit that runs prepare-host.sh. The unit restarts the script if it is killed. On shutdown,
 * systemd first signals only the script itself, so the current step can finish.
 */
function prepareHostUnit(environment: Readonly<Record<string, string | number>>): string {
  const values = Object.entries(environment).filter(([, value]) => value !== "");
  return [
    "[Unit]",
    "Description=Make this host a node of a Docker swarm",
    "[Service]",
    "Type=oneshot",
    "RemainAfterExit=yes",
    "Restart=on-abnormal",
    "KillMode=mixed",
    ...values.map(([key, value]) => `Environment=${JSON.stringify(`${key}=${value}`).replaceAll("%", "%%")}`),
    `ExecStart=${SBIN}prepare`,
    "",
  ].join("\n");
}
