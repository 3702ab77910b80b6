"""Stacks are deployed in a random order. Small models of Docker's DNS and of Traefik say what they reach."""

import re
from dataclasses import replace

from helpers.cluster import Cluster, actions, request, said, service
from hypothesis import given
from hypothesis import strategies as st

from checks.services import isolation_violations
from deploy.plan.operations import Action
from model.spec import ServiceSpec
from model.swarm import Network
from shared.service_labels import EXPLICIT_ALIASES_LABEL, INGRESS_LABEL, ROUTES_LABEL, STACK_LABEL

INGRESS = "zz-ingress"
STACKS = st.sampled_from(["prod", "stage", "blog"])
KEYS = st.sampled_from(["web", "api", "db"])


def with_ingress():
    cluster = Cluster()
    proxy = service(deploy={"labels": {INGRESS_LABEL: "loadBalancer"}})
    cluster.deploy(request({"traefik": proxy}, "ingress"))
    for name, owner in ((INGRESS, "ingress"), ("shared", "")):
        cluster.networks[name] = Network(name, name, labels={STACK_LABEL: owner})
    return cluster


def routed(host, labels=None, networks=("default",), **keys):
    """Returns a service as the compose reader writes one with `x-ports`."""
    router = host.replace(".", "_")
    own = {
        "traefik.enable": "true",
        ROUTES_LABEL: host,
        f"traefik.http.routers.{router}.rule": f"Host(`{host}`)",
        f"traefik.http.routers.{router}.service": router,
        f"traefik.http.services.{router}.loadBalancer.server.port": "80",
    }
    attached = {name: {} for name in (*networks, INGRESS)}
    return service(deploy={"labels": {**own, **(labels or {})}}, networks=attached, **keys)


def stack_of(name, services, **fields):
    asked = request(services, name, **fields)
    asked.compose["networks"].update({INGRESS: {"external": True}, "shared": {"external": True}})
    return asked


def aliases(spec):
    return {entry["Target"]: entry.get("Aliases") or [] for entry in spec.template.body["Networks"]}


def as_released(cluster, name):
    """Gives a service its key as an alias on all networks, as earlier versions did."""
    spec = cluster.services[name].spec
    key = name.partition("_")[2]
    networks = [{"Target": network, "Aliases": [key]} for network in aliases(spec)]
    labels = {label: value for label, value in spec.labels.items() if label != EXPLICIT_ALIASES_LABEL}
    cluster.run(
        ServiceSpec({**spec.body, "Labels": labels}).with_template(spec.template.changed(Networks=networks))
    )


def resolve(cluster, caller, name):
    """Returns the services that Docker's DNS may answer with."""
    own = aliases(cluster.services[caller].spec)
    return {
        other.name
        for other in cluster.services.values()
        for network, names in aliases(other.spec).items()
        if network in own and name in (*names, other.spec.template.container.get("Hostname"))
    }


@st.composite
def deployments(draw):
    stack = draw(STACKS)
    services = {}
    is_shared = draw(st.booleans())
    for key in draw(st.sets(KEYS, min_size=1)):
        networks = ("default", "shared") if is_shared else ("default",)
        keys = {"user": str(draw(st.integers(0, 1)))}
        if draw(st.booleans()):
            services[key] = routed(f"{key}.{stack}.org", networks=networks, **keys)
        else:
            services[key] = service(networks={name: {} for name in networks}, **keys)
    return stack, services


@given(st.lists(deployments(), min_size=2, max_size=5))
def test_no_short_name_of_a_stack_reaches_another_one(steps):
    cluster = with_ingress()
    stack, services = steps[0]
    cluster.deploy(stack_of(stack, services))
    for key in services:
        as_released(cluster, f"{stack}_{key}")
    for stack, services in steps[1:]:
        plan = cluster.deploy(stack_of(stack, services))
        assert not plan.refusals
        for caller in cluster.services.values():
            own = cluster.swarm.services_of(caller.spec.stack)
            for name in own:
                key = name.partition("_")[2]
                assert resolve(cluster, caller.name, key) == {name}
        assert not list(isolation_violations(cluster.swarm))


def test_a_released_service_keeps_its_alias_until_another_stack_has_the_name():
    cluster = with_ingress()
    prod = stack_of("prod", {"api": routed("prod.org", pre_start=[{"command": "migrate"}])})
    cluster.deploy(prod)
    as_released(cluster, "prod_api")
    cluster.deploy(stack_of("blog", {"web": routed("blog.org")}))
    plan = cluster.deploy(prod)
    assert actions(plan) == {"prod_api": Action.KEEP}
    assert "other stacks reach prod_api as `api` only until" in said(plan)
    assert resolve(cluster, "blog_web", "api") == {"prod_api"}

    stage = stack_of("stage", {"api": service()})
    [removal] = cluster.plan(stage).alias_removals
    assert (removal.service, removal.name, removal.is_required) == ("prod_api", "api", True)
    cluster.deploy(stage)
    assert resolve(cluster, "blog_web", "api") == set()
    assert actions(cluster.deploy(prod)) == {"prod_api": Action.KEEP}


def test_status_finds_two_released_stacks_and_an_ingress_deployment_repairs_them():
    cluster = with_ingress()
    for stack in ("prod", "stage"):
        cluster.deploy(stack_of(stack, {"api": routed(f"{stack}.org")}))
    for stack in ("prod", "stage"):
        as_released(cluster, f"{stack}_api")
    assert [found.about for found in isolation_violations(cluster.swarm)] == ["prod_api", "stage_api"]
    assert not cluster.plan(stack_of("blog", {"web": service()})).alias_removals
    cluster.deploy(
        request({"traefik": service(deploy={"labels": {INGRESS_LABEL: "loadBalancer"}})}, "ingress")
    )
    assert not list(isolation_violations(cluster.swarm))


def test_an_explicit_alias_stays_and_a_container_name_is_not_shared():
    cluster = with_ingress()
    api = routed("prod.org")
    api["networks"][INGRESS] = {"aliases": ["api", "books", "box"]}
    cluster.deploy(stack_of("prod", {"api": api}, release={"api": {"container_name": "box"}}))
    plan = cluster.deploy(stack_of("stage", {"api": routed("stage.org")}))
    assert set(aliases(cluster.services["prod_api"].spec)[INGRESS]) == {"api", "books"}
    assert not plan.refusals
    assert "calls from the stack stage to `api` can reach prod_api" in said(plan)


def test_a_name_that_cannot_be_removed_is_refused():
    cluster = with_ingress()
    cluster.deploy(stack_of("prod", {"web": routed("prod.org", hostname="api")}))
    plan = cluster.plan(stack_of("stage", {"web": routed("stage.org"), "api": service()}))
    assert "Remove the `hostname` of prod_web" in plan.refusals[0]

    only_shared = {key: service(networks={"shared": {}}) for key in ("app", "db")}
    cluster.deploy(stack_of("first", only_shared))
    assert "a network of their own too" in cluster.plan(stack_of("second", only_shared)).refusals[0]


def test_a_name_on_a_network_of_the_users_stays_for_those_that_call_it():
    cluster = with_ingress()
    both = {"default": {}, "shared": {}}
    cluster.deploy(stack_of("infra", {"db": service(networks=both)}))
    plan = cluster.deploy(stack_of("blog", {"web": service(networks=both), "db": service()}))
    assert aliases(cluster.services["infra_db"].spec)["shared"] == ["db"]
    assert "calls from the stack blog to `db` can reach infra_db" in said(plan)


def traefik(cluster):
    """Returns the objects that Traefik has, each with its services. It drops those that are defined twice."""
    definitions = {}
    for found in cluster.services.values():
        own = {}
        for label, value in found.spec.labels.items():
            if match := re.fullmatch(r"traefik\.http\.(\w+)\.([^.]+)\.(.+)", label):
                own.setdefault(match.group(1, 2), {})[match[3]] = value
        for name, options in own.items():
            definitions.setdefault(name, []).append((found.name, options))
    return {
        name: ({owner for owner, _ in found}, found[0][1])
        for name, found in definitions.items()
        if all(options == found[0][1] for _, options in found)
    }


def visit(cluster, host):
    """Returns the services that get a request, and the values that middlewares add to it."""
    objects = traefik(cluster)
    routers = [options for (kind, _), (_, options) in objects.items() if kind == "routers"]
    matching = [router for router in routers if router.get("rule") == f"Host(`{host}`)"]
    router = max(matching, key=lambda router: int(router.get("priority", len(router["rule"]))))

    def values(names):
        for name in names.split(","):
            options = objects["middlewares", name][1]
            yield from values(options["chain.middlewares"]) if "chain.middlewares" in options else ()
            yield from [options["value"]] if "value" in options else ()

    return objects["services", router["service"]][0], list(values(router["middlewares"]))


@given(
    st.lists(st.tuples(STACKS, KEYS, STACKS, st.sampled_from("12"), st.booleans()), min_size=2, max_size=6)
)
def test_each_host_has_the_service_and_the_middlewares_of_its_own_stack(steps):
    cluster, expected = with_ingress(), {}
    for stack, key, labelled, value, is_chained in steps:
        labels = {
            f"traefik.http.routers.{labelled}_org.middlewares": "all" if is_chained else "mark",
            "traefik.http.middlewares.all.chain.middlewares": "mark",
            "traefik.http.middlewares.mark.value": value,
        }
        asked = stack_of(stack, {key: routed(f"{stack}.org", labels)})
        expected[f"{stack}.org"] = ({f"{stack}_{key}"}, [value] if labelled == stack else [])
        # First the former service is still there, as during a deployment.
        for prune in (False, True):
            plan = cluster.deploy(replace(asked, prune=prune))
            assert ("has no effect" in said(plan)) == (labelled != stack)
            assert {host: visit(cluster, host) for host in expected} == expected


def test_the_proxys_filter_finds_a_label_that_was_written_in_another_case():
    web = service(deploy={"labels": {"Traefik.Enable": "True"}}, networks={INGRESS: {}})
    plan = with_ingress().plan(stack_of("shop", {"web": web}))
    assert plan.services["shop_web"].spec.label("traefik.enable") == "True"


def test_a_url_passes_only_from_a_stack_that_goes():
    cluster = with_ingress()
    services = {"web": routed("shop.org", hostname="web")}
    cluster.deploy(stack_of("shop", services))
    assert "shop_web has the name shop.org" in said(cluster.plan(stack_of("store", services)))
    cluster.deploy(stack_of("store", services, removed_stacks=["shop"]))
    assert visit(cluster, "shop.org") == ({"store_web"}, [])


def test_a_stack_that_is_being_deployed_has_its_names_already():
    cluster = with_ingress()
    claimed = cluster.plan(stack_of("prod", {"web": routed("shop.org")})).visible_names
    plan = cluster.plan(stack_of("stage", {"web": routed("shop.org")}), claimed_names=claimed)
    assert "prod_web has the name shop.org" in plan.refusals[0]


def test_a_middleware_stays_while_another_stack_refers_to_it():
    cluster = with_ingress()
    login = {"traefik.http.middlewares.login.value": "1"}
    cluster.deploy(stack_of("infra", {"auth": routed("auth.org", login)}))
    uses = {"traefik.http.routers.shop_org.middlewares": "login@swarm"}
    cluster.deploy(stack_of("shop", {"web": routed("shop.org", uses)}))
    without = stack_of("infra", {"other": service()})
    assert "shop_web needs traefik.http.middlewares.login" in said(cluster.plan(without))
    cluster.deploy(stack_of("shop", {"web": routed("shop.org", {**uses, **login})}))
    assert not cluster.plan(without).refusals
