import { applicationsOn } from "./applications";
import { readConfig } from "./config";
import { refuseOtherName } from "./guards/fixed-settings";
import { refuseNewerState } from "./guards/state-format";
import { STATE_FORMAT } from "./last-state/format";
import { outputsOf } from "./outputs";
import { SwarmCluster } from "./released-programs";
import { skipUnusedTraces } from "./stack-traces";

/**
 * Runs a whole Pulumi program: creates the cluster, the ingress and the stacks that Pulumi.STACK.yaml describes, and returns
 * the program's outputs.
 *
 * @example
 * module.exports = () => swarmFromConfig();
 */
export async function swarmFromConfig(): Promise<Record<string, unknown>> {
  skipUnusedTraces();
  // Check the state's format before reading the configuration, which may have keys that only a newer version knows.
  await refuseNewerState();
  const config = readConfig();
  await refuseOtherName(config.name);
  const cluster = new SwarmCluster(config.name, config.args);
  return { ...outputsOf(cluster), ...applicationsOn(cluster, config), stateFormat: STATE_FORMAT };
}
