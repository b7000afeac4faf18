"""Beside nodes of release 0.4.0 an impairment is only reported.  Placement uses it after the commit."""
from test_compatibility import RELEASE_0_4

USE_UP_DESCRIPTORS = "pid=$(pgrep -ox pmfd); prlimit -p $pid --nofile=$(ls /proc/$pid/fd | wc -l):"


def test_the_commit_makes_an_impaired_node_the_last_choice(start):
    def comes_last():
        return "so it comes last" in cluster.do("node2", "clrg explain g")

    cluster = start(RELEASE_0_4, 3)
    cluster.lab.sh("node1", "clrg create g; clrg online -M g")
    for node in "node2", "node3":
        cluster.reboot_with(node, "new")
    members = cluster.incarnations("node1")
    cluster.lab.sh("node3", USE_UP_DESCRIPTORS)
    cluster.wait_for(lambda status: "impairments" in cluster.node_of(status, "node3"), "node2")
    cluster.do("node1", "clrg switch -n node2 g")
    assert cluster.incarnations("node1") == members and not comes_last()
    cluster.reboot_with("node1", "new")
    cluster.do("node1", "scversions -c")
    cluster.wait_for(lambda _: comes_last(), "node2")
