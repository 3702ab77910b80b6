"""A stack on a swarm in memory, with the history of its releases."""

import base64
import json
from dataclasses import replace

from helpers.cluster import Cluster, request, service

from deploy.model.facts import Facts
from deploy.plan.describe import describe_release
from deploy.plan.rollback import Choices, plan_rollback, require_effect
from release.record import Summary

MIGRATION = {"migrate": {"lifecycle": "one-off"}}


class Shop(Cluster):
    def __init__(self):
        super().__init__(1)
        self.history = []
        self.configs = {}

    def release(self, services, secret="s3cret", content="a", listening=None, **fields):
        """The preview masks `secret`."""
        asked = request(services, **fields)
        for kind in ("configs", "secrets"):
            asked.compose[kind]["file"] = {}
            asked.contents[kind]["file"] = base64.b64encode(content.encode()).decode()
        asked = replace(asked, shown=[json.loads(json.dumps(asked.compose).replace(secret, "[secret]"))])
        plan = self.deploy(asked)
        assert not plan.refusals
        self.configs.update({content.name: "id" for content in plan.contents})
        summary = Summary(len(self.history) + 1, "now")
        self.history.append(describe_release(summary, asked, self.swarm, plan, listening or {}))
        return plan

    def roll_back(self, to=None, **facts):
        swarm = replace(self.swarm, external_contents={"configs": self.configs})
        rollback = plan_rollback("shop", swarm, Facts(**facts), self.history, Choices(to))
        require_effect(rollback, self.history[-1])
        for planned in rollback.plan.services.values():
            if not planned.is_skipped:
                self.run(planned.spec)
        self.history.append(rollback.record)
        return rollback

    @property
    def web(self):
        return self.services["shop_web"].spec.template


def web(number, *mounts, **keys):
    return {"web": service(*mounts, image=f"app:{number}", **keys)}


def released(*versions, **fields):
    shop = Shop()
    for services in versions:
        shop.release(services, **fields)
    return shop
