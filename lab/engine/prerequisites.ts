/** Checks what the lab needs from the machine that it runs on, and installs what is missing. */
import { readFile } from "node:fs/promises";

import execa from "execa";

/** A command or file that the lab needs, and the Debian package that has it. */
export interface Need {
  /** A command on the PATH, or an absolute path. */
  readonly command: string;
  readonly package: string;
  /** The reason why it is needed, shown to a user who has to install it. */
  readonly why: string;
}

/** All needs, in groups. Each group is checked only when the lab is about to use it. */
export const NEEDS = {
  /** Needed to start an engine on a machine where none answers. */
  engine: [
    { command: "dockerd", package: "docker.io", why: "runs the droplets" },
    { command: "iptables", package: "iptables", why: "dockerd keeps the lab's networks apart with it" },
    { command: "ip", package: "iproute2", why: "dockerd's networks" },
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
  /** Needed to build the package repository of stock droplets. */
  packages: [
    { command: "patchelf", package: "patchelf", why: "lets a newer engine run on an older release" },
    { command: "apt-ftparchive", package: "apt-utils", why: "lists the packages of the repository" },
    { command: "gpg", package: "gnupg", why: "signs the package repository" },
  ],
  /** Needed to give stock droplets Debian's packages. */
  cache: [
    { command: "/usr/sbin/approx", package: "approx", why: "passes the Debian mirror on to stock droplets" },
  ],
  /** Needed to end TLS at a load balancer. */
  certificates: [{ command: "openssl", package: "openssl", why: "makes certificates of load balancers" }],
  /** Needed to give droplets volumes. */
  volumes: [{ command: "losetup", package: "mount", why: "makes the droplets' volumes" }],
  /** Needed to create a volume with a file system. */
  ext4: [{ command: "mkfs.ext4", package: "e2fsprogs", why: "formats a droplet's volume" }],
  xfs: [{ command: "mkfs.xfs", package: "xfsprogs", why: "formats a droplet's volume" }],
  /** Needed to run the project's tests. */
  tests: [
    { command: "shellcheck", package: "shellcheck", why: "checks the shell scripts" },
    { command: "/usr/share/doc/python3-venv", package: "python3-venv", why: "installs ruff and mypy" },
    { command: "ssh-keygen", package: "openssh-client", why: "makes keys for the droplets" },
    { command: "iptables", package: "iptables", why: "makes host firewalls for the tests" },
    { command: "nft", package: "nftables", why: "makes host firewalls for the tests" },
  ],
} as const satisfies Record<string, readonly Need[]>;

/** Receives a line of text for each step, for people to read. */
export type Report = (line: string) => void;

/** Checks that this is Linux, because a droplet is a Linux container with its own systemd. @throws If it is not. */
export function requireLinux(platform: NodeJS.Platform = process.platform): void {
  if (platform === "linux") return;
  throw new Error(
    `the lab needs Linux, and this is ${platform}: run it in a Linux machine or VM (Debian or Ubuntu, 2 GiB of ` +
      "memory). The program itself needs no lab: with a DigitalOcean token, `pulumi up` works from here.",
  );
}

/** Returns the needs that this machine does not meet. */
export async function missing(needs: readonly Need[]): Promise<Need[]> {
  const found = await Promise.all(needs.map(need => exists(need.command)));
  return needs.filter((_need, index) => found[index] !== true);
}

async function exists(command: string): Promise<boolean> {
  const test = command.startsWith("/") ? 'test -r "$1"' : 'command -v "$1" >/dev/null';
  const { exitCode } = await execa("/bin/sh", ["-c", test, "sh", command], {
    reject: false,
    env: { PATH: searchPath() },
  });
  return exitCode === 0;
}

/** Returns `PATH` with the directories of system commands. The daemons are there, and the `PATH` of a user often lacks them. */
export function searchPath(): string {
  return `${process.env.PATH ?? "/usr/bin:/bin"}:/usr/local/sbin:/usr/sbin:/sbin`;
}

/**
 * Installs the missing packages. This needs root on Debian or Ubuntu.
 * @throws On another system or as another user, with the packages to install; or if apt-get fails, with its last lines.
 */
export async function ensurePrerequisites(needs: readonly Need[], report: Report): Promise<void> {
  requireLinux();
  const absent = await missing(needs);
  if (absent.length === 0) return;
  const packages = [...new Set(absent.map(need => need.package))];
  const list = absent.map(need => `  ${need.package} (${need.command}): ${need.why}`).join("\n");
  if (!(await isDebianLike())) {
    throw new Error(`this machine lacks, by their Debian names:\n${list}\nInstall them and try again.`);
  }
  if (process.getuid?.() !== 0) {
    const command = `sudo apt-get install --no-install-recommends ${packages.join(" ")}`;
    throw new Error(`this machine lacks:\n${list}\nInstall them with: ${command}`);
  }
  report(`installing ${packages.join(", ")}`);
  if ((await aptGet(["install", ...packages])).exitCode === 0) return;
  // A new machine has no package lists, and an old one has outdated ones. They are fetched only if the first try fails.
  report("fetching the package lists");
  const update = await aptGet(["update"]);
  const second = await aptGet(["install", ...packages]);
  if (second.exitCode === 0) return;
  const output = `${update.exitCode === 0 ? "" : update.all}\n${second.all}`;
  const tail = output.trim().split("\n").slice(-15).join("\n");
  throw new Error(`apt-get could not install ${packages.join(" ")}:\n${tail}`);
}

async function aptGet(args: readonly string[]): Promise<{ exitCode: number; all: string }> {
  const options = ["-y", "-o", "DPkg::Lock::Timeout=120", "--no-install-recommends"];
  const { exitCode, all } = await execa("apt-get", [...options, ...args], {
    reject: false,
    all: true,
    timeout: 600_000,
    stdin: "ignore",
    env: { PATH: searchPath(), DEBIAN_FRONTEND: "noninteractive" },
  });
  return { exitCode, all: all ?? "" };
}

async function isDebianLike(): Promise<boolean> {
  const release = await readFile("/etc/os-release", "utf8").catch(() => "");
  return /^ID(?:_LIKE)?=.*\b(?:debian|ubuntu)\b/m.test(release);
}
