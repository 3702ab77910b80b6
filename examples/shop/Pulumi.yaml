name: swarm-shop
description: A web application with PostgreSQL on a Docker Swarm, from its source to HTTPS
main: index.ts
runtime:
  name: nodejs
  options:
    # These two let it run from the clone. A project that has installed the package needs neither.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
