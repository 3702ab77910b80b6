/** Detects Pulumi's mocks. ESLint allows these functions only here and in testing/. */
import * as pulumi from "@pulumi/pulumi";

/** Returns whether a real Pulumi engine runs this program. Unit tests and the rehearsal use mocks instead. */
export const hasEngine = (): boolean => pulumi.runtime.getEngine() !== undefined;

/** The resource monitor that `pulumi.runtime.setMocks` installs. */
interface MockMonitor {
  mocks: pulumi.runtime.Mocks & {
    /** Set by this repository's own tests and by the rehearsal, whose mocks must pass every check of a real deployment. */
    readonly simulatesAccount?: boolean;
  };
}

export function mockMonitor(): MockMonitor | undefined {
  const monitor: object | undefined = pulumi.runtime.getMonitor();
  return monitor && "mocks" in monitor ? (monitor as MockMonitor) : undefined;
}
