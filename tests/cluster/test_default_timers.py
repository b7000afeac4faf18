"""A web server on three nodes with the timers that users get."""
import time

import host_stalls
import pytest
from cluster_lab import Client
from ssh_lab import set_up_ssh

pytestmark = pytest.mark.timers


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    assert cluster.status()["takeover_time_ms"] == 220
    cluster.web()
    return cluster


@pytest.fixture
def client(cluster):
    cluster.mend()
    cluster.cmd("node1", "clrg", "switch", "-n", "node1", "web-rg", check=True)
    client = Client(cluster.lab, "app1:80")
    assert client.wait("first", timeout=10), "the client gets no answer"
    yield client
    client.stop()


def test_crash_of_the_serving_node(cluster, client):
    gap = client.moved_after(cluster.lab.crash("node1") / 1e9, 10)
    assert gap and gap["after"] == "node2"
    assert gap["ms"] < 2000


@pytest.mark.long
def test_one_interconnect_is_enough(cluster, client):
    for node in cluster.nodes():
        cluster.lab.cut(node, "priv0")
    time.sleep(2)               # longer than any failure detection; nothing may happen
    assert cluster.wait_members()["epoch"] and cluster.wait_online("web-rg") == "node1"
    assert client.stop()["max_gap_ms"] < 400


@pytest.mark.long
def test_a_rotation_of_the_key_costs_no_node(cluster, client):
    """A stall of the host also changes the epoch, so a rotation that a stall has disturbed is repeated."""
    set_up_ssh(cluster.lab, "dropbear")
    for _ in range(5):
        began, before = time.time(), cluster.status()
        cluster.cmd("node2", "cluster", "rotate-key", check=True)
        after = cluster.status()
        assert after["key"]["id"] != before["key"]["id"]
        assert all(node["member"] for node in after["nodes"])
        if after["epoch"] == before["epoch"] or not host_stalls.ends_since(began):
            break
    assert (after["epoch"], after["moves"]) == (before["epoch"], before["moves"])
    assert not client.stop()["failed"]
