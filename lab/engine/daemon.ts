/** Starts and stops the lab's private Docker engine, which has its own data directory, socket and log. */
import { spawn } from "node:child_process";
import { access, mkdir, open, readFile, rm, writeFile } from "node:fs/promises";

import { execa } from "execa";

import { ensureCgroups } from "./cgroups";
import { chainsExist, engineRuns, removeChains } from "./chains";
import { enginePaths } from "./paths";
import { type Report, searchPath } from "./prerequisites";
import { isAlive, waitFor } from "./wait";

const START_MS = 60_000;
const STOP_MS = 30_000;

/**
 * Starts dockerd in the background. It keeps running after this process exits.
 * @param responds - Returns whether the daemon responds on its socket.
 * @throws If the user is not root, or if the daemon does not respond in time. A timeout error includes the tail of the
 * daemon's log.
 */
export async function startDaemon(responds: () => Promise<boolean>, report: Report): Promise<void> {
  if (process.getuid?.() !== 0) {
    throw new Error(
      "no Docker engine is running, and starting one requires root: run as root, or start Docker",
    );
  }
  const paths = enginePaths();
  report("starting a container engine");
  await ensureCgroups(report);
  await mkdir(paths.directory, { recursive: true, mode: 0o700 });
  await mkdir(paths.run, { recursive: true, mode: 0o700 });
  // If Docker's iptables chains do not exist yet, this daemon will create them. Record that in a marker file, because
  // `stopDaemon` must not remove chains that another Docker engine created.
  if (!(await chainsExist())) await writeFile(ownChainsMark(), "");
  const log = await open(paths.log, "w", 0o600);
  // The lab's networks are isolated by default, so the engine needs neither a default bridge nor IP forwarding. Networks
  // without an explicit range get one from the block reserved for benchmarks (RFC 2544), which nothing else uses.
  const args = [
    `--pidfile=${paths.pidFile}`,
    `--data-root=${paths.dataRoot}`,
    `--exec-root=${paths.run}/exec`,
    `--host=unix://${paths.socket}`,
    "--bridge=none",
    "--ip-forward=false",
    "--default-address-pool=base=198.19.0.0/16,size=24",
  ];
  const daemon = spawn("dockerd", args, {
    detached: true,
    stdio: ["ignore", log.fd, log.fd],
    env: { ...process.env, PATH: searchPath() },
  });
  let failure: Error | undefined;
  daemon.once("error", error => (failure = error));
  daemon.unref();
  await log.close();
  const tail = async (): Promise<string> => `Last lines of ${paths.log}:\n${await lastLines(paths.log, 15)}`;
  await waitFor({ what: "dockerd to respond", timeoutMs: START_MS, advice: tail }, async () => {
    if (await responds()) return true;
    if (failure !== undefined) throw new Error("dockerd could not be started", { cause: failure });
    if (daemon.exitCode !== null) {
      throw new Error(`dockerd exited with status ${daemon.exitCode}. ${await tail()}`);
    }
    return undefined;
  });
}

/** Stops the dockerd that the lab started. Never stops any other Docker engine. */
export async function stopDaemon(report: Report): Promise<void> {
  const paths = enginePaths();
  const pid = await ownPid(paths.pidFile);
  if (pid === undefined) return;
  report("stopping the lab's container engine");
  process.kill(pid, "SIGTERM");
  await waitFor(
    {
      what: `dockerd (process ${pid}) to exit`,
      timeoutMs: STOP_MS,
      advice: `See ${paths.log}; if it hangs, kill it with: kill -9 ${pid}`,
    },
    () => Promise.resolve(isAlive(pid) ? undefined : true),
  );
  await unmountData();
  if ((await exists(ownChainsMark())) && !(await engineRuns())) await removeChains();
  await rm(paths.run, { recursive: true, force: true });
}

/**
 * Unmounts dockerd's data directory. dockerd bind-mounts the directory onto itself. If dockerd is killed, the mount remains,
 * and a later dockerd does not clean it up.
 */
async function unmountData(): Promise<void> {
  const { dataRoot } = enginePaths();
  const mounts = await readFile("/proc/self/mounts", "utf8");
  if (mounts.split("\n").some(line => line.split(" ")[1] === dataRoot))
    await execa("umount", ["--recursive", dataRoot], { env: { PATH: searchPath() }, timeout: 10_000 });
}

/** Removes the data of a stopped engine. */
export async function removeData(): Promise<void> {
  await unmountData();
  await rm(enginePaths().directory, { recursive: true, force: true });
}

/** Returns whether the lab's private Docker engine has a data directory, whether or not the engine is running. */
export async function dataExists(): Promise<boolean> {
  return exists(enginePaths().dataRoot);
}

async function exists(file: string): Promise<boolean> {
  return access(file).then(
    () => true,
    () => false,
  );
}

function ownChainsMark(): string {
  return `${enginePaths().run}/own-chains`;
}

/**
 * Returns the daemon's process id, or `undefined` if it is not running. The pid file may be stale and its id reused by
 * another process, so the command line is checked too.
 */
async function ownPid(pidFile: string): Promise<number | undefined> {
  const pid = Number.parseInt(await readFile(pidFile, "utf8").catch(() => ""), 10);
  if (!(pid > 1) || !isAlive(pid)) return undefined;
  const command = await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "");
  return command.split("\0").includes(`--pidfile=${pidFile}`) ? pid : undefined;
}

/** Returns the last lines of a file, for an error message. */
export async function lastLines(file: string, count: number): Promise<string> {
  const text = await readFile(file, "utf8").catch(() => "(the file could not be read)");
  return text.trimEnd().split("\n").slice(-count).join("\n");
}
