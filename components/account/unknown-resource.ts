/** The CLI loads this file too, so it imports no library. */

const REFUSALS = [
  // https://github.com/digitalocean/packer-plugin-digitalocean/issues/176
  /invalid key identifiers/,
  /invalid VPC/i,
  /does not exist/i,
  /(not|n't)( be)? found/i,
];

/**
 * Returns whether DigitalOcean has refused a request because it does not know a resource that the request names. That
 * happens for up to a minute after the resource's creation. A refused request has created nothing, so it can be repeated.
 */
export function namesUnknownResource(status: number, message: string): boolean {
  return status === 404 || (status === 422 && REFUSALS.some(refusal => refusal.test(message)));
}
