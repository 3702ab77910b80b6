name: swarm-app
description: A compose file, deployed as a stack to the swarm of another Pulumi stack
main: index.ts
runtime:
  name: nodejs
  options:
    # These two let it run from the clone. A project that has installed the package needs neither.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
