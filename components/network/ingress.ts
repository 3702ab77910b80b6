/** The names by which the ingress, the stacks and `status` know each other. scripts/stack/routes.py has them, too. */

/**
 * The network of the proxy and the services that it leads to. A container looks a name up in its networks in the order of the
 * alphabet, and must find the `api` of its own stack before that of another one.
 */
export const INGRESS_NETWORK = "zz-ingress";
/** On the proxy's service: its form, `loadBalancer` or `direct`. */
export const INGRESS_LABEL = "digitalocean-swarm.ingress";
/** On a service: its host names, with spaces between them. */
export const ROUTES_LABEL = "digitalocean-swarm.routes";

/** Returns whether a text is a host name in lower case. None of its signs means anything in a rule of Traefik. */
export const isHostName = (text: string): boolean =>
  text.length <= 253 && /^([a-z\d]([a-z\d-]{0,61}[a-z\d])?\.)+[a-z]([a-z\d-]{0,61}[a-z\d])?$/.test(text);
