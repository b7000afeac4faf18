"""The manager as Chromium and Prometheus see it.  tests/web has all views."""
import contextlib

import pytest
from conftest import do
from database_lab import until
from web.browser import Browser


@pytest.fixture(scope="module")
def cluster(manager):
    do(manager.cluster, "clrg create -n node2,node3 web-rg")
    do(manager.cluster, "clrg online -M web-rg")
    return manager.cluster


def test_the_metrics_show_a_group(manager, cluster):
    session = manager.login("read")
    token = {"Authorization": "Bearer " + do(cluster, "cat /etc/cluster/web/metrics-token").strip()}

    def metrics():
        return session.open("GET", "/metrics", headers=token).read().decode()
    until(lambda: 'primaries{group="web-rg"} 1' in metrics(), metrics)


def test_an_administrator_rolls_the_cluster(manager, cluster):
    roll = {"argv": ["cluster", "roll", "--", "sh", "-c", "echo $(hostname) $(id -u) >>/shared/patched"]}
    operator = manager.login("operate")
    assert operator.call("POST", "commands", roll)[0] == 403
    begin = {"rs": "cluster.roll", "kind": "roll", "work": "{}", "base": 0}
    for request, body, status in (("operation_begin", begin, 403),
                                  ("operation_begin", {**begin, "kind": "restart"}, 400),
                                  ("roll_task", {"node": "node1", "tool_input": "{}"}, 403),
                                  ("roll_standby", {"node": "node1", "enabled": True}, 403)):
        assert operator.call("POST", f"requests/{request}", body)[0] == status
    assert "The roll is done." in manager.login("admin").post("commands", **roll)["stdout"]
    assert sorted(do(cluster, "cat /shared/patched").splitlines()) == ["node1 0", "node2 0", "node3 0"]
    assert cluster.wait_online("web-rg") == "node3"
    do(cluster, "clrg switch -n node2 web-rg")


def test_a_node_goes_to_standby_and_its_loss_is_shown(manager, cluster):
    with contextlib.closing(Browser(manager)) as page:
        page.visit("admin")
        page.card("web-rg", "node2")
        page.go("nodes")
        page.click("Standby", "tr:nth-child(2)")
        page.confirm("web-rg goes online on node3")
        assert cluster.wait_online("web-rg") == "node3"
        cluster.lab.crash("node2")
        page.see("node2 is not a member", "h1")
        assert page.errors() == []
