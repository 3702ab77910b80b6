import * as sdkState from "@pulumi/pulumi/runtime/state";

import { mockMonitor } from "./run";

/**
 * Returns whether this run can register error hooks. A unit test cannot, because it has mocks instead of an engine. With
 * a CLI that lacks the support, registering a hook would fail the program.
 */
export function supportsErrorHooks(): boolean {
  // The SDK has no public API for this.
  const { getStore } = sdkState as { getStore?: () => { supportsErrorHooks?: boolean } };
  return !mockMonitor() && getStore?.().supportsErrorHooks === true;
}
