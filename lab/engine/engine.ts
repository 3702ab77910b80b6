/** Finds a running Docker engine, or starts one for the lab. */
import { access } from "node:fs/promises";

import Docker from "dockerode";

import { startDaemon } from "./daemon";
import { enginePaths } from "./paths";
import { ensurePrerequisites, NEEDS, type Report, requireLinux } from "./prerequisites";

const SYSTEM_SOCKET = "/var/run/docker.sock";
/** The timeout for pinging a Docker engine, in ms, so that a hung engine does not block the lab. */
const PROBE_MS = 5_000;

/** A connection to a running Docker engine. */
export interface Engine {
  readonly docker: Docker;
  readonly socket: string;
  /** Whether the lab started this engine, and may therefore stop it. */
  readonly ours: boolean;
}

/** The part of an engine's `/info` that the lab reads. */
export interface EngineInfo {
  readonly CgroupDriver?: string;
  readonly CgroupVersion?: string;
  readonly MemoryLimit?: boolean;
  readonly OSType?: string;
  readonly OperatingSystem?: string;
  readonly SecurityOptions?: readonly string[] | null;
}

/** Creates a client for the Docker engine at a socket, without checking that the engine responds. */
export function connect(socket: string): Docker {
  return new Docker({ socketPath: socket });
}

export async function engineInfo(docker: Docker): Promise<EngineInfo> {
  return (await docker.info()) as EngineInfo;
}

/**
 * Returns a running Docker engine: the one at `DOCKER_HOST` if that is set, otherwise the lab's own, otherwise the system's.
 */
export async function findEngine(): Promise<Engine | undefined> {
  requireLinux();
  const { socket: own } = enginePaths();
  const chosen = process.env.DOCKER_HOST;
  if (chosen !== undefined && chosen !== "") {
    const socket = /^unix:\/\/(.+)$/.exec(chosen)?.[1];
    if (socket === undefined) {
      throw new Error(
        `DOCKER_HOST is ${chosen}: the lab shares files with its droplets, so it needs a local Docker engine. ` +
          "Unset DOCKER_HOST, or set it to a unix:// socket.",
      );
    }
    if (!(await responds(socket))) {
      throw new Error(
        `no Docker engine responds at DOCKER_HOST (${chosen}). Start the engine, or unset DOCKER_HOST.`,
      );
    }
    return usable(socket, socket === own);
  }
  if (await responds(own)) return usable(own, true);
  if (await responds(SYSTEM_SOCKET)) return usable(SYSTEM_SOCKET, false);
  return undefined;
}

/**
 * Finds a running Docker engine, or starts one.
 * @throws If the engine is unsuitable or fails to start. A startup error includes the tail of the engine's log.
 */
export async function ensureEngine(report: Report): Promise<Engine> {
  const found = await findEngine();
  if (found !== undefined) return found;
  await ensurePrerequisites(NEEDS.engine, report);
  // On a machine with an init system, installing the Docker package also starts the engine, so search again.
  const installed = await findEngine();
  if (installed !== undefined) return installed;
  const { socket } = enginePaths();
  await startDaemon(() => responds(socket), report);
  return usable(socket, true);
}

/**
 * Returns whether a Docker engine responds on a socket.
 * @throws If the user has no permission to use the socket.
 */
async function responds(socket: string): Promise<boolean> {
  try {
    await access(socket);
    await new Docker({ socketPath: socket, timeout: PROBE_MS }).ping();
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EACCES") {
      throw new Error(
        `this user has no permission to use the Docker engine at ${socket}: run as root, or join the group "docker"`,
        {
          cause: error,
        },
      );
    }
    return false;
  }
}

async function usable(socket: string, ours: boolean): Promise<Engine> {
  const docker = connect(socket);
  const info = await engineInfo(docker);
  const advice =
    "Unset DOCKER_HOST, or stop that engine. When run as root, the lab then starts its own engine.";
  if (info.OSType !== "linux" || info.OperatingSystem === "Docker Desktop") {
    const kind = info.OperatingSystem ?? "unknown";
    throw new Error(
      `the Docker engine at ${socket} does not run directly on this machine (${kind}). ${advice}`,
    );
  }
  if (info.SecurityOptions?.some(option => option.includes("rootless")) === true) {
    throw new Error(
      `the Docker engine at ${socket} is rootless, but droplets need a rootful engine. ${advice}`,
    );
  }
  return { docker, socket, ours };
}
