import ts from "typescript";

const CLUSTER = `{
  region: "fra1",
  managers: { count: 3 },
  workers: { web: { count: 2, labels: { tier: "web" } } },
  firewall: { sshFrom: ["192.0.2.7/32"] },
}`;
/** A program that uses the exports of the package and their types. */
export const PROGRAM = `
import * as pulumi from "@pulumi/pulumi";
import {
  clusterFromStack, InvalidArgsError, Swarm, SwarmCluster, type SwarmArgs, type SwarmClusterArgs,
} from "digitalocean-swarm";

const args: SwarmClusterArgs = ${CLUSTER};
const cluster = new SwarmCluster("demo", args);
export const clusterId: pulumi.Output<string> = cluster.clusterId;
export const nodeIds: pulumi.Output<string[]> = cluster.managers.apply(nodes => nodes.map(({ nodeId }) => nodeId));
export const swarmOf = (swarm: SwarmArgs): pulumi.Output<string> => new Swarm("rack", swarm).clusterId;
export const keyOf = (stack: pulumi.StackReference): pulumi.Output<string | undefined> =>
  clusterFromStack(stack).dockerApi.apply(api => api?.key);
const offices: readonly string[] = ["192.0.2.7/32"];
export const withReadOnlyLists = (swarm: SwarmArgs) => [
  new SwarmCluster("demo", { ...args, firewall: { sshFrom: offices } }),
  new Swarm("rack", { ...swarm, options: { addressPools: offices } }),
];
export const portOf = (stack: pulumi.StackReference): pulumi.Output<number> => clusterFromStack(stack).sshPort;
export const faultsOf = (error: unknown): string =>
  error instanceof InvalidArgsError ? error.faults.map(({ path }) => path).join() : "";
// @ts-expect-error A count is a number: the types of the package are no \`any\`.
export const wrong: SwarmClusterArgs = { ...args, managers: { count: "three" } };
`;

/** A user's project. */
export interface Project {
  readonly type: "commonjs" | "module";
  /** The compiler options of its `tsconfig.json`. */
  readonly compiler: ts.CompilerOptions;
}

const { ModuleKind, ModuleResolutionKind } = ts;
/** The kinds of project that people write. */
export const PROJECTS: Readonly<Record<string, Project>> = {
  "TypeScript, CommonJS as in Pulumi's templates": {
    type: "commonjs",
    // Pulumi's template calls this resolution `node`. It ignores `exports`.
    compiler: {
      module: ModuleKind.CommonJS,
      // eslint-disable-next-line @typescript-eslint/no-deprecated -- People's projects have it.
      moduleResolution: ModuleResolutionKind.Node10,
      ignoreDeprecations: "6.0",
    },
  },
  "TypeScript, ES module": {
    type: "module",
    compiler: { module: ModuleKind.Node16, moduleResolution: ModuleResolutionKind.Node16 },
  },
};
