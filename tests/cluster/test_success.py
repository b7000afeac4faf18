"""An exit code of 0 means that the command has done what it was asked, on the present state."""
import pytest
from service_tools import attempt, sh

pytestmark = pytest.mark.long
READERS = ["cluster apply --exact --deadline 10 /root/wanted", "cluster export --text", "cluster export",
           "cluster history", "clrg status", "clrg show", "clrs list", "scstat -g", "scrgadm -p",
           "cluster service status w", "cluster service list"]


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3, heartbeat_ms=120000)


@pytest.mark.parametrize("command", ["clnode evacuate node1", "clrg evacuate -n node1 +",
                                     "scswitch -S -h node1"])
def test_an_evacuation_leaves_the_only_copy_running(cluster, command):
    sh(cluster, "cluster service add only -n node1 --run 'sleep 9999'")
    before = sh(cluster, "pgrep -xf 'sleep 9999'")
    code, said = attempt(cluster, command)
    assert code != 0 and "only-rg keeps running" in said
    assert sh(cluster, "pgrep -xf 'sleep 9999'") == before
    sh(cluster, "cluster service remove only")


def test_a_node_without_a_quorum_shows_its_copy_but_fails(cluster):
    sh(cluster, "cluster service add w --run 'sleep 9999'; cluster export --text >/root/wanted")
    assert [command for command in READERS if attempt(cluster, command)[0]] == []
    cluster.lab.partition("1|2,3")
    cluster.wait_for(lambda status: status.get("stale"))
    assert [command for command in READERS if not attempt(cluster, command)[0]] == []
    assert "w-rg" in attempt(cluster, "clrg status")[1]
