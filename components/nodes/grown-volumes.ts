/**
 * The refresh that stores the size of a block volume that was grown outside of Pulumi.
 *
 * A plain refresh fails before it starts the program. Pulumi lets the provider compare the volume with its last inputs,
 * and the provider takes the difference for an attempt to shrink the volume, even with `ignoreChanges`. The variable
 * turns that comparison off: https://www.pulumi.com/docs/iac/cli/environment-variables/
 */
export const REFRESH_GROWN_VOLUMES =
  "`pulumi refresh --target '**:Volume::*'` once, with the environment variable `PULUMI_ENABLE_LEGACY_REFRESH_DIFF=true`";
