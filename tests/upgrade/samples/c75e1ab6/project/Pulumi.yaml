name: digitalocean-swarm
description: A Docker Swarm on DigitalOcean
main: index.ts
# An older Pulumi CLI does not replace a node when the node's `revision` changes.
requiredPulumiVersion: ">=3.208.0"
runtime:
  name: nodejs
  options:
    packagemanager: npm
    # Type checking would slow down every `pulumi up`, so `npm run check` does it instead.
    typescript: false
    # `--conditions` resolves `import "digitalocean-swarm"` to the sources in components/, so the clone needs no build step.
    nodeargs: --require ts-node/register/transpile-only --conditions=digitalocean-swarm-source
