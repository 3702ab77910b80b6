# The scenarios in shards, the upgrades from one further release, and the random tests. To repeat a shard: npm run e2e -- --shard 3/12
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
      - name: Run the shard as root, which the lab needs
        run: sudo --preserve-env env "PATH=$PATH" npm run e2e -- --shard "$SHARD" --labs 3 --no-skips
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
  # The date chooses the release.
  further-release:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/setup
      - name: Run the upgrades as root, which the lab needs
        run: sudo --preserve-env env "PATH=$PATH" npm run e2e -- --release --labs 3 --no-skips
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
  # Each run has new seeds, and a failure prints how to repeat it. The counts bound the work, and the timeout ends a hang.
  random:
    if: github.ref_type != 'tag'
    name: random ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: walk
            command: npm run walk -- --seed "$SEED" --steps 50 --shrink-minutes 15
          - name: interrupted walk
            command: npm run walk -- --interrupted --seed "$SEED" --steps 20 --length 5 --shrink-minutes 15
          - name: edits
            command: npm run edits -- --seed "$SEED" --seeds 5 --steps 50 --shrink-minutes 5
          - name: damage
            command: 'DAMAGE_BREAKS=4 npm run e2e -- --random --no-skips --grep "repair: after random"'
          - name: damage to databases
            command: 'DAMAGE_BREAKS=4 npm run e2e -- --random --no-skips --grep "repair: after damage"'
          - name: samples of the other scenarios
            command: 'npm run e2e -- --random --no-skips --except "repair:"'
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/setup
      - name: Run the test as root, which the lab needs
        run: sudo --preserve-env env "PATH=$PATH" ${{ matrix.command }}
        env:
          # A test uses up to ten consecutive seeds.
          SEED: ${{ github.run_number }}0
