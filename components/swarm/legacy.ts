/**
 * LEGACY: keeps the triggers and inputs that versions 0.1.0 and 0.2.0 have given to their Commands, because upgrading the
 * package must not change those clusters. tests/upgrade contains states of both versions.
 */
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { LastSwarm } from "../last-state/swarm";
import type { SwarmContext } from "./commands/context";
import type { Inputs } from "./commands/script";
import { rejoinTriggerOf, type SwarmSettings } from "./resolve";

/**
 * Returns the trigger that makes every host join again when `generation` or `reconcile` changes. Join Commands created by
 * version 0.1.0 lack this trigger. They get it only once the user sets one of the two options, so that upgrading this
 * package makes no host join again.
 */
export function rejoinTriggers(
  settings: SwarmSettings,
  bootstrapped: pulumi.Output<{ readonly hasTokens: boolean }>,
): pulumi.Output<string[]> {
  const { generation, reconcile } = settings;
  // `hasTokens` is false only for a swarm that an older version initialised.
  return bootstrapped.apply(({ hasTokens }) =>
    hasTokens || generation > 0 || reconcile !== "" ? [rejoinTriggerOf(settings)] : [],
  );
}

/**
 * Returns whether the nodes already have the desired software, although no rollout has brought them their `daemon`
 * settings. Version 0.2.0 wrote those settings at a node's first boot instead. Without this exception, upgrading the
 * package would drain each node of such a cluster, only to write the same settings again.
 */
export function gotDaemonSettingsAtBoot(
  last: LastSwarm,
  firstManager: string,
  desired: { readonly dockerVersion: string; readonly maintenance: string },
): boolean {
  // Versions up to 0.2.0 embedded their scripts in Commands. Later versions copy the scripts to each manager.
  const { join, copiedTo } = last.node(firstManager);
  const isFromEarlyVersion = join !== undefined && copiedTo === undefined;

  // Version 0.2.0 saved the other two settings as "DOCKER_VERSION MAINTENANCE", unless both had their defaults.
  const [saved] = last.savedSettings("rollout") ?? [];
  const { dockerVersion, maintenance } = desired;
  const areOthersUnchanged =
    saved === undefined
      ? dockerVersion === "any" && maintenance === ""
      : saved === `${dockerVersion} ${maintenance}`;

  return isFromEarlyVersion && areOthersUnchanged;
}

/**
 * Returns the stdin that version 0.2.0 gave a pool's reconcile Command, or `undefined` if the pool's settings have
 * changed since. Reusing that stdin keeps the Command from running, so an upgrade of this package works even while a
 * node is down.
 *
 * @param lastStdin - The old Command's stdin: a script with its parameters in the second-to-last line.
 * @param savedSettings - The pool settings that version 0.2.0 saved in Pulumi's state before applying them. If applying them
 * failed, the nodes may have only some of them. Undefined after the first successful `pulumi up` with this version.
 */
export function reusableLegacyStdin(
  lastStdin: string | undefined,
  savedSettings: readonly unknown[] | undefined,
  values: Inputs["reconcile-pool"],
): string | undefined {
  // The old script ends with the Python call `run(main, key=value, ...)`. Look for each current value in that call.
  const keywordArguments = Object.entries<unknown>({ ...values }).map(([key, value]) => {
    const argument = typeof value === "object" ? JSON.stringify(value) : value;
    return `${key.toLowerCase()}=${JSON.stringify(argument)}`;
  });

  const nodes = values.ROSTER.map(({ name, labels, availability }) => [name, labels, availability]);
  const call = lastStdin?.slice(lastStdin.lastIndexOf("\nrun(main")) ?? "";
  const isSame =
    (!savedSettings || isDeepStrictEqual(savedSettings.slice(2), nodes)) &&
    keywordArguments.every(argument => call.includes(`, ${argument}, `) || call.includes(`, ${argument})\n`));
  return isSame ? lastStdin : undefined;
}

/**
 * Version 0.1.0 created Commands to rotate the tokens and the root CA. Deleting those Commands would fail, because
 * their delete scripts refuse to undo a rotation. So this function keeps them in the state as Commands that do nothing.
 */
export function retireRotations({ namePrefix, toControl, last, parent }: SwarmContext): void {
  pulumi.output(last.then(({ formerRotations }) => formerRotations)).apply(names => {
    for (const name of names)
      new remote.Command(`${namePrefix}-${name}`, { connection: toControl }, { parent, protect: false });
  });
}
