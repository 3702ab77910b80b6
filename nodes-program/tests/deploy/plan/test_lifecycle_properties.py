"""The rules for servers and one-offs."""

from dataclasses import replace

import pytest
from helpers.cluster import APPLICATION, Cluster, actions, request, service
from hypothesis import given
from hypothesis import strategies as st

from checks.services import Rule, violations
from deploy.plan.operations import Action
from deploy.plan.order import components
from deploy.plan.pre_start import begun_hook_entry, postponed_hooks
from model.service import Lifecycle, Service, State, Task

policies = st.sampled_from(
    [{"condition": "none"}, {"condition": "on-failure"}, {"condition": "on-failure", "max_attempts": 3}]
)
checks = st.sampled_from([{}, {"healthcheck": {"test": "true"}}])


def declared(lifecycle, is_explicit=False, **more):
    return {"app": {"lifecycle": lifecycle, "has_restart_policy": is_explicit, **more}}


def rules(cluster):
    return [violation.rule for violation in violations(cluster.swarm, list(cluster.services.values()))]


@given(policies, st.booleans(), checks)
def test_a_server_is_always_restarted_unless_the_file_has_a_restart_policy(policy, is_explicit, check):
    file = {"app": service(deploy={"restart_policy": policy}, **check)}
    plan = Cluster().plan(request(file, release=declared("server", is_explicit)))
    assert plan.services["shop_app"].spec.template.always_restarts != is_explicit
    assert any("can stop it permanently" in warning.text for warning in plan.warnings) == is_explicit


@given(policies, st.sampled_from([None, State.COMPLETE, State.FAILED, State.SHUTDOWN]))
def test_an_earlier_server_is_restarted_only_if_it_is_stopped(policy, state):
    ports = [{"target": 80}]
    asked = request(
        {"app": service(ports=ports, deploy={"restart_policy": policy})}, release=declared("server")
    )
    cluster = Cluster()
    cluster.deploy(asked)
    cluster.as_released("shop_app", ["n0"], RestartPolicy={"Condition": policy["condition"]})
    if state:
        cluster.exit("shop_app", state)
    assert rules(cluster) == [Rule.RUNNING if state else Rule.RESTART_POLICY]
    planned = cluster.plan(asked).services["shop_app"]
    assert planned.action is (Action.RESTART if state else Action.KEEP)
    assert planned.spec.template.always_restarts == bool(state)


@given(policies, checks, st.sampled_from([1, 3600]), st.sampled_from([None, "one-off"]), st.booleans())
def test_what_has_completed_is_not_run_again_unless_it_is_a_server(policy, check, seconds, lifecycle, reads):
    app = service(*(["rows:ro"] if reads else []), deploy={"restart_policy": policy}, **check)
    asked = request(
        {"app": app, "db": service("rows", on="n1")}, release=declared(lifecycle) if lifecycle else {}
    )
    cluster = Cluster()
    cluster.deploy(asked)
    cluster.as_released("shop_app", ["n0"], RestartPolicy={"Condition": policy["condition"]})
    cluster.exit("shop_app", seconds=seconds)
    before = cluster.services["shop_app"].spec.template
    planned = cluster.deploy(asked).services["shop_app"]
    assert (planned.action, planned.spec.template, planned.gets_login) == (Action.KEEP, before, False)
    is_doubtful = not lifecycle and (bool(check) or seconds > 60)
    assert rules(cluster) == ([Rule.UNKNOWN_LIFECYCLE] if is_doubtful else [])


@given(checks)
def test_a_new_service_may_be_a_one_off_and_a_worker_that_runs_may_not(check):
    cluster = Cluster()
    assert cluster.deploy(request({"app": service(**check)})).services["shop_app"].may_be_one_off
    planned = cluster.plan(request({"app": service(command="other", **check)})).services["shop_app"]
    assert not planned.may_be_one_off
    assert planned.lifecycle is (Lifecycle.SERVER if check else Lifecycle.UNDECIDED)


@given(checks, st.sampled_from(["replicated", "replicated-job"]))
def test_no_health_check_kills_a_one_off(check, mode):
    plan = Cluster().plan(
        request({"app": service(deploy={"mode": mode}, **check)}, release=declared("one-off"))
    )
    assert plan.services["shop_app"].spec.template.container["Healthcheck"] == {"Test": ["NONE"]}


@given(st.sampled_from(["app:1", "app:2"]))
def test_a_running_migration_is_adopted_or_awaited(image):
    release = declared("one-off", depends_on={"db": "service_healthy"})
    cluster = Cluster()
    cluster.deploy(request({"app": service(), "db": service(), "web": service()}, release=release))
    plan = cluster.plan(
        request({"app": service(image=image), "db": service(), "web": service()}, release=release)
    )
    assert plan.running_one_offs == {"shop_app": {"shop_app", "shop_db"}}
    assert actions(plan)["app"] is (Action.AWAIT_EARLIER_RUN if image == "app:1" else Action.RESTART)


@given(st.lists(st.tuples(st.sampled_from(["app:1", "app:2"]), st.integers(0, 2)), max_size=6))
def test_pre_start_runs_once_before_the_first_task_of_each_version(edits):
    cluster, deployed, is_prepared = Cluster(), None, False
    for image, replicas in edits:
        plan = cluster.deploy(
            request({"app": service(image=image, replicas=replicas, pre_start=[{"command": "m"}])})
        )
        is_prepared, deployed = is_prepared and image == deployed, image
        assert ("shop_app-pre-start-1" in plan.services["shop_app"].needs) == (
            replicas > 0 and not is_prepared
        )
        is_prepared = is_prepared or replicas > 0


@pytest.mark.parametrize("mounts", [[], ["code"]])
def test_pre_start_runs_again_after_a_failed_deployment_has_run_that_of_another_version(mounts):
    def file(image):
        return request({"app": service(*mounts, image=image, pre_start=[{"command": "m"}])})

    cluster = Cluster()
    same, other = (
        frozenset([begun_hook_entry(plan.services["shop_app-pre-start-1"].spec)])
        for plan in (cluster.deploy(file("app:1")), cluster.plan(file("app:2")))
    )
    assert actions(cluster.plan(file("app:1"), begun_steps=same)) == {"app": Action.KEEP}
    assert actions(cluster.plan(file("app:1"), begun_steps=other)) == {
        "app-pre-start-1": Action.CREATE,
        "app": Action.RESTART if mounts else Action.KEEP,
    }

    if mounts:
        cluster.change(*cluster.nodes_of("shop_app"), is_ready=False)
        plan = cluster.plan(file("app:1"), begun_steps=other)
        assert (actions(plan), postponed_hooks(other, plan)) == ({"app": Action.KEEP}, list(other))


@given(st.integers(0, 300), st.integers(1, 3), st.booleans())
def test_known_waits_come_on_top_of_the_timeout(grace, replicas, is_chain):
    def asked(image):
        entry = service(image=image, replicas=replicas, stop_grace_period=f"{grace}s")
        release = {"a": {"depends_on": {"b": "service_started"}}} if is_chain else {}
        return request({"a": entry, "b": entry}, release=release)

    cluster = Cluster()
    cluster.deploy(asked("app:1"))
    assert cluster.plan(asked("app:1")).extra_seconds == 0
    assert cluster.plan(asked("app:2")).extra_seconds == grace * replicas * (2 if is_chain else 1)


def test_a_writer_that_is_stopped_first_delays_the_waits_of_other_services():
    def asked(image):
        slow = {"image": image, "stop_grace_period": "80s"}
        return request({"db": service("rows", **slow), "web": service(**slow)})

    cluster = Cluster()
    cluster.deploy(asked("app:1"))
    assert cluster.plan(asked("app:2")).extra_seconds == 160


@given(st.booleans())
def test_a_service_that_is_only_starting_is_waited_for(has_failed):
    cluster, asked = Cluster(), request({"db": service(healthcheck={"test": "true"})})
    spec = cluster.deploy(asked).services["shop_db"].spec
    starting = Task("new", "n0", "0", spec.template, State.STARTING, State.RUNNING)
    failed = (
        [replace(starting, id="old", state=State.FAILED, desired_state=State.SHUTDOWN)] if has_failed else []
    )
    cluster.services["shop_db"] = Service("id", spec, [*failed, starting])
    assert cluster.plan(asked).services["shop_db"].was_failing == has_failed


@given(st.fixed_dictionaries({key: st.sets(st.sampled_from("abcde")) for key in "abcde"}))
def test_cycles_are_found_and_follow_their_dependencies(graph):
    reach = {key: {key, *others} for key, others in graph.items()}
    for _ in graph:
        reach = {key: {far for near in reached for far in reach[near]} for key, reached in reach.items()}
    index = {key: i for i, component in enumerate(components(graph)) for key in component}
    for key in graph:
        for other in reach[key]:
            assert index[other] <= index[key]
            assert (index[other] == index[key]) == (key in reach[other])


@given(st.sampled_from([(False, 2), (True, 2), (True, 1)]))
def test_no_update_leaves_a_task_that_waits_for_a_node_as_it_is(case):
    is_node_back, replicas = case
    cluster = Cluster()
    first = request({"db": service("rows", replicas=2, labels=APPLICATION)})
    spec = cluster.deploy(first).services["shop_db"].spec
    waiting = [Task(slot, "", slot, spec.template, State.PENDING, State.RUNNING) for slot in "01"]
    cluster.services["shop_db"] = Service("id", spec, waiting)
    cluster.change("n0", is_ready=is_node_back)
    asked = request({"db": service("rows", replicas=replicas, labels=APPLICATION)})
    planned = cluster.plan(asked).services["shop_db"]
    assert planned.is_skipped != planned.is_forced
    assert planned.is_forced == is_node_back
