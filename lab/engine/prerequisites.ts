/** Checks that the programs that the lab needs are installed, and installs missing Debian packages. */
import { readFile } from "node:fs/promises";

import { execa } from "execa";

/** A command or file that the lab needs, and the Debian package that has it. */
export interface Need {
  /** A command on the PATH, or an absolute path. */
  readonly command: string;
  /** A shell command that succeeds if the need is met. @default one that looks for `command` */
  readonly probe?: string;
  readonly package: string;
  /** What the lab uses the package for. Shown to a user who has to install it. */
  readonly why: string;
}

/** The lab's prerequisites, grouped by feature. Each group is checked only when the lab is about to use the feature. */
export const NEEDS = {
  /** Needed to start a Docker engine if none is running. */
  engine: [
    { command: "dockerd", package: "docker.io", why: "runs the droplets" },
    { command: "iptables", package: "iptables", why: "lets dockerd isolate the lab's networks" },
    { command: "ip", package: "iproute2", why: "configures dockerd's networks" },
  ],
  /** Needed to build a droplet's image. */
  image: [
    { command: "mmdebstrap", package: "mmdebstrap", why: "builds the droplets' file system" },
    {
      command: "/usr/share/keyrings/debian-archive-keyring.gpg",
      package: "debian-archive-keyring",
      why: "verifies the packages of the droplets' file system",
    },
  ],
  /** Needed to build the package repository from which stock Debian droplets install Docker. */
  packages: [
    {
      command: "patchelf",
      package: "patchelf",
      why: "lets a newer Docker engine run on an older Debian release",
    },
    { command: "apt-ftparchive", package: "apt-utils", why: "indexes the package repository" },
    { command: "gpg", package: "gnupg", why: "signs the package repository" },
  ],
  /** Needed to serve Debian packages to droplets. */
  cache: [{ command: "/usr/sbin/approx", package: "approx", why: "caches the Debian mirror for droplets" }],
  /** Needed to terminate TLS at a load balancer. */
  certificates: [{ command: "openssl", package: "openssl", why: "creates certificates for load balancers" }],
  /** Needed to attach block storage volumes to droplets. */
  volumes: [{ command: "losetup", package: "mount", why: "attaches the droplets' volumes" }],
  /** Needed to create a volume with a file system. */
  ext4: [{ command: "mkfs.ext4", package: "e2fsprogs", why: "formats a droplet's volume" }],
  xfs: [{ command: "mkfs.xfs", package: "xfsprogs", why: "formats a droplet's volume" }],
  /** Needed to run the project's tests. */
  tests: [
    { command: "shellcheck", package: "shellcheck", why: "checks the shell scripts" },
    {
      command: "python3 -m venv",
      probe: "python3 -c 'import venv, ensurepip'",
      package: "python3-venv",
      why: "installs ruff and mypy",
    },
    { command: "restic", package: "restic", why: "takes and restores backups in the tests" },
    { command: "ssh-keygen", package: "openssh-client", why: "generates SSH keys for the droplets" },
    { command: "iptables", package: "iptables", why: "sets up host firewalls for the tests" },
    { command: "nft", package: "nftables", why: "sets up host firewalls for the tests" },
  ],
} as const satisfies Record<string, readonly Need[]>;

/** A callback that receives one human-readable progress message per step. */
export type Report = (line: string) => void;

/** Checks that this is Linux, because a droplet is a Linux container with its own systemd. @throws If it is not. */
export function requireLinux(platform = process.platform): void {
  if (platform === "linux") return;
  throw new Error(
    `the lab needs Linux, but this system is ${platform}: run it in a Linux machine or VM (Debian or Ubuntu, 2 GiB of ` +
      "memory). The Pulumi program does not need the lab: with a DigitalOcean token, `pulumi up` works from here.",
  );
}

/** Returns the prerequisites that are not installed on this machine. */
export async function missing(needs: readonly Need[]): Promise<Need[]> {
  const found = await Promise.all(needs.map(exists));
  return needs.filter((_need, index) => found[index] !== true);
}

async function exists({ command, probe }: Need): Promise<boolean> {
  const test = command.startsWith("/") ? 'test -r "$1"' : 'command -v "$1" >/dev/null';
  const { exitCode } = await execa("/bin/sh", ["-c", probe ?? test, "sh", command], {
    reject: false,
    env: { PATH: searchPath() },
  });
  return exitCode === 0;
}

/** Returns `PATH` extended by the sbin directories, which contain the daemons and are often missing from a user's `PATH`. */
export function searchPath(): string {
  return `${process.env.PATH ?? "/usr/bin:/bin"}:/usr/local/sbin:/usr/sbin:/sbin`;
}

/**
 * Installs the missing packages. This requires root on Debian or Ubuntu.
 * @throws If the packages cannot be installed automatically; the error lists them. Also if apt-get fails; the error includes
 * its last lines of output.
 */
export async function ensurePrerequisites(needs: readonly Need[], report: Report): Promise<void> {
  requireLinux();
  const absent = await missing(needs);
  if (absent.length === 0) return;
  const packages = [...new Set(absent.map(need => need.package))];
  const list = absent.map(need => `  ${need.package} (${need.command}): ${need.why}`).join("\n");
  if (!(await isDebianLike())) {
    throw new Error(
      `these packages are missing (Debian package names):\n${list}\nInstall them and try again.`,
    );
  }
  if (process.getuid?.() !== 0) {
    const command = `sudo apt-get install --no-install-recommends ${packages.join(" ")}`;
    throw new Error(`these packages are missing:\n${list}\nInstall them with: ${command}`);
  }
  report(`installing ${packages.join(", ")}`);
  if ((await aptGet(["install", ...packages])).exitCode === 0) return;
  // apt's package lists may be missing or outdated. To save time, they are updated only after the first install has failed.
  report("fetching the package lists");
  const update = await aptGet(["update"]);
  const second = await aptGet(["install", ...packages]);
  if (second.exitCode === 0) return;
  const output = `${update.exitCode === 0 ? "" : update.all}\n${second.all}`;
  const tail = output.trim().split("\n").slice(-15).join("\n");
  throw new Error(`apt-get could not install ${packages.join(" ")}:\n${tail}`);
}

async function aptGet(args: readonly string[]): Promise<{ exitCode?: number; all: string }> {
  const options = ["-y", "-o", "DPkg::Lock::Timeout=120", "--no-install-recommends"];
  const { exitCode, all } = await execa("apt-get", [...options, ...args], {
    reject: false,
    all: true,
    timeout: 600_000,
    stdin: "ignore",
    env: { PATH: searchPath(), DEBIAN_FRONTEND: "noninteractive" },
  });
  return { exitCode, all };
}

async function isDebianLike(): Promise<boolean> {
  const release = await readFile("/etc/os-release", "utf8").catch(() => "");
  return /^ID(?:_LIKE)?=.*\b(?:debian|ubuntu)\b/m.test(release);
}
