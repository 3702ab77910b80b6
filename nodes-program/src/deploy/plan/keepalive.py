"""Keeps idle TCP connections between services open.

A service's virtual IP forgets a connection after 15 idle minutes, and Linux sends the first keepalive packet
only after two hours: https://github.com/moby/moby/issues/31208. PostgreSQL, MySQL and many clients use the
keepalive time of their container.
"""

from model.spec import ServiceSpec, TaskTemplate

SETTING = "net.ipv4.tcp_keepalive_time"
SECONDS = "600"


def sysctls_of(template: TaskTemplate) -> dict[str, str]:
    return dict(template.container.get("Sysctls") or {})


def with_keepalive(spec: ServiceSpec) -> ServiceSpec:
    """Returns the spec with the default keepalive time, unless it has its own. Docker refuses the setting on
    the host's network."""
    if "host" in spec.template.networks:
        return spec
    sysctls = {SETTING: SECONDS, **sysctls_of(spec.template)}
    return spec.with_template(spec.template.with_container(Sysctls=sysctls))


def without_default_keepalive(running: TaskTemplate, written: TaskTemplate) -> TaskTemplate:
    """Returns the running template without the keepalive time that `with_keepalive` has added."""
    sysctls = sysctls_of(running)
    if SETTING in sysctls_of(written) or sysctls.pop(SETTING, None) != SECONDS:
        return running
    return running.with_container(Sysctls=sysctls or None)
