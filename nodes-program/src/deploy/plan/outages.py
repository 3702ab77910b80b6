"""Lets a new task start before the old one stops where that is safe, and otherwise announces the outage."""

from collections.abc import Collection, Iterator

from deploy.model.request import Request
from deploy.plan.operations import Action, Plan, PlanWarning, Role, ServicePlan
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import routed_ports, urls_of
from shared.service_labels import INGRESS_LABEL, NO_SHELL_LABEL, ROLE_LABEL

START_FIRST = {"Parallelism": 1, "Order": "start-first"}
IF_REBUILT = "if the rebuilt image differs, "
# A service may publish a whole range of ports.
MOST_PORTS = 3


def with_update_order(spec: ServiceSpec, lifecycle: Lifecycle) -> ServiceSpec:
    """Makes `start-first` the default update order for a server, if a health check shows when the new task is
    ready and two tasks can run at once. A rollback gets the same order."""
    is_checked_server = lifecycle is not Lifecycle.ONE_OFF and spec.takes_requests and spec.waits_until_ready
    if is_checked_server and not any(exclusive_resources(spec)):
        spec = spec.changed(UpdateConfig={**START_FIRST, **spec.update_config})
    return with_rollback_order(spec)


def with_rollback_order(spec: ServiceSpec) -> ServiceSpec:
    """Makes the update's order the default for a rollback. Docker's default is always `stop-first`."""
    if not spec.starts_first:
        return spec
    return spec.changed(RollbackConfig={**START_FIRST, **(spec.body.get("RollbackConfig") or {})})


def may_get_readiness_check(spec: ServiceSpec) -> bool:
    """Returns whether a service has a route, must listen, and neither defines nor disables a health check."""
    test = (spec.template.container.get("Healthcheck") or {}).get("Test")
    return bool(routed_ports(spec)) and spec.may_listen and not test and not spec.has_health_check


def exclusive_resources(spec: ServiceSpec) -> Iterator[tuple[str, str]]:
    """Yields each reason why two tasks may be unable to run at once, and what `start-first` would require."""
    mounts = [mount for mount in spec.template.mounts if mount.kind != "tmpfs" and not mount.is_read_only]
    if mounts:
        yield (
            f"the service writes to {', '.join(mount.source or mount.target for mount in mounts)}",
            "Two tasks then write to the same files at once, which suits uploads, but can corrupt an"
            " embedded database such as SQLite",
        )
    if any(
        port["PublishMode"] == "host" for port in (spec.body.get("EndpointSpec") or {}).get("Ports") or []
    ):
        yield (
            "the service has a port with `mode: host`",
            "`start-first` needs a spare node, or a port without `mode: host`",
        )
    if (spec.template.body.get("Resources") or {}).get("Reservations"):
        yield "the service reserves resources", "`start-first` needs room for a second reservation"
    if spec.max_per_node:
        yield "the service has `max_replicas_per_node`", "`start-first` needs a node that is below this limit"


def servers_with_clients(plan: Plan) -> Iterator[tuple[ServicePlan, ServicePlan]]:
    """Yields each service that has clients, with the service that first receives their requests. That is a
    proxy in front of the service, or the service itself."""
    entry_points = [
        service
        for service in plan.services.values()
        if service.spec.takes_requests and service.spec.replicas and not service.spec.label(INGRESS_LABEL)
        if service.spec.is_routed or service.role is not Role.DATABASE
    ]

    for service in plan.services.values():
        sites = [entry for entry in entry_points if entry is service or service.name in entry.behind]
        # Its clients may name it in their images, which are not searched.
        has_clients = service.has_listened and not service.spec.label(INGRESS_LABEL)
        if sites or has_clients:
            yield service, sites[0] if sites else service


def outage_warnings(
    request: Request,
    plan: Plan,
    swarm: Swarm,
    uncertain: Collection[str] = (),
    with_files: Collection[str] = (),
) -> Iterator[PlanWarning]:
    """Warns about each service whose update interrupts its clients.

    uncertain: the services that restart only if their rebuilt image differs. A database among them gets a
    note instead.
    with_files: the services that have files outside named volumes."""
    for service, front in servers_with_clients(plan):
        text = outage_of(request, service, front, swarm, has_files=service.name in with_files)
        if text and service.name not in uncertain:
            yield PlanWarning(text)
        elif text and service.role is not Role.DATABASE:
            yield PlanWarning(IF_REBUILT + text)


def possible_outage_notes(
    request: Request, plan: Plan, swarm: Swarm, uncertain: Collection[str]
) -> Iterator[str]:
    """Yields a note for each database that interrupts its clients only if its rebuilt image differs. A
    database that shares the application's build context gets a new tag in every release. The note has no
    advice, because accepting the interruption would also silence the warning about a real upgrade."""
    for service, front in servers_with_clients(plan):
        is_uncertain_database = service.name in uncertain and service.role is Role.DATABASE
        if is_uncertain_database and outage_of(request, service, front, swarm):
            yield (
                f"this release of {path_of(service.spec)} interrupts {site_of(front)} only if the rebuilt"
                " image differs"
            )


def path_of(spec: ServiceSpec) -> str:
    return f"services.{spec.name.removeprefix(f'{spec.stack}_')}"


def rollback_outages(plan: Plan, swarm: Swarm, readiness_check: bool) -> Iterator[PlanWarning]:
    """Warns about each service whose rollback interrupts its clients. The warning has no advice, because the
    old version can no longer be edited."""
    for service, front in servers_with_clients(plan):
        spec = service.spec
        is_checked = spec.waits_until_ready or (readiness_check and may_get_readiness_check(spec))
        is_safe = is_checked and (spec.starts_first or has_rolling_update(spec, swarm))
        if service.action is Action.RESTART and swarm.services[spec.name].is_running and not is_safe:
            yield PlanWarning(
                f"this interrupts {site_of(front)} until the old version of {spec.name} has started"
            )


def has_rolling_update(spec: ServiceSpec, swarm: Swarm) -> bool:
    tasks = len(swarm.fitting(spec.template.constraints)) if spec.mode.is_global else spec.replicas
    return bool(0 < spec.update_config.get("Parallelism", 1) < tasks)


def site_of(front: ServicePlan) -> str:
    """Names what the clients connect to: a URL, the published ports, or else the ports that are open."""
    if url := next(iter(urls_of(front.spec)), ""):
        return f"https://{url}"

    ports = [port.name.removesuffix("/tcp") for port in front.spec.ports] or list(map(str, front.open_ports))
    if not ports:
        return f"the requests to {front.name}"

    further = f" and {len(ports) - MOST_PORTS} more" if len(ports) > MOST_PORTS else ""
    noun = "port" if len(ports) == 1 else "ports"
    return f"the requests to {front.name} on {noun} {', '.join(ports[:MOST_PORTS])}{further}"


def services_named_by_open_ports(request: Request, plan: Plan, swarm: Swarm) -> set[str]:
    """Returns the services whose `open_ports` a warning about an outage would name."""
    return {
        front.name
        for service, front in servers_with_clients(plan)
        if outage_of(request, service, front, swarm) and not (front.spec.ports or any(urls_of(front.spec)))
    }


def role_advice(service: ServicePlan) -> Iterator[str]:
    """Yields the edits that end the outage of a service that is only guessed to be a database. A pulled image
    without a route or a dependency gets no such advice, because that describes the usual database."""
    spec = service.spec
    if spec.declared_role or not (service.is_built or spec.is_routed or service.needs):
        return

    check = "" if spec.waits_until_ready else ", a `healthcheck`,"
    yield (
        "If the service is your application, and its files are uploads and no embedded database such as"
        f" SQLite, give the service the label `{ROLE_LABEL}: application` in `deploy.labels`{check} and"
        " `deploy.update_config.order: start-first`"
    )


def outage_of(
    request: Request, service: ServicePlan, front: ServicePlan, swarm: Swarm, has_files: bool = False
) -> str:
    """Returns a warning with advice if updating a service interrupts its clients, or else an empty string.

    front: the service that first receives the clients' requests.
    has_files: whether the service has files outside named volumes."""
    spec = service.spec
    # `start-first` alone does not keep the old task until the new one responds.
    needs_setting = spec.starts_first and may_get_readiness_check(spec) and not request.readiness_check
    has_explicit_order = "Order" in spec.update_config and not needs_setting
    if service.lifecycle is Lifecycle.ONE_OFF or has_explicit_order or not spec.replicas:
        return ""

    # A new application is warned of its later releases.
    is_new = service.action is Action.CREATE and (service is front or service.role is Role.APPLICATION)
    is_stopped = service.action is Action.RESTART and swarm.services[spec.name].is_running
    is_rolling = has_rolling_update(spec, swarm)
    if not (is_new or is_stopped) or (is_rolling and spec.waits_until_ready):
        return ""

    outage = f"{'each' if is_new else 'this'} release of {path_of(spec)} interrupts {site_of(front)}"
    accept = "To accept the interruption, set `deploy.update_config.order: stop-first`"
    if service.role is Role.DATABASE:
        cause = "the service may be a database, whose old task must stop first"
        return "" if is_new else ". ".join([f"{outage}, because {cause}", *role_advice(service), accept])
    if has_files:
        # A second task would start without the files. A health check would make that order the default.
        return f"{outage}. The service has files that a new task does not get, so give those files a volume"

    # Collect the causes of the interruption, and the edits of the compose file that would avoid it.
    resources = [] if is_rolling or spec.starts_first else list(exclusive_resources(spec))
    reasons = [reason for reason, _ in resources]
    edits = []
    if not spec.waits_until_ready:
        reasons.append("the service has no `healthcheck`")
        edits.append("a `healthcheck`")
    if may_get_readiness_check(spec) and request.readiness_check:
        reasons.append(
            "its image could not run /bin/sh for the readiness check"
            if spec.label(NO_SHELL_LABEL)
            else "it gets the readiness check only with its next version"
        )
    elif may_get_readiness_check(spec):
        edits[-1] += f" (or set `{request.setting('readinessCheck')}` to true)"
    if not is_rolling and (resources or not spec.takes_requests):
        edits.append("`deploy.update_config.order: start-first`")

    cause = " and ".join(reasons) or "the service's old task stops before the new task starts"
    advice = f"To avoid that, give the service {' and '.join(edits)}"
    last = [] if spec.starts_first else [accept]
    return ". ".join([f"{outage}, because {cause}", advice, *(risk for _, risk in resources), *last])
