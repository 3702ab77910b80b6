/** Runs shell commands with the real Pulumi CLI in the test's project, which has a state of its own. */
import { spawnSync } from "node:child_process";

import { inStack } from "./stack-folder";

const CLI = `"${process.execPath}" -r "${require.resolve("sucrase/register")}" "${require.resolve("../../../commands/cli")}"`;
/** The time limit of a script and of a test, in ms. */
export const LIMIT = 600_000;

/** Runs a script in which `swarm` is this package's CLI, and returns its stdout. @throws If the script fails. */
export function runWithPulumi(script: string, env: NodeJS.ProcessEnv, input = ""): string {
  const { status, stdout, stderr } = spawnSync("sh", ["-ec", `swarm() { ${CLI} "$@"; }; ${script}`], {
    cwd: inStack("."),
    input,
    encoding: "utf8",
    timeout: LIMIT,
    env: {
      ...process.env,
      PULUMI_BACKEND_URL: `file://${inStack("state")}`,
      PULUMI_HOME: inStack("state"),
      PULUMI_CONFIG_PASSPHRASE: "test",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      ...env,
    },
  });
  if (status !== 0) throw new Error(stdout + stderr);
  return stdout;
}
