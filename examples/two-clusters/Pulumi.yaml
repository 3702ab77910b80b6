name: swarm-two-clusters
description: The same Docker Swarm in two regions, by one program
main: index.ts
runtime:
  name: nodejs
  options:
    # These two let it run from the clone. A project that has installed the package needs neither.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
