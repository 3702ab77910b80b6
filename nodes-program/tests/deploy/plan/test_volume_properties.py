"""The rules for volumes, over random sequences of compose files."""

import copy

from helpers.cluster import APPLICATION, GIB, Cluster, request, said, service
from hypothesis import given
from hypothesis import strategies as st

from checks.services import violations
from deploy.model.facts import VolumeSearch
from deploy.plan.external import volumes_to_search
from deploy.plan.operations import Action

VOLUMES = ("rows", "files", "logs")
NODES = ("n0", "n1", "n2")

mounts = st.dictionaries(st.sampled_from(VOLUMES), st.sampled_from(["", ":ro"]), max_size=2)
services = st.builds(
    lambda mounted, replicas, on, version, labels: service(
        *(name + mode for name, mode in mounted.items()),
        replicas=replicas,
        on=on,
        environment={"V": version},
        labels=labels,
    ),
    mounts,
    st.sampled_from([1, 1, 0, 2, 3]),
    st.sampled_from([None, None, None, *NODES]),
    st.sampled_from(["1", "2"]),
    st.sampled_from([APPLICATION, APPLICATION, {}]),
)
files = st.dictionaries(st.sampled_from(["a", "b", "c", "d"]), services, min_size=1)
histories = st.lists(files, min_size=1, max_size=4)


def after(history):
    """Returns a cluster that has had these files, and the last one that was not refused."""
    cluster, last = Cluster(), None
    for file in history:
        last = last if cluster.deploy(request(file)).refusals else file
    return cluster, last


def sources(entry, writable=False):
    return {mount["source"] for mount in entry["volumes"] if not (writable and mount["read_only"])}


def written_on(cluster, file):
    """Returns the nodes on which tasks write to each volume, from the tasks alone."""
    nodes = {}
    for key, entry in file.items():
        for volume in sources(entry, writable=True) if cluster.nodes_of(f"shop_{key}") else []:
            nodes.setdefault(volume, set()).update(cluster.nodes_of(f"shop_{key}"))
    return nodes


@given(histories)
def test_every_task_runs_where_its_volumes_were_first_written(history):
    cluster, first = Cluster(), {}
    for file in history:
        if cluster.deploy(request(file)).refusals:
            continue
        first = {**written_on(cluster, file), **first}
        for key, entry in file.items():
            assert len(cluster.services[f"shop_{key}"].tasks) == entry["deploy"]["replicas"]
            for volume in sources(entry) & first.keys():
                assert len(first[volume]) == 1
                assert cluster.nodes_of(f"shop_{key}") <= first[volume]
        assert violations(cluster.swarm, list(cluster.services.values())) == []


@given(
    st.sets(st.sampled_from(NODES), min_size=1),
    st.booleans(),
    st.lists(st.sampled_from([service("/srv"), service("/srv:ro", replicas=3), service("/srv", "rows")])),
)
def test_all_tasks_of_a_new_host_path_get_one_node_that_has_it(holders, has_steps, others):
    cluster = Cluster()
    cluster.paths["/srv"] = holders
    steps = {"pre_start": [{"command": ["a"]}, {"command": ["b"]}]} if has_steps or not others else {}
    file = {"web": service("/srv", **steps), **{f"other{i}": entry for i, entry in enumerate(others)}}
    plan = cluster.deploy(request(file))
    allowed = [cluster.swarm.fitting(planned.spec.template.constraints) for planned in plan.services.values()]
    assert len(allowed) == len(file) + (2 if steps else 0)
    [node] = {node.id for nodes in allowed for node in nodes}
    assert all(allowed) and node in holders


@given(histories, files)
def test_a_service_keeps_mounting_what_it_wrote_to(history, file):
    cluster, last = after(history)
    kept = [key for key in file if last and key in last and last[key]["deploy"]["replicas"]]
    dropped = {key: sources(last[key], writable=True) - sources(file[key]) for key in kept}
    refusals = "\n".join(cluster.plan(request(file)).refusals)
    for key, volumes in dropped.items():
        assert all(f"services.{key}: has data in shop_{volume}" in refusals for volume in volumes)
    for entry in file.values():
        entry["deploy"]["labels"] = {"digitalocean-swarm.unmount": ", ".join(VOLUMES)}
    assert "unmount" not in said(cluster.plan(request(file)))


@given(histories, files)
def test_no_edit_gives_a_database_a_second_writer(history, file):
    cluster, last = after(history)
    refusals = "\n".join(cluster.plan(request(file)).refusals)
    for key, entry in file.items():
        written = sources(entry, writable=True)
        is_doubled = entry["deploy"]["replicas"] > 1 and written and not entry["labels"]
        before = (last or {}).get(key)
        ran_so = before and before["deploy"]["replicas"] > 1 and written <= sources(before, writable=True)
        assert (f"services.{key}: may be a database" in refusals) == bool(is_doubled and not ran_so)


@given(histories, st.sampled_from([{"max_replicas_per_node": 1}, {"preferences": [{"spread": "node.id"}]}]))
def test_no_edit_spreads_a_writer_over_empty_volumes(history, placement):
    cluster, last = after(history)
    for key, entry in (last or {}).items():
        spread = {**entry, "deploy": {"replicas": 2, "placement": placement}}
        refusals = "\n".join(cluster.plan(request({**last, key: spread})).refusals)
        if sources(entry, writable=True):
            assert f"services.{key}: `deploy.placement." in refusals


@given(histories)
def test_the_same_file_again_changes_nothing(history):
    cluster, last = after(history)
    if last:
        plan = cluster.plan(request(last))
        assert (plan.refusals, plan.data_labels, plan.removals) == ([], [], [])
        assert {planned.action for planned in plan.services.values()} == {Action.KEEP}


@given(histories, files)
def test_planning_changes_none_of_its_arguments(history, file):
    cluster, _ = after(history)
    asked = request(file)
    before = copy.deepcopy((asked, cluster.services))
    assert said(cluster.plan(asked)) == said(cluster.plan(asked))
    assert (asked, cluster.services) == before


@given(files, st.booleans(), st.booleans())
def test_a_second_stack_writes_to_a_volume_only_if_it_is_external(file, is_external, is_concurrent):
    cluster = Cluster()
    owner = request({"db": service("rows", on="n0")}, "prod", {"rows": {"name": "shared"}})
    if not is_concurrent:
        cluster.deploy(owner)
    asked = request(file, volumes={"rows": {"name": "shared", "external": is_external}})
    plan = cluster.plan(asked, claims={"shared": "prod"} if is_concurrent else {})
    writes = any("rows" in sources(entry, writable=True) for entry in file.values())
    assert ("two stacks would write" in "".join(plan.refusals)) == (writes and not is_external)


@given(st.sets(st.sampled_from(NODES)), st.sampled_from(["rows", "rows:ro"]), st.integers(1, 3))
def test_an_external_volume_is_found_or_refused(holders, mount, replicas):
    cluster = Cluster()
    db = service(mount, replicas=replicas, labels=APPLICATION)
    asked = request({"db": db}, volumes={"rows": {"external": True}})
    searches = {name: VolumeSearch(frozenset(holders)) for name in volumes_to_search(asked, cluster.swarm)}
    plan = cluster.deploy(asked, searches=searches)
    if len(holders) == 1 or (mount == "rows:ro" and len(holders) == len(NODES)):
        assert not plan.refusals
        assert cluster.nodes_of("shop_db") <= holders
    else:
        assert "is external" in plan.refusals[0]


@given(histories, st.data())
def test_a_violation_that_exists_never_blocks_a_hotfix(history, data):
    cluster, last = after(history)
    for key, entry in (last or {}).items():
        constraints = entry["deploy"].get("placement", {}).get("constraints")
        allowed = [constraints[0][-2:]] if constraints else NODES
        on = [data.draw(st.sampled_from(allowed)) for _ in range(entry["deploy"]["replicas"])]
        cluster.as_released(f"shop_{key}", on)
        for volume, node in ((volume, node) for volume in sources(entry, writable=True) for node in on):
            cluster.set_data_label(
                node, f"shop_{volume}", cluster.nodes[node].copy_id(f"shop_{volume}") or node
            )
    if last:
        before = {key: cluster.nodes_of(f"shop_{key}") for key in last}
        hotfix = {key: {**entry, "image": "app:2"} for key, entry in last.items()}
        assert cluster.plan(request(hotfix)).refusals == []
        assert cluster.deploy(request(last)).refusals == []
        for key, entry in last.items():
            assert not sources(entry, writable=True) or cluster.nodes_of(f"shop_{key}") == before[key]


@given(histories, st.sampled_from(NODES))
def test_a_node_that_is_down_blocks_only_changes_of_its_own_services(history, down):
    cluster, last = after(history)
    if last:
        there = [
            key
            for key in last
            if cluster.services[f"shop_{key}"].spec.pins and down in cluster.nodes_of(f"shop_{key}")
        ]
        cluster.change(down, is_ready=False)
        assert cluster.plan(request({**last, "other": service()})).refusals == []
        for key in there:
            refusals = "".join(cluster.plan(request({**last, key: {**last[key], "image": "app:2"}})).refusals)
            assert "which is down" in refusals
            assert "deleteData" not in refusals


@given(st.integers(1, 4), st.integers(0, 4), st.booleans())
def test_replicas_that_do_not_fit_on_one_node_are_refused(replicas, gigabytes, has_host_port):
    ports = [{"target": 80, "published": 80, "mode": "host"}] if has_host_port else []
    resources = {"resources": {"reservations": {"memory": str(gigabytes * GIB)}}}
    plan = Cluster().plan(
        request({"web": service("files", replicas=replicas, ports=ports, deploy=resources)})
    )
    assert ("do not fit on one node" in said(plan)) == (
        replicas * gigabytes > 4 or (has_host_port and replicas > 1)
    )


def test_a_refusal_for_room_starts_with_the_service_to_change():
    def refusal(replicas):
        deploy = {"resources": {"reservations": {"memory": str(3 * GIB)}}}
        web = service("files", replicas=replicas, deploy=deploy, labels=APPLICATION)
        return Cluster().plan(request({"cron": service("files", deploy=deploy), "web": web})).refusals[0]

    assert refusal(2).startswith("services.web: the tasks that share")
    assert refusal(1).startswith("services.cron, services.web: the tasks that share")
