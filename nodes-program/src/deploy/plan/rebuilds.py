"""Tells a preview which restarts are only a guess. A preview plans before the images are built, and a build
with a new tag may give the image that already runs."""

from dataclasses import replace

from deploy.model.facts import Facts, Lookup
from deploy.model.request import Request
from deploy.plan.operations import Action, Plan
from deploy.plan.planner import plan_deployment
from model.swarm import Swarm


def uncertain_restarts(request: Request, swarm: Swarm, facts: Facts, plan: Plan) -> set[str]:
    """Returns the services that `plan` restarts, but that keep their tasks in a second plan, which assumes
    that each build gives the running image."""
    lookups = {}
    for key, service in request.compose["services"].items():
        running = swarm.services.get(request.scoped(key))
        if running and service["image"] in request.built:
            lookups[service["image"]] = Lookup(running.spec.template.image.partition("@")[2])
    if not lookups:
        return set()

    assumed = plan_deployment(request, swarm, replace(facts, lookups=lookups))
    return restarts_of(plan) - restarts_of(assumed)


def restarts_of(plan: Plan) -> set[str]:
    return {name for name, service in plan.services.items() if service.action is Action.RESTART}
