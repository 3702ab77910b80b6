import * as pulumi from "@pulumi/pulumi";

import { known } from "../common/run";
import { isInLastState } from "../last-state/outputs";

/** Collects the resources below a cluster, so that the cluster's stacks can wait for them. */
export class ClusterResources {
  private readonly resources: pulumi.Resource[] = [];

  /** Returns options for the cluster that add each of its descendants to this collection. */
  public collect(opts: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
    return pulumi.mergeOptions(opts, {
      transformations: [({ resource }) => void this.resources.push(resource)],
    });
  }

  /**
   * Waits for all resources of the cluster, and returns the `dependsOn` of a stack's deployment.
   *
   * The result omits the resources that this update adds to an existing cluster. Pulumi would otherwise refuse to deploy a
   * stack with `--target` while a new node is pending.
   *
   * @param constructed - Resolves when all resources of the cluster have been constructed.
   */
  public async dependencies(
    cluster: pulumi.Resource,
    constructed: pulumi.Input<unknown>,
  ): Promise<pulumi.Resource[]> {
    await known(constructed);
    const custom = this.resources.filter(resource => pulumi.CustomResource.isInstance(resource));
    const urns = await Promise.all(
      custom.map(({ urn }) => new Promise<string>(resolve => urn.apply(resolve))),
    );

    const exists = await Promise.all(urns.map(urn => isInLastState(cluster, urn)));
    const existing = custom.filter((_, index) => exists[index]);
    return existing.length > 0 ? existing : custom;
  }
}
