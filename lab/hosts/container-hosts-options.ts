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
   * How long the apt and dpkg locks are each held during a stock Debian droplet's first boot, in seconds; 10 by default.
   * This simulates DigitalOcean's agents and apt-daily, which hold those locks on a real droplet.
   */
  readonly agentSeconds?: number;
  /**
   * Starts serving the package repository from which droplets install Docker. If the repository has not been built
   * yet, it is built only when `needed` is true. Pass false for a droplet whose image already includes Docker.
   */
  readonly packages?: (needed: boolean) => Promise<void>;
}
