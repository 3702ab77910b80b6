/** Extracts what `deletionProtection` needs from the Pulumi state saved by the last update. */
import { lastState } from "./read";
import { undeclaredStacks } from "./stacks";

/** Returns the names of the markers that Pulumi still protects. */
export async function protectedMarkers(): Promise<string[]> {
  const markers = (await lastState()).all<{ isOn: boolean }>("DeletionProtection");
  return markers.filter(({ outputs }) => outputs.isOn !== false).map(({ name }) => name);
}

/** Returns a cluster's stacks that the program has not declared so far, and whose removal would delete volumes unchecked. */
export async function unguardedRemovals(cluster: string): Promise<string[]> {
  const state = await lastState();
  const markers = await protectedMarkers();
  const ownKey = state.byName<{ sshHostKey: string }>("SwarmCluster").get(cluster)?.sshHostKey;
  const isOnCluster = (key: unknown) =>
    typeof key !== "string" || typeof ownKey !== "string" || key.trim() === ownKey.trim();
  return undeclaredStacks(state)
    .filter(stack => stack.removesVolumes && !stack.obeysProtection && isOnCluster(stack.hostKey))
    .filter(({ namePrefix }) => !markers.includes(`${namePrefix}-stack-deletionProtection`))
    .map(({ name }) => name);
}
