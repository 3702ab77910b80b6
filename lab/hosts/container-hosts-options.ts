import type Docker from "dockerode";

import type { MetadataEndpoint } from "./hosts";

export interface ContainerHostsOptions {
  readonly docker: Docker;
  /** The lab's name, which is the value of the label on all its objects. */
  readonly lab: string;
  /** The directory of the droplets' files, which include their user data. */
  readonly directory: string;
  /** Whether droplets may reach the world outside this machine; no by default. */
  readonly egress?: boolean;
  readonly metadata: MetadataEndpoint;
  /** How long a stock droplet's agents hold each of apt's and dpkg's locks at its first boot, in seconds; 10 by default. */
  readonly agentSeconds?: number;
  /**
   * Serves the package repository from which droplets install an engine. It builds the repository only if `needed` is true: a
   * droplet whose image has an engine does not need it.
   */
  readonly packages?: (needed: boolean) => Promise<void>;
}
