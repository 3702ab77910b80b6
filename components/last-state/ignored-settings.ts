/**
 * Refuses the settings that a component would ignore, unless it already runs with them. The component lists those
 * settings in its output `ignoredSettings`. A `SwarmStack` has hazards instead: see applications/stack/hazards.ts.
 */
import * as pulumi from "@pulumi/pulumi";

import { raise, type ValidationError } from "../common/errors";
import { log } from "../common/log";
import { oncePerRun } from "../common/run";
import { lastStateOf } from "./components";
import { lastState } from "./read";
import type { LastState } from "./state";

type ComponentType = "SwarmCluster" | "Swarm" | "SwarmIngress";

export interface IgnoredSetting extends ValidationError {
  /** Returns whether the setting was in effect until now. It is asked only of a state that cannot list the setting. */
  readonly wasInEffect?: (state: LastState) => boolean;
  /** LEGACY: the first format of the state that lists this kind of setting in `ignoredSettings`. */
  readonly listedSince?: number;
}

export interface SettingsOwner {
  readonly type: ComponentType;
  readonly name: string;
  readonly errorPrefix: string;
  /** Whether the arguments restore a lost cluster, which nothing may delay. */
  readonly isRestored?: boolean;
}

const pathsByComponent = oncePerRun(() => new Map<string, string[]>());

/** Returns the output that lists a component's ignored settings. */
export function ignoredSettingsOutput(type: ComponentType, name: string): { ignoredSettings: string[] } {
  return { ignoredSettings: pathsByComponent().get(`${type} ${name}`) ?? [] };
}

/**
 * Warns of the ignored settings that the component already runs with.
 * @throws InvalidArgsError that lists the others.
 */
export async function refuseIgnoredSettings(
  { type, name, errorPrefix, isRestored }: SettingsOwner,
  settings: readonly IgnoredSetting[],
): Promise<void> {
  if (settings.length === 0) return;
  const { ignoredSettings: earlier } = ignoredSettingsOutput(type, name);
  pathsByComponent().set(`${type} ${name}`, [...earlier, ...settings.map(({ path }) => path)]);

  // The component's aliases are known once its constructor has returned.
  const { readError } = await lastState();
  const state = await lastStateOf(type === "SwarmIngress" ? "ingress" : "swarm", name);
  const outputs = state.byName<{ ignoredSettings: string[]; stateFormat: number }>(type).get(name) ?? {};
  // A component has no outputs until an update has completed it.
  const isNew = Object.values<unknown>(outputs).every(value => !value);

  const alreadyRuns = ({ path, wasInEffect, listedSince = 0 }: IgnoredSetting): boolean => {
    if (isNew) return Boolean(isRestored) || readError !== undefined;
    const listed = (outputs.stateFormat ?? 0) >= listedSince ? outputs.ignoredSettings : undefined;
    return listed?.includes(path) ?? !wasInEffect?.(state);
  };
  raise(
    errorPrefix,
    settings.filter(setting => !alreadyRuns(setting)).map(({ path, reason }) => ({ path, reason })),
  );

  for (const { path, reason } of settings) void log.warn(`${errorPrefix}: ${path}: ${reason}`);
}

/** Returns options that delay a component's registration until {@link refuseIgnoredSettings} has passed. */
export function afterSettingsCheck(
  owner: SettingsOwner,
  settings: readonly IgnoredSetting[],
  opts: pulumi.ComponentResourceOptions,
): pulumi.ComponentResourceOptions {
  if (settings.length === 0) return opts;
  return pulumi.mergeOptions(opts, {
    dependsOn: refuseIgnoredSettings(owner, settings).then<never[]>(() => []),
  });
}
