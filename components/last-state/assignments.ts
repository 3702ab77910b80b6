/** Extracts facts about the assignments of reserved IPs from the Pulumi state saved by the last update. */
import { lastState } from "./read";
import type { LastState } from "./state";

interface Assignment {
  readonly ipAddress: string;
  readonly dropletId: number;
}

/** Returns whether an earlier update may have made an assignment without recording it. */
export async function mayBeUnrecorded(assignment: Assignment): Promise<boolean> {
  return lacksOnlyAssignment(await lastState(), assignment);
}

/** Returns whether a state has the IP and the droplet, but not their assignment. */
export function lacksOnlyAssignment(state: LastState, { ipAddress, dropletId }: Assignment): boolean {
  const isRecorded = state
    .all<Assignment>("ReservedIpAssignment")
    .some(({ outputs }) => outputs.ipAddress === ipAddress && outputs.dropletId === dropletId);
  return !isRecorded && state.hasId(ipAddress) && state.hasId(String(dropletId));
}
