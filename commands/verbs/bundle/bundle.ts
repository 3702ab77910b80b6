import { readFileSync } from "node:fs";
import * as path from "node:path";

import { eachOf, messageOf } from "../../common/process";
import { REDACTED, redactor, textsIn } from "../../common/redact";
import { inspectCluster } from "../../inspect/inspect";
import type { Source } from "../../pulumi/cli";
import { type Cluster, hostsOf, secretsIn } from "../../pulumi/cluster";
import { type Config, readConfig } from "../../pulumi/config";
import { clusterOf, componentOf } from "../../pulumi/current-cluster";
import { readStack, type Stack } from "../../pulumi/state";
import { Ssh } from "../../remote/ssh";
import { buildReport, formatReport } from "../status/report";

const SCRIPT = readFileSync(path.join(__dirname, "scripts", "collect.sh"), "utf8");
const AT_A_TIME = 12;
const SECONDS = 300;

/** `bundle`: prints the cluster's status, configuration and logs for a bug report. */
export async function main(
  source: Source,
  { lines, config }: { readonly lines: number; readonly config?: string },
): Promise<void> {
  process.stdout.write(await bundle(await readStack(source), await readConfig(source, config), lines));
}

/**
 * Collects the status, the configuration and the logs of a cluster in one text. Masks the stack's known secrets, and
 * anything that looks like a secret.
 * @param lines - How many of the last lines of each log to include.
 */
async function bundle(stack: Stack, config: Config, lines: number): Promise<string> {
  const cluster = clusterOf(stack);
  const entries = Object.entries(config.entries);
  const redactedEntries = entries.map(([key, { value, secret }]) => [key, secret ? REDACTED : value]);
  const sections = await Ssh.within(cluster, ssh => collectSections(cluster, ssh, lines));
  const text = [...sections, ["configuration", JSON.stringify(Object.fromEntries(redactedEntries), null, 2)]]
    .map(([title = "", content = ""]) => `==== ${title} ====\n\n${content.trim()}\n`)
    .join("\n");
  const secrets = entries.flatMap(([, { value, secret }]) => (secret ? textsIn(value) : []));

  // The stack's outputs may be missing, outdated, or only some of the cluster's.
  const outputs = [stack.outputs, componentOf(cluster, stack.state)?.outputs ?? {}];
  return redactor([...outputs.flatMap(secretsIn), ...secrets])(text);
}

/** Returns the title and text of each section of the bundle: the cluster's status, and each host's logs. */
async function collectSections(cluster: Cluster, ssh: Ssh, lines: number): Promise<string[][]> {
  const report = buildReport(cluster, await inspectCluster(cluster, ssh));
  const hosts = await eachOf(hostsOf(cluster), AT_A_TIME, async ({ name }) => [
    name,
    await collectHostLogs(ssh, name, lines),
  ]);
  return [["status", formatReport(report)], ["status, in JSON", JSON.stringify(report, null, 2)], ...hosts];
}

/** Returns a host's logs and state, or the reason why they could not be read. */
export async function collectHostLogs(ssh: Ssh, name: string, lines: number): Promise<string> {
  try {
    const { stdout, stderr } = await ssh.bash(name, SCRIPT, [String(lines)], { seconds: SECONDS });
    return stdout + stderr;
  } catch (error) {
    return `could not collect logs: ${messageOf(error)}`;
  }
}
