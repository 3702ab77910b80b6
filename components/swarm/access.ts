import * as pulumi from "@pulumi/pulumi";

import { known } from "../common/run";
import { type AccessOutput, otherClusters, ownHostKeys } from "../ssh/access";
import { proxyOutput } from "../ssh/resolve";
import type { SwarmContext } from "./commands/context";

/** Address and SSH credentials of a `Swarm`'s control endpoint. Pass it as the `cluster` of a `SwarmStack`. */
export interface SwarmAccessOutput extends Omit<AccessOutput, "hostKey"> {
  /** The first manager's `hostKey`. Without it, the host is not verified. */
  readonly hostKey?: string;
}

/**
 * Returns the login with which stacks are deployed. It is unknown in the preview of a new swarm.
 *
 * @param prerequisites - Outputs that must resolve before a stack is deployed. The login waits for them, but does not
 * depend on their resources. Otherwise Pulumi would redeploy each stack whenever a node is added or removed.
 */
export function accessTo(
  { args, controlAddress, firstManager }: SwarmContext,
  clusterId: pulumi.Output<string>,
  prerequisites: readonly pulumi.Output<unknown>[],
): pulumi.Output<SwarmAccessOutput> {
  const { port, user, proxy } = args.ssh;
  const privateKey = pulumi.output(args.ssh.privateKey);
  const hostKey = pulumi.output(firstManager.hostKey).apply(key => {
    if (key !== undefined && !args.cluster) ownHostKeys().add(key.trim());
    return key?.trim();
  });

  const access = pulumi.secret({
    host: pulumi
      .all([controlAddress, clusterId])
      .apply(([address]) => Promise.all(prerequisites.map(known)).then(() => address)),
    port,
    user,
    privateKey,
    ...(firstManager.hostKey === undefined ? {} : { hostKey }),
    ...(proxy ? { proxy: proxyOutput(proxy, privateKey) } : {}),
  });
  // With the swarm's ID, a stack is deployed again after `generation` has formed a new swarm.
  otherClusters.set(access, { clusterId });
  return access;
}
