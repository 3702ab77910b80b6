name: swarm-shop
description: A web application with PostgreSQL on a Docker Swarm, from its source to HTTPS
main: index.ts
runtime:
  name: nodejs
  options:
    # `typescript` and `nodeargs` let this example run inside the clone. Omit both in a project that installs the package.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
