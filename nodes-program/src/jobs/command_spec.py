"""Builds the temporary service in which `run SERVICE COMMAND` runs its command.

The swarm cannot connect a terminal or a pipe to a task. So the task only waits, and the CLI starts the
command in it with `docker exec`. The service is a run that belongs to no job, so deployments leave it alone.
"""

import os
import re
from typing import Optional

from jobs import CONNECTION_LABEL
from model.mounts import DISPOSABLE_LABEL, has_disposable_label, is_global_agent
from model.service import Lifecycle, Service, Task, UpdateState
from model.spec import NANOSECONDS, NO_NODE, ServiceSpec, TaskTemplate
from model.swarm import Node, Swarm
from shared.engine import Json
from shared.service_labels import LIFECYCLE_LABEL, OWNER_LABEL, RUN_LABEL, STACK_LABEL

SHELL = "/bin/sh"
# Waits on a stdin that never closes. Docker signals only this process, which passes the signal on.
WAIT = "trap 'kill -TERM -1; while kill -0 -1; do sleep 0.1; done; exit' TERM; read -r _"
# How long the command may take to exit after its connection has ended.
STOP_SECONDS = 10
# Where a container without a shell gets the shell and the libraries of its host.
HOST_FOLDER = "/.digitalocean-swarm"
LOADERS = {"x86_64": "ld-linux-x86-64.so.2", "aarch64": "ld-linux-aarch64.so.1"}


def running_tasks(swarm: Swarm, service: Service) -> list[Task]:
    return [task for task in service.tasks if task.is_running and swarm.is_up(task.node_id)]


def live_template(swarm: Swarm, service: Service, previous: Optional[ServiceSpec]) -> TaskTemplate:
    """Returns the container settings of a service's live version. During an update, that is the old version
    until its last task stops. previous: the service's spec before its last update."""
    if running := running_tasks(swarm, service):
        return running[0].template
    is_unfinished = service.update in (UpdateState.UPDATING, UpdateState.PAUSED)
    return (previous if previous and is_unfinished else service.spec).template


def choose_node(swarm: Swarm, service: Service, template: TaskTemplate) -> Optional[Node]:
    """Returns the node of the first replica, which has the image and the volumes. Without a running task,
    prefers the node of the service's last container. Returns None if no node can run the service now."""
    same = [task for task in running_tasks(swarm, service) if task.template.container == template.container]
    by_slot = sorted(same, key=lambda task: (len(task.replica), task.replica))
    for node in (swarm.node(task.node_id) for task in by_slot):
        if node and node.takes_tasks:
            return node

    available = swarm.available_nodes([text for text in service.spec.template.constraints if text != NO_NODE])
    return min(available, key=lambda node: node.id not in service.node_ids, default=None)


def command_spec(service: Service, template: TaskTemplate, node: Node, manager_id: str) -> ServiceSpec:
    """Returns a service with one waiting task on `node`. It has the settings of `template`, but nothing that
    leads a request to it: no port, alias, host name or label of a proxy. It reserves nothing, so that it
    takes no room from a release.

    manager_id: the manager that has the user's connection."""
    spec = service.spec
    container_labels = {RUN_LABEL: "", **({STACK_LABEL: spec.stack} if spec.stack else {})}
    # The same mounts must count as data as for the service, even if only its ports show that it is an agent.
    is_disposable = has_disposable_label(spec.body) or (is_global_agent(spec.body) and spec.has_ports)
    labels = {
        **container_labels,
        OWNER_LABEL: spec.label(OWNER_LABEL),
        LIFECYCLE_LABEL: Lifecycle.ONE_OFF.value,
        CONNECTION_LABEL: manager_id,
        DISPOSABLE_LABEL: "true" if is_disposable else "",
    }
    container = {
        **template.container,
        "Labels": container_labels,
        "Command": [SHELL, "-c", WAIT],
        "Args": [],
        "Env": [with_service_name(variable, service) for variable in template.environment],
        "Mounts": [mount_for_run(mount, service) for mount in template.container.get("Mounts") or []],
        "Hostname": "",
        "Healthcheck": {"Test": ["NONE"]},
        "OpenStdin": True,
        "TTY": False,
        "Init": False,
        "StopSignal": "SIGTERM",
        "StopGracePeriod": STOP_SECONDS * NANOSECONDS,
    }
    # With the service's pins, the `volumes` commands know that the run uses the data.
    constraints = [text for text in spec.template.constraints if node.meets([text])]
    task = {
        "ContainerSpec": container,
        "Networks": [{**network, "Aliases": []} for network in template.body.get("Networks") or []],
        "Resources": {"Limits": (template.body.get("Resources") or {}).get("Limits") or {}},
        "Placement": {"Constraints": [*constraints, f"node.id=={node.id}"]},
        "RestartPolicy": {"Condition": "none"},
        "LogDriver": {"Name": "none"},
    }

    return ServiceSpec(
        {
            "Name": f"{spec.name[:48]}-run-{os.urandom(4).hex()}",
            "Labels": {key: value for key, value in labels.items() if value or key == RUN_LABEL},
            "TaskTemplate": task,
            "Mode": {"Global": {}} if spec.mode.is_global else {"Replicated": {"Replicas": 1}},
            "EndpointSpec": {"Mode": "dnsrr"},
        }
    )


def with_service_name(text: str, service: Service) -> str:
    """Fills in the templates for the service's name and ID, which Docker would fill in with the run's."""
    values = {"Name": service.name, "ID": service.id}
    return re.sub(r"\{\{-? *\.Service\.(Name|ID) *-?\}\}", lambda match: values[match[1]], text)


def mount_for_run(mount: Json, service: Service) -> Json:
    """Returns a mount of the same files. A volume whose template is filled in here is recorded under the
    template, so the run's mount must not count as further data."""
    source = with_service_name(mount.get("Source") or "", service)
    if source == (mount.get("Source") or ""):
        return mount
    if mount.get("Type") != "volume":
        return {**mount, "Source": source}

    options = mount.get("VolumeOptions") or {}
    labels = {**(options.get("Labels") or {}), DISPOSABLE_LABEL: "true"}
    return {**mount, "Source": source, "VolumeOptions": {**options, "Labels": labels}}


def with_shell_of_host(spec: ServiceSpec, node: Node) -> Optional[ServiceSpec]:
    """Returns the spec for an image without a shell, or None if the node's architecture is unknown."""
    architecture = node.reported.get("node.platform.arch", "")
    if architecture not in LOADERS:
        return None

    libraries = f"{HOST_FOLDER}/lib"
    shell = f"{HOST_FOLDER}/sh"
    mounts = [
        {"Type": "bind", "Source": source, "Target": target, "ReadOnly": True}
        for source, target in ((f"/lib/{architecture}-linux-gnu", libraries), (SHELL, shell))
    ]
    template = spec.template.with_container(
        Command=[f"{libraries}/{LOADERS[architecture]}", "--library-path", libraries, shell, "-c", WAIT],
        Mounts=[*spec.template.container["Mounts"], *mounts],
    )
    return spec.with_template(template).changed(Name=f"{spec.name}-2")
