/** Reads what the last update has registered. */
import { lastState } from "./read";

/** Returns an output that one of this package's components has registered in the last update. */
export async function lastOutput(type: string, name: string, output: string): Promise<unknown> {
  return (await lastState()).byName<Record<string, unknown>>(type).get(name)?.[output];
}

export async function isInLastState(urn: string): Promise<boolean> {
  return (await lastState()).has(urn);
}
