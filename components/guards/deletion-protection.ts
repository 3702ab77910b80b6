/**
 * Implements `deletionProtection`. Pulumi's option `protect` on the cluster would also forbid replacing and removing nodes,
 * so it is set on an empty marker resource instead. The marker fails the preview of `pulumi destroy`. Without a preview,
 * Pulumi deletes all that the marker does not depend on, so it depends on the cluster, the ingress and the stacks.
 */
import * as pulumi from "@pulumi/pulumi";

import { known } from "../common/run";
import { protectedMarkers } from "../last-state/protection";

/** Protects a cluster, and the components that run on it. */
export class DeletionProtection {
  /** The components that share the cluster's marker; `undefined` once that list is final. */
  private shared?: pulumi.Resource[];

  /** @param complete - Resolves when all of the cluster's resources have been constructed. */
  public constructor(
    name: string,
    cluster: pulumi.Resource,
    private readonly isOn: boolean,
    complete: pulumi.Input<unknown>,
  ) {
    const shared = (this.shared = [cluster]);
    // Reading the state is asynchronous, so the program has constructed its stacks by then.
    void protectedMarkers().then(() => {
      this.shared = undefined;
      return mark(name, cluster, isOn ? known(complete).then(() => shared) : undefined);
    });
  }

  /**
   * Protects a stack or an ingress. It shares the cluster's marker if it can, so that an edit can still remove it. A
   * component that is constructed later, as in all YAML and Python programs, needs a marker of its own.
   */
  public include(name: string, component: pulumi.Resource): void {
    this.shared?.push(component);
    void mark(name, component, this.isOn && !this.shared ? [component] : undefined);
  }
}

type Resources = pulumi.Input<pulumi.Resource[]>;

/**
 * Registers a marker that protects `resources`. Without them, lifts the protection of an existing marker: Pulumi cannot
 * delete it until an update has registered it with `protect: false`.
 */
async function mark(stem: string, parent: pulumi.Resource, resources?: Resources): Promise<void> {
  const name = `${stem}-deletionProtection`;
  const wasOn = (await protectedMarkers()).includes(name);
  if (resources ?? wasOn) new Marker(name, { parent, protect: Boolean(resources), dependsOn: resources });
}

/** It must be a component: stacks wait for all custom resources of their cluster, and the marker waits for the stacks. */
class Marker extends pulumi.ComponentResource {
  public constructor(name: string, opts: pulumi.ComponentResourceOptions) {
    super("digitalocean-swarm:index:DeletionProtection", name, {}, opts);
    this.registerOutputs({ isOn: opts.protect });
  }
}
