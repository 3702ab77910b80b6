"""The readiness check: a health check for routed services that have none. It keeps requests away from a new
task until that responds, and never stops a task.

Only a health check makes the swarm keep the old task. The readiness check proves only that a task has
started, so all other checks treat the service as having no health check.
"""

from collections.abc import Collection
from dataclasses import replace

from deploy.plan.health_checks import INITIALIZATION_PERIOD, has_start_intervals
from deploy.plan.operations import Plan, ServicePlan
from deploy.plan.outages import may_get_readiness_check, with_update_order
from model.spec import NANOSECONDS, READINESS_CHECK, ServiceSpec
from model.swarm import Swarm
from model.traefik import port_of, routed_ports, routes_of, urls_of
from shared.service_labels import NO_SHELL_LABEL

SHELL = "/bin/sh"
# Its arguments are a list of URLs and the list of their ports. Each port must be open to other containers.
# Puma and Gunicorn open theirs before they load the application, so a request must not time out either, if
# the image has a program to send one. A connection that closes counts if the port stays open, which suits
# TLS and gRPC. A 502 counts only after a minute: it may come from a proxy in the container, such as Thruster.
SCRIPT = r"""
[ -e /dev/shm/.ready ] && exit
listens() {
  for table in /proc/net/tcp /proc/net/tcp6; do
    [ -e $table ] && while read -r _ address _ state _; do
      case $state-$address in
        *00007F:* | *-00000000000000000000000001000000:*) ;;
        0A-*:"$1") return ;;
      esac
    done <$table
  done
  false
}
now() { IFS=. read -r seconds _ </proc/uptime && echo "$seconds"; }
first_line() {
  host=${2%%/*}
  path=${2#"$host"}
  printf 'GET %s HTTP/1.0\r\nHost: %s\r\nX-Forwarded-Proto: https\r\n\r\n' "${path:-/}" "$host" |
    if command -v bash >&2; then
      bash -c 'exec 3<>/dev/tcp/127.0.0.1/$0 && cat >&3 && read -rn 12 -t 20 <&3; echo "$REPLY"' "$1"
    else
      nc -w 20 127.0.0.1 "$1" | { read -r line; echo "$line"; }
    fi
}
urls=$1
for port in $2; do
  hex=$(printf %04X "$port")
  listens "$hex" || exit 1
  start=$(now)
  case $(first_line "$port" "${urls%% *}" 2>/dev/null) in
    HTTP/???" 502"*)
      [ -e /dev/shm/.waiting ] || now >/dev/shm/.waiting
      read -r since </dev/shm/.waiting && [ $((start - since)) -lt 60 ] && exit 1 ;;
    "")
      sleep 1
      [ $(($(now) - start)) -lt 19 ] && listens "$hex" || exit 1 ;;
  esac
  urls=${urls#* }
done
true >/dev/shm/.ready || true
"""
# This check is cheap. A health check of the user may be expensive, and so has a longer start interval.
START_INTERVAL = NANOSECONDS // 4
TIMEOUT = 60 * NANOSECONDS
NEVER_UNHEALTHY = 2**31 - 1


def candidates(plan: Plan) -> list[ServicePlan]:
    """Returns the services that get the readiness check if their images have a shell. Only services with a
    new version qualify, so that no task restarts just to get the check."""
    return [
        service
        for service in plan.services.values()
        if service.is_new_version and may_get_readiness_check(service.spec)
    ]


def with_readiness_checks(plan: Plan, swarm: Swarm, with_shell: Collection[str]) -> Plan:
    """Returns the plan with a readiness check for each updated service that has a route but no health check.

    with_shell: the names of the services whose images can run the check. The others only get a label."""

    def spec_of(service: ServicePlan) -> ServiceSpec:
        if service.name not in with_shell:
            return service.spec.with_labels({NO_SHELL_LABEL: "true"})
        return with_update_order(with_check(service.spec, swarm), service.lifecycle)

    checked = {service.name: replace(service, spec=spec_of(service)) for service in candidates(plan)}
    return replace(plan, services={**plan.services, **checked})


def with_check(spec: ServiceSpec, swarm: Swarm) -> ServiceSpec:
    """Returns the spec with a health check that passes once the service's routed ports respond. A port
    whose URLs may fail can stay closed, so it counts only if the service has no other port."""
    required = {port_of(spec, route.url) for route in routes_of(spec) if not route.allows_5xx}
    ports = [port for port in routed_ports(spec) if port in required] or routed_ports(spec)
    urls = [next(url for url in urls_of(spec) if port_of(spec, url) == port) for port in ports]
    intervals = (
        {"StartInterval": START_INTERVAL, "Interval": 60 * NANOSECONDS}
        if has_start_intervals(swarm)
        else {"Interval": 3 * NANOSECONDS}
    )

    check = {
        "Test": ["CMD", SHELL, "-c", SCRIPT, READINESS_CHECK, " ".join(urls), " ".join(map(str, ports))],
        "Timeout": TIMEOUT,
        "Retries": NEVER_UNHEALTHY,
        "StartPeriod": INITIALIZATION_PERIOD,
        **intervals,
    }
    return spec.with_template(spec.template.with_container(Healthcheck=check))
