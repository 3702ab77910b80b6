#!/usr/bin/env bash
# Creates a swarm about as fast as a shell script can: it opens one SSH connection per node, and joins all nodes in parallel.
# Environment:
#   NODES  one line per node, starting with the first manager: NAME ROLE PUBLIC_ADDRESS PRIVATE_ADDRESS
#   SSH    the ssh command with its options
set -euo pipefail

read -r _ _ first first_private <<<"$NODES"
count=$(wc -l <<<"$NODES")
labelled=$(awk '$2 == "worker" { print $1 }' <<<"$NODES" | tr '\n' ' ')

# A single SSH session on the first manager creates the swarm and prints the join tokens. It then waits for a line on stdin,
# which signals that all nodes have joined, and labels the workers.
coproc FIRST {
  # shellcheck disable=SC2086 # $SSH holds a command and its options, so it must be split into words
  $SSH "root@$first" "set -e
    docker swarm init --advertise-addr $first_private >/dev/null
    docker swarm join-token --quiet worker
    docker swarm join-token --quiet manager
    read -r _
    until [ \$(docker node ls --format '{{.Status}}' | grep -c Ready) = $count ]; do sleep 0.1; done
    # Retry, because Swarm rejects a node update if the node's state has just changed.
    label() { for _ in {1..50}; do docker node update --label-add tier=web \$1 >/dev/null 2>&1 && return; sleep 0.1; done; }
    for name in $labelled; do label \$name & done
    wait
    echo labelled"
}
read -r worker <&"${FIRST[0]}"
read -r manager <&"${FIRST[0]}"

joins=()
while read -r _ role public private; do
  token=$worker
  [[ $role != manager ]] || token=$manager
  # shellcheck disable=SC2086
  $SSH "root@$public" "docker swarm join --token $token --advertise-addr $private $first_private:2377" \
    </dev/null >/dev/null &
  joins+=($!)
done < <(tail -n +2 <<<"$NODES")
for join in "${joins[@]}"; do wait "$join"; done

echo joined >&"${FIRST[1]}"
read -r outcome <&"${FIRST[0]}"
[[ $outcome == labelled ]]
