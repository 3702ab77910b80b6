/** Port and user for SSH. */
export interface HostLogin {
  readonly port: number;
  readonly user: string;
}

/** Settings of cloud-init for the login, beside the file with the {@link sshdConfig}. */
export interface LoginSetup {
  readonly config: Readonly<Record<string, unknown>>;
  /** Commands that run before sshd starts. */
  readonly bootcmd: readonly (readonly string[])[];
}

/**
 * Makes sshd end connections that carry nothing, as `@pulumi/command` keeps each of its own until `pulumi up` ends. An sshd before
 * 9.2 does not know the setting, and would not start with it.
 */
export const END_UNUSED_CONNECTIONS =
  "! grep -qis UnusedConnectionTimeout /usr/sbin/sshd || " +
  "echo UnusedConnectionTimeout 10m >/etc/ssh/sshd_config.d/90-digitalocean-swarm.conf";

/** Returns the content of a file that sshd reads before its own. If a setting is in both, the first one counts. */
export function sshdConfig({ user }: HostLogin): string {
  return [
    "# Many Commands dial a manager at once; sshd would drop connections at random from the tenth on.",
    "MaxStartups 200:30:500",
    "PasswordAuthentication no",
    "KbdInteractiveAuthentication no",
    "# bash reads ~/.bashrc, which may print, for each command and for sftp if it takes itself for the first shell.",
    "SetEnv SHLVL=1",
    ...(user === "root" ? [] : ["PermitRootLogin no"]),
    "",
  ].join("\n");
}

/**
 * Returns cloud-init's settings for the user and the port. There are none for root and port 22, as images are set up for
 * these.
 */
export function loginSetup({ port, user }: HostLogin): LoginSetup {
  const own = user !== "root";
  return {
    config: own
      ? {
          disable_root: true,
          // Replaces the image's default user, and gets the keys that the droplet was created with.
          user: {
            name: user,
            groups: ["docker"],
            lock_passwd: true,
            shell: "/bin/bash",
            sudo: "ALL=(ALL) NOPASSWD:ALL",
          },
        }
      : {},
    bootcmd: [
      // While this file is there, until the system has booted, only root can log in.
      ...(own ? [["rm", "-f", "/run/nologin"]] : []),
      ...(port === 22
        ? []
        : [["cloud-init-per", "instance", "digitalocean-swarm-port", "sh", "-c", listenAt(port)]]),
    ],
  };
}

/**
 * Returns commands that make sshd listen on this port only. They write it into sshd's own file, where DigitalOcean's web
 * console looks for it. On Ubuntu from 22.10 on, systemd may listen instead of sshd. It reads that file when it loads its
 * units.
 */
function listenAt(port: number): string {
  return [
    "sed -i '/^\\s*Port\\b/Id' /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf",
    `sed -i '1i Port ${port}' /etc/ssh/sshd_config`,
    "systemctl daemon-reload",
  ].join("; ");
}
