name: swarm-ingress
description: Services of a Docker Swarm behind a load balancer, by HTTPS and with names of their own
main: index.ts
runtime:
  name: nodejs
  options:
    # These two let it run from the clone. A project that has installed the package needs neither.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
