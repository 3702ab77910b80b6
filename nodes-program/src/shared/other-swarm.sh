# shellcheck shell=bash
# Keeps the scripts from changing a host that belongs to another swarm.
# In: CLUSTER (this swarm's ID), IS_FORMER_MEMBER (set if this Pulumi stack has joined the host before, or has created it).
. shared/host.sh

node_certificate() { echo "$(swarm_folder)/certificates/swarm-node.crt"; }

# Succeeds if this swarm has issued the host's certificate, whose organization is the swarm's ID. Unlike `docker info`,
# that works on a worker, without a leader, and while Docker is down.
has_our_certificate() {
  [[ $CLUSTER ]] && grep -qaF -- "$CLUSTER" < <(sed '/^-----/d' "$(node_certificate)" 2>/dev/null | base64 --decode 2>/dev/null)
}

is_former_member() { [[ $IS_FORMER_MEMBER ]] || has_our_certificate; }

# Fails if a host that is new to this swarm is a member of another swarm. Call it once the engine responds.
refuse_other_swarm() {
  [[ $SWARM_STATE != inactive && -s $(node_certificate) ]] || return 0
  is_former_member || fail_in_other_swarm
}

fail_in_other_swarm() {
  local swarm='another swarm'
  [[ $SWARM_CLUSTER == - ]] || swarm="swarm $SWARM_CLUSTER"
  fail "this host is in $swarm${CLUSTER:+, not in $CLUSTER}, and was left unchanged. Check the node's addresses. If that swarm no longer needs the host, run 'docker swarm leave --force' on the host, then run 'pulumi up' again"
}
