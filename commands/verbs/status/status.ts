/** `status`: shows nodes, services and data, and reports each problem with its fix. */
import { setTimeout as sleep } from "node:timers/promises";

import { EXIT_ERROR, EXIT_PROBLEM, type Json, print, show } from "../../common/print";
import { inspectCluster } from "../../inspect/inspect";
import { viewOf } from "../../inspect/membership";
import type { Source } from "../../pulumi/cli";
import type { Cluster } from "../../pulumi/cluster";
import { readConfig } from "../../pulumi/config";
import { readStack } from "../../pulumi/state";
import { Ssh } from "../../remote/ssh";
import { accountChecker } from "./account";
import { checkPorts } from "./ports";
import { buildReport, formatReport } from "./report";
import { clusterWithStacks } from "./services";
import { checkUrls } from "./urls";

/** The pause between two refreshes of `status --watch`, in ms. */
const REDRAW_MS = 5000;

/** `status`: inspects the cluster and prints the report, repeatedly with `--watch`. */
export async function main(source: Source, options: Json & { readonly watch?: boolean }): Promise<void> {
  const stack = await readStack(source);
  const cluster = clusterWithStacks(stack);
  const inspectAccount = accountChecker(cluster, stack, {
    readConfig: () => readConfig(source),
    readStack: () => readStack(source),
  });
  await Ssh.within(cluster, async ssh => {
    ssh.advisesAccess = false;
    do {
      const [{ inspection, ports, urls }, account] = await Promise.all([
        inspectSite(cluster, ssh),
        inspectAccount(),
      ]);
      const report = buildReport(cluster, inspection, new Date(), account, ports, urls);
      // Clear the screen only once the new report is ready, so that the previous report stays visible until then.
      if (options.watch && !options.json) print("\u001b[2J\u001b[H");
      show(options, report, formatReport);
      process.exitCode = report.healthy ? 0 : report.looked ? EXIT_PROBLEM : EXIT_ERROR;
      if (options.watch) await sleep(REDRAW_MS);
    } while (options.watch);
  });
}

/** Inspects the cluster, and only then requests its ports and URLs, so that the CPU samples do not include those requests. */
async function inspectSite(cluster: Cluster, ssh: Ssh) {
  const inspection = await inspectCluster(cluster, ssh, { checksAssets: true });
  const swarm = viewOf(inspection.swarm);
  const [ports, urls] = await Promise.all([
    checkPorts(cluster, inspection),
    swarm && checkUrls(cluster, swarm),
  ]);
  return { inspection, ports, urls };
}
