"""A refusal names the key that the user wrote, although `platform` reaches a manager as a constraint."""

from helpers.cluster import Cluster, request, service

ARM = "node.platform.arch == aarch64"
AMD = "node.platform.arch == x86_64"


def refusal_of(*constraints: str, **release: str) -> str:
    cluster = Cluster()
    for node in cluster.nodes:
        cluster.change(node, reported={"node.platform.arch": "x86_64"})
    web = service(deploy={"placement": {"constraints": list(constraints)}})
    return "\n".join(cluster.plan(request({"web": web}, release={"web": release})).refusals)


def test_a_platform_that_no_node_has_is_named() -> None:
    refusal = refusal_of(ARM, "node.hostname == n0", platform="linux/arm64/v8")
    assert refusal.startswith("services.web.platform: no node runs linux/arm64/v8; remove `platform`")
    assert "constraint" not in refusal


def test_a_constraint_that_the_user_wrote_is_named() -> None:
    assert f"services.web.deploy.placement.constraints: no node has {ARM};" in refusal_of(ARM)


def test_a_platform_that_all_nodes_have_is_not_blamed() -> None:
    assert "no node has node.labels.gpu == yes;" in refusal_of(AMD, "node.labels.gpu == yes")
