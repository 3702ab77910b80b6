# Publishes the version of a tag such as v0.1.0, with provenance, once all tests have passed. To turn it on, make this workflow the
# package's trusted publisher in its npm settings, which exist once a first version was published by hand. Then give the
# repository the variable PUBLISH with the value "true".
name: publish
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    if: vars.PUBLISH == 'true'
    uses: ./.github/workflows/test.yaml
  scenarios:
    if: vars.PUBLISH == 'true'
    uses: ./.github/workflows/scenarios.yaml
  publish:
    needs: [test, scenarios]
    permissions:
      contents: read
      id-token: write
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: The tag must be the package's version
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm ci
      - name: Provenance needs the repository's address in the package
        run: |
          home=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          npm pkg set repository.type=git "repository.url=git+$home.git" "homepage=$home#readme" "bugs=$home/issues"
      - name: Publish
        run: npm publish --provenance --access public --ignore-scripts=false
