/** The prices that DigitalOcean's API lacks, in US dollars a month: https://www.digitalocean.com/pricing */

/** For each node of a regional HTTP load balancer. */
export const BALANCER_PRICE = 12;
/** For each GiB of a block volume. */
export const VOLUME_PRICE = 0.1;
/** The shares of a droplet's price that its backups add, by their plan. */
export const BACKUP_SHARES: Readonly<Record<string, number>> = { daily: 0.3, weekly: 0.2 };
