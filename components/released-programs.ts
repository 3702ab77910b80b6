/**
 * Keeps programs and configurations for the released commits 6a7ebbe and 05cfbd2 working without a change. Names that
 * 6a7ebbe had for something are translated to today's names here, so that other code need not handle them.
 */
import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs as Args } from "./args";
import { type Fault, InvalidArgsError, raise } from "./common/faults";
import { type Keys, now, text, truth } from "./common/kinds";
import type { HostFacts, SwarmNode as TodaysSwarmNode } from "./nodes/node";
import { resolve } from "./resolve";
import type { SwarmArgs as TodaysSwarmArgs } from "./swarm/args";
import type { DockerApiOutput } from "./swarm/docker-api/docker-api";
import type { SwarmOptions } from "./swarm/options";
import { Swarm as TodaysSwarm } from "./swarm/swarm";
import { SwarmCluster as TodaysCluster } from "./swarm-cluster";

export type { DockerApiOptions as DockerApiArgs } from "./args";
export { raise } from "./common/faults";
export type { FirewallOptions as FirewallArgs, VpcOptions as VpcArgs } from "./network/args";
export type {
  ManagerPoolOptions as ManagerPoolArgs,
  NodeOptions as NodeArgs,
  PoolOptions as PoolArgs,
} from "./nodes/args";
export type { NodeSpec as SwarmRole } from "./nodes/node";
export type { SshOptions as SshArgs } from "./ssh/args";

/** Arguments whose lists may be read-only. */
type Lenient<T> = T extends pulumi.OutputInstance<unknown> | Promise<unknown> | pulumi.Resource
  ? T
  : T extends readonly (infer Item)[]
    ? readonly Lenient<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]: Lenient<T[Key]> }
      : T;

/** Keys of `swarm` that exist no more, or have another name now. */
export interface FormerSwarmOptions {
  /** The former name of `reconcile`. */
  readonly rejoin?: string | number;
  /** Leave it out: encrypted overlay networks do not pass a cloud firewall, so `true` is refused. */
  readonly encryptedOverlays?: boolean;
}

/** Keys of `swarm` that only the released commits had. */
export const FORMER_SWARM = {
  rejoin: now(text),
  encryptedOverlays: now(truth),
} satisfies Keys<FormerSwarmOptions>;

/** Arguments of `SwarmCluster`. */
export interface SwarmClusterArgs extends Omit<Args, "swarm"> {
  readonly swarm?: SwarmOptions & FormerSwarmOptions;
}

/** Returns every fault in the arguments of a `SwarmCluster` named `name`; none if they are sound. */
export function validate(name: string, args: Lenient<SwarmClusterArgs>): Fault[] {
  try {
    resolve(name, clusterArgs(name, args));
    return [];
  } catch (error) {
    if (error instanceof InvalidArgsError) return [...error.faults];
    throw error;
  }
}

/** A Docker Swarm on DigitalOcean. The stacks of this package's own program have the same outputs. */
export class SwarmCluster extends TodaysCluster {
  declare public readonly dockerApi?: DockerApiOutput & Pick<pulumi.Output<DockerApiValues>, "apply">;

  /**
   * @param name - Prefix of every resource's name and every hostname: lower case letters, digits and hyphens.
   * @throws InvalidArgsError that lists every fault, before any resource is created.
   */
  public constructor(name: string, args: Lenient<SwarmClusterArgs>, opts?: pulumi.ComponentResourceOptions) {
    super(name, clusterArgs(name, args), opts);
    const api = this.dockerApi;
    // In 6a7ebbe `dockerApi` was a single Output, whose `apply` programs may call. As the property is not enumerable, it
    // does not become part of the stack's outputs.
    if (api) Object.defineProperty(api, "apply", { value: applyOf(pulumi.output({ ...api })) });
  }
}

type DockerApiValues = pulumi.UnwrappedObject<DockerApiOutput>;

function applyOf(values: pulumi.Output<DockerApiValues>): pulumi.Output<DockerApiValues>["apply"] {
  return values.apply.bind(values);
}

function clusterArgs(name: string, { swarm, ...args }: Lenient<SwarmClusterArgs>): Args {
  return {
    ...args,
    ...(swarm ? { swarm: swarmOptions(`SwarmCluster "${name}"`, "swarm", swarm) } : {}),
  } as Args;
}

function swarmOptions(
  subject: string,
  path: string,
  { rejoin, encryptedOverlays, ...options }: Lenient<SwarmOptions & FormerSwarmOptions>,
): SwarmOptions {
  if (encryptedOverlays)
    raise(subject, [
      {
        path: `${path}.encryptedOverlays`,
        reason:
          "cannot be: encrypted overlay networks use ESP (IP protocol 50), which a DigitalOcean firewall cannot allow, so nothing would pass between nodes. Encrypt in the application (TLS) what must not be readable in the VPC",
      },
    ]);
  return { ...options, ...(rejoin === undefined ? {} : { reconcile: String(rejoin) }) } as SwarmOptions;
}

/** A host that is a node or becomes one. You can leave out its `role` and `pool` in a {@link SwarmPool}. */
export type SwarmNode = Omit<TodaysSwarmNode, "role" | "pool"> &
  Partial<Pick<TodaysSwarmNode, "role" | "pool">>;

/** Nodes that get their labels and availability together. */
export interface SwarmPool {
  readonly name: string;
  readonly nodes: readonly SwarmNode[];
}

/** `deletedWith`, under this name or its former one. */
type DeletedWith = Pick<TodaysSwarmArgs, "deletedWith"> | { readonly lifetime: pulumi.Resource };
type CommonSwarmArgs = Omit<TodaysSwarmArgs, "nodes" | "options" | "controlAddress" | "deletedWith"> &
  DeletedWith & {
    readonly options?: Lenient<SwarmOptions & FormerSwarmOptions>;
  };
type NodesInPools = CommonSwarmArgs & {
  readonly managers: SwarmPool;
  readonly workers: readonly SwarmPool[];
  /** @default the first manager's public address; that manager cannot be replaced then */
  readonly controlAddress?: pulumi.Input<string>;
};

/** Arguments of `Swarm`. */
export type SwarmArgs =
  | (CommonSwarmArgs & Pick<TodaysSwarmArgs, "controlAddress"> & { readonly nodes: readonly SwarmNode[] })
  | NodesInPools;

/** Turns hosts that answer SSH into a Docker Swarm, wherever they come from. */
export class Swarm extends TodaysSwarm {
  /**
   * @param name - Prefix of every resource's name.
   * @throws InvalidArgsError that lists every fault, before any resource is created.
   */
  public constructor(name: string, args: SwarmArgs, opts?: pulumi.ComponentResourceOptions) {
    const options = args.options && swarmOptions(`Swarm "${name}"`, "options", args.options);
    const deletedWith = "lifetime" in args ? args.lifetime : args.deletedWith;
    const todays = { ...("nodes" in args ? args : flat(args)), options, deletedWith, lifetime: undefined };
    super(name, todays as TodaysSwarmArgs, opts);
  }

  /** The former name of `firstManager`. */
  public get firstManagerIn(): pulumi.Output<HostFacts> {
    return this.firstManager;
  }
}

/** Returns the arguments with all nodes in one list. */
function flat({
  managers,
  workers,
  ...args
}: NodesInPools): Omit<TodaysSwarmArgs, "options" | "deletedWith"> {
  const nodes = [managers, ...workers].flatMap((pool, i) =>
    pool.nodes.map(node => ({ ...node, role: i === 0 ? "manager" : "worker", pool: pool.name }) as const),
  );
  const address = managers.nodes[0]?.host.apply(({ publicAddress }) => publicAddress) ?? "";
  return { controlAddress: address, ...args, nodes };
}
