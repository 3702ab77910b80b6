/** Reads and rotates the swarm's join tokens, root CA and unlock key. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { SwarmContext } from "../commands/context";
import { idOf, relayWarnings, resultIn, resultOf, stdoutOf } from "../commands/result";
import { BOUNDS, input, type Inputs } from "../commands/script";
import { rejoinTriggerOf } from "../released-states";
import { digest } from "../updates/software";
import type { Initialised, JoinTokens } from "./bootstrap";
import type { Member } from "./join";
import { isFirstUpdate } from "./survey";

/** How long to wait for all nodes to renew their certificates after the root CA is rotated. */
const ROTATE_SECONDS = 600;

/**
 * Returns the newest join tokens that Pulumi's state has. Somebody may have replaced those tokens since, so a join uses
 * them only in a new swarm, or if no manager has responded. Secret.
 */
export function storedTokens(context: SwarmContext, { firstTokens }: Initialised): pulumi.Output<JoinTokens> {
  return firstTokens.apply(async first => {
    const { generations, rotation } = await context.last;
    const isSameSwarm = generations.includes(context.settings.generation);
    return rotation?.stdout && isSameSwarm ? parseTokens(context, rotation.stdout) : first;
  });
}

const parseTokens = ({ namePrefix }: SwarmContext, stdout: string): JoinTokens =>
  JSON.parse(resultIn(stdout, "join tokens", `${namePrefix}-rotation`)) as JoinTokens;

/** The join tokens for the swarm's outputs, and the Command that has read them. */
export interface CurrentTokens {
  /** Secret. */
  readonly tokens: pulumi.Output<JoinTokens>;
  readonly rotation: remote.Command;
}

/**
 * Creates the Command that makes the requested rotations, and then reads the join tokens. Rotating the root CA also
 * replaces the tokens. Lowering a rotation number is refused.
 *
 * The Command runs again whenever a node has joined or was reconciled, because the tokens may have changed without
 * Pulumi. It runs after the repairs, because a rotation of the root CA waits for every node. In a new cluster it runs
 * no script, and the first tokens count.
 *
 * @param after - The Command that has removed the entries of lost nodes.
 */
export function rotateAndReadTokens(
  context: SwarmContext,
  { bootstrapped, firstTokens }: Initialised,
  members: readonly Member[],
  after: pulumi.Resource,
): CurrentTokens {
  const { settings } = context;
  const { caRotation, workerTokenRotation, managerTokenRotation } = settings;
  const mustRun = pulumi
    .all([bootstrapped, isFirstUpdate(context)])
    .apply(
      ([report, isFirst]) =>
        !isFirst ||
        !report.hasTokens ||
        report.caRotation !== caRotation ||
        report.workerRotation !== workerTokenRotation ||
        report.managerRotation !== managerTokenRotation,
    );
  const stdin = bootstrapped.apply(async report =>
    input({
      CLUSTER: report.clusterId,
      CA_ROTATION: caRotation,
      WORKER_TOKEN_ROTATION: workerTokenRotation,
      MANAGER_TOKEN_ROTATION: managerTokenRotation,
      ROTATE_SECONDS,
      AWAITS_CA: caRotation > Math.max(report.caRotation, (await context.last).rotation?.caRotation ?? 0),
    } satisfies Inputs["rotate"]),
  );
  const nodeIds = pulumi.all(members.map(({ id }) => id));

  const rotation = context.apply(
    {
      name: "rotation",
      script: "rotate",
      alsoOnCreate: mustRun,
      about: "swarm",
      on: context.firstManager,
      stdin,
      triggers: [
        `${caRotation} ${workerTokenRotation} ${managerTokenRotation}`,
        rejoinTriggerOf(settings),
        nodeIds.apply(ids => digest(ids.toSorted().join(" "))),
      ],
      // The time limit includes waiting for the swarm's membership lock.
      seconds: 2 * BOUNDS.LOCK_SECONDS + ROTATE_SECONDS + 4 * BOUNDS.WAIT_SECONDS,
      secret: true,
    },
    { dependsOn: after },
  );
  relayWarnings(
    rotation,
    context.last.then(last => last.triggersOf("rotation")),
  );

  const tokens = pulumi
    .all([firstTokens, stdoutOf(rotation)])
    .apply(([first, stdout]) => (stdout ? parseTokens(context, stdout) : first));
  return { tokens: pulumi.secret(tokens), rotation };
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
