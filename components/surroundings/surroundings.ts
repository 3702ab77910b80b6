/** This folder is the only place in which the components know whether they run in a test. */
import { oncePerRun } from "../common/run";
import { completeMocks } from "../testing/mocks";
import { mockMonitor } from "./mocked";
import { REAL, type Surroundings } from "./real";
import { SIMULATED } from "./simulated";

/**
 * Returns the DigitalOcean account and the local machine of this run. In a user's unit test, both are simulated, and
 * the first call completes the test's mocks: plain mocks would leave a cluster without addresses and keys.
 */
export const surroundings = oncePerRun((): Surroundings => {
  const monitor = mockMonitor();
  if (!monitor || monitor.mocks.simulatesAccount) return REAL;

  monitor.mocks = completeMocks(monitor.mocks);
  return SIMULATED;
});
