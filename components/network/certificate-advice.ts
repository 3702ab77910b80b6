/** Says what to do about a certificate, for each form of the ingress. nodes-program/src/checks/urls.py gives the same advice. */

const ADVICE = {
  missing: {
    direct:
      "Check that the name points to the ingress. If it does, `digitalocean-swarm logs traefik` shows why the proxy's order has failed. Each `pulumi up` orders the certificate again",
    balancer:
      "Add the name to the `domains` of the ingress, or to your own `certificate`, and run `pulumi up`",
  },
  expiring: {
    direct:
      "`digitalocean-swarm logs traefik` shows why the proxy's renewal has failed. Fix the cause, such as a wrong DNS record. Then `digitalocean-swarm restart traefik` renews the certificate at once, and interrupts the sites for a few seconds",
    balancer:
      "If you uploaded the certificate, upload a new one, and set its name as the `certificate` of the ingress. Otherwise DigitalOcean's renewal is failing: check that the domain has DigitalOcean's name servers. Then run `pulumi up`",
  },
} as const;

/** @param hasBalancer - Undefined if the form of the ingress is unknown. */
export function certificateAdvice(problem: keyof typeof ADVICE, hasBalancer?: boolean): string {
  const { direct, balancer } = ADVICE[problem];
  if (hasBalancer === undefined)
    return `Without a load balancer: ${direct}. With a load balancer: ${balancer}`;
  return hasBalancer ? balancer : direct;
}
