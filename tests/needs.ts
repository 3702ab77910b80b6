/** Skips the tests that this machine cannot run. skips.mjs lists them at the end of the run. */
import { spawnSync } from "node:child_process";

import { hasReleased, RELEASED } from "./upgrade/released-program";

const succeeds = (script: string) => () =>
  spawnSync("sh", ["-c", script], { env: process.env, stdio: "ignore", timeout: 60_000 }).status === 0;

/** What a test can need, by the name that `EXPECTED_SKIPS` takes: a description, and a probe that tries it. */
const CAPABILITIES = {
  python: ["Python 3.9 or newer", succeeds("python3 -c 'import sys; assert sys.version_info >= (3, 9)'")],
  venv: ["Python's modules venv and ensurepip", succeeds("python3 -c 'import venv, ensurepip'")],
  pulumi: ["the Pulumi CLI", succeeds("pulumi version")],
  compose: ["Docker Compose 5 or newer", () => composeCommand() !== undefined],
  history: ["the released commits, which a shallow clone lacks", () => RELEASED.every(hasReleased)],
  traefik: ["Traefik", succeeds("traefik version")],
  pebble: ["Pebble, the ACME server for tests", succeeds("command -v pebble")],
  ssh: ["OpenSSH's client", succeeds("ssh -V")],
  openssl: ["the openssl command, with `req -addext`", succeeds("openssl req -help 2>&1 | grep -q addext")],
  restic: ["restic", succeeds("restic version")],
  terminal: [
    "`script` and bash 5.1 or newer",
    succeeds("script --version && bash -c '((BASH_VERSINFO * 10 + BASH_VERSINFO[1] >= 51))'"),
  ],
  sed: ["GNU sed", succeeds("sed --version")],
  firewall: [
    "the right to use nft and iptables in a network namespace",
    succeeds("unshare --net sh -c 'ip link && nft list ruleset && iptables -S'"),
  ],
  mount: ["the right to mount", succeeds("unshare --mount mount --bind /tmp /tmp")],
  ctimes: [
    "root, and a temporary folder on ext4 or XFS",
    succeeds(
      '[ "$(id -u)" = 0 ] && stat --file-system --format %T "${TMPDIR:-/tmp}" | grep -qE "^(ext|xfs)"',
    ),
  ],
  loop: [
    "loop devices and mkfs.ext4",
    succeeds(": </dev/loop-control && losetup --find && command -v mkfs.ext4"),
  ],
  ipv6: ["IPv6", succeeds("test -e /proc/sys/net/ipv6")],
  raw: [
    "Perl, and the right to open a raw socket",
    succeeds("perl -MSocket -e 'socket(S, AF_INET, SOCK_RAW, 17) or die'"),
  ],
} as const;
type Capability = keyof typeof CAPABILITIES;

/** Returns the command that runs Compose, if it has version 5 or later: earlier ones read some files differently. */
export function composeCommand(): string[] | undefined {
  return [["docker-compose"], ["docker", "compose"]].find(([program = "", ...args]) => {
    const { status, stdout } = spawnSync(program, [...args, "version", "--short"], { encoding: "utf8" });
    return status === 0 && !/^v?[1-4]\./.test(stdout);
  });
}

/** Returns Jest's `test`, or one that skips its tests with the reason if this machine lacks one of the capabilities. */
export function needing(...capabilities: readonly Capability[]): jest.It {
  const lacking = capabilities.find(name => !CAPABILITIES[name][1]());
  if (lacking === undefined) return test;
  const reason = ` [needs ${lacking}: ${CAPABILITIES[lacking][0]}]`;
  const skip = (title: string) => test.skip(title + reason, () => undefined);
  const each = (table: readonly unknown[]) => (title: string) => table.forEach(() => skip(title));
  return Object.assign(skip, { each }) as unknown as jest.It;
}
