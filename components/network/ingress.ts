/**
 * The network name and service labels shared by the ingress, the stacks and `status`. nodes-program/src/model/traefik.py
 * defines the same constants.
 */

/**
 * The overlay network that connects the proxy to the services that it routes to. Docker resolves a name in a
 * container's networks in alphabetical order, so the `zz-` prefix gives the stack's own networks precedence.
 */
export const INGRESS_NETWORK = "zz-ingress";
/** Label on the proxy's service that contains the ingress mode: `loadBalancer` or `direct`. */
export const INGRESS_LABEL = "digitalocean-swarm.ingress";
/** Label on the proxy's service that contains the public address of the ingress. */
export const ADDRESS_LABEL = `${INGRESS_LABEL}.address`;
/** Label on the service of a proxy without a load balancer that contains `letsEncrypt.retrySeconds`. */
export const RETRY_LABEL = `${INGRESS_LABEL}.retry-seconds`;
/** Label on the service of a proxy behind a load balancer that contains the names in the certificate. */
export const NAMES_LABEL = `${INGRESS_LABEL}.names`;
/** The volume in the proxy's stack that has its certificates. */
export const CERTIFICATE_VOLUME = "certificates";
/** The service label that contains the service's URLs, without the scheme and separated by spaces. */
export const ROUTES_LABEL = "digitalocean-swarm.routes";
/** The ingress's labels in a compose file. Add each new one, or the check for misspelled labels refuses it. */
export const INGRESS_LABELS = [INGRESS_LABEL, ADDRESS_LABEL, RETRY_LABEL, NAMES_LABEL, ROUTES_LABEL];
/** The label of the service that answers with 503 for the routes of services without a running task. */
export const UNAVAILABLE_LABEL = "digitalocean-swarm.unavailable";

/**
 * Returns whether the text is a lower case hostname. Such a name contains no character that is special in a Traefik
 * rule.
 */
export const isHostName = (text: string): boolean =>
  text.length <= 253 && /^([a-z\d]([a-z\d-]{0,61}[a-z\d])?\.)+[a-z]([a-z\d-]{0,61}[a-z\d])?$/.test(text);

/** Returns the wildcard domain that covers a hostname: `*.example.com` for `shop.example.com`. */
export const wildcardOf = (name: string): string => name.replace(/^[^.]+/, "*");

/** Returns whether a certificate with these names is valid for a hostname, or for all hostnames of a wildcard. */
export const covers = (names: readonly string[], host: string): boolean =>
  names.includes(host) || names.includes(wildcardOf(host));
