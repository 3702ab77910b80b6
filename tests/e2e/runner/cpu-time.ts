/** Measures the CPU time of a scenario while others run beside it. */
import { AsyncLocalStorage } from "node:async_hooks";
import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";

import { descendantsOf, ignoreIfExited } from "../../../lab/drivers/processes";
import { dropletCpuSeconds } from "../../../lab/engine/cgroups";
import { cpuSecondsOf } from "../clients/measured";

const meters = new AsyncLocalStorage<{ seconds: number }>();
let counted = cpuSecondsOf(process.pid).children;

// When a child process exits, the kernel adds its time to one sum. The increase belongs to whoever started the child.
subscribe("child_process", message => {
  const meter = meters.getStore();
  (message as { process: ChildProcess }).process.once("exit", () => {
    const before = counted;
    counted = cpuSecondsOf(process.pid).children;
    if (meter) meter.seconds += counted - before;
  });
});

/** Returns the result of `act`, and the CPU time that the programs that it started and the lab's droplets have used. */
export async function withCpuTime<Result>(
  lab: string,
  act: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly programs: number; readonly droplets: number }> {
  const [meter, before] = [{ seconds: 0 }, await dropletCpuSeconds(lab)];
  const result = await meters.run(meter, act);
  return { result, programs: meter.seconds, droplets: (await dropletCpuSeconds(lab)) - before };
}

/** Returns the CPU time that this process, all processes below it and the lab's droplets have used so far. */
export async function cpuSecondsOfRun(lab: string): Promise<number> {
  const times = descendantsOf(process.pid).flatMap(pid => {
    try {
      return cpuSecondsOf(pid);
    } catch (error) {
      return ignoreIfExited(error);
    }
  });
  return times.reduce((sum, { own, children }) => sum + own + children, await dropletCpuSeconds(lab));
}
