/** Extracts the markers of `deletionProtection` from the Pulumi state saved by the last update. */
import { lastState } from "./read";

/** Returns the names of the markers that Pulumi still protects. */
export async function protectedMarkers(): Promise<string[]> {
  const markers = (await lastState()).all<{ isOn: boolean }>("DeletionProtection");
  return markers.filter(({ outputs }) => outputs.isOn !== false).map(({ name }) => name);
}
