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
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # The upgrade tests need the released commits.
      - uses: actions/checkout@v6
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/setup
      - run: npm test
      - name: Test as root, which the lab needs
        run: sudo --preserve-env env "PATH=$PATH" npm run test:lab
      - name: Check types, lint and formatting
        run: sudo --preserve-env env "PATH=$PATH" npm run check
      - name: Run the slow tests
        run: sudo --preserve-env env "PATH=$PATH" npm run test:slow
