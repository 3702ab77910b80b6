/**
 * Functions that wait for a droplet to boot, and functions that stop a droplet. A started container does not prove that the
 * droplet has booted, because its init process may exit a moment later.
 */
import type Docker from "dockerode";

import { ignoreStatus, statusOf } from "../engine/errors";
import { waitFor } from "../engine/wait";
import { execIn } from "./exec";
import { whileThawing } from "./freezer";

const BOOT_MS = 5 * 60_000;
const SHUTDOWN_SECONDS = 90;
/** The exit status of a container that was killed by SIGKILL. */
const KILLED = 137;
/** How long one run of the boot check waits for systemd, in seconds. It must be below the 60 s timeout of {@link execIn}. */
const PROBE_SECONDS = 5;
/** The exit status with which the boot check script reports that systemd is not running yet. */
const NOT_YET = 75;

/**
 * The boot check, a script that runs in the droplet. It waits for systemd's socket, which appears once systemd has
 * initialized successfully. It then configures the IPv6 address, if the droplet has one and the kernel supports IPv6.
 */
const SCRIPT = `
for _ in $(seq ${PROBE_SECONDS * 10}); do [ -S /run/systemd/private ] && break; sleep 0.1; done
[ -S /run/systemd/private ] || exit ${NOT_YET}
[ -n "\${LAB_IPV6:-}" ] && [ -d /proc/sys/net/ipv6 ] || exit 0
echo 0 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6
ip -6 address replace "$LAB_IPV6" dev eth0 nodad`;

/**
 * Waits until systemd is running in a started container. sshd and cloud-init may not have started yet.
 * @throws If the container exits, or systemd is not running within five minutes. The error includes the tail of the
 * container's log.
 */
export async function awaitBoot(docker: Docker, id: string): Promise<void> {
  const container = docker.getContainer(id);
  await waitFor(
    {
      what: "systemd to start in the droplet",
      timeoutMs: BOOT_MS,
      advice: async () => `Last lines of its log: ${await logTail(container)}`,
    },
    async () => {
      const probe = await execIn(docker, id, ["/bin/sh", "-c", SCRIPT]).catch((error: unknown) => {
        // Docker responds with 409 if the container is not running. That case is reported below.
        if (statusOf(error) !== 409) throw error;
        return { code: null, stderr: "" };
      });
      if (probe.code === 0) return true;
      const { State } = await container.inspect();
      if (!State.Running) {
        throw new Error(
          `the droplet exited with status ${State.ExitCode} during boot. Last lines of its log: ${await logTail(container)}`,
        );
      }
      if (probe.code !== NOT_YET && probe.code !== null) {
        throw new Error(`the droplet's IPv6 address could not be set up: ${probe.stderr.trim()}`);
      }
      return undefined;
    },
  );
}

/** Waits until systemd has finished booting. Before that, `systemctl` commands may block. */
export async function awaitUnits(docker: Docker, id: string): Promise<void> {
  await waitFor({ what: "systemd to finish the boot", timeoutMs: BOOT_MS, intervalMs: 500 }, async () => {
    const { stdout } = await execIn(docker, id, ["systemctl", "is-system-running"]);
    return /^(running|degraded)/.test(stdout) || undefined;
  });
}

/**
 * Shuts down a droplet's operating system gracefully.
 * @throws If the shutdown times out and Docker has to kill the container.
 */
export async function shutDown(container: Docker.Container): Promise<void> {
  await ignoreStatus(304, container.stop({ t: SHUTDOWN_SECONDS }));
  const { State } = await container.inspect();
  if (State.ExitCode === KILLED)
    throw new Error(`the droplet did not shut down within ${SHUTDOWN_SECONDS} s`);
}

/** Kills a droplet's container immediately, which simulates a power cut. */
export async function forceOff(container: Docker.Container): Promise<void> {
  await whileThawing(container, () => ignoreStatus(409, container.kill()));
  await container.wait();
}

async function logTail(container: Docker.Container): Promise<string> {
  const log = await container.logs({ stdout: true, stderr: true, tail: 5 });
  // Docker prefixes each log chunk of a container without a TTY with an 8-byte binary header. Strip the unprintable bytes.
  const text = log.toString("utf8").replace(/[^\x20-\x7e\n]/g, "");
  return text.trim() === "" ? "nothing" : text.trim();
}
