"""An OCF resource whose state outlives a boot is not active on two nodes."""
import pytest

from conftest import do

pytestmark = pytest.mark.long


def is_active(cluster, node):
    return cluster.lab.exec(node, "test", "-L", "/etc/job", check=False).returncode == 0


def test_a_join_stops_it_and_a_check_finds_it(make_cluster):
    cluster = make_cluster(nodes=3)
    do(cluster, "cluster service add job -n node3,node2 -t ocf:heartbeat:symlink -p link=/etc/job "
                "-p target=/etc/hostname")
    assert is_active(cluster, "node3")
    cluster.lab.crash("node3")
    cluster.wait_online("job-rg", "node2", timeout=60)
    cluster.mend()
    cluster.wait_for(lambda _: not is_active(cluster, "node3"), why="the stop on node3")
    cluster.wait_for(lambda _: "where it should be off" in cluster.log("node3"), why="the output of Boot")
    assert is_active(cluster, "node2")
    do(cluster, "ln -s /etc/hostname /etc/job", node="node3")
    assert "job runs on node2, but is active on this node" in cluster.cmd("node1", "cluster", "check").stdout
    assert "node3 is not fit for job-rg" in cluster.cmd("node1", "cluster", "status", "--short").stdout
