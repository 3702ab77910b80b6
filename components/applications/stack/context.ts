import * as pulumi from "@pulumi/pulumi";

import type { StackHistory } from "../../last-state/stacks";
import type { OpenPortsOutput } from "../../network/ports";
import type { ProgramCluster } from "../../ssh/access";
import { WITH_DOCKER } from "../../ssh/sudo";
import { type Connection, dialLimitsFor } from "../../swarm/commands/connections";
import type { ClusterAccess, SwarmStackArgs } from "./args";
import type { Hazard } from "./hazard";

/**
 * SSH connection timeout for the manager. It can be short, because the manager has booted long before a stack is deployed.
 */
const SSH_SECONDS = 60;

/** The values that the resources of a stack share. */
export interface StackContext {
  /** The label that error messages use for this stack, such as `SwarmStack "shop"` or `stacks.shop`. */
  readonly errorPrefix: string;
  /** What messages put before the name of a setting, such as `stacks.shop.`. */
  readonly settingPrefix: string;
  /** The Pulumi name of the `SwarmStack`. It is the prefix of its child resources' names. */
  readonly resourceName: string;
  /** The stack's name in the swarm. */
  readonly name: string;
  readonly history: Promise<StackHistory>;
  readonly args: SwarmStackArgs;
  /** The arguments that stand in the wrong place. */
  readonly argumentHazards: readonly Hazard[];
  readonly parent: pulumi.Resource;
  /** The URN of the `SwarmStack`. Each deployed service carries this URN as a label. */
  readonly owner: pulumi.Output<string>;
  /** The cluster, if it is defined in the same Pulumi program as the stack. */
  readonly cluster?: ProgramCluster;
  /** The ports that the cluster's firewall opens, if this program knows them. */
  readonly openPorts?: pulumi.Output<OpenPortsOutput | undefined>;
  /** The swarm's ID, if the cluster comes from `clusterFromStack` or a standalone `Swarm`. */
  readonly clusterId?: pulumi.Output<string | undefined>;
  readonly connection: pulumi.Output<Connection>;
  /** `timeoutSeconds`, or its default. */
  readonly seconds: number;
}

/** Returns the prefix that lets a stack's Command use Docker. The SSH user of a cluster is in the group `docker`. */
export const dockerPrefix = ({ cluster }: StackContext): string => (cluster ? "" : WITH_DOCKER);

/** Returns the SSH connection that the stack's Commands use to reach the manager. */
export function connectionTo(access: pulumi.Input<ClusterAccess>): pulumi.Output<Connection> {
  return pulumi.secret(access).apply(({ proxy, ...login }) => {
    const common = { ...dialLimitsFor(SSH_SECONDS), privateKey: login.privateKey };
    return { ...common, ...login, ...(proxy ? { proxy: { ...common, ...proxy } } : {}) };
  });
}
