"""Times the planner for `npm run bench -- plan`. Prints the seconds of each run as JSON.

Arguments: the number of services, and of nodes. The services form one chain of `depends_on`. Every third one
writes to a volume that the next two read, and all get another image.
"""

import json
import sys
import time

from helpers.cluster import Cluster, request, service

from deploy.model.facts import Facts
from deploy.plan.planner import plan_deployment

RUNS = 5


def stack(size, image):
    services = {
        f"s{i}": service(f"v{i // 3}{':ro' if i % 3 else ''}", replicas=1 + i % 3, image=image)
        for i in range(size)
    }
    release = {f"s{i}": {"depends_on": {f"s{i - 1}": "service_started"}} for i in range(1, size)}
    return request(services, release=release)


size, nodes = map(int, sys.argv[1:])
seconds = []
for _ in range(RUNS):
    cluster = Cluster(nodes)
    cluster.deploy(stack(size, "app:1"))
    asked, swarm = stack(size, "app:2"), cluster.swarm
    start = time.perf_counter()
    plan = plan_deployment(asked, swarm, Facts())
    seconds.append(time.perf_counter() - start)
    assert not plan.refusals and len(plan.services) == size
print(json.dumps(seconds))
