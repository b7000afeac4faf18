"""Statements of the Concepts guide and the HA API page that no other test runs.  Each can run alone."""
import pytest

from conftest import do

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


def wait(cluster, node, command):
    cluster.wait_for(lambda _: cluster.cmd(node, "sh", "-c", command).returncode == 0, node, 30, command)


def test_address_types_need_no_registration(cluster):
    """One group of adapters carries both addresses."""
    do(cluster, "clrg create -n node1 both-rg")
    do(cluster, "clrs create -g both-rg -t SUNW.LogicalHostname -p HostnameList=app1 one")
    do(cluster, "scrgadm -a -j two -g both-rg -t SUNW.SharedAddress -x HostnameList=app2")
    do(cluster, "clrg online -eM both-rg")
    addresses = cluster.lab.sh("node1", "ip -o -4 address show dev eth0")
    assert "10.88.0.201" in addresses and "10.88.0.202" in addresses
    assert do(cluster, "pnmrtop eth0") == "nafo0\n"
    do(cluster, "clrg delete -F both-rg")


def test_a_private_host_name_can_be_chosen(cluster):
    do(cluster, "clnode set -p privatehostname=inner3 node3")
    assert do(cluster, "scha_cluster_get -O PRIVATELINK_HOSTNAME_NODE node3") == "inner3\n"
    wait(cluster, "node1", "getent ahosts inner3 | grep -q 172.16.193.3 && ping -c1 -W1 inner3")


def test_pairs_of_nodes_use_different_links(cluster):
    def links(_):
        routes = [cluster.cmd("node1", "ip", "route", "get", f"172.16.193.{n}").stdout for n in (2, 3)]
        return {link for link in ("priv0", "priv1") for route in routes if link in route}
    cluster.wait_for(lambda s: len(links(s)) == 2, why="a link for each pair")


PEER = """
import socket
server = socket.create_server(("172.16.193.2", 9100))
connection, (address, _) = server.accept()
connection.sendall(address.encode())
"""
CALLER = """
import socket
print(socket.create_connection(("172.16.193.2", 9100), 10, ("172.16.193.1", 0)).recv(99).decode())
"""


def test_programs_can_use_the_addresses_of_the_nodes(cluster):
    """The pairwise address of a name differs from node to node."""
    wait(cluster, "node1", "ping -c1 -W1 172.16.193.2")
    wait(cluster, "node3", "getent ahosts clusternode2-priv")
    seen = [cluster.lab.sh(node, "getent ahosts clusternode2-priv | grep STREAM | cut -d' ' -f1").split()
            for node in ("node1", "node3")]
    assert seen[0][0] != seen[1][0] and seen[0][1] == seen[1][1] == "172.16.193.2"
    cluster.lab.spawn("node2", "python3", "-c", PEER)
    wait(cluster, "node2", "ss -ltn | grep -q :9100")
    assert cluster.lab.exec("node1", "python3", "-c", CALLER).stdout == "172.16.193.1\n"


def test_the_instances_of_a_scalable_service(cluster):
    """Two of three nodes run one.  The third takes over an instance that keeps dying."""
    def pids():
        return [cluster.cmd(node, "pgrep", "-f", "^python3 -m http.server").stdout.split()
                for node in cluster.nodes()]
    for line in ("clrt register SUNW.gds", "clrg create -n node3,node2 sa-rg",
                 "clrssa create -g sa-rg -X node1 app1", "clrg create -n node2 other-rg",
                 "clrssa create -g other-rg app2", "clrg online -eM sa-rg other-rg",
                 "clrg create -S -p RG_dependencies=sa-rg web-rg", "clrg set -p Desired_primaries=2 web-rg"):
        do(cluster, line)
    properties = ("Scalable=TRUE", "Network_resources_used=app1", "Port_list=7000/tcp", "Retry_count=1",
                  "Start_command=/usr/bin/env python3 -m http.server 7000")
    cluster.cmd("node1", "clrs", "create", "-g", "web-rg", "-t", "SUNW.gds",
                *(word for p in properties for word in ("-p", p)), "web", check=True)
    do(cluster, "clrg online -eM web-rg")
    first = pids()
    assert [len(of_node) for of_node in first] == [1, 1, 0]
    for node, device, address in (("node1", "lo", 201), ("node3", "eth0", 201), ("node2", "eth0", 202)):
        wait(cluster, node, f"ip -o address show dev {device} | grep -q 10.88.0.{address}")
    cluster.lab.sh("node1", f"kill -9 {first[0][0]}")
    cluster.wait_for(lambda _: pids()[0] not in ([], first[0]) and
                     "Service is online" in do(cluster, "clrs status -n node1 web"), why="a restart")
    cluster.lab.sh("node1", f"kill -9 {pids()[0][0]}")
    cluster.wait_for(lambda _: [len(of_node) for of_node in pids()] == [0, 1, 1], why="the third node")
    assert pids()[1] == first[1]
    do(cluster, "clrg delete -F web-rg sa-rg other-rg")


def test_a_cluster_file_system_on_a_local_disk(cluster):
    """It needs no `cldevice populate`.  A node without a path uses it."""
    cluster.lab.disk_add("local", "32M", nodes="2")
    wait(cluster, "node2", "test -b /dev/global/dsk/d1")
    cluster.lab.sh("node2", "mkfs.ext4 -q -b 4096 /dev/global/dsk/d1; mkdir /plain; "
                            "mount /dev/global/dsk/d1 /plain; echo hello >/plain/file; umount /plain")
    do(cluster, "/usr/cluster/bin/mount -g /dev/global/dsk/d1 /global/local", node="node2")
    for node in cluster.nodes():
        wait(cluster, node, "grep -q hello /global/local/file")
    assert "dsk/d1 node2 -- Online" in " ".join(do(cluster, "cldg status dsk/d1").split())
    assert cluster.cmd("node1", "clrg", "switch", "-n", "node1", "global-local-rg").returncode
    do(cluster, "cluster umount /global/local")


def test_a_registered_service_through_takeover_and_reboot(cluster):
    """The service has no abort method and no fault monitor."""
    shared = cluster.lab.disks / "shared"
    for method in "start", "stop":
        (shared / method).write_text('#!/bin/sh\necho "$(hostname) ${0##*/} [$1] [$2]" >>/shared/calls\n')
        (shared / method).chmod(0o755)

    def called(line):
        calls = shared / "calls"
        cluster.wait_for(lambda _: calls.exists() and line in calls.read_text(), "node3", 60, line)
        calls.write_text("")
    name = cluster.status()["cluster"]
    (shared / "disk").write_bytes(bytes(16 << 20))
    do(cluster, f"scconf {name} -L app3 -n node1,node2 -g /shared/disk -i eth0,eth0,app3 -m")
    do(cluster, f"scconf {name} -F app3")
    do(cluster, "hareg -r plain -b /shared -m start=start,stop=stop")
    do(cluster, "hareg -y plain")
    called("node1 start [app3] []")
    do(cluster, "hareg -n plain")
    called("node1 stop ")
    assert do(cluster, "hareg") == "plain\toff\n"
    do(cluster, "hareg -y plain")
    called("node1 start [app3] []")

    cluster.lab.crash("node1")
    called("node2 start [app3] []")
    wait(cluster, "node2", "mountpoint /app3 && ip address | grep -q 10.88.0.203")
    cluster.lab.boot("node1")
    cluster.wait_members(node="node3")
    assert do(cluster, "hareg") == "plain\ton\n"

    do(cluster, "scadmin stopnode", node="node2")
    assert "node2 stop [] [app3]" in (shared / "calls").read_text()
    called("node1 start [app3] []")
    do(cluster, f"scadmin startnode {name}", node="node2")
    cluster.wait_members()

    cluster.lab.cut("node1", "pub0")
    called("node2 start [app3] []")
    cluster.lab.heal()


def test_a_group_of_adapters_needs_no_address(cluster):
    assert cluster.lab.sh("node3", "ip -o address show dev eth1 scope global") == ""
    do(cluster, "pnmset -c nafo7 -o create eth1", node="node3")
    assert do(cluster, "pnmrtop eth1", node="node3") == "nafo7\n"
    do(cluster, "pnmset -c nafo7 -o delete", node="node3")


def test_a_node_joins_again_after_a_panic(cluster):
    cluster.cmd("node3", "pkill", "-9", "-o", "-x", "clusterd")     # may die with its node
    assert cluster.lab.wait_end("node3", 30).state == "panicked"
    cluster.wait_members({"node1", "node2"})
    cluster.lab.boot("node3")
    cluster.wait_members()


def test_nothing_changes_without_quorum(cluster):
    for node in cluster.nodes():
        cluster.lab.freeze(node)
    for node in cluster.nodes():
        cluster.lab.crash(node)
    cluster.lab.boot("node1")
    cluster.wait_for(lambda s: s["waiting_for"] and not s["ready"], why="the wait for a quorum")
    assert cluster.cmd("node1", "clrg", "create", "early-rg").returncode
    cluster.mend(60)
    assert "early-rg" not in do(cluster, "clrg list")
    do(cluster, "clrg create early-rg")
    do(cluster, "clrg delete early-rg")
