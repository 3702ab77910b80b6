import * as pulumi from "@pulumi/pulumi";

import { OUTPUTS, type Presence } from "../cluster/outputs";
import { UserError } from "../common/errors";
import { otherClusters } from "../ssh/access";
import type { SshProxyOutput } from "../ssh/args";
import { surroundings } from "../surroundings/surroundings";
import type { DockerApiOutput } from "../swarm/docker-api/docker-api";
import type { SwarmCluster } from "../swarm-cluster";

/**
 * The outputs of a cluster in another Pulumi stack, under the same names as in `SwarmCluster`. Each output is looked up
 * on first use, so a missing output is an error only in programs that use it.
 */
export interface ClusterOutputs extends Omit<
  SwarmCluster,
  keyof pulumi.ComponentResource | "dockerApi" | "resources" | "sshProxy" | "tags" | "unlockKey"
> {
  /** The tags that the cluster has created, by name. `undefined` unless the stack exports this output. */
  readonly tags: pulumi.Output<Record<string, string> | undefined>;
  /** Key that unlocks a manager after its Docker engine restarts. Secret. `undefined` unless `swarm.autolock` is set. */
  readonly unlockKey: pulumi.Output<string | undefined>;
  /** The bastion that SSH connections go through. The whole object is secret. `undefined` unless `ssh.proxy` is set. */
  readonly sshProxy: pulumi.Output<pulumi.UnwrappedObject<SshProxyOutput> | undefined>;
  /**
   * Address and client certificate of the Docker API over TLS. The whole object is secret. `undefined` unless
   * `firewall.dockerApiFrom` is set.
   */
  readonly dockerApi: pulumi.Output<pulumi.UnwrappedObject<DockerApiOutput> | undefined>;
}

/**
 * The names of a cluster's outputs. The type annotation makes compilation fail if a key of {@link ClusterOutputs} is
 * missing.
 */
const PRESENCE_BY_OUTPUT: Readonly<Record<Exclude<keyof ClusterOutputs, "access">, Presence>> = OUTPUTS;

/**
 * Returns the outputs of a cluster in another stack, with their types. Secrets stay secret.
 *
 * The referenced stack may be deployed by this package's own program, or by any program that exports the outputs of its
 * `SwarmCluster` under the same names.
 *
 * @example
 * const cluster = clusterFromStack(new pulumi.StackReference("organization/digitalocean-swarm/prod"));
 * new digitalocean.LoadBalancer("web", { region: "fra1", dropletTag: cluster.tag, forwardingRules });
 *
 * @throws UserError that names the stack and the output, if you use an output that the stack does not have.
 */
export function clusterFromStack(reference: pulumi.StackReference): ClusterOutputs {
  // In a unit test, this call completes the mocks that answer the StackReference.
  surroundings();

  const outputs = {};
  for (const [name, presence] of Object.entries(PRESENCE_BY_OUTPUT))
    Object.defineProperty(outputs, name, {
      enumerable: true,
      get: () => referencedOutput(reference, name, presence),
    });

  // Reading `access` also registers the cluster's ID and open ports, for the stacks that are deployed to it.
  const get = () => {
    const access = accessOf(reference);
    otherClusters.set(access, {
      openPorts: reference.getOutput("openPorts"),
      clusterId: reference.getOutput("clusterId"),
    });
    return access;
  };

  return Object.defineProperty(outputs, "access", { get }) as ClusterOutputs;
}

/**
 * Builds `access` from the referenced stack's outputs.
 * LEGACY: earlier versions have exported no `sshUser` and `sshPort`, so those values are then parsed from `dockerHost`.
 */
function accessOf(reference: pulumi.StackReference): pulumi.Output<unknown> {
  return pulumi.secret({ stack: reference.name, outputs: reference.outputs }).apply(({ stack, outputs }) => {
    const exported = outputs as Readonly<Record<string, unknown>>;
    if (Object.keys(exported).length === 0)
      throw new UserError(
        `stack "${stack}" has no cluster: that stack was destroyed, or has never been deployed successfully. Create the cluster first, or remove the current stack with \`pulumi destroy\``,
      );

    const missing = ["controlEndpoint", "sshPrivateKey", "sshHostKey"].filter(name => !(name in exported));
    if (missing.length > 0)
      throw new UserError(
        `stack "${stack}" does not export ${missing.join(", ")}: export these outputs of its \`SwarmCluster\`, and deploy that stack`,
      );

    // `dockerHost` has the form ssh://USER@HOST[:PORT].
    const [, user = "root", port = 22] =
      /^ssh:\/\/(.+)@[^:]+(?::(\d+))?$/.exec(String(exported.dockerHost)) ?? [];
    return {
      host: exported.controlEndpoint,
      port: exported.sshPort ?? Number(port),
      user: exported.sshUser ?? user,
      privateKey: exported.sshPrivateKey,
      hostKey: exported.sshHostKey,
      ...(exported.sshProxy ? { proxy: exported.sshProxy } : {}),
    };
  });
}

/**
 * Returns an output of the referenced stack. The Output fails if the stack lacks an output that every
 * cluster has.
 */
function referencedOutput(
  reference: pulumi.StackReference,
  name: string,
  presence: Presence,
): pulumi.Output<unknown> {
  const output: pulumi.Output<unknown> = reference.getOutput(name);
  if (presence === "sometimes") return output;

  return output.apply(value => {
    if (value !== undefined) return value;
    return reference.name.apply((stack): never => {
      throw new UserError(
        `stack "${stack}" has no output "${name}": that stack contains no cluster, has never been deployed successfully, or does not export the output "${name}" of \`SwarmCluster\`. Export the output, and deploy that stack. If that stack's index.js has \`briefOutputs\`, remove that option`,
      );
    });
  });
}
