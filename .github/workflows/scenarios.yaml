# All scenarios, in fixed shards, and the property tests. To repeat a shard: npm run e2e -- --shard 3/12
name: scenarios
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  scenarios:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    steps:
      # The upgrade scenarios need the released commits.
      - uses: actions/checkout@v6
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/setup
      - name: Put traefik and docker-buildx on PATH
        run: |
          sudo docker cp "$(docker create traefik:v3.7):/usr/local/bin/traefik" /usr/local/bin/
          sudo ln --symbolic /usr/libexec/docker/cli-plugins/docker-buildx /usr/local/bin/
      - name: Run the shard as root, which the lab needs
        run: sudo --preserve-env env "PATH=$PATH" npm run e2e -- --shard "$SHARD" --labs 3 --no-skips
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
  # The run prints its seed. A release does not wait for random examples.
  properties:
    if: github.ref_type != 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/setup
      - name: Run the property tests with a random seed and 1,000 examples
        run: npm run test:properties
