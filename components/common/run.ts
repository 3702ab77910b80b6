/** Helpers for the current run of the Pulumi program: how it was started, per-run values, and waiting for Outputs. */
import * as pulumi from "@pulumi/pulumi";

let plugin = false;

/**
 * Marks this process as the component provider plugin that serves other languages. Pulumi starts one plugin process per
 * run, and calls it for each component.
 */
export function serveAsPlugin(): void {
  plugin = true;
}

/** Returns whether this process is the component provider plugin that serves other languages. */
export const isPlugin = (): boolean => plugin;

/**
 * Returns a getter that calls `make` once per Pulumi run and caches the result. In tests, one process executes several
 * runs.
 */
export function oncePerRun<Value>(make: () => Value): () => Value {
  const valuesByRun = new WeakMap<object, Value>();
  return () => {
    // Each run has its own resource monitor. A plugin serves a single run, so any constant key will do.
    const run = plugin ? valuesByRun : (pulumi.runtime.getMonitor() ?? valuesByRun);
    if (!valuesByRun.has(run)) valuesByRun.set(run, make());
    return valuesByRun.get(run) as Value;
  };
}

/** The checks that stacks have started. An error does not end a Pulumi program, so a new cluster must wait for them. */
export const stackChecks = oncePerRun((): Promise<void>[] => []);

/** The deployments of the stacks that the program has declared so far. The removal of an own host waits for them. */
export const stackDeployments = oncePerRun((): Promise<unknown>[] => []);

/** What decides where a service of a compose file may run. */
export interface DeclaredService {
  /** Its name in the swarm. */
  readonly name: string;
  readonly constraints: readonly string[];
  readonly hasMounts: boolean;
}

/** For each stack that the program has declared so far, a function that returns its services. */
export const stackServices = oncePerRun((): (() => Promise<DeclaredService[] | undefined>)[] => []);

/**
 * Awaits a Pulumi input and returns its value, or `undefined` if the value is unknown during a preview. A plain `apply`
 * cannot do this, because Pulumi skips the callback for an unknown value.
 */
export async function known<T>(input: pulumi.Input<T>): Promise<pulumi.Unwrap<T> | undefined> {
  let value: pulumi.Unwrap<T> | undefined;
  // The result of `isSecret` is not needed. It is awaited because it resolves even if Pulumi skips the `apply`
  // callback.
  await pulumi.isSecret(pulumi.output(input).apply(resolved => void (value = resolved)));
  return value;
}

/** Returns a pending promise and the function that resolves it. */
export function deferred<Value>(): [Promise<Value>, (value: Value | Promise<Value>) => void] {
  let fulfil: (value: Value | Promise<Value>) => void = () => undefined;
  const promise = new Promise<Value>(resolve => (fulfil = resolve));
  return [promise, fulfil];
}
