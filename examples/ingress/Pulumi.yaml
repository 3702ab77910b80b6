name: swarm-ingress
description: Services of a Docker Swarm behind a load balancer, by HTTPS and with names of their own
main: index.ts
runtime:
  name: nodejs
  options:
    # `typescript` and `nodeargs` let this example run inside the clone. Omit both in a project that installs the package.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
