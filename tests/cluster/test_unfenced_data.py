"""A disk without reservations has one writer.  The machines of a lab have no watchdog."""
import pytest
from service_tools import attempt, refused, sh, until

pytestmark = pytest.mark.long
ADD = "cluster service add app --run 'sleep 9999' --data /srv/app --disk d1"
ACCEPT = "cluster set -p accept_unfenced_data="


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3, heartbeat_ms=5000)
    cluster.lab.disk_add("one", "32M", kind="scsi")
    sh(cluster, f"{ACCEPT}no; cldevice populate")
    return cluster


def awaits_confirmation(status):
    return any(group["reason"].get("offline") == "unconfirmed" for group in status["device_groups"])


@pytest.mark.quick
def test_the_set_up_is_refused_until_the_risk_is_accepted(cluster):
    assert f"{ACCEPT}yes" in refused(cluster, ADD)
    assert f"{ACCEPT}yes" in refused(cluster, "cldevicegroup create -t rawdisk -n node1,node2 -d d1 other")
    sh(cluster, f"{ACCEPT}yes; {ADD}")


def test_existing_data_wait_for_a_confirmation(cluster):
    sh(cluster, f"{ACCEPT}no; cluster service add plain --run 'sleep 9999' -n node1,node2")
    until(cluster, "cluster status --short", "confirm-off")
    cluster.lab.crash("node1")
    cluster.wait_online("plain-rg", on="node2", node="node2")
    cluster.wait_for(awaits_confirmation, "node2")
    said = " ".join(attempt(cluster, "cluster status --short", "node2")[1].split())
    assert "clnode confirm-off node1" in said and "No action is needed" not in said
    assert "/srv/app" not in sh(cluster, "cat /proc/mounts", "node2")
    sh(cluster, "clnode confirm-off node1", "node2")
    cluster.wait_online("app-rg", on="node2", node="node2")


def test_the_return_of_the_node_ends_the_wait(cluster):
    cluster.mend()
    cluster.lab.crash("node2")
    cluster.wait_for(awaits_confirmation)
    cluster.lab.boot("node2")
    cluster.wait_online("app-rg")


def test_a_fence_agent_needs_no_confirmation(cluster):
    cluster.mend()
    cluster.fence_agents()
    sh(cluster, "cluster service move app -n node3")
    cluster.lab.freeze("node3")
    cluster.wait_online("app-rg", on="node1")
