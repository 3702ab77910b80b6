# shellcheck shell=bash
# For scripts that restart a manager's engine: checks whether the other managers have a quorum without it.
. shared/lib.sh

# Waits until this manager may stop for a moment. Dead nodes that still count as managers could leave the others without a quorum.
# Then the swarm would have no leader until this manager is back, or for good if it does not come back.
wait_for_quorum_margin() {
  local count=0 dead=
  wait_until "$WAIT_SECONDS" "the managers to have a quorum without this one" may_stop && return
  fail "is not restarted: without it fewer than half of the $count managers would answer; these do not: ${dead:-(the swarm does not list its managers)}. Bring them back, or demote them with 'docker node demote', then run 'pulumi up' again"
}

# One manager of two never has a quorum alone, so with one or two managers all others must be up.
may_stop() {
  local id reachability hostname up=0 self
  self=$(swarm_field .Swarm.NodeID) || return 1
  count=0 dead=
  while read -r id reachability hostname; do
    [[ $reachability != none ]] || continue
    count=$((count + 1))
    [[ $id != "$self" ]] || continue
    if [[ $reachability == reachable ]]; then up=$((up + 1)); else dead+="${dead:+, }$hostname ($id)"; fi
  done < <(inspect_managers '{{.ID}} {{with .ManagerStatus}}{{.Reachability}}{{else}}none{{end}} {{.Description.Hostname}}')
  ((count > 0 && (2 * up > count || (count <= 2 && up == count - 1))))
}

# inspect_managers TEMPLATE: prints a line for each manager, by docker's template. Returns 1 if the swarm does not list them.
inspect_managers() {
  local ids
  mapfile -t ids < <(docker node ls --filter role=manager --quiet 2>/dev/null)
  ((${#ids[@]} > 0)) || return 1
  docker node inspect --format "$1" "${ids[@]}" 2>/dev/null
}
