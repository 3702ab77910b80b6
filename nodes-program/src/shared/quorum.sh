# shellcheck shell=bash
# For scripts that restart a manager's engine: checks whether the other managers have a quorum without it.
. shared/lib.sh

# Waits until the other managers have a quorum without this manager, so that it can be restarted. Dead nodes that still count
# as managers can prevent that quorum. A restart would then leave the swarm without a leader until this manager is back.
wait_for_quorum_margin() {
  local count=0 dead=
  wait_until "$WAIT_SECONDS" "the managers to have a quorum without this manager" may_stop && return
  ((count > 0)) || fail "is not restarted: the swarm does not list its managers, so it might have no quorum without this manager. Check 'docker node ls' on a manager, then run 'pulumi up' again"
  fail "is not restarted: without this manager, the $count managers would have no quorum. These managers do not respond: $dead. Bring them back, or demote them with 'docker node demote', then run 'pulumi up' again"
}

# Succeeds if the other managers have a quorum. That is impossible in a swarm of one or two managers, so there it is enough
# that all other managers are reachable.
may_stop() {
  local id reachability hostname up=0 self address voters
  self=$(swarm_field .Swarm.NodeID) || return 1
  voters=$(docker info --format '{{range .Swarm.RemoteManagers}}{{println .NodeID .Addr}}{{end}}') || return 1
  count=0 dead=
  while read -r id reachability hostname; do
    [[ $reachability != none ]] || continue
    count=$((count + 1))
    voters=$(sed "/^$id /d" <<<"$voters")
    [[ $id != "$self" ]] || continue
    if [[ $reachability == reachable ]]; then up=$((up + 1)); else dead+="${dead:+, }$hostname ($id)"; fi
  done < <(inspect_managers '{{.ID}} {{with .ManagerStatus}}{{.Reachability}}{{else}}none{{end}} {{.Description.Hostname}}')
  ((count > 0)) || return 1
  # A manager that was removed from the swarm can remain in the Raft group: see model/quorum.py.
  while read -r id address; do
    [[ $id ]] || continue
    count=$((count + 1))
    dead+="${dead:+, }a removed manager at $address (to drop it, follow 'digitalocean-swarm status', or see docs/troubleshooting.md)"
  done <<<"$voters"
  ((2 * up > count || (count <= 2 && up == count - 1)))
}

# inspect_managers TEMPLATE: prints a line for each manager, formatted by TEMPLATE. Returns 1 if none can be listed.
inspect_managers() {
  local ids
  mapfile -t ids < <(docker node ls --filter role=manager --quiet 2>/dev/null)
  ((${#ids[@]} > 0)) || return 1
  docker node inspect --format "$1" "${ids[@]}" 2>/dev/null
}
