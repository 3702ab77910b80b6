/** Reads and rotates the swarm's join tokens, root CA and unlock key. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { known } from "../../common/run";
import type { Role } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { idOf, resultOf } from "../commands/result";
import { BOUNDS, input, type Inputs } from "../commands/script";
import type { Initialised, JoinTokens } from "./bootstrap";

/** How long to wait for all nodes to renew their certificates after the root CA is rotated. */
const ROTATE_SECONDS = 600;

/**
 * Returns the current join tokens: the swarm's original tokens, or those of the last rotation. Secret. Rotating the root CA
 * also replaces the tokens. Lowering a rotation number is refused.
 *
 * A rotation needs the control endpoint, which may be assigned later. A new cluster needs no rotation, so its tokens
 * resolve without waiting for the endpoint: the `apply` below waits only for the Output that it returns.
 */
export function joinTokens(
  context: SwarmContext,
  { bootstrapped, firstTokens }: Initialised,
): Readonly<Record<Role, pulumi.Output<string>>> {
  const { caRotation, workerTokenRotation, managerTokenRotation } = context.settings;
  const needsNoRotation = pulumi.all([bootstrapped, context.last.then(last => last.hasRotated)]).apply(
    ([report, hasRotated]) =>
      report.hasTokens &&
      report.caRotation === caRotation &&
      report.workerRotation === workerTokenRotation &&
      report.managerRotation === managerTokenRotation &&
      // Once any token or the CA has been rotated, always run the `rotate` script. The original tokens are no longer valid,
      // so the script must report an error if the user resets an option such as `caRotation` to its original value.
      !hasRotated,
  );
  const stdin = bootstrapped.clusterId.apply(CLUSTER =>
    input({
      CLUSTER,
      CA_ROTATION: caRotation,
      WORKER_TOKEN_ROTATION: workerTokenRotation,
      MANAGER_TOKEN_ROTATION: managerTokenRotation,
      ROTATE_SECONDS,
    } satisfies Inputs["rotate"]),
  );
  const rotation = context.apply({
    name: "rotation",
    script: "rotate",
    alsoOnCreate: needsNoRotation.apply(isUnchanged => !isUnchanged),
    about: "control endpoint",
    on: "control",
    stdin,
    // The time limit includes waiting for the swarm's membership lock.
    seconds: 2 * BOUNDS.LOCK_SECONDS + ROTATE_SECONDS + 4 * BOUNDS.WAIT_SECONDS,
    secret: true,
  });

  const keepsFirstTokens = async (): Promise<boolean> => {
    if ((await context.last).hasRotated) return false;
    // A preview does not know the report of a new swarm, which needs no rotation.
    if ((await known(needsNoRotation)) ?? true) return true;
    // A rotation that Pulumi has skipped still has its former input.
    const appliedStdin = await known(rotation.stdin);
    return appliedStdin !== undefined && appliedStdin !== (await known(stdin));
  };
  const tokens = pulumi
    .output(keepsFirstTokens())
    .apply(keeps =>
      keeps ? firstTokens : resultOf(rotation, "join tokens").apply(text => JSON.parse(text) as JoinTokens),
    );
  return {
    worker: pulumi.secret(tokens.apply(({ worker }) => worker)),
    manager: pulumi.secret(tokens.apply(({ manager }) => manager)),
  };
}

/**
 * Returns the key that unlocks managers, and rotates it if requested. The key is read again whenever the managers' settings
 * were applied, because turning autolock off and on again generates a new key.
 */
export function readUnlockKey(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  managersReconciled: remote.Command,
): pulumi.Output<string> {
  const { unlockKeyRotation: ROTATION } = context.settings;
  const command = context.apply({
    name: "unlock-key",
    script: "unlock-key",
    about: "control endpoint",
    on: "control",
    stdin: clusterId.apply(CLUSTER => input({ CLUSTER, ROTATION } satisfies Inputs["unlock-key"])),
    triggers: [idOf(managersReconciled), String(ROTATION)],
    seconds: BOUNDS.LOCK_SECONDS + 60,
    secret: true,
  });

  return pulumi.secret(resultOf(command, "unlock key"));
}
