"""What the tests of promotable clones have in common."""
import os
from typing import Any

import pytest

from cluster_lab import Cluster
from conftest import do

NODES = ("node1", "node2", "node3")
needs_agents = pytest.mark.skipif(not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Stateful"),
                                  reason="needs packaging/long-packages")


def create(cluster: Cluster, name: str, agent: str, more: str = "") -> None:
    """The instances are NAME in NAME-rg, and the role is NAME-role in NAME-role-rg."""
    do(cluster, f"clrg create -S {name}-rg")
    do(cluster, f"clrs create -g {name}-rg -t {agent} -p Promoted_by={name}-role {more} {name}")
    do(cluster, f"clrg create -p RG_affinities=++{name}-rg {name}-role-rg")
    do(cluster, f"clrs create -g {name}-role-rg -t ocf:promoted "
                f"-p Resource_dependencies_offline_restart={name} {name}-role")


def instances(status: dict[str, Any], name: str) -> dict[str, dict[str, Any]]:
    return {on["node"]: on for group in status["groups"] for rs in group["resources"] if rs["name"] == name
            for on in rs["nodes"]}


def wait_promoted(cluster: Cluster, name: str, among: tuple[str, ...] = NODES,
                  running: tuple[str, ...] = NODES, role: str = "") -> str:
    """Waits until all instances on `running` work, and one on `among` is promoted.  Returns its node."""
    found: list[str] = []

    def settled(status: dict[str, Any]) -> bool:
        clone, roles = instances(status, name), instances(status, role or f"{name}-role")
        found[:] = [node for node in clone if clone[node].get("values", {}).get("role") == "promoted"]
        assert len(found) <= 1, found
        return (all(clone[node]["state"] == "ONLINE" and clone[node]["status"] == "OK" for node in running)
                and any(node in among and roles[node]["state"].startswith("ONLINE") for node in found))

    cluster.wait_for(settled, node=running[0], timeout=90, why=f"{name} promoted on one of {among}")
    return found[0]


def without(*nodes: str) -> tuple[str, ...]:
    return tuple(node for node in NODES if node not in nodes)


def boot(cluster: Cluster, node: str) -> None:
    """The others have taken over by now, so they have noticed the crash."""
    cluster.lab.boot(node)
    cluster.wait_members(node=without(node)[0])
