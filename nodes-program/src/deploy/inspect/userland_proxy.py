"""Asks nodes whether their engines run Docker's userland proxy."""

from collections.abc import Collection
from contextlib import suppress
from functools import partial

from client.inspect import local_node_id
from client.userland_proxy import runs_userland_proxy
from deploy.model.facts import UserlandProxy
from nodes import NodeError
from nodes.call import call_on_nodes
from shared.engine import EngineError


def read_userland_proxies(node_ids: Collection[str], seconds: float) -> dict[str, UserlandProxy]:
    """seconds: the time for a task to start on another node, and again for its answer."""
    proxies = {}
    # A call needs `sudo`, which the SSH user of an own host may lack. Only an old engine needs root.
    if node_ids and local_node_id() in node_ids:
        with suppress(PermissionError, EngineError):
            proxies[local_node_id()] = UserlandProxy(runs_userland_proxy())

    calls = {node_id: partial(runs_userland_proxy) for node_id in node_ids if node_id not in proxies}
    for node_id, result in call_on_nodes(calls, seconds, seconds).items():
        is_unknown = isinstance(result, NodeError)
        proxies[node_id] = UserlandProxy(None, str(result)) if is_unknown else UserlandProxy(bool(result))
    return proxies
