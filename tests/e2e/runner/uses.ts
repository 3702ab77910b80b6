/** Records which commands a run really starts, and which components it deploys. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import type { Step } from "../../../lab/drivers/driver";

/**
 * Makes this process and its children record their uses in a file.
 * @param isResumed - Whether to keep the uses of an interrupted run.
 */
export function recordUses(file: string, isResumed: boolean): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, "", { flag: isResumed ? "a" : "w" });
  const preload = JSON.stringify(path.join(__dirname, "record-command.cjs"));
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --require ${preload}`;
  process.env.SWARM_USES = file;
}

/** Records the components that a program has created itself. The `Swarm` within a `SwarmCluster` does not count. */
export function recordComponents(steps: readonly Pick<Step, "urn">[]): void {
  if (!process.env.SWARM_USES) return;
  const types = new Set(steps.flatMap(({ urn }) => /digitalocean-swarm:index:(\w+)/.exec(urn)?.[1] ?? []));
  appendFileSync(process.env.SWARM_USES, [...types].map(type => `component ${type}\n`).join(""));
}
