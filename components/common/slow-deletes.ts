/**
 * A longer delete timeout for resources that DigitalOcean is sometimes slow to delete. By default the provider waits
 * two minutes for a VPC to become empty and one minute for a droplet's deletion, and then `pulumi destroy` fails. The
 * last step of deleting a droplet, waiting for it to disappear, always times out after one minute, regardless of this
 * setting. Firewalls, keys and reserved IPs are deleted by a single request, so they need no longer timeout.
 */
export const SLOW_DELETES = { delete: "10m" };
