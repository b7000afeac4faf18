"""The list of machines that may be added as nodes."""
import pytest

from conftest import do

pytestmark = pytest.mark.long

ADD = "scconf -a -h node=four,link=10.88.1.4,link=10.88.2.4"


def test_only_a_listed_machine_is_added(make_cluster):
    cluster = make_cluster(nodes=3, clients=0)
    for line, shown, allowed in [
            ("-a -T node=five,node=six", "five,six", False), ("-c -T authtype=sys", "five,six", False),
            ("-r -T node=five", "six", False),
            ("-r -T node=six", "<. - Exclude all nodes>", False), ("-a -T node=Four", "Four", True),
            ("-a -T node=.", "<. - Exclude all nodes>", False),
            ("-r -T all", "<NULL - Allow any node>", True)]:
        do(cluster, f"scconf {line}", node="node2")
        assert do(cluster, "scconf -p").split("new node list:")[1].splitlines()[0].strip() == shown
        added = cluster.cmd("node1", *ADD.split())
        assert (added.returncode == 0) == allowed, (line, added.stderr)
        if allowed:
            do(cluster, "clnode remove -F four")
        else:
            assert "first: scconf -a -T node=four" in added.stderr
            assert "four" not in do(cluster, "clnode list")
    for line, text in ("-r -T node=x", "x is not in the list"), ("-a -T node=a/b", "not a valid name"):
        assert text in cluster.cmd("node1", "scconf", *line.split()).stderr
