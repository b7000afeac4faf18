"""Debian's agent redis as a promotable clone, unchanged and with the real server."""
import os
from collections.abc import Callable

import pytest

from cluster_lab import Cluster
from conftest import do
from promotable import NODES, boot, create, needs_agents, wait_promoted, without

pytestmark = [pytest.mark.long, pytest.mark.timeout(600), needs_agents,
              pytest.mark.skipif(not os.path.exists("/usr/bin/redis-server"),
                                 reason="needs packaging/long-packages")]
CONFIG = "bind * -::*\nprotected-mode no\nrepl-diskless-sync-delay 0\n"


def test_replicas_follow_the_primary(make_cluster: Callable[..., Cluster]) -> None:
    cluster = make_cluster(nodes=3)
    keys: list[str] = []

    def replication(node: str) -> set[str]:
        return set(cluster.cmd(node, "redis-cli", "info", "replication").stdout.split())

    def check(among: tuple[str, ...], running: tuple[str, ...] = NODES) -> str:
        """A client writes at the address, and every instance gets that and all earlier keys."""
        primary = wait_promoted(cluster, "kv", among, running)
        replicas = [node for node in running if node != primary]
        following = {"role:slave", f"master_host:{primary}", "master_link_status:up"}
        cluster.wait_for(lambda _: all(following <= replication(node) for node in replicas), node=primary)
        assert "role:master" in replication(primary)
        keys.append(f"key{len(keys)}")
        assert do(cluster, f"redis-cli -h app1 set {keys[-1]} 1", node="client1") == "OK\n"
        cluster.wait_for(lambda _: all(do(cluster, f"redis-cli exists {' '.join(keys)}", node=node)
                                       == f"{len(keys)}\n" for node in running), node=primary)
        return primary

    for node in NODES:
        cluster.lab.exec(node, "tee", "-a", "/etc/redis/redis.conf", input=CONFIG)
    do(cluster, "clrt register ocf:heartbeat:redis ocf:promoted")
    create(cluster, "kv", "ocf:heartbeat:redis")
    do(cluster, "clreslogicalhostname create -g kv-role-rg app1")
    do(cluster, "clrg online -M kv-rg kv-role-rg")
    second = without(check(NODES))[-1]

    do(cluster, f"clrg switch -n {second} kv-role-rg")
    check((second,))

    cluster.lab.crash(second)
    third = check(without(second), without(second))
    boot(cluster, second)
    check((third,))

    cluster.lab.sh(third, "kill -9 $(cat /run/redis/redis-server.pid)")
    check(without(third))
