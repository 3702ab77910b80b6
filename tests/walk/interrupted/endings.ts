/** The ways in which an update ends before its time. */
import type { FaultSpec } from "../../../lab/api/faults";

/** A step of an update, and what the update prints at that step. */
export const STEPS = {
  "the host key is renamed": /PrivateKey \S+-host-key|NodePool \S+ creat/,
  "the SSH key is added": /SshKey \S+ creat/,
  "a droplet is created": /Droplet \S+ creating/,
  "a node joins": /joining through/,
  "a join has ended": /-join created/,
  "a pool is reconciled": /-reconcile creating/,
  "the reserved IP moves": /ReservedIpAssignment \S+ creating/,
  "a removal begins": /-leave deleting/,
  "tasks stop": /more for its tasks to stop/,
  "a node has left": /left the swarm/,
  "a droplet is deleted": /Droplet \S+ deleting/,
} as const;

/** The faults of the API. The provider repeats a request after a 503, so the rest of the update goes on for a while. */
export const API_FAULTS = {
  "new droplets get 503": { method: "POST", path: "^/v2/droplets$", status: 503, times: 50 },
  "new droplets get 422": { method: "POST", path: "^/v2/droplets$", status: 422, times: 50 },
  "a droplet's response is lost": { method: "POST", path: "^/v2/droplets$", status: 504, executed: true },
  "new keys get 403": { method: "POST", path: "^/v2/account/keys$", status: 403, times: 50 },
  "deletions of keys get 403": { method: "DELETE", path: "^/v2/account/keys/", status: 403, times: 50 },
  "assignments get 403": { method: "POST", path: "^/v2/reserved_ips/.*/actions$", status: 403, times: 50 },
  "deletions of droplets get 403": { method: "DELETE", path: "^/v2/droplets/", status: 403, times: 50 },
} as const satisfies Record<string, FaultSpec>;

export type Step = keyof typeof STEPS;
export type ApiFault = keyof typeof API_FAULTS;
export type Ending = ApiFault | `${"Ctrl-C" | "SIGKILL"} when ${Step}`;

export function interruptionsAt(...steps: readonly Step[]): Ending[] {
  return steps.flatMap(step => [`Ctrl-C when ${step}`, `SIGKILL when ${step}`] as const);
}
