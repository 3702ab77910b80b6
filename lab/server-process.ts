/** Starts and stops the background process that serves a lab's API. It keeps running after the starting command exits. */
import { spawn } from "node:child_process";
import { open, readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { lastLines } from "./engine/daemon";
import { labDirectory } from "./engine/paths";
import { isAlive, waitFor } from "./engine/wait";
import type { LabSettings } from "./settings";

/** The timeout for starting the server. It is long because the droplet image may have to be built first. */
const START_MS = 10 * 60_000;
const STOP_MS = 60_000;

/** Returns the file that a lab's server logs to. */
export const serverLog = (name: string): string => path.join(labDirectory(name), "server.log");

/** Returns the URL of a lab's API. */
export const endpointOf = (settings: LabSettings): string => `http://127.0.0.1:${settings.port}`;

/**
 * Returns whether a lab's API responds.
 * @throws If a different lab responds on the same port, for example one with another `SWARM_LAB_HOME`.
 */
export async function responds(settings: LabSettings): Promise<boolean> {
  let range: string;
  try {
    const signal = AbortSignal.timeout(5000);
    const response = await fetch(`${endpointOf(settings)}/lab/status`, { signal });
    if (!response.ok) return false;
    range = ((await response.json()) as { public_range: string }).public_range;
  } catch {
    return false;
  }
  if (range === settings.publicRange) return true;
  throw new Error(
    `another lab (${range}) is listening at ${endpointOf(settings)}: take the lab ` +
      `"${settings.name}" down, then choose another port with --port`,
  );
}

/**
 * Starts the server and waits until it responds.
 * @param report - Receives the server's log lines during startup, such as the progress of the image build.
 * @throws If the server exits or does not respond in time. The error includes the tail of its log.
 */
export async function startServer(settings: LabSettings, report: (line: string) => void): Promise<void> {
  const file = serverLog(settings.name);
  const log = await open(file, "w", 0o600);
  const server = spawn(
    process.execPath,
    ["--require", require.resolve("../tools/register.cjs"), path.join(__dirname, "serve.ts"), settings.name],
    { cwd: path.resolve(__dirname, ".."), detached: true, stdio: ["ignore", log.fd, log.fd] },
  );
  server.unref();
  await log.close();
  await writeFile(pidFile(settings.name), String(server.pid ?? ""), { mode: 0o600 });
  let reported = 0;
  await waitFor(
    {
      what: `the lab's API to respond at ${endpointOf(settings)}`,
      timeoutMs: START_MS,
      advice: async () => `Last lines of ${file}:\n${await lastLines(file, 15)}`,
    },
    async () => {
      const lines = (await readFile(file, "utf8")).split("\n").slice(0, -1);
      for (const line of lines.slice(reported)) report(line.replace(/^\S+ /, ""));
      reported = lines.length;
      if (server.exitCode !== null) throw new Error(`the lab's server exited.\n${await lastLines(file, 15)}`);
      return (await responds(settings)) ? true : undefined;
    },
  );
}

/** Stops a lab's server, if it is running. */
export async function stopServer(name: string): Promise<void> {
  const pid = Number(await readFile(pidFile(name), "utf8").catch(() => ""));
  // The process id may have been reused, so check the command line. Only the end of the path is compared, so that a server
  // started from another checkout is stopped too.
  const command = pid > 1 ? await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "") : "";
  const args = command.split("\0");
  if (args.some(arg => arg.endsWith("/lab/serve.ts")) && args.includes(name)) {
    process.kill(pid, "SIGTERM");
    await waitFor(
      {
        what: `the lab's server (process ${pid}) to exit`,
        timeoutMs: STOP_MS,
        advice: `Kill it with: kill -9 ${pid}`,
      },
      () => Promise.resolve(isAlive(pid) ? undefined : true),
    );
  }
  await rm(pidFile(name), { force: true });
}

function pidFile(name: string): string {
  return path.join(labDirectory(name), "server.pid");
}
