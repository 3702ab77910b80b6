name: digitalocean-swarm
description: A Docker Swarm on DigitalOcean
main: index.ts
# An older CLI replaces no node whose `revision` changes.
requiredPulumiVersion: ">=3.208.0"
runtime:
  name: nodejs
  options:
    packagemanager: npm
    # Types are checked by `npm run check`, not by every `pulumi up`: docs/architecture.md.
    typescript: false
    # The condition has `import "digitalocean-swarm"` mean components/, which nobody has to build: docs/architecture.md.
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
