import type * as Nodes from "../nodes/node";

// The interface's own name is its name in the plugin's schema, and so in the SDKs of other languages.
/** A node of a cluster, whose host is always a droplet. */
interface NodeOutput extends Nodes.NodeOutput {
  /** The droplet's ID, as in `digitalocean.Droplet`. Where a resource takes a number, pass `Number(dropletId)`. */
  readonly dropletId: string;
}
export type { NodeOutput as ClusterNodeOutput };

/** Whether an output exists for every cluster, or only with certain settings. */
export type Presence = "always" | "sometimes";

/** The outputs of a cluster. */
export const OUTPUTS = {
  clusterId: "always",
  managers: "always",
  workers: "always",
  controlEndpoint: "always",
  workerToken: "always",
  managerToken: "always",
  unlockKey: "sometimes",
  sshUser: "always",
  sshPort: "always",
  sshPrivateKey: "always",
  sshHostKey: "always",
  sshProxy: "sometimes",
  dockerHost: "always",
  dockerApi: "sometimes",
  tag: "always",
  // LEGACY: the stacks of earlier releases lack this output.
  tags: "sometimes",
  firewallId: "always",
  openPorts: "always",
  vpcId: "always",
  vpcRange: "always",
} as const satisfies Readonly<Record<string, Presence>>;

type OutputName = keyof typeof OUTPUTS;

/**
 * Returns a cluster's outputs as an object, ready to be exported from your Pulumi program. Outputs that are not set are
 * omitted.
 */
export function outputsOf<Cluster extends Readonly<Partial<Record<OutputName, unknown>>>>(
  cluster: Cluster,
): Pick<Cluster, keyof Cluster & OutputName> {
  const names = Object.keys(OUTPUTS) as OutputName[];
  // Omit outputs that are `undefined`, because Pulumi would warn about them.
  return Object.fromEntries(
    names.filter(name => cluster[name] !== undefined).map(name => [name, cluster[name]]),
  ) as Pick<Cluster, keyof Cluster & OutputName>;
}
