import { readFileSync } from "node:fs";
import * as path from "node:path";

import type * as pulumi from "@pulumi/pulumi";
import { gzipSync, strToU8 } from "fflate";

import type { SwarmPorts } from "../network/ports";
import type { SecurityUpdates } from "./args";
import { cloudConfig, type Extra, withExtra } from "./cloud-init";
import type { Daemon } from "./daemon";
import { END_UNUSED_CONNECTIONS, loginSetup, sshdConfig } from "./ssh-daemon";

/** The software of a new host; see `SwarmClusterArgs`. */
export interface HostSoftware {
  readonly dockerVersion: pulumi.Input<string>;
  readonly dockerMirror: pulumi.Input<string>;
  readonly securityUpdates: pulumi.Input<SecurityUpdates>;
  readonly daemon: pulumi.Input<Daemon>;
  readonly cloudInit: pulumi.Input<Extra>;
  /** The present value of `maintenance`. A new host counts as maintained already. @default none */
  readonly maintenance?: string;
}

/** Arguments of {@link userData}. */
export interface UserData extends Omit<pulumi.Unwrap<HostSoftware>, "daemon" | "cloudInit"> {
  readonly daemon: Daemon;
  readonly cloudInit: Extra;
  /** The swarm's ports, which containers cannot reach, and the port for SSH. */
  readonly ports: SwarmPorts;
  /** User who logs in. */
  readonly user: string;
  /** The droplet's volumes, each as `FOLDER=VOLUME`. @default none */
  readonly volumes?: readonly string[];
  /** The folder of the volume that gets Docker's volumes. @default none */
  readonly dockerVolumes?: string;
  /** The host's SSH key, ed25519 in OpenSSH's form. As it is known beforehand, the host can be verified at the first login. */
  readonly hostPrivateKey: string;
  readonly hostPublicKey: string;
}

/** Docker's own package repository. */
export const DOCKER_MIRROR = "https://download.docker.com";

/**
 * Reads a script and compresses it, as user data has little room. cloud-init unpacks it. The result is the same on every
 * machine, while that of Node.js' own gzip depends on the processor.
 */
function read(script: string): string {
  const text = readFileSync(path.join(__dirname, "..", "scripts", script), "utf8");
  return Buffer.from(gzipSync(strToU8(text), { level: 9, mtime: 0 })).toString("base64");
}
/** Scripts for a host, by their names there. */
const SCRIPTS = [
  ["prepare", read("boot/prepare-host.sh")],
  ["apt", read("shared/apt.sh")],
  ["engine", read("shared/engine.sh")],
  ["guard", read("boot/guard.sh")],
  ["daemon", read("boot/daemon.py")],
] as const;
const VOLUMES = ["volumes", read("boot/volumes.sh")] as const;
const SBIN = "/usr/local/sbin/digitalocean-swarm-";
/** File on the host with the keys for daemon.json, which the preparation reads. */
const DAEMON = "/var/lib/digitalocean-swarm/daemon.json";
/** The user's own script, which the preparation runs before it installs the Docker engine. */
const EXTRA = `${SBIN}extra`;
/**
 * Runs before a new droplet's engine starts for the first time. If the image is a snapshot of a node, this deletes what
 * identifies that node: otherwise the droplet would take its place in the swarm. If the image has no daemon.json, this
 * writes one, so that the engine need not be restarted for it.
 */
const FIRST = [
  `root=$(sed -n 's/.*"data-root": *"\\([^"]*\\)".*/\\1/p' "$0" 2>/dev/null)`,
  'rm -rf /var/lib/digitalocean-swarm "${root:-/var/lib/docker}/swarm"',
  '[ -e "$0" ] || { umask 077 && mkdir -p -m 755 "${0%/*}" && printf "%s\\n" "$1" >"$0"; }',
].join("; ");
/**
 * cloud-init marks a module as done when it begins to run. If the first boot was interrupted, this makes all modules run
 * again.
 */
const AGAIN =
  "grep -qsx ok /var/lib/digitalocean-swarm/prepared || rm -f /var/lib/cloud/instance/sem/config_*";
const UNIT = "digitalocean-swarm-prepare.service";
/**
 * After each run of apt, Ubuntu's needrestart restarts every unit that has a replaced library. It would cut the preparation or a
 * backup in the middle, and run it again: https://github.com/canonical/cloud-init/issues/5109
 */
const SPARE_UNITS = "$nrconf{override_rc}{qr(^digitalocean-swarm-)} = 0;\n";

/**
 * Returns the user data for cloud-init. It is secret, as it has the host's private key.
 *
 * Keys and files are written before sshd starts. The preparation of the host begins when cloud-init has ended. The user's
 * files and commands come after the program's own. The user's script is part of the preparation.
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
        ...["cloud-init-per", "instance", "digitalocean-swarm-daemon", "sh", "-c", FIRST],
        ...["/etc/docker/daemon.json", JSON.stringify({ ...args.daemon.defaults, ...args.daemon.wanted })],
      ],
      ["sh", "-c", END_UNUSED_CONNECTIONS],
      ["sh", "-c", AGAIN],
    ],
    write_files: [
      {
        path: "/etc/ssh/sshd_config.d/10-digitalocean-swarm.conf",
        permissions: "0644",
        content: sshdConfig(login),
      },
      ...[...SCRIPTS, ...(volumes.length > 0 ? [VOLUMES] : [])].map(([name, content]) => ({
        path: `${SBIN}${name}`,
        permissions: "0755",
        encoding: "gz+b64",
        content,
      })),
      { path: "/etc/needrestart/conf.d/digitalocean-swarm.conf", permissions: "0644", content: SPARE_UNITS },
      { path: DAEMON, permissions: "0600", content: JSON.stringify(args.daemon) },
      {
        path: `/etc/systemd/system/${UNIT}`,
        permissions: "0644",
        content: unit({
          DOCKER_VERSION: args.dockerVersion,
          DOCKER_MIRROR: args.dockerMirror,
          SECURITY_UPDATES: args.securityUpdates,
          MAINTENANCE: args.maintenance ?? "",
          DAEMON,
          EXTRA: script && EXTRA,
          VOLUMES: volumes.join(" "),
          DOCKER_VOLUMES: args.dockerVolumes ?? "",
          LISTEN_PORT: args.ports.listen,
          DATA_PATH_PORT: args.ports.dataPath,
        }),
      },
      ...(script ? [{ path: EXTRA, permissions: "0700", content: script }] : []),
    ],
    runcmd: [["systemctl", "start", "--no-block", UNIT]],
  };
  return cloudConfig(withExtra(config, extra));
}

/**
 * Returns the systemd unit that prepares the host. If somebody kills the script, it starts again. If the host shuts down,
 * the current step can end, as systemd first stops only the script itself.
 */
function unit(environment: Readonly<Record<string, string | number>>): string {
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
