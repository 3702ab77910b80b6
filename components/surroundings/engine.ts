/** What Pulumi's engine offers in this run. Unlike the rest of this folder, every layer may import this file. */
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import * as sdkState from "@pulumi/pulumi/runtime/state";

import { isPlugin } from "../common/run";
import { hasEngine, mockMonitor } from "./mocked";

/**
 * Returns whether the Pulumi CLI has started this process for this run, so that a second CLI finds the same backend. That
 * is not the case for an inline program of the Automation API, which has the folder and the environment of its host.
 */
export function isStartedByCli(): boolean {
  if (!hasEngine() || mockMonitor()) return false;
  const { PULUMI_NODEJS_MONITOR: address } = process.env;
  // The host of an inline program may be a Pulumi program itself, which has another resource monitor.
  const monitor = pulumi.runtime.getMonitor() as { getChannel(): { getTarget(): string } } | undefined;
  return (
    isPlugin() || (address !== undefined && monitor?.getChannel().getTarget().endsWith(address) === true)
  );
}

/**
 * Returns whether this run can register error hooks. A unit test cannot, because it has mocks instead of an engine. With
 * a CLI that lacks the support, registering a hook would fail the program.
 */
export function supportsErrorHooks(): boolean {
  // The SDK has no public API for this.
  const { getStore } = sdkState as { getStore?: () => { supportsErrorHooks?: boolean } };
  return !mockMonitor() && getStore?.().supportsErrorHooks === true;
}

/** Returns whether this run can register transforms. Mocks cannot. */
export const supportsTransforms = (): boolean => hasEngine() && !mockMonitor();

/**
 * Returns the folder with Pulumi.yaml, or `undefined` if the run has no project. With `main` in Pulumi.yaml, the program
 * runs in another folder.
 */
export function projectFolder(): string | undefined {
  return hasEngine() ? path.resolve(pulumi.runtime.getRootDirectory()) : undefined;
}
