"""What a release records, and what `rollback` plans with it."""

import json
from dataclasses import asdict, replace
from unittest.mock import Mock

import pytest
from helpers.cluster import actions, request, service
from helpers.shop import MIGRATION, Shop, released, web

from cli import rollback as command
from client import state
from client.excerpt import fold
from deploy.apply.evidence import quoted
from deploy.console import Console
from deploy.model.facts import Facts
from deploy.plan.describe import describe_release
from deploy.plan.operations import Action
from deploy.plan.rollback import Choices
from deploy.plan.targets import NoRollbackError
from release import history as releases
from release import index as listing
from release.record import Summary
from shared.service_labels import JOB_LABEL


def test_the_version_goes_back_and_secrets_and_replicas_stay():
    shop = Shop()
    files = {"configs": [{"source": "file"}], "secrets": [{"source": "file"}]}
    shop.release(web(1, command="a b", environment={"A": "{{x", "KEY": "s3cret1", "SAME": "s3cret"}, **files))
    first = shop.web
    variables = {"NEW": "", "KEY": "s3cret2", "SAME": "s3cret"}
    shop.release(web(2, replicas=2, user="1", environment=variables, **files), content="b")
    second = shop.web

    rollback = shop.roll_back()
    assert rollback.changes == ["shop_web: image, configs, $A, $NEW, command, user"]
    assert rollback.stays == [
        "shop_web: the current $KEY, secret file, because secrets are never rolled back"
    ]
    assert shop.web.environment == [first.environment[0], "KEY=s3cret2", "SAME=s3cret"]
    assert (shop.web.image, shop.web.command, shop.services["shop_web"].wanted) == ("app:1", ["a", "b"], 2)
    assert shop.web.container["Configs"] == first.container["Configs"]
    assert shop.web.container["Secrets"] == second.container["Secrets"]


@pytest.mark.parametrize("keys", [("s3cret", "plain"), ("plain", "s3cret")])
def test_a_value_that_is_secret_in_either_release_stays(keys):
    shop = released(*(web(number, environment={"KEY": key}) for number, key in enumerate(keys)))
    shop.roll_back()
    assert shop.web.environment == [f"KEY={keys[1]}"]


def test_no_record_has_a_secret_however_short_or_old():
    keys = dict.fromkeys(("command", "entrypoint", "user", "working_dir"), "/Zq")
    keys |= {"environment": {"URL": "db://Zq@db"}, "healthcheck": {"test": "check Zq"}}
    shop = released(web(1, **keys), web(2, **keys), secret="Zq")
    shop.roll_back()
    later = request(web(3, environment={"URL": "plain"}))
    later = replace(later, shown=[later.compose])
    earlier = describe_release(Summary(1, "now"), later, shop.swarm, shop.plan(later), {})
    assert "Zq" not in json.dumps([asdict(record) for record in (*shop.history, earlier)])
    assert shop.web.command == ["/Zq", "/Zq"]


def test_each_rollback_goes_to_what_was_live_before():
    shop = released(web(1), web(2), web(3))
    assert [shop.roll_back(to).record.summary.restores for to in (None, None, 3, 4)] == [2, 1, 3, 2]
    assert {record.summary.deployed for record in shop.history[3:]} == {3}
    shop.release(web(4))
    shop.roll_back()
    assert shop.web.image == "app:2"


def test_an_unrecorded_version_returns_to_the_live_release():
    shop = released(web(1), web(2))
    shop.deploy(request(web(3)))
    shop.roll_back()
    assert shop.web.image == "app:2"


@pytest.mark.parametrize("built", [[], ["db:1", "db:2"]])
def test_a_database_and_an_added_service_stay(built):
    first, second = ({**web(n), "db": service("rows", image=f"db:{n}")} for n in (1, 2))
    rollback = released(first, {**second, "new": service()}, built=built).roll_back()
    assert actions(rollback.plan) == {"web": Action.RESTART, "db": Action.KEEP, "new": Action.KEEP}
    assert [line.partition(",")[0] for line in rollback.stays] == ["shop_db", "shop_new"]


def test_an_application_with_data_goes_back_only_if_it_is_built():
    versions = [web(n, "code", deploy={"labels": {"caddy": "shop"}}) for n in (1, 2)]
    assert (
        "/mnt/code, including any code" in released(*versions, built=["app:1", "app:2"]).roll_back().stays[0]
    )
    rollback = released(*versions, built=["app:2"]).roll_back()
    assert (rollback.changes, rollback.record.summary.partial) == ([], ["shop_web"])
    assert rollback.undecided == {"shop_web": "from app:2 to app:1"}


def test_migrations_are_named_and_run_neither_now_nor_in_the_next_deployment():
    versions = [
        {**web(n, pre_start=[{"command": "x"}]), "migrate": service(image=f"app:{n}")} for n in (1, 2)
    ]
    shop = released(*versions, release=MIGRATION)
    with pytest.raises(NoRollbackError, match="shop_migrate is still running"):
        shop.roll_back()

    shop.exit("shop_migrate")
    rollback = shop.roll_back()
    assert (actions(rollback.plan), list(rollback.plan.unpruned)) == (
        {"web": Action.RESTART},
        ["shop_migrate"],
    )
    assert "of shop_migrate" in rollback.stays[0]
    assert "`pre_start` of shop_web" in rollback.stays[1]
    assert actions(shop.release(versions[1], release=MIGRATION)) == {
        "web": Action.RESTART,
        "migrate": Action.KEEP,
    }
    assert shop.web.image == "app:2"


def test_a_job_goes_back_without_a_run():
    versions = [web(n, deploy={"labels": {JOB_LABEL: "{}"}}) for n in (1, 2)]
    shop = released(*versions, release={"web": {"lifecycle": "one-off"}})
    shop.roll_back()
    assert (shop.web.image, shop.services["shop_web"].wanted) == ("app:1", 0)


def test_the_order_of_services_is_kept_across_their_hooks():
    versions = [{**web(n, pre_start=[{"command": "x"}]), "api": service(image=f"api:{n}")} for n in (1, 2)]
    shop = released(*versions, release={"web": {"depends_on": {"api": "service_healthy"}}})
    assert list(shop.roll_back().plan.services["shop_web"].needs) == ["shop_api"]


@pytest.mark.parametrize("listened", [False, True])
def test_the_old_version_must_listen_if_it_did(listened):
    shop = released(web(1), web(2), listening={"shop_web": listened})
    assert shop.roll_back(listening={"shop_web": True}).plan.services["shop_web"].must_listen is listened


@pytest.mark.parametrize(
    ("versions", "reason"),
    [
        ([web(1)], "no earlier release"),
        ([web(1), web(1, replicas=2)], "no earlier release with a different version"),
        ([web(1, "rows"), web(2, "rows")], "nothing that can be rolled back"),
        ([web(1, "/etc/app:ro"), web(2)], "different mounts"),
        ([web(1), web(2, ports=[{"target": 80, "published": 80}])], "different ports"),
        (
            [web(1), web(2, deploy={"labels": {"traefik.http.services.a.loadbalancer.server.port": "1"}})],
            "different routes",
        ),
        ([{**web(1), "queue": service()}, web(2)], "shop_queue, which has been removed"),
        ([web(1, command="s3cret"), web(2)], "command, which is gone"),
        ([web(1, secrets=[{"source": "file"}]), web(2)], "secret file, which is gone"),
        ([web(1, configs=[{"source": "file"}]), web(2)], "config shop_file.*gone"),
    ],
)
def test_refusals(versions, reason):
    shop = released(*versions)
    shop.configs.clear()
    with pytest.raises(NoRollbackError, match=reason):
        shop.roll_back()


def test_fifty_records_are_kept_and_five_protect_their_images_and_configs(monkeypatch):
    configs = {}

    def ask(method, path, body=None, **_):
        if method == "POST":
            configs[body["Name"]] = {"ID": body["Name"], "Spec": body}
        if method == "DELETE":
            del configs[path.rpartition("/")[2]]
        return [configs[name] for name in sorted(configs)]

    for module in (state, listing):
        monkeypatch.setattr(module, "ask", ask)
    shop = Shop()
    for number in range(52):
        shop.release(web(number, configs=[{"source": "file"}]), content=str(number))
        releases.write_release("test", "shop", shop.history[-1])

    read = releases.read_releases("test", "shop")
    assert [record.services for record in read] == [record.services for record in shop.history[2:]]
    assert listing.protected_images("test") == {f"app:{number}" for number in range(47, 52)}
    assert releases.protected_configs("test", "shop") == set(list(shop.configs)[-5:])


def test_no_log_is_quoted_without_the_secrets_to_mask():
    [line] = quoted(Console(request({}), knows_secrets=False), fold(["s3cret"]))
    assert "s3cret" not in line


@pytest.mark.parametrize("built", [[], ["db:1", "db:2"]])
def test_a_global_database_stays(built):
    versions = [{**web(n), "db": service("rows", image=f"db:{n}")} for n in (1, 2)]
    for services in versions:
        services["db"]["deploy"] = {"mode": "global"}
    assert released(*versions, built=built).roll_back().changes == ["shop_web: image"]


@pytest.mark.parametrize(("mode", "changes"), [("replicated", ["shop_own: image"]), ("global", [])])
def test_a_release_of_0_11_0_shows_an_application_only_if_the_service_has_data(mode, changes):
    """That version recorded the role of an application for each built image whose files were not data."""

    def services(number):
        own = service("files", image=f"own:{number}", deploy={"mode": mode})
        return {**web(number), "own": own}

    release = {"own": {"depends_on": {"web": "service_started"}}}
    shop = released(services(1), services(2), built=["own:1", "own:2"], release=release)
    shop.history = [
        replace(
            record,
            services={name: replace(old, is_application=None) for name, old in record.services.items()},
        )
        for record in shop.history
    ]
    assert shop.roll_back().changes == [*changes, "shop_web: image"]


def test_a_migration_of_a_failed_release_is_named():
    rollback = released(web(1), web(2)).roll_back(failed_one_offs=frozenset({"shop_migrate"}))
    assert rollback.stays == ["the effects of shop_migrate, which a failed deployment may have run"]


@pytest.mark.parametrize(("answer", "images"), [("go", ["app:1"]), ("", [])])
def test_the_command_deploys_the_old_version_only_after_a_yes(monkeypatch, answer, images):
    shop = released(web(1), web(2))
    swarm = replace(shop.swarm, external_contents={"configs": {}})
    stack = Mock(swarm=swarm, facts=Facts(), history=shop.history, request=request({}))
    stack.lock().inherited = None
    stack.begin_changes.return_value = stack
    monkeypatch.setattr(command, "reply", Mock())
    monkeypatch.setattr(command, "read_releases", lambda *_: shop.history)
    monkeypatch.setattr(command, "inspect_stack", lambda _: stack)
    monkeypatch.setattr(command, "check_images", lambda *_: ({}, []))
    monkeypatch.setattr(command, "lost_file_warnings", lambda *_: ["drops files"])
    monkeypatch.setattr(command, "read_line", lambda: answer)

    command.confirm_and_run("shop", "me", Choices(), asks=False)
    assert command.reply.call_args_list[0].args[0]["warnings"] == ["drops files"]
    plans = [call.args[1] for call in stack.run.call_args_list]
    assert [plan.services["shop_web"].spec.template.image for plan in plans] == images


@pytest.mark.parametrize("is_label_removed", [False, True])
def test_it_never_goes_back_across_moved_files(is_label_removed):
    labels = {"digitalocean-swarm.role": "application"}
    moved = web(2, "rows", labels={**labels, "digitalocean-swarm.move-files": "/db:/mnt/rows"})
    shop = released(web(1), moved, *[web(3, "rows", labels=labels)] * is_label_removed)
    with pytest.raises(NoRollbackError, match="move-files"):
        shop.roll_back(1)
    assert released(web(1), web(2, "rows", labels=labels)).roll_back().changes == ["shop_web: image"]


@pytest.mark.parametrize(("old", "warns"), [({}, True), ({"healthcheck": {"test": "true"}}, False)])
def test_an_old_version_without_a_health_check_is_an_interruption(old, warns):
    ports = [{"target": 80, "published": 80}]
    shop = released(web(1, ports=ports, **old), web(2, ports=ports, healthcheck={"test": "true"}))
    assert any("interrupts" in warning.text for warning in shop.roll_back().plan.warnings) is warns
