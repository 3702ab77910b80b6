/**
 * Removes the hosts that the program of a standalone `Swarm` no longer lists, and then cleans them.
 *
 * Pulumi deletes a Command only after the program has ended, and with the inputs of an earlier update. That is too late
 * to clean the host, and a deletion cannot tell a removal from `pulumi destroy` or a new `identity`. So the program keeps
 * the node's `leave` Command, and changes it into a Command that runs its script in this update, and nothing when deleted.
 */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { log } from "../../common/log";
import { known, stackDeployments } from "../../common/run";
import { type RemovedHost, removedHosts } from "../../last-state/removed-hosts";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { stdoutOf } from "../commands/result";
import { input, type Inputs } from "../commands/script";
import { cleanHost } from "./clean-host";
import { leaveSeconds } from "./leave";

/** What leave.py prints if the swarm no longer has the node. */
const REMOVED = /\bremoved$/m;

/**
 * @param after - The Commands after which the remaining nodes are ready.
 * @param controlAddress - Resolves once the control endpoint leads to a remaining manager.
 */
export function removeUnlistedHosts(
  context: SwarmContext,
  after: pulumi.Resource[],
  controlAddress: pulumi.Output<string>,
): void {
  const { namePrefix, args } = context;
  const listed = args.nodes.flatMap(({ name, formerName = name }) => [name, formerName]);

  pulumi.output(removedHosts(namePrefix, listed)).apply(async hosts => {
    const unfinished = hosts.filter(host => !host.hasLeft || host.login);
    // Deleting the Commands of earlier removals would be a change, so they stay until the next removal.
    if (unfinished.length === 0) {
      for (const host of hosts) leaveNow(context, host);
      return;
    }

    // A deployment in the same update may move a service off the node, or make its volume disposable.
    await Promise.all([controlAddress, ...after.map(({ urn }) => urn)].map(known));
    await Promise.all(stackDeployments());
    await Promise.all(
      unfinished.map(host => cleanOnceRemoved(context, host, leaveNow(context, host, after))),
    );
  });
}

/** Registers a host's `leave` Command, which removes the node unless an earlier update has done that. */
function leaveNow(
  context: SwarmContext,
  host: RemovedHost,
  dependsOn: pulumi.Resource[] = [],
): remote.Command {
  const { timeouts } = context.settings;
  return context.run(
    {
      name: `${host.name}-leave`,
      script: "leave",
      at: "update",
      about: host.name,
      on: "control",
      stdin: input({
        CLUSTER: host.clusterId,
        GENERATION: host.generation,
        NODE_ID: host.nodeId,
        DRAIN_SECONDS: timeouts.drain,
        ...(host.formerName ? { FORMER_NAME: host.formerName } : {}),
        OWN_HOST: host.mayBeDeleted ? "may-be-deleted" : "kept",
      } satisfies Inputs["leave"]),
      seconds: leaveSeconds(timeouts),
      triggers: [host.identity, host.nodeId],
    },
    {
      dependsOn,
      protect: false,
      ignoreChanges: ["triggers", ...(host.hasLeft ? ["connection", "update", "stdin"] : [])],
    },
  );
}

async function cleanOnceRemoved(
  context: SwarmContext,
  { name, nodeId, login }: RemovedHost,
  leave: remote.Command,
): Promise<void> {
  if (pulumi.runtime.isDryRun() || !surroundings().reachesHosts || !login) return;
  // The Command has printed nothing if `--target` has skipped it, or if the node only has a new name.
  if (!REMOVED.test((await known(stdoutOf(leave))) ?? "")) return;

  const connection = await known(context.connectionAt(login.host, login.hostKey));
  if (!connection) return;

  const { level, text } = await cleanHost(name, nodeId, connection);
  await log[level](text, context.parent);
}
