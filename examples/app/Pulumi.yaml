name: swarm-app
description: A compose file, deployed as a stack to the swarm of another Pulumi stack
main: index.ts
runtime:
  name: nodejs
  options:
    # `typescript` and `nodeargs` let this example run inside the clone. Omit both in a project that installs the package.
    typescript: false
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
