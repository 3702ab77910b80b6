/** Adds latency to the lab's API and to the managers' SSH. */
import * as assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import * as path from "node:path";

import { execa, type Subprocess } from "execa";

import type { Lab } from "../../lab";
import { timed } from "../application/site";

export const LATENCY_MS = 50;
const START_MS = 30_000;

/** @param addresses - The control endpoints, at which the latency is checked. */
export async function withLatency(
  lab: Lab,
  addresses: readonly string[],
  act: () => Promise<void>,
): Promise<void> {
  const managers = (await lab.droplets()).filter(({ hostname }) => hostname.includes("manager"));
  const delays: Subprocess[] = [];
  try {
    for (const { hostname } of managers) {
      const script = ["python3", path.join(__dirname, "delay.py"), String(LATENCY_MS)];
      const delay = execa("nsenter", ["--net", "--target", await pidOf(lab, hostname), ...script]);
      delays.push(delay);
      await Promise.race([delay, once(delay.stdout, "data", { signal: AbortSignal.timeout(START_MS) })]);
    }
    for (const address of addresses) await assertDelayed(address);
    await lab.behave({ responseMs: LATENCY_MS });

    await act();
  } finally {
    for (const delay of delays) delay.stdin?.end();
    await Promise.all([...delays, lab.behaveAsUsual()]);
  }
}

async function pidOf(lab: Lab, hostname: string): Promise<string> {
  const { socket, container } = await lab.container(hostname);
  const inspect = ["inspect", "--format", "{{.State.Pid}}", container];
  return (await execa("docker", ["--host", `unix://${socket}`, ...inspect])).stdout;
}

async function assertDelayed(address: string): Promise<void> {
  const seconds = await timed(async () => {
    const socket = connect(22, address);
    await once(socket, "connect", { signal: AbortSignal.timeout(START_MS) }).finally(() => socket.destroy());
  });
  assert.ok(seconds * 1000 >= LATENCY_MS, `SSH at ${address} is not delayed: connecting took ${seconds} s`);
}
