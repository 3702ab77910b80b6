import type { Inputs } from "../../../components/swarm/commands/script";
import { FakeHost, type Outcome } from "./fake-host";

export const CLUSTER = "the-cluster";
export const LABEL = "digitalocean-swarm";
/** The rotations of a new swarm. */
const NONE = { "worker-token": 0, "manager-token": 0, "unlock-key": 0, "root-ca": 0 };
/** Makes a manager of a swarm that has seen these rotations. */
export function seen(rotations: Readonly<Record<string, number>> = {}): FakeHost {
  const host = new FakeHost().manager();
  const labels = Object.entries({ ...NONE, ...rotations }).map(([what, number]) => [
    `${LABEL}.${what}`,
    String(number),
  ]);
  host.engine.swarm.Spec.Labels = Object.fromEntries(labels) as Record<string, string>;
  return host;
}
/** The time limit for the lock. */
export const bounds = { LOCK_SECONDS: 1 };

/** Asks for these rotations, and for no others. */
export function rotateAll(host: FakeHost, rotations: Partial<Inputs["rotate"]>): Promise<Outcome> {
  const none = { CA_ROTATION: 0, WORKER_TOKEN_ROTATION: 0, MANAGER_TOKEN_ROTATION: 0 };
  return host.run(
    "rotate",
    { CLUSTER, ...none, ROTATE_SECONDS: 15, AWAITS_CA: true, ...rotations },
    { bounds },
  );
}
