import type Docker from "dockerode";

import type { MetadataEndpoint } from "./hosts";

export interface ContainerHostsOptions {
  readonly docker: Docker;
  /** The lab's name. All of the lab's Docker objects are labelled with it. */
  readonly lab: string;
  /** The directory of the droplets' files, which include their user data. */
  readonly directory: string;
  /** Whether droplets may reach the internet; false by default. */
  readonly egress?: boolean;
  readonly metadata: MetadataEndpoint;
  /**
   * How long simulated agents hold each of the apt and dpkg locks when a stock Debian droplet first boots, in seconds; 10 by
   * default.
   */
  readonly agentSeconds?: number;
  /**
   * Starts serving the package repository from which droplets install Docker. A missing repository is built only if `needed`
   * is true, because droplets whose image includes Docker do not use it.
   */
  readonly packages?: (needed: boolean) => Promise<void>;
}
