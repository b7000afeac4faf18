"""Draining of a service whose address moves to another subnet, behind a real router."""
import pytest
from bgp_lab import ADDRESS, Bgp
from database_lab import until
from drain_tools import do, fails_no_request, nginx

pytestmark = pytest.mark.long


def test_a_routed_address(make_cluster):
    cluster = make_cluster(nodes=3, sites=(1, 2), round_trip_ms=2)
    bgp = Bgp(cluster.lab)
    bgp.start()
    do(cluster, f"cluster service add web --address {ADDRESS} --routed --port 80 -n node1,node2 "
                f"--run '{nginx(cluster, 'web', 80)}'")
    until(lambda: bgp.next_hop(ADDRESS) == "node1", lambda: "a route")
    verbs = "switch -n node2", "restart", "switch -n node1"
    fails_no_request(cluster, [f"clrg {verb} web-rg" for verb in verbs], ADDRESS)
    until(lambda: [len(cluster.lab.sh(node, "ip route show table all proto 250").splitlines())
                   for node in ("node1", "node2")] == [1, 0], lambda: "only the newest route")
