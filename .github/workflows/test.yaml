# The checks, the unit tests, also the slow ones, and the core scenarios.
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
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      # The upgrade tests need the released commits.
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/setup
      - name: Test as root, which the lab needs
        run: sudo --preserve-env env "PATH=$PATH" npm test
      - name: Check types, lint and formatting
        run: sudo --preserve-env env "PATH=$PATH" npm run check
      - name: Run the slow tests
        run: sudo --preserve-env env "PATH=$PATH" npm run test:slow
