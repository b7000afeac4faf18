"""Supplied 2.x services that an earlier release has registered go on working, with a fault monitor."""
from published import LAST
from supplied_services import (SERVERS, hang, kill_until_it_moves, need_servers, register_all, server, serves)


def switch(cluster, node):
    cluster.do("node1", f"haswitch {node} app1")
    assert all(serves(cluster, service) for service in SERVERS)
    assert not [(other, service) for other in cluster.nodes() for service in SERVERS
                if other != node and server(cluster, other, service)]


def registrations(cluster):
    return [cluster.do("node2", f"hareg -q {service}") for service in SERVERS]


def start_servers(start, release):
    need_servers()
    cluster = start(release, 3)
    register_all(cluster)
    cluster.do("node1", "hareg -Y")
    return cluster


def test_node_by_node(start):
    cluster = start_servers(start, LAST.commit)
    before = registrations(cluster)
    switch(cluster, "node1")
    cluster.reboot_with("node2", "new")
    switch(cluster, "node2")
    hang(cluster, "nginx")
    cluster.do("node2", "hareg -n dns")                    # a new node registers, and an old one runs it
    cluster.do("node2", "hareg -u dns")
    cluster.do("node2", "hareg -s -r dns")
    cluster.do("node2", "hareg -y dns")
    switch(cluster, "node3")
    cluster.reboot_with("node1", "new")
    switch(cluster, "node1")
    cluster.reboot_with("node3", "new")
    cluster.do("node1", "scversions -c")
    switch(cluster, "node3")
    hang(cluster, "postgresql")
    assert registrations(cluster) == before


def test_a_registration_of_0_4_gets_a_monitor(start):
    cluster = start_servers(start, "1a9f64a3")
    cluster.do("node1", "clrg set -p Pingpong_interval=0 app1")
    before = registrations(cluster)
    cluster.upgrade_stopped()
    cluster.wait_online("app1")
    switch(cluster, "node2")
    hang(cluster, "nginx")
    assert kill_until_it_moves(cluster, "nginx") == 4
    assert registrations(cluster) == before


def test_new_methods_stop_a_server_that_the_old_ones_have_started(start, stages):
    """The packages are upgraded under the running servers and the old daemons."""
    cluster = start_servers(start, LAST.commit)
    assert all(serves(cluster, service) for service in SERVERS)
    before = [server(cluster, "node1", service) for service in SERVERS]
    cluster.lab.sh("node1", f"mount --bind {stages('new')}/usr/cluster/lib/hads /usr/cluster/lib/hads")
    for service in SERVERS:
        cluster.lab.sh("node1", f"cd /usr/cluster/lib/hads; ./{service}_start_net app1 '' 90 && "
                                f"./{service}_fm_check app1 '' 60")
    assert [server(cluster, "node1", service) for service in SERVERS] == before
    cluster.do("node1", "hareg -N")
    assert not any(server(cluster, "node1", service) for service in SERVERS)
    cluster.do("node1", "hareg -Y")
    assert all(serves(cluster, service) for service in SERVERS)
    assert kill_until_it_moves(cluster, "nginx") == 5
