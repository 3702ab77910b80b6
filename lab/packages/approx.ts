/**
 * A caching proxy for the Debian mirror, which droplets install packages from. It runs Debian's program approx, once per
 * connection, with the connection as its standard input. approx serves only the configured mirror, so droplets cannot use it
 * to reach other hosts.
 */
import { spawn } from "node:child_process";
import { access, mkdir, writeFile } from "node:fs/promises";
import { createServer, type Server, type Socket } from "node:net";
import { userInfo } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { messageOf } from "../engine/errors";
import { ensurePrerequisites, NEEDS, type Report, searchPath } from "../engine/prerequisites";
import { hostMirror } from "../image/mirror";
import { proxyEnvironment } from "./repository";

const PROGRAM = "/usr/sbin/approx";

/**
 * Returns the configuration of approx: where it keeps its files, the user that it runs as, and the one mirror behind
 * `/debian`.
 */
export function approxConfig(settings: {
  cache: string;
  user: string;
  group: string;
  mirror: string;
}): string {
  return [
    `$cache ${settings.cache}`,
    `$user ${settings.user}`,
    `$group ${settings.group}`,
    // Droplets that boot together request the same files, so wait up to 60 s if another approx process is downloading a
    // file.
    "$max_wait 60",
    // A cached package list is checked again after 10 minutes, because a stale one would not match an updated mirror.
    "$interval 10",
    `debian ${settings.mirror}`,
    "",
  ].join("\n");
}

/** Creates the caching server. Several labs may share its directory. The cache is set up on the first connection. */
export function approxServer(directory: string, report: Report): Server {
  let ready: Promise<Cache> | undefined;
  const start = async (): Promise<Cache> => {
    try {
      return await readyCache(directory, report);
    } catch (error) {
      ready = undefined;
      throw error;
    }
  };
  // Pause new connections, because approx would never see any data that this process reads from them.
  return createServer({ pauseOnConnect: true }, socket => {
    ready ??= start();
    ready.then(
      cache => serve(socket, cache),
      (error: unknown) => {
        report(`droplets cannot get Debian's packages: ${messageOf(error)}`);
        socket.destroy();
      },
    );
  });
}

/** The settings with which approx is started. */
interface Cache {
  readonly config: string;
  readonly environment: Record<string, string>;
}

export async function installApprox(report: Report): Promise<void> {
  const wasInstalled = await access(PROGRAM).then(
    () => true,
    () => false,
  );
  await ensurePrerequisites(NEEDS.cache, report);
  // Installing the approx package enables a socket that listens on all interfaces. The lab does not need it, so disable it.
  if (!wasInstalled)
    await execa("systemctl", ["disable", "--now", "approx.socket"], { reject: false, timeout: 20_000 });
}

async function readyCache(directory: string, report: Report): Promise<Cache> {
  await installApprox(report);
  const cache = path.join(directory, "cache");
  await mkdir(cache, { recursive: true, mode: 0o700 });
  const config = path.join(directory, "approx.conf");
  const { stdout: group } = await execa("id", ["-gn"], { timeout: 10_000 });
  const mirror = (await hostMirror()) ?? "http://deb.debian.org/debian";
  await writeFile(config, approxConfig({ cache, user: userInfo().username, group, mirror }), { mode: 0o600 });
  return { config, environment: { PATH: searchPath(), ...(await proxyEnvironment()) } };
}

function serve(socket: Socket, { config, environment }: Cache): void {
  const child = spawn(PROGRAM, ["--config", config], {
    stdio: [socket, socket, "ignore"],
    env: environment,
  });
  // Close the connection when approx exits or fails, or when the connection itself fails.
  child.once("error", () => socket.destroy());
  child.once("exit", () => socket.destroy());
  socket.once("error", () => socket.destroy());
}
