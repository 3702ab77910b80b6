# Previews each pull request, and deploys main. Copy this file to .github/workflows/deploy.yaml.
# The runner has only committed files, so other env files must be in the stack's `storedFiles`, as `init` proposes.
name: deploy
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
defaults:
  # The folder of the Pulumi project.
  run: { working-directory: deploy }
env:
  STACK: prod
  # Set this to ghcr.io if `build.repository` is there. `cluster` needs no registry.
  REGISTRY: ""
  # For a state in Pulumi Cloud:
  PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
  # For a state in the bucket that `backend.url` in Pulumi.yaml names:
  AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
  AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
  # For a bucket at Google, the JSON key of a service account instead:
  GOOGLE_CREDENTIALS: ${{ secrets.GOOGLE_CREDENTIALS }}
  # For a state in a bucket, and for one that you have moved to Pulumi Cloud, which keeps its passphrase:
  PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
jobs:
  preview:
    # Pull requests from forks get no secrets.
    if: github.event_name == 'pull_request' && !github.event.pull_request.head.repo.fork
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        # The whole history shows whether this checkout has the live commit. A private submodule also needs a `token`.
        with: { fetch-depth: 0, lfs: true, submodules: recursive }
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - uses: pulumi/actions@v7
      - run: npm ci
      - run: pulumi preview --stack "$STACK" --diff

  up:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # A new deployment waits for the running deployment, because canceling a deployment would leave Pulumi's state locked.
    concurrency: { group: deploy, cancel-in-progress: false }
    permissions:
      contents: read
      # Only for ghcr.io.
      packages: write
    steps:
      - uses: actions/checkout@v6
        with: { fetch-depth: 0, lfs: true, submodules: recursive }
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - uses: pulumi/actions@v7
      - name: Install
        run: |
          npm ci
          printf '%s\n' "$PWD/bin" "$PWD/node_modules/.bin" >>"$GITHUB_PATH"
      # A job that is run again has its original commit, and would undo all later commits.
      - name: Refuse an outdated commit
        run: |
          tip=$(git ls-remote --exit-code origin "$GITHUB_REF")
          if [ "${tip%%[[:space:]]*}" != "$GITHUB_SHA" ]; then
            echo "::error::Nothing was deployed, because ${GITHUB_SHA:0:7} is no longer the tip of $GITHUB_REF_NAME. Run the job of ${tip:0:7} instead. To go back, push a revert."
            exit 1
          fi
      - name: Log in to the registry
        if: env.REGISTRY != ''
        run: printenv PASSWORD | docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin
        env:
          PASSWORD: ${{ secrets.GITHUB_TOKEN }}
      - name: Open SSH to this runner
        run: digitalocean-swarm --stack "$STACK" access allow "$(curl --fail --silent --retry 3 https://api.ipify.org)"
      - name: Deploy
        run: pulumi up --stack "$STACK" --yes
      - name: Close SSH
        if: always()
        run: digitalocean-swarm --stack "$STACK" access revoke --own
