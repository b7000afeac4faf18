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
