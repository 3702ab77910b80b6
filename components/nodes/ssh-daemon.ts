/** Port and user for SSH. */
export interface HostLogin {
  readonly port: number;
  readonly user: string;
}

/** The cloud-init settings for the SSH user and port, in addition to the file that {@link sshdConfig} returns. */
export interface LoginSetup {
  readonly config: Readonly<Record<string, unknown>>;
  /** Commands that run before sshd starts. */
  readonly bootcmd: readonly (readonly string[])[];
}

/**
 * Makes sshd close idle connections, because `@pulumi/command` keeps all its connections open until `pulumi up` exits.
 * The `grep` skips OpenSSH before 9.2, which does not know the setting and would fail to start.
 */
export const END_UNUSED_CONNECTIONS =
  "! grep -qis UnusedConnectionTimeout /usr/sbin/sshd || " +
  "echo UnusedConnectionTimeout 10m >/etc/ssh/sshd_config.d/90-digitalocean-swarm.conf";

/**
 * Returns a drop-in config file for sshd. Its settings override those in the main sshd_config, because sshd reads the
 * drop-in first and keeps the first value of each setting.
 */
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
 * Returns the cloud-init settings for the SSH user and port. Root and port 22 need no settings, because they are the
 * images' defaults.
 */
export function loginSetup({ port, user }: HostLogin): LoginSetup {
  const isNonRoot = user !== "root";
  return {
    config: isNonRoot
      ? {
          disable_root: true,
          // This user replaces the image's default user, and gets the SSH keys that the droplet was created with.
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
      // /run/nologin blocks all users except root until the boot completes, so remove the file.
      ...(isNonRoot ? [["rm", "-f", "/run/nologin"]] : []),
      ...(port === 22
        ? []
        : [["cloud-init-per", "instance", "digitalocean-swarm-port", "sh", "-c", setPortCommand(port)]]),
    ],
  };
}

/**
 * Returns commands that make sshd listen only on this port. The port is written to the main sshd_config, where
 * DigitalOcean's web console looks for it. On Ubuntu 22.10 and later, systemd may listen on behalf of sshd;
 * `daemon-reload` makes systemd read the new port.
 */
function setPortCommand(port: number): string {
  return [
    "sed -i '/^\\s*Port\\b/Id' /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf",
    `sed -i '1i Port ${port}' /etc/ssh/sshd_config`,
    "systemctl daemon-reload",
  ].join("; ");
}
