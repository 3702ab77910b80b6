/** Reads and rotates the swarm's join tokens, root CA and unlock key. */
import { isDeepStrictEqual } from "node:util";

import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { describesChanges, logMessage } from "../../common/log";
import { known } from "../../common/run";
import { COMMAND_NAMES } from "../../last-state/command-names";
import type { SwarmContext } from "../commands/context";
import { findResult, idOf, relayWarnings, resultOf, stdoutOf } from "../commands/result";
import { BOUNDS, input, type Inputs } from "../commands/script";
import { rejoinTriggerOf } from "../resolve";
import { digest } from "../updates/software";
import { askForTokens } from "./ask-managers";
import type { Initialised, JoinTokens } from "./bootstrap";
import type { Member } from "./join";
import { hostsToAsk } from "./joined-hosts";
import { rotatedBetween } from "./rotation-text";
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
    return (isSameSwarm ? tokensIn(rotation?.stdout) : undefined) ?? first;
  });
}

/** Returns the tokens in the output of the Command `read-tokens`, unless that Command has run no script. */
function tokensIn(stdout: string | undefined): JoinTokens | undefined {
  const json = findResult(stdout, "join tokens");
  return json === undefined ? undefined : (JSON.parse(json) as JoinTokens);
}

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
  initialised: Initialised,
  members: readonly Member[],
  after: pulumi.Resource,
): CurrentTokens {
  const { settings } = context;
  const { bootstrapped } = initialised;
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
      AWAITS_CA:
        caRotation > Math.max(report.caRotation, (await context.last).rotation?.numbers.caRotation ?? 0),
    } satisfies Inputs["rotate"]),
  );
  const nodeIds = pulumi.all(members.map(({ id }) => id));
  const numbers = `${caRotation} ${workerTokenRotation} ${managerTokenRotation}`;
  const lastTriggers = context.last.then(last => last.triggersOf(COMMAND_NAMES.tokens));
  void lastTriggers.then(triggers => announceRotation(context, rotatedBetween(triggers?.[0], numbers)));

  const rotation = context.apply(
    {
      name: COMMAND_NAMES.tokens,
      script: "rotate",
      alsoOnCreate: mustRun,
      about: "swarm",
      on: context.firstManager,
      stdin,
      triggers: [
        // The CLI's `deploy` reads these numbers, to say what was rotated.
        numbers,
        rejoinTriggerOf(settings),
        nodeIds.apply(ids => digest(ids.toSorted().join(" "))),
      ],
      // The time limit includes waiting for the swarm's membership lock.
      seconds: 2 * BOUNDS.LOCK_SECONDS + ROTATE_SECONDS + 4 * BOUNDS.WAIT_SECONDS,
      secret: true,
    },
    { dependsOn: after },
  );
  relayWarnings(rotation, lastTriggers);

  return { tokens: pulumi.secret(tokensAfter(context, initialised, rotation)), rotation };
}

/** Says in a preview what the update rotates, if anything. The Commands' names do not tell, because they usually only read. */
function announceRotation({ parent }: SwarmContext, rotated: string): void {
  const text = `rotates ${rotated}`;
  if (rotated && describesChanges()) logMessage(parent, { kind: "changes", text }, `this update ${text}`);
}

/**
 * Returns the tokens that the Command `read-tokens` reads. The result must not depend on that Command: whenever Pulumi
 * replaces the Command, it would first delete the user's resources that use a token, such as a droplet.
 */
function tokensAfter(
  context: SwarmContext,
  initialised: Initialised,
  rotation: remote.Command,
): pulumi.Output<JoinTokens> {
  const { firstTokens, bootstrapped } = initialised;
  const tokens = pulumi.all([firstTokens, bootstrapped]).apply(async ([first, report]) => {
    const result = await known(stdoutOf(rotation).apply(stdout => ({ stdout })));
    if (result) return tokensIn(result.stdout) ?? first;

    // Only a preview, or an update that has skipped the Command, gets here.
    const { caRotation, workerTokenRotation, managerTokenRotation } = context.settings;
    const lastNumbers = (await context.last).rotation?.numbers;
    const isRotating = !isDeepStrictEqual(lastNumbers, {
      caRotation,
      workerTokenRotation,
      managerTokenRotation,
    });
    if (isRotating || !pulumi.runtime.isDryRun()) return pulumi.unknown;

    // An unknown token would show the replacement of each resource that uses the token.
    const current = await askForTokens(await hostsToAsk(context, report.hostname), report.clusterId);
    return current ?? known(storedTokens(context, initialised));
  });
  return tokens as pulumi.Output<JoinTokens>;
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
  void context.last.then(last => {
    const [, lastRotation] = last.triggersOf(COMMAND_NAMES.unlockKey) ?? [];
    if (ROTATION > Number(lastRotation)) announceRotation(context, "the unlock key");
  });

  const command = context.apply({
    name: COMMAND_NAMES.unlockKey,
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
