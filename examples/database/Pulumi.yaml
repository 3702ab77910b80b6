name: swarm-database
description: A database on a Docker Swarm, whose data outlives the node that it runs on
main: index.ts
runtime:
  name: nodejs
  options:
    # These two let it run from the clone. A project that has installed the package needs neither.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
