import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { deferred } from "../common/run";
import { type PreflightResult, runPreflightChecks } from "../guards/guards";
import { refuseRenamedCluster } from "../guards/renamed-cluster";
import type { Wanted } from "../guards/wanted";
import type { LastCluster } from "../last-state/cluster";

/**
 * Makes resources wait for work that can only be started after those resources have been constructed. A plain `dependsOn`
 * cannot express that, because its target does not exist yet. A cluster has two such cases:
 *
 * 1. The cluster waits for the preflight checks. But the checks query DigitalOcean through the cluster's provider, so they
 *    need the constructed cluster.
 * 2. A droplet with volumes waits until `deleteData` is recorded in the swarm. But the swarm is constructed from the
 *    droplets. This is no real cycle: `deleteData` is recorded on a manager, and managers never wait, because they
 *    have no volumes.
 */
export class ClusterGates {
  /** Resolves when the preflight checks have passed. Rejects if a check refuses the update. */
  public readonly preflight: Promise<PreflightResult>;
  /** The last Pulumi state and the account's droplets, as read by the preflight checks. */
  public readonly found: Promise<ExistingCluster>;
  /** The cluster as the last Pulumi state records it. Resolves once the preflight checks have passed. */
  public readonly last: Promise<LastCluster>;
  /** Resolves when the Command that records `deleteData` in the swarm has run. */
  public readonly deleteDataSaved: Promise<unknown>;
  private readonly resolvePreflight: (result: Promise<PreflightResult>) => void;
  private readonly resolveDeleteData: (urn: unknown) => void;

  public constructor() {
    [this.preflight, this.resolvePreflight] = deferred<PreflightResult>();
    [this.deleteDataSaved, this.resolveDeleteData] = deferred<unknown>();
    this.found = this.preflight.then(({ found }) => found);
    this.last = this.found.then(({ last }) => last);
  }

  /**
   * Returns options that delay the cluster's registration until the preflight checks have passed. Children wait for their
   * parent, so a refused update registers no resource of the cluster. The options add no dependency to the state.
   */
  public afterPreflight(opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
    return pulumi.mergeOptions(opts, { dependsOn: this.preflight.then<never[]>(() => []) });
  }

  /** Starts the preflight checks. The promise {@link preflight} resolves if they pass, and rejects if they fail. */
  public startPreflight(
    name: string,
    wanted: Wanted,
    cluster: pulumi.Resource,
    parent?: pulumi.Resource,
  ): void {
    // The other checks would take a renamed cluster for a new one.
    const isNameKept = refuseRenamedCluster(cluster, name, parent);
    this.resolvePreflight(isNameKept.then(() => runPreflightChecks(name, wanted, { parent: cluster })));
  }

  /** Resolves {@link deleteDataSaved} together with the given Output. */
  public watchDeleteData(hasRun: pulumi.Output<unknown>): void {
    hasRun.apply(this.resolveDeleteData);
  }
}
