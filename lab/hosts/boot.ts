/** Boots and stops droplets. A container can start even if its system exits a moment later, so the boot is watched. */
import type Docker from "dockerode";

import { statusOf, unless } from "../engine/errors";
import { waitFor } from "../engine/wait";
import { execIn } from "./exec";

const BOOT_MS = 5 * 60_000;
const SHUTDOWN_SECONDS = 90;
/** The exit status of a container that SIGKILL ended. */
const KILLED = 137;
/** How long one probe may wait for systemd, in seconds. {@link execIn} times out after a minute. */
const LOOK_SECONDS = 5;
/** The exit status of a probe that did not find systemd running yet. */
const NOT_YET = 75;

/**
 * The probe. It waits for systemd's socket, which exists once systemd has all that it needs from the kernel. Then it sets up
 * the IPv6 address, if the droplet has one and the kernel supports IPv6.
 */
const SCRIPT = `
for _ in $(seq ${LOOK_SECONDS * 10}); do [ -S /run/systemd/private ] && break; sleep 0.1; done
[ -S /run/systemd/private ] || exit ${NOT_YET}
[ -n "\${LAB_IPV6:-}" ] && [ -d /proc/sys/net/ipv6 ] || exit 0
echo 0 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6
ip -6 address replace "$LAB_IPV6" dev eth0 nodad`;

/**
 * Waits until systemd runs in a container that was started. SSH and cloud-init come after that.
 * @throws If the container exits, or systemd does not run within five minutes. The error has the end of its output.
 */
export async function awaitBoot(docker: Docker, id: string): Promise<void> {
  const container = docker.getContainer(id);
  await waitFor(
    {
      what: "systemd to run in it",
      timeoutMs: BOOT_MS,
      advice: async () => `The end of what it wrote: ${await lastWords(container)}`,
    },
    async () => {
      const look = await execIn(docker, id, ["/bin/sh", "-c", SCRIPT]).catch((error: unknown) => {
        // The engine refuses to run a command in a container that does not run.
        if (statusOf(error) !== 409) throw error;
        return { code: null, stderr: "" };
      });
      if (look.code === 0) return true;
      const { State } = await container.inspect();
      if (!State.Running) {
        throw new Error(
          `it ended with status ${State.ExitCode} while it booted. The end of what it wrote: ${await lastWords(container)}`,
        );
      }
      if (look.code !== NOT_YET && look.code !== null) {
        throw new Error(`its IPv6 address could not be set up: ${look.stderr.trim()}`);
      }
      return undefined;
    },
  );
}

/** Waits until systemd has started all units of the boot. Until then, `systemctl` may keep a command waiting. */
export async function awaitUnits(docker: Docker, id: string): Promise<void> {
  await waitFor({ what: "systemd to finish the boot", timeoutMs: BOOT_MS, intervalMs: 500 }, async () => {
    const { stdout } = await execIn(docker, id, ["systemctl", "is-system-running"]);
    return /^(running|degraded)/.test(stdout) || undefined;
  });
}

/**
 * Shuts down a droplet's operating system, as the power button does.
 * @throws If it does not shut down in time, so that the engine has to kill it.
 */
export async function shutDown(container: Docker.Container): Promise<void> {
  await unless(304, container.stop({ t: SHUTDOWN_SECONDS }));
  const { State } = await container.inspect();
  if (State.ExitCode === KILLED) throw new Error(`it did not shut down within ${SHUTDOWN_SECONDS} s`);
}

/** Ends a droplet at once, as if somebody pulled the plug. */
export async function pullPlug(container: Docker.Container): Promise<void> {
  await unless(409, container.kill());
  await container.wait();
}

async function lastWords(container: Docker.Container): Promise<string> {
  const log = await container.logs({ stdout: true, stderr: true, tail: 5 });
  // Without a terminal, the engine puts eight bytes that are not text before each piece of the log.
  const text = log.toString("utf8").replace(/[^\x20-\x7e\n]/g, "");
  return text.trim() === "" ? "nothing" : text.trim();
}
