# shellcheck shell=bash
# Functions that install and inspect the host's Docker engine, for prepare-host.sh and for scripts on running nodes.
# To install an engine, also source apt.sh, and set DOCKER_VERSION and DOCKER_MIRROR as described in prepare-host.sh.
DOCKER_LIST=/etc/apt/sources.list.d/docker.list

engine_version() { dockerd --version | sed -E 's/^Docker version ([0-9.]+).*/\1/'; }

DAEMON_JSON=${DAEMON_JSON:-/etc/docker/daemon.json}

# Prints the folder in which Docker stores its data, according to its settings. This works while the engine is down.
configured_data_root() {
  local root
  root=$(sed -n 's/.*"data-root": *"\([^"]*\)".*/\1/p' "$DAEMON_JSON" 2>/dev/null) || true
  echo "${root:-/var/lib/docker}"
}

# Prints the version of the running engine, or nothing if no engine responds.
running_version() { docker version --format '{{.Server.Version}}' 2>/dev/null | sed 's/[^0-9.].*//' || true; }

# Releases the holds on Docker's packages before a requested change, because apt does not replace a held package.
release_engine() {
  local held
  held=$(apt-mark showhold | grep -xE 'docker\.io|docker-cli|docker-ce|docker-ce-cli|containerd|containerd\.io|runc' || true)
  # shellcheck disable=SC2086 # names of packages, a word each
  [[ -z $held ]] || apt-mark unhold $held
}

# https://docs.docker.com/engine/install/debian/ and .../ubuntu/
add_docker_repository() {
  # shellcheck source=/dev/null
  . /etc/os-release
  local key=/etc/apt/keyrings/docker.asc proxy
  remove_docker_repositories
  patiently install_requirements
  install -d -m 0755 /etc/apt/keyrings
  # Download the key through apt's proxy. The proxy's URL may contain a password, so pass it in the environment.
  proxy=$(apt-config dump --format '%v%n' "Acquire::${DOCKER_MIRROR%%:*}::Proxy" | sed -n '1{/^http/p}')
  ALL_PROXY=$proxy patiently curl --fail --silent --show-error --location --connect-timeout 20 --max-time 60 \
    "$DOCKER_MIRROR/linux/$ID/gpg" -o "$key"
  echo "deb [arch=$(dpkg --print-architecture) signed-by=$key] $DOCKER_MIRROR/linux/$ID $VERSION_CODENAME stable" \
    >"$DOCKER_LIST"
}

# Removes existing apt sources for Docker's repository, and keeps a backup of each file as *.save. Their key may be missing
# or expired, and apt refuses to work if two sources for one repository name different keys.
remove_docker_repositories() {
  local file
  rm -f "$DOCKER_LIST"
  for file in $(grep -lsF "$DOCKER_MIRROR/linux/" /etc/apt/sources.list /etc/apt/sources.list.d/*.{list,sources} || true); do
    cp "$file" "$file.save"
    # A source is a line, or a paragraph of a .sources file.
    awk -v address="$DOCKER_MIRROR/linux/" \
      'BEGIN { if (ARGV[1] ~ /sources$/) { RS = ""; ORS = "\n\n" } } !index($0, address)' "$file" >"$file.new"
    mv "$file.new" "$file"
  done
}

# Installs what an engine needs but its packages only recommend. The engine looks for AppArmor once, when it starts:
# https://github.com/containerd/containerd/blob/v1.7.27/pkg/apparmor/apparmor_linux.go
install_requirements() {
  local package missing=()
  for package in ca-certificates curl procps xz-utils apparmor; do
    [[ $package == apparmor && ! -e /sys/module/apparmor ]] || is_installed "$package" || missing+=("$package")
  done
  # DigitalOcean's images have them all: then the package lists are fetched only once.
  ((${#missing[@]} == 0)) || install_packages "${missing[@]}"
}

install_docker_ce() {
  local packages=(docker-ce docker-ce-cli containerd.io) all version
  update_lists || return
  if [[ $DOCKER_VERSION != any ]]; then
    # Package versions are longer: 5:28.5.1-1~ubuntu.24.04~noble, and before 23.0 5:20.10.24~3-0~ubuntu-focal.
    all=$(apt-cache madison docker-ce | awk '$3 ~ /^[0-9]+:/ { print $3 }')
    version=$(awk -F '[:~-]' -v version="$DOCKER_VERSION" '$2 == version { print; exit }' <<<"$all")
    if [[ -z $version ]]; then
      echo "$DOCKER_MIRROR has no docker-ce $DOCKER_VERSION for $ID $VERSION_CODENAME; it has" \
        "$(sed -E 's/^[0-9]+:([^~-]*).*/\1/' <<<"${all:-none}" | paste -s -d ' ')"
      return 1
    fi
    packages=("docker-ce=$version" "docker-ce-cli=$version" containerd.io)
  fi
  release_engine && install_listed "${packages[@]}"
}

# Containers inherit containerd's limit of open files. From containerd.io 2.1.5 on, its unit leaves that at systemd's 1,024, too
# few for a database or a proxy: https://github.com/moby/moby/issues/51485. A limit that somebody has set stays.
allow_open_files() {
  local folder=/etc/systemd/system/containerd.service.d
  [[ $(systemctl show --property LimitNOFILESoft --value containerd.service) == 1024 ]] || return 0
  mkdir -p "$folder"
  printf '[Service]\nLimitNOFILE=524288\n' >"$folder/10-digitalocean-swarm.conf"
  systemctl daemon-reload
  systemctl try-restart containerd.service
}

# Succeeds if systemd has given up on Docker's unit, or keeps restarting the unit. Docker usually recovers from one crash.
engine_has_failed() {
  local unit
  unit=$(systemctl show --property ActiveState,NRestarts docker.service 2>/dev/null) || return
  [[ $unit == *ActiveState=failed* || ($unit == *ActiveState=activating* && $unit =~ NRestarts=([2-9]|[1-9][0-9])) ]]
}

# Prints for how many seconds Docker has run, or the host if Docker does not run. Prints nothing if Docker keeps crashing.
seconds_since_start() {
  local unit pid=1
  unit=$(systemctl show --property MainPID,NRestarts docker.service 2>/dev/null)
  [[ ! $unit =~ NRestarts=([2-9]|[1-9][0-9]) ]] || return 0
  [[ ! $unit =~ MainPID=([1-9][0-9]*) ]] || pid=${BASH_REMATCH[1]}
  ps -o etimes= -p "$pid"
}

# A panic's stack trace can have thousands of lines.
engine_journal() { journalctl --quiet --unit docker.service --lines 5000 --output cat; }

# Prints the error with which Docker last ended. systemd's own error only refers to the journal. dockerd prints that error
# as plain text after its formatted log, and a stack trace or a usage text may follow. If the logger has panicked, as it
# does for Raft, only the log has the error, and the plain text has a memory address.
why_engine_failed() {
  engine_journal | awk '
    function end_run() {
      if (panic error status) last = panic ? panic : error && status !~ /code=killed/ ? error : status
      panic = error = status = is_text = ""
    }
    /^Starting/ { end_run(); next }
    /^docker\.service: .*process exited/ { status = $0 }
    /^docker\.service: Failed (at|to) / { error = $0 }
    /^(docker\.service: |Started |Stopp(ing|ed) |Failed to start |$)/ { next }
    /^(time=[^ ]* level=|[{].*"level":")panic/ && !panic { panic = $0; sub(/^time=[^ ]* /, "", panic) }
    /^(panic|fatal error): / && !panic { panic = $0 }
    /^(time=|[{]")/ && !/level(=|":")fatal/ { is_text = ""; next }
    !is_text++ { error = $0 }
    END { end_run(); print last ? substr(last, 1, 500) : "its journal has no error" }' | tr -d '\000-\011\013-\037'
}

# Prints the functions in the stack trace of the goroutine that ended Docker's last run, without their arguments. It leaves
# out the callers of the code for volumes, networks and builds, so that the swarm is not blamed for the databases of those.
functions_of_panic() {
  engine_journal | awk '
    /^Starting/ { is_new_run = 1 }
    /^(panic|fatal error): / || is_new_run && /process exited/ { stack = ""; goroutines = 0; is_new_run = 0 }
    /^goroutine [0-9]+ / { goroutines++ }
    goroutines == 1 && /^[a-z.]+\.[a-z]+\// && stack !~ /\/(volume|libnetwork|buildkit)[\/.]/ { sub(/\(.*/, ""); stack = stack " " $0 }
    END { print stack }'
}

# Succeeds if the error with which Docker last ended is about daemon.json or the engine's flags.
has_configuration_error() { [[ $(why_engine_failed) == *"unable to configure the Docker daemon"* ]]; }

# The image that host-image.sh creates.
HOST_IMAGE=127.0.0.1:1/digitalocean-swarm-host:1

create_and_remove_container() {
  local id
  id=$(timeout 20 docker create --pull never --network none --label digitalocean-swarm.check "$HOST_IMAGE" none) &&
    timeout 20 docker rm "$id" >/dev/null
}

# engine_defect DATA_ROOT [HAS_TASKS]: prints what is wrong with an engine that responds, worded to follow "Docker". A task that
# runs shows that the engine can create containers.
engine_defect() {
  local file volume error
  # A volume's folder has the options with which Docker mounts the volume. Only the volume database reports them.
  for file in "$1"/volumes/*/opts.json; do
    volume=${file%/*} volume=${volume##*/}
    grep -qs '"MountDevice":"[^"]' "$file" && [[ $(timeout 20 docker volume inspect --format '{{len .Options}}' "$volume" 2>/dev/null) == 0 ]] &&
      echo "has lost the options of the volume $volume" && return
  done

  # containerd opens some of its databases only for a new container.
  [[ ! ${2-} ]] && ! error=$(create_and_remove_container 2>&1) || return 0
  [[ $error != *"Error response from daemon: "* || $error == *"No such image"* || $error == *"no space left"* ]] ||
    echo "cannot create containers: ${error#*Error response from daemon: }" | head -n 1 | cut -c -500
}

# Holds Docker's packages, so that `apt upgrade` cannot restart the containers. `pulumi up` upgrades Docker node by node.
hold_engine() { apt-mark hold docker-ce docker-ce-cli containerd.io; }

# Resets systemd's start counters, because systemd refuses to start Docker more than three times a minute, and limits its
# socket too. The reset fails harmlessly if a unit is not loaded.
allow_start() { systemctl reset-failed docker.socket docker.service 2>/dev/null || true; }
