name: setup
description: Installs Node.js, the Pulumi CLI and the project's packages.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with: { node-version: 22, cache: npm }
    - uses: pulumi/actions@v6
    - run: npm ci
      shell: bash
