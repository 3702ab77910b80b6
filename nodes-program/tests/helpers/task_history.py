"""A service whose earlier tasks have exited."""

from dataclasses import replace

from helpers.cluster import Cluster, request, service

from model.service import State


def with_history(exits, age, state=State.RUNNING, **keys):
    """Returns a cluster whose service has exited. exits: each task's lifetime and error, oldest first."""
    cluster = Cluster(1)
    cluster.deploy(request({"app": service(**keys)}))
    app, time = cluster.services["shop_app"], cluster.swarm.now - age
    tasks = [replace(app.tasks[0], state=state, created_at=time, state_since=time)]
    for seconds, error in reversed(exits):
        ended = {"state": State.FAILED if error else State.COMPLETE, "desired_state": State.SHUTDOWN}
        tasks.insert(0, replace(tasks[0], **ended, error=error, created_at=time - seconds, state_since=time))
        time -= seconds
    cluster.services["shop_app"] = replace(app, tasks=tasks)
    return cluster
