/** Reads the steps and changes of a run from the Pulumi engine's events. */
import type { EngineEvent } from "@pulumi/pulumi/automation";

import type { Changes, Step } from "./driver";

/** A Pulumi event with its arrival time, in ms since the epoch. Pulumi's own timestamps have only whole seconds. */
export interface TimedEvent {
  readonly event: EngineEvent;
  readonly at: number;
}

/** Returns what the run did to each resource, in the order in which the steps finished. Failed steps are omitted. */
export function stepsOf(seen: readonly TimedEvent[]): Step[] {
  const started = new Map<string, number>();
  const steps: Step[] = [];
  for (const { event, at } of seen) {
    const begun = event.resourcePreEvent?.metadata;
    if (begun) started.set(`${begun.op} ${begun.urn}`, at);
    const done = event.resOutputsEvent?.metadata;
    const start = done && started.get(`${done.op} ${done.urn}`);
    if (done && start !== undefined) steps.push({ urn: done.urn, op: done.op, started: start, ended: at });
  }
  return steps;
}

/** Returns the numbers of created, updated, replaced, deleted and unchanged resources from Pulumi's summary event. */
export function changesOf(seen: readonly TimedEvent[]): Changes {
  const counts = seen.findLast(({ event }) => event.summaryEvent)?.event.summaryEvent?.resourceChanges;
  const { create = 0, update = 0, replace = 0, delete: deleted = 0, same = 0 } = counts ?? {};
  return { create, update, replace, delete: deleted, same };
}
