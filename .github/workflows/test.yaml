# The checks, the first two tiers of tests, and the slow tests. A skipped test fails the run.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    name: ${{ matrix.script }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - script: test
          - script: check
          # The lab needs root.
          - { script: "test:lab", prefix: 'sudo --preserve-env env "PATH=$PATH"' }
          - { script: "test:slow", prefix: 'sudo --preserve-env env "PATH=$PATH"' }
    steps:
      # The upgrade tests need the released commits.
      - uses: actions/checkout@v6
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/setup
      - run: ${{ matrix.prefix }} npm run ${{ matrix.script }}
