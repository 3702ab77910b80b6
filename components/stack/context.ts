import * as pulumi from "@pulumi/pulumi";

import type { StackHistory } from "../last-state/stacks";
import type { OpenPortsOutput } from "../network/ports";
import type { OwnCluster } from "../ssh/access";
import { type Connection, patienceFor } from "../swarm/commands/connections";
import type { ClusterAccess, SwarmStackArgs } from "./args";

/** How long to try to reach the manager. It has booted long before. */
const SSH_SECONDS = 60;

/** The values that the resources of a stack share. */
export interface StackContext {
  /** How errors name the `SwarmStack`. */
  readonly subject: string;
  /** The name of the `SwarmStack`, with which those of its resources begin. */
  readonly stem: string;
  /** The stack's name in the swarm. */
  readonly name: string;
  readonly history: Promise<StackHistory>;
  readonly args: SwarmStackArgs;
  readonly parent: pulumi.Resource;
  /** The URN of the `SwarmStack`. Each service has it as a label. */
  readonly owner: pulumi.Output<string>;
  /** The cluster, if it is of the same program. */
  readonly cluster?: OwnCluster;
  /** What the firewall opens, if the program knows it. */
  readonly openPorts?: pulumi.Output<OpenPortsOutput | undefined>;
  readonly connection: pulumi.Output<Connection>;
  /** `timeoutSeconds`, or its default. */
  readonly seconds: number;
}

/** Returns the connection of the stack's Commands. */
export function connectionTo(access: pulumi.Input<ClusterAccess>): pulumi.Output<Connection> {
  return pulumi.secret(access).apply(({ proxy, ...login }) => {
    const common = { ...patienceFor(SSH_SECONDS), privateKey: login.privateKey };
    return { ...common, ...login, ...(proxy ? { proxy: { ...common, ...proxy } } : {}) };
  });
}
