"""Debian's kernel is older than the helper for cgroups, so the witness must read its structs."""
from vm import wait
from vm_cluster import LIMIT_S


def test_a_stop_removes_only_the_address_of_the_service(cluster):
    one = cluster.nodes[0]
    one.sh("(until test -e /run/begun; do sleep 1; done; ip address add 192.0.2.2/32 dev lo; touch /run/go) "
           "</dev/null >/dev/null 2>&1 & cluster service add job -n node1,node2 --probe 'test -e /run/go' "
           "--run 'ip address add 192.0.2.1/32 dev lo; touch /run/begun; exec sleep 9999'")
    wait(lambda: "192.0.2.1/" in one.sh("ip address show dev lo"), LIMIT_S, "the service has its address")
    one.sh("clrg offline job-rg")
    left = one.sh("ip address show dev lo")
    assert "192.0.2.1/" not in left and "192.0.2.2/" in left
