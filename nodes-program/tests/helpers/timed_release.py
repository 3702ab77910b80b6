"""A whole deployment on a swarm in memory, whose tasks start and drain on a simulated clock."""

import time
from dataclasses import replace
from itertools import count
from unittest.mock import MagicMock

from helpers.cluster import Cluster, request

from checks.visit import Page, Response
from client.containers import Container, ExitInfo
from deploy import deployment
from deploy.apply import handover, monitor, report
from deploy.inspect.urls import Url
from deploy.model.facts import Facts
from deploy.verify import statuses
from model.service import State
from model.traefik import Route
from release.record import Attempt

# The swarm starts a `stop-first` task after this long, even if the old task has not stopped.
SWARM_WAITS = 60
STUBS = (
    "ReleaseRecorder HiddenFiles take_inventory new_owners set_owners pull_before_stopping"
    " report_permissions remove_unused_data_labels mark_abandoned_copies observe_and_save_listening"
    " show_deleted_logs spread_replicas silent_servers"
)


def version_of(task):
    return int(task.template.image.split(":")[1])


class TimedRelease:
    """Updates the services from version 1 to version 2. `web` has the stack's URL.

    respond: returns the status of a request, given this object and the task of `web` that gets the request.
    drains: for how many seconds a task keeps running after its stop signal, by its key and version.
    boots: for how many seconds each service's tasks are starting.
    listening: the services with a port, besides `web`."""

    def __init__(self, monkeypatch, services, respond, drains=(), boots=(), listening=(), needs=()):
        self.now = 0
        self.monkeypatch = monkeypatch
        self.respond = respond
        self.drains = dict(drains)
        # The IDs of the tasks that stop at once, whatever `drains` says.
        self.idle = set()
        self.boots = dict(boots)
        self.listening = {f"shop_{key}": key in ("web", *listening) for key in services}
        self.services = services
        self.needs = {
            key: {"depends_on": dict.fromkeys(others, "service_started")}
            for key, others in dict(needs).items()
        }
        self.cluster = Cluster(1)
        self.cluster.deploy(self.request(1))
        self.turns = count()
        # By task ID: when the task got its stop signal, and when it was created or began to start.
        self.stopped_at = {}
        self.since = {}
        # The time, key, version and replicas of each update.
        self.updates = []
        self.broken_seconds = 0
        # The keys of the services that have had two containers at once.
        self.overlaps = set()
        self.said = []
        # When the routes were checked.
        self.route_checks = []

    def request(self, version, **fields):
        services = {key: {**entry, "image": f"app:{version}"} for key, entry in self.services.items()}
        asked = request(services, release=self.needs, readiness_check=True)
        return replace(asked, seconds=120, **fields)

    def run(self, version=2, **fields):
        """Returns the deployment's error, or an empty string."""
        asked = self.request(version, **fields)
        plan = self.cluster.plan(asked, listening=self.listening)
        assert not plan.refusals
        self.patch(asked)

        client = MagicMock(
            request=asked, restore=self.update, deploy=lambda planned: self.update(planned.spec)
        )
        client.console = MagicMock(say=self.said.append, mask=str, setting=str)
        client.attempt.read = Attempt
        lock = MagicMock(inherited=None)
        return deployment.Deployment(client, lock, self.cluster.swarm, Facts(), plan, {}).run().error

    def patch(self, asked):
        patch = self.monkeypatch.setattr
        patch(time, "monotonic", lambda: self.now)
        patch(time, "sleep", self.tick)
        patch(monitor, "poll_stack", lambda *_: (self.cluster.swarm, []))
        patch(monitor, "watch_nodes", lambda *_: None)
        patch(monitor, "task_log", lambda _: [])
        patch(monitor, "exit_info_of", lambda _: ExitInfo())
        patch(report, "task_log", lambda _: [])
        patch("nodes.observed.observed", lambda _: Container())
        patch(handover, "update_service", lambda _, name, change: self.update(change(self.spec(name))))
        patch(statuses, "AttemptStore", lambda *_: MagicMock(read=Attempt))
        patch(statuses, "logs_of", lambda *_: [])

        url = Url("https://shop", Route("shop", "shop_web", ()), "shop", lambda: self)
        urls = MagicMock(
            before=lambda: [url], after=lambda *_: [url], swarm=self.cluster.swarm, request=asked
        )
        patch(deployment, "Urls", lambda *_: urls)
        for name in STUBS.split():
            patch(deployment, name, MagicMock())
        patch(deployment, "WrittenFiles", lambda *_: MagicMock(archive_before_deletion=lambda *_: []))
        route_check = MagicMock(errors=self.check_routes, failed=[], routes=[url.route])
        patch(deployment, "RouteCheck", lambda *_: route_check)
        patch(deployment, "ServiceCheck", lambda *_: MagicMock(errors=lambda _: []))
        for name in ("clean_up", "pin_new_tasks"):
            patch(deployment.Deployment, name, MagicMock())

    def check_routes(self, *_):
        self.route_checks.append(self.now)
        return []

    def spec(self, name):
        return self.cluster.services[name].spec

    def running(self, key):
        return [task for task in self.cluster.services[f"shop_{key}"].tasks if task.is_running]

    def versions(self, key):
        return {version_of(task) for task in self.running(key)}

    def visit(self, url):
        tasks = self.running("web")
        response = Response(self.respond(self, tasks[next(self.turns) % len(tasks)]) if tasks else 503)
        return Page(url, response, response)

    def update(self, spec):
        service = self.cluster.services[spec.name]
        has_only_dead_slots = not service.spec.replicas
        assert not (has_only_dead_slots and any(task.has_process for task in service.tasks)), (
            "the swarm would delete a draining task"
        )
        key = spec.name.removeprefix("shop_")
        self.updates.append((self.now, key, int(spec.template.image.split(":")[1]), spec.replicas))
        self.cluster.services[spec.name] = replace(service, spec=spec)
        self.reconcile(key)

    def tick(self, _):
        self.broken_seconds += any(self.respond(self, task) >= 500 for task in self.running("web"))
        self.now += 1
        assert self.now < 2000, "the deployment hangs"
        for key in self.services:
            self.reconcile(key)

    def reconcile(self, key):
        """Advances a service's tasks. Like the swarm, it updates one replica at a time."""
        service = self.cluster.services[f"shop_{key}"]
        spec = service.spec
        tasks = {task.id: task for task in service.tasks}

        def change(task, **fields):
            tasks[task.id] = replace(tasks[task.id], **fields)

        def stop(old_tasks):
            for task in old_tasks:
                self.stopped_at[task.id] = self.now
                change(
                    task,
                    desired_state=State.SHUTDOWN,
                    state=task.state if task.has_process else State.SHUTDOWN,
                )

        for task in service.tasks:
            drain = 1 if task.id in self.idle else self.drains.get((key, version_of(task)), 1)
            if task.has_process and not task.is_wanted and self.now >= self.stopped_at[task.id] + drain:
                change(task, state=State.SHUTDOWN)
        stop([task for task in service.tasks if task.is_wanted and int(task.replica) >= spec.replicas])

        for slot in map(str, range(spec.replicas)):
            wanted = [task for task in tasks.values() if task.replica == slot and task.is_wanted]
            old = [task for task in wanted if not service.is_current(task)]
            new = next((task for task in wanted if service.is_current(task)), None)
            if new is None:
                new = self.cluster.start(spec, "n0", slot, next(self.cluster.serial))
                new = tasks[new.id] = replace(new, state=State.READY, desired_state=State.READY)
                self.since[new.id] = self.now
                if not spec.starts_first:
                    stop(old)

            # The swarm waits only for the tasks that this update has stopped.
            awaited = [
                task for task in tasks.values() if self.stopped_at.get(task.id) == self.since.get(new.id, -1)
            ]
            is_waiting = any(task.has_process and task.replica == slot for task in awaited)
            if new.state is State.READY and (not is_waiting or self.now >= self.since[new.id] + SWARM_WAITS):
                change(new, state=State.STARTING, desired_state=State.RUNNING)
                self.since[new.id] = self.now
            if tasks[new.id].state is State.STARTING and self.now >= self.since[new.id] + self.boots.get(
                key, 1
            ):
                change(new, state=State.RUNNING)
                stop([task for task in old if tasks[task.id].is_wanted])
            if not tasks[new.id].is_running:
                break

        if sum(task.has_process for task in tasks.values()) > 1:
            self.overlaps.add(key)
        self.cluster.services[spec.name] = replace(service, tasks=list(tasks.values()))
