/**
 * Keeps programs and configurations written for the versions 0.1.0 and 0.2.0 working unchanged. This file
 * translates the deprecated names to the current ones, so that no other code has to handle them.
 */
import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs as Args } from "../cluster/args";
import { resolve } from "../cluster/resolve";
import { InvalidArgsError, type ValidationError } from "../common/errors";
import type { HostFacts, SwarmNode as TodaysSwarmNode } from "../nodes/node";
import type { SwarmArgs as TodaysSwarmArgs, SwarmNodeArgs } from "../swarm/args";
import type { DockerApiOutput } from "../swarm/docker-api/docker-api";
import type { SwarmOptions } from "../swarm/options";
import { Swarm as TodaysSwarm } from "../swarm/swarm";
import { SwarmCluster as TodaysCluster } from "../swarm-cluster";

export type { DockerApiOptions as DockerApiArgs } from "../cluster/args";
export { raise } from "../common/errors";
export type { FirewallOptions as FirewallArgs, VpcOptions as VpcArgs } from "../network/args";
export type {
  ManagerPoolOptions as ManagerPoolArgs,
  NodeOptions as NodeArgs,
  PoolOptions as PoolArgs,
} from "../nodes/args";
export type { NodeSpec as SwarmRole } from "../nodes/node";
export type { SshOptions as SshArgs } from "../ssh/args";

/** A version of the argument type `T` that also accepts read-only arrays. */
type Lenient<T> = T extends pulumi.OutputInstance<unknown> | Promise<unknown> | pulumi.Resource
  ? T
  : T extends readonly (infer Item)[]
    ? readonly Lenient<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]: Lenient<T[Key]> }
      : T;

/** Keys of `swarm` that were renamed. */
export interface FormerSwarmOptions {
  /** The former name of `reconcile`. */
  readonly rejoin?: string | number;
}

/** Arguments of `SwarmCluster`. */
export interface SwarmClusterArgs extends Omit<Args, "swarm"> {
  readonly swarm?: SwarmOptions & FormerSwarmOptions;
}

/** Returns all validation errors in the arguments of a `SwarmCluster` named `name`. The list is empty if they are valid. */
export function validate(name: string, args: Lenient<SwarmClusterArgs>): ValidationError[] {
  try {
    resolve(name, toCurrentArgs(args));
    return [];
  } catch (error) {
    if (error instanceof InvalidArgsError) return [...error.faults];
    throw error;
  }
}

/** A Docker Swarm on DigitalOcean. A stack that you deploy from a clone of this repository exports the same outputs. */
export class SwarmCluster extends TodaysCluster {
  declare public readonly dockerApi?: DockerApiOutput & Pick<pulumi.Output<DockerApiValues>, "apply">;

  /**
   * @param name - Prefix of every resource's name and every hostname: lower case letters, digits and hyphens.
   * @throws InvalidArgsError that lists every validation error, before any resource is created.
   */
  public constructor(name: string, args: Lenient<SwarmClusterArgs>, opts?: pulumi.ComponentResourceOptions) {
    super(name, toCurrentArgs(args), opts);
    addApplyToDockerApi(this);
  }

  /** Not for users: makes `instanceof` accept the cluster of `swarmFromConfig`, which is an instance of the base class. */
  public static override [Symbol.hasInstance](value: unknown): boolean {
    return Function.prototype[Symbol.hasInstance].call(this === SwarmCluster ? TodaysCluster : this, value);
  }
}

/** In version 0.1.0, `dockerApi` was a single Output, so existing programs may call `dockerApi.apply`. */
export function addApplyToDockerApi({ dockerApi }: TodaysCluster): void {
  // The added property is not enumerable, which keeps it out of the stack's outputs.
  if (dockerApi)
    Object.defineProperty(dockerApi, "apply", { value: applyOf(pulumi.output({ ...dockerApi })) });
}

type DockerApiValues = pulumi.UnwrappedObject<DockerApiOutput>;

function applyOf(values: pulumi.Output<DockerApiValues>): pulumi.Output<DockerApiValues>["apply"] {
  return values.apply.bind(values);
}

/** Converts a cluster's arguments, which may have deprecated keys in `swarm`, to the current arguments. */
export function toCurrentArgs({ swarm, ...args }: Lenient<SwarmClusterArgs>): Args {
  return {
    ...args,
    ...(swarm ? { swarm: toCurrentOptions(swarm) } : {}),
  } as Args;
}

/** Converts deprecated swarm options: renames `rejoin` to `reconcile`. */
function toCurrentOptions({ rejoin, ...options }: Lenient<SwarmOptions & FormerSwarmOptions>): SwarmOptions {
  return { ...options, ...(rejoin === undefined ? {} : { reconcile: String(rejoin) }) } as SwarmOptions;
}

/** A host that is, or will become, a swarm node. Within a {@link SwarmPool}, `role` and `pool` are optional. */
export type SwarmNode = Omit<TodaysSwarmNode, "role" | "pool"> &
  Partial<Pick<TodaysSwarmNode, "role" | "pool">>;

/** A group of nodes whose labels and availability are applied in one step. */
export interface SwarmPool {
  readonly name: string;
  readonly nodes: readonly SwarmNode[];
}

/** The argument `deletedWith`, or its former name `lifetime`. */
type DeletedWith = Pick<TodaysSwarmArgs, "deletedWith"> | { readonly lifetime: pulumi.Resource };
type CommonSwarmArgs = Omit<TodaysSwarmArgs, "nodes" | "options" | "controlAddress" | "deletedWith"> &
  DeletedWith & {
    readonly options?: Lenient<SwarmOptions & FormerSwarmOptions>;
  };
type NodesInPools = CommonSwarmArgs & {
  readonly managers: SwarmPool;
  readonly workers: readonly SwarmPool[];
  /** @default the first manager's public address; in that case the first manager cannot be replaced */
  readonly controlAddress?: pulumi.Input<string>;
};

/** Arguments of `Swarm`. */
export type SwarmArgs =
  | (CommonSwarmArgs &
      Pick<TodaysSwarmArgs, "controlAddress"> & { readonly nodes: readonly (SwarmNodeArgs | SwarmNode)[] })
  | NodesInPools;

/** Forms a Docker Swarm from any hosts that are reachable over SSH, whether or not they are droplets. */
export class Swarm extends TodaysSwarm {
  /**
   * @param name - Prefix of every resource's name.
   * @throws InvalidArgsError that lists every validation error, before any resource is created.
   */
  public constructor(name: string, args: SwarmArgs, opts?: pulumi.ComponentResourceOptions) {
    // Convert the deprecated forms of the arguments to the current forms, which the base class takes.
    const options = args.options && toCurrentOptions(args.options);
    const deletedWith = "lifetime" in args ? args.lifetime : args.deletedWith;
    const currentArgs = {
      ...("nodes" in args ? args : flattenPools(args)),
      options,
      deletedWith,
      lifetime: undefined,
    };
    super(name, currentArgs as TodaysSwarmArgs, opts);
  }

  /** The former name of `firstManager`. */
  public get firstManagerIn(): pulumi.Output<HostFacts> {
    return this.firstManager;
  }
}

/** Converts arguments with `managers` and `workers` pools to arguments with a single `nodes` list. */
function flattenPools({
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
