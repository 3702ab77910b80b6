# Tests the product on DigitalOcean, which costs a few cents. It needs the secret DIGITALOCEAN_TOKEN.
name: smoke
on:
  workflow_dispatch:
    inputs:
      domain:
        description: A domain in DigitalOcean's DNS, to test HTTPS with a name below it
permissions:
  contents: read
concurrency: { group: smoke, cancel-in-progress: false }
jobs:
  smoke:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/setup
      - name: Test
        timeout-minutes: 60
        run: exec npm run smoke -- --yes ${DOMAIN:+--domain "$DOMAIN"}
        env:
          DIGITALOCEAN_TOKEN: ${{ secrets.DIGITALOCEAN_TOKEN }}
          DOMAIN: ${{ inputs.domain }}
      # The state is on this runner only. After a cancel, the test is still destroying its cluster, and this step waits for that.
      - name: Destroy a cluster that is left
        if: always() && hashFiles('.smoke/run.json') != ''
        run: npm run smoke -- --cleanup
        env:
          DIGITALOCEAN_TOKEN: ${{ secrets.DIGITALOCEAN_TOKEN }}
      - name: Save the logs
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: smoke-logs
          path: .smoke-logs
          include-hidden-files: true
