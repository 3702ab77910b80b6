import { setTimeout as sleep } from "node:timers/promises";

import type { SshResult } from "../../../lab/ssh";

const MOST = 20;
const PAUSE_MS = 500;

/**
 * Runs a command, and repeats it while the engine refuses it because another change to the swarm came first. A refused
 * command has changed nothing.
 */
export async function unlessOvertaken(run: () => Promise<SshResult>): Promise<SshResult> {
  for (let attempt = 1; ; attempt++) {
    const result = await run();
    if (result.code === 0 || attempt === MOST || !result.stderr.includes("update out of sequence"))
      return result;
    await sleep(PAUSE_MS);
  }
}
