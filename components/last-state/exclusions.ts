/**
 * LEGACY: refuses `--exclude` in the update that renames the Commands of command-names.ts.
 *
 * If an excluded resource depends on a resource that the same update renames, Pulumi 3.259 stores the renamed resource
 * twice, and then refuses to open the state. A preview does not notice that. See `getDependencySteps` in
 * https://github.com/pulumi/pulumi/blob/v3.259.0/pkg/resource/deploy/step_generator.go
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";

import * as pulumi from "@pulumi/pulumi";

import { reasonOf, UserError } from "../common/errors";
import { log } from "../common/log";
import { isStartedByCli } from "../surroundings/engine";
import { currentNameOf } from "./command-names";
import { lastState } from "./read";

const PS_MS = 10_000;
const PULUMI_CLI = /(^|\/)pulumi /;

/** @throws UserError if this run has `--exclude`, and a Command in the state still has its old name. */
export async function refuseExclusionsWhileRenaming(): Promise<void> {
  if (!isStartedByCli()) return;

  const commands = (await lastState()).all("Command");
  if (commands.every(({ name, urn }) => urn.includes(":SwarmStack$") || currentNameOf(name) === name)) return;

  if (/ --exclude[ =]/.test(await commandLineOfCli()))
    throw new UserError(
      "this version of digitalocean-swarm renames some of its Commands, and Pulumi can corrupt its state if an update that renames a resource has `--exclude`. Nothing was changed. Run `pulumi up` once without `--exclude`. To keep an edit out of that update, undo the edit until then",
    );
}

/** Returns options that delay a component's registration until {@link refuseExclusionsWhileRenaming} has passed. */
export function afterExclusionCheck(opts: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  if (!isStartedByCli()) return opts;
  return pulumi.mergeOptions(opts, { dependsOn: refuseExclusionsWhileRenaming().then<never[]>(() => []) });
}

/** Returns the command line of the CLI that runs this program, or "" if it is unknown. The engine tells a program no flags. */
async function commandLineOfCli(): Promise<string> {
  try {
    for (let pid = process.ppid; pid > 0;) {
      const args = ["-ww", "-o", "ppid=", "-o", "args=", "-p", String(pid)];
      const { stdout } = await promisify(execFile)("ps", args, { timeout: PS_MS });
      const [, parent = "0", commandLine = ""] = /^\s*(\d+) +(.*)/s.exec(stdout) ?? [];
      if (PULUMI_CLI.test(commandLine)) return commandLine;
      pid = Number(parent);
    }
  } catch (error) {
    void log.debug(`could not read the flags of Pulumi's CLI: ${reasonOf(error)}`);
  }
  return "";
}
