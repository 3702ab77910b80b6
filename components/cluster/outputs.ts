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

/**
 * Returns a cluster's outputs as an object, ready to be exported from your Pulumi program. Outputs that are not set are
 * omitted.
 */
export function outputsOf(
  cluster: Readonly<Partial<Record<keyof typeof OUTPUTS, unknown>>>,
): Readonly<Record<string, unknown>> {
  const names = Object.keys(OUTPUTS) as (keyof typeof OUTPUTS)[];
  // Omit outputs that are `undefined`, because Pulumi would warn about them.
  return Object.fromEntries(
    names.filter(name => cluster[name] !== undefined).map(name => [name, cluster[name]]),
  );
}
