"""The readiness check: a health check for routed services that have none. It keeps requests away from a new
task until that responds, and never stops a task."""

from collections.abc import Collection
from dataclasses import replace

from deploy.plan.health_checks import INITIALIZATION_PERIOD, START_INTERVAL, has_start_intervals
from deploy.plan.operations import Plan, ServicePlan
from deploy.plan.outages import may_get_readiness_check, with_order
from model.spec import NANOSECONDS, READINESS_CHECK, ServiceSpec
from model.swarm import Swarm
from model.traefik import routed_ports, routes_of

SHELL = "/bin/sh"
# Its arguments are a host name and the ports. Each port must be open to other containers. Puma and Gunicorn
# open theirs before they load the application, so a request must not time out either, if the image has a
# program to send one. Any other end of the request counts, which suits TLS, gRPC and a single address too.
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
request() { printf 'HEAD / HTTP/1.0\r\nHost: %s\r\nX-Forwarded-Proto: https\r\n\r\n' "$1"; }
for port in $2; do
  listens "$(printf %04X "$port")" || exit 1
  IFS=. read -r start _ </proc/uptime
  if command -v bash; then
    request "$1" | bash -c 'exec 3<>/dev/tcp/127.0.0.1/$0 && cat >&3 && read -rd "" -n 1 -t 20 <&3' "$port"
  elif command -v nc; then
    request "$1" | nc -w 20 127.0.0.1 "$port"
  fi >/dev/null 2>&1
  IFS=. read -r end _ </proc/uptime
  [ $((end - start)) -lt 19 ] || exit 1
done
true >/dev/shm/.ready || true
"""
TIMEOUT = 60 * NANOSECONDS
NEVER_UNHEALTHY = 2**31 - 1


def candidates(plan: Plan) -> list[ServicePlan]:
    """Returns the services that get the check if their images have a shell. No task restarts only for it."""
    return [
        service
        for service in plan.services.values()
        if service.is_new_version and may_get_readiness_check(service.spec)
    ]


def with_readiness_checks(plan: Plan, swarm: Swarm, with_shell: Collection[str]) -> Plan:
    """with_shell: names of services."""
    checked = {
        service.name: replace(service, spec=with_order(with_check(service.spec, swarm), service.lifecycle))
        for service in candidates(plan)
        if service.name in with_shell
    }
    return replace(plan, services={**plan.services, **checked})


def with_check(spec: ServiceSpec, swarm: Swarm) -> ServiceSpec:
    ports = " ".join(map(str, routed_ports(spec)))
    intervals = (
        {"StartInterval": START_INTERVAL, "Interval": 60 * NANOSECONDS}
        if has_start_intervals(swarm)
        else {"Interval": 3 * NANOSECONDS}
    )
    check = {
        "Test": ["CMD", SHELL, "-c", SCRIPT, READINESS_CHECK, routes_of(spec)[0].host, ports],
        "Timeout": TIMEOUT,
        "Retries": NEVER_UNHEALTHY,
        "StartPeriod": INITIALIZATION_PERIOD,
        **intervals,
    }
    return spec.with_template(spec.template.with_container(Healthcheck=check))
