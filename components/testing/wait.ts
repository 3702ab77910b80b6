/** Waits for the end of a program under mocks, which Pulumi's SDK has no function for. */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { runInThisContext } from "node:vm";

import * as pulumi from "@pulumi/pulumi";

import { organizationName } from "../common/log";
import { mockMonitor } from "../surroundings/mocked";

/** The number of turns of the event loop without a call of the mocks, after which a program counts as finished. */
const QUIET_TURNS = 3;
const POLL_MS = 20;
const IDLE_SECONDS = 60;
const STUCK = `waitForProgram has waited ${IDLE_SECONDS} s for resources whose inputs do not resolve. If the program has failed earlier, construct its resources in the function that you pass to waitForProgram`;

/**
 * Runs a Pulumi program under the mocks that the test has set, and waits until the program has registered all its
 * resources. A program that succeeds then leaves nothing for the next test. Without an argument, waits for the resources that the
 * test has already constructed, as in `afterEach(() => waitForProgram())`.
 *
 * @param program - Constructs the resources, or imports the module that constructs them.
 * @returns What `program` has returned. Rejects with the first error that occurs during the wait, so pass `program` to
 * assert a refusal.
 *
 * @example
 * const cluster = await waitForProgram(() => new SwarmCluster("swarm", args));
 * await assert.rejects(waitForProgram(() => new SwarmStack("shop", invalidArgs)), /replicas/);
 */
export async function waitForProgram(): Promise<void>;
export async function waitForProgram<Result>(program: () => Result): Promise<Awaited<Result>>;
export async function waitForProgram(program?: () => unknown): Promise<unknown> {
  const monitor = mockMonitor();
  if (!monitor)
    throw new Error("waitForProgram needs mocks: call `await pulumi.runtime.setMocks(swarmMocks())` first");

  const errors: unknown[] = [];
  const addError = (error: unknown): void => void errors.push(error);
  const activity = new MockActivity(monitor);
  const restoreListeners = divertUnhandledRejections(addError);

  let result: unknown;
  const run = async (): Promise<void> => {
    // Vitest passes an object to a function that is used as a hook.
    if (typeof program === "function") result = await program();
    do await pulumi.runtime.disconnect();
    while (await activity.continues());
  };
  const hasEnded = run()
    .catch(addError)
    .then(() => true);

  try {
    // After an error, Pulumi waits forever for the resources that depend on the failed resource.
    while (errors.length === 0 && !(await Promise.race([hasEnded, sleep(POLL_MS, false)]))) {
      // A test runner that has given up on this wait starts the next test, whose errors must reach the runner.
      if (mockMonitor() !== monitor) throw new Error("new mocks were set while waitForProgram was waiting");
      if (activity.idleSeconds > IDLE_SECONDS) addError(new Error(STUCK));
    }
    while (await activity.continues());
  } finally {
    restoreListeners();
  }

  if (errors.length === 0) return result;
  await forgetPendingResources(monitor.mocks);
  throw errors[0];
}

/** Counts the requests that a program sends to Pulumi's mock monitor. */
class MockActivity {
  private readonly pending = new Set<Promise<unknown>>();
  private requests = 0;
  private lastRequest = process.uptime();

  public constructor(monitor: object) {
    const methods = monitor as Record<string, (...args: unknown[]) => unknown>;
    for (const name of ["registerResource", "readResource", "invoke"]) {
      const method = methods[name]?.bind(monitor);
      methods[name] = (...args) => {
        this.requests++;
        this.lastRequest = process.uptime();
        const request = Promise.resolve(method?.(...args)).finally(() => this.pending.delete(request));
        this.pending.add(request);
        return request;
      };
    }
  }

  /** The time since the last request. */
  public get idleSeconds(): number {
    return process.uptime() - this.lastRequest;
  }

  /** Waits for the pending requests, and returns whether the program has sent further requests since. */
  public async continues(): Promise<boolean> {
    const { requests } = this;
    await Promise.allSettled(this.pending);
    for (let turn = 0; turn < QUIET_TURNS; turn++) await nextTurn();
    return this.requests !== requests;
  }
}

/**
 * Passes unhandled rejections to `listener` instead of the test runner, until the returned function is called. Pulumi
 * reports an error as an unhandled rejection of each promise that has waited for the failed value.
 */
function divertUnhandledRejections(listener: (error: unknown) => void): () => void {
  // Jest gives a test a copy of `process`, which receives no events.
  const realProcess = runInThisContext("process") as NodeJS.Process;
  const listeners = realProcess.listeners("unhandledRejection");
  realProcess.removeAllListeners("unhandledRejection").on("unhandledRejection", listener);

  return () => {
    realProcess.off("unhandledRejection", listener);
    for (const former of listeners) realProcess.on("unhandledRejection", former);
  };
}

/**
 * Starts a new run with the same mocks. Otherwise the resources that a failed program has left pending would block the
 * next wait, and Pulumi would report them as leaked promises when the process exits.
 */
function forgetPendingResources(mocks: pulumi.runtime.Mocks): Promise<void> {
  return pulumi.runtime.setMocks(
    mocks,
    pulumi.getProject(),
    pulumi.getStack(),
    pulumi.runtime.isDryRun(),
    organizationName(),
  );
}
