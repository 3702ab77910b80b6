name: setup
description: Installs Node.js, Python, the Pulumi CLI, Docker's current release for the lab, Buildx, Docker Compose, Traefik, Pebble and the project's packages.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with: { node-version: 26, cache: npm }
    - uses: actions/setup-python@v6
    - uses: pulumi/actions@v7
    # The comparison with Compose needs version 5. Root runs the tests, so it goes on the PATH, not into a home folder.
    - run: |
        sudo curl --fail --silent --show-error --location --retry 3 --max-time 300 --output /usr/local/bin/docker-compose \
          "https://github.com/docker/compose/releases/download/v5.5.1/docker-compose-linux-$(uname -m)"
        sudo chmod +x /usr/local/bin/docker-compose
      shell: bash
    - run: |
        sudo docker cp "$(docker create traefik:v3.7):/usr/local/bin/traefik" /usr/local/bin/
        sudo apt-get update && sudo apt-get install --yes pebble
      shell: bash
    # Debian's newest engine is older than the one that users' droplets get. Docker's image has statically linked programs.
    - run: |
        engine=$RUNNER_TEMP/engine
        mkdir "$engine"
        container=$(docker create docker:dind)
        for program in dockerd docker docker-init docker-proxy containerd containerd-shim-runc-v2 ctr runc; do
          docker cp "$container:/usr/local/bin/$program" "$engine/"
        done
        "$engine/dockerd" --version
        echo "SWARM_LAB_ENGINE=$engine" >>"$GITHUB_ENV"
      shell: bash
    - run: sudo ln --symbolic /usr/libexec/docker/cli-plugins/docker-buildx /usr/local/bin/
      shell: bash
    - run: npm ci
      shell: bash
