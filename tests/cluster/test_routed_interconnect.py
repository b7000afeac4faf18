"""Nodes in several subnets, behind a router that knows only their own addresses, as in a cloud."""
import itertools
import json

import pytest

from conftest import do
from database_lab import Database, until
from mariadb_lab import MariaDatabase

pytestmark = pytest.mark.long
NODES = ("node1", "node2", "node3")     # node1 and node2 share their subnets
NO_FOREIGN_SOURCES = """table bridge cloud { chain sources { type filter hook prerouting priority 0;
    ip saddr 172.16.0.0/16 drop; }; }"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3, sites=(2, 1), round_trip_ms=2)
    for node in NODES:
        made.lab.sh(node, "sysctl -q net.ipv4.conf.all.rp_filter=1")
    return made


@pytest.fixture(autouse=True)
def cloud(cluster):
    """Each fault of the lab replaces the rules of the switch."""
    cluster.lab.heal()
    cluster.lab.router("nft", "-f", "-", input=NO_FOREIGN_SOURCES)
    wait_all_reach(cluster)


def wait_all_reach(cluster):
    """With a packet that is longer than the MTU."""
    for node, other in itertools.permutations(NODES, 2):
        ping = f"ping -c1 -W1 -s3000 cluster{other}-priv".split()
        until(lambda: not cluster.cmd(node, *ping).returncode,
              lambda: f"{node} reaches {other}\n{cluster.last_words()}", 15)


def wait_fault(cluster, node, text):
    def fault():
        return next(n.get("network_fault", "") for n in cluster.status()["nodes"] if n["name"] == node)
    until(lambda: text in fault() if text else not fault(), fault, 25)


def link_to_node3(cluster):
    route = json.loads(cluster.lab.sh("node1", "ip -j route get 172.16.193.3"))[0]
    return route["dev"].replace("clprivnet", "priv")


def cut_the_link_in_use(cluster, **how):
    link = link_to_node3(cluster)
    cluster.lab.cut("node3", link, **how)
    until(lambda: link_to_node3(cluster) != link, lambda: "a route over the other link", 15)


@pytest.mark.parametrize("change", ["ip link del clprivnet0; ip link set clprivnet1 down",
                                    "for n in 0 1; do ip neigh flush nud all dev clprivnet$n; done"])
def test_tunnels_are_repaired(cluster, change):
    cluster.lab.sh("node1", change)
    wait_all_reach(cluster)
    wait_fault(cluster, "node1", "")


def test_a_tunnel_that_carries_nothing_is_shown(cluster):
    cluster.lab.exec("node3", "nft", "-f", "-", input="table ip wall { chain c { "
                     "type filter hook input priority 0; udp dport 5413 drop; }; }")
    try:
        wait_fault(cluster, "node1", "clusternode3-priv does not answer pings")
    finally:
        cluster.lab.sh("node3", "nft delete table ip wall")
    wait_fault(cluster, "node1", "")


@pytest.mark.parametrize("kind, table, replica", [(Database, "public.probe", "172.16.194.6"),
                                                  (MariaDatabase, "mysql.probe", "172.16.193.3")])
def test_replication_outlives_a_link(cluster, kind, table, replica):
    """MariaDB uses the per-node addresses, because its certificates name them."""
    db = kind(cluster)
    db.create()
    assert db.settle() == "node1"

    def stream():
        return set(cluster.lab.sh("node1", f"ss -Htn state established dst {replica}").split()[3::4])
    before = stream()
    assert before
    cut_the_link_in_use(cluster, silent=True)
    db.sql("node1", f"create table {table} (n int primary key)")
    until(lambda: db.sql("node3", "select 1 from information_schema.tables where table_name = 'probe'"),
          db.story)
    assert before & stream() if kind is Database else stream()    # MariaDB connects anew after a pause
    db.command("remove")


def test_a_cluster_file_system_outlives_a_link(cluster):
    cluster.lab.disk_add("shared", "64M", kind="scsi", nodes="node1")
    cluster.lab.sh("node1", "cldevice populate && mkfs.ext4 -q -b 4096 /dev/did/dsk/d1 && "
                            "cluster mount d1 /global/far")
    until(lambda: "/global/far" in cluster.lab.sh("node3", "cat /proc/mounts"), lambda: "the mount")
    for link in ("priv0", "priv1"):
        cluster.lab.cut("node3", link, silent=True)
        written = cluster.lab.sh("node3", "head -c 1M /dev/urandom | tee /global/far/file | cksum",
                                 timeout=60)
        assert cluster.lab.sh("node2", "cksum </global/far/file", timeout=60) == written
        cluster.lab.heal()
        cluster.wait_for(lambda status: all(path["status"] == "Path online" for path in status["paths"]))
    do(cluster, "cluster umount /global/far")


def test_what_needs_one_segment_is_refused(cluster):
    said = cluster.cmd("node1", *"cluster service add web --scalable --address 10.89.0.201 --port 80".split(),
                       "--run", "/bin/sleep 1000")
    assert said.returncode and "a scalable service needs one segment" in said.stderr, said.stderr
    do(cluster, "clrg create near")
    assert "or use a routed address" in do(cluster, "clrslh create -g near -h 10.89.0.201 near-ip", 10)
    do(cluster, "clrg set -n node1,node2 near")
    do(cluster, "clrslh create -g near -h 10.89.0.201 near-ip")
    do(cluster, "clrg delete -F near")


def test_a_scalable_service_behind_a_router_is_reported(cluster):
    """Only the interconnect is routed.  Release 0.2.0 accepted that."""
    def faults():
        return " ".join(n.get("dispatch_fault", "") for n in cluster.status()["nodes"])
    for number, node in enumerate(NODES, 1):
        cluster.lab.sh(node, f"ip address add 198.51.100.{number}/24 dev eth0")
    said = cluster.cmd("node1", *"cluster service add web --scalable --address 198.51.100.9".split(),
                       "--port", "80", "--run", "/usr/bin/python3 -m http.server 80", check=True)
    assert "the interconnect has a router between them" in said.stdout + said.stderr
    until(lambda: "behind a router" in faults(), faults, 20)
    do(cluster, "clrg offline -n node3 web-rg")
    do(cluster, "clrg remove-node -n node3 web-rg")
    until(lambda: not faults().strip(), faults, 20)
    do(cluster, "cluster service remove web")


def test_the_public_network_of_a_node_that_is_alone_in_its_subnet(cluster):
    """Only the router can answer its tests."""
    def state():
        return cluster.cmd("node3", "pnmstat", "-l").stdout
    cluster.lab.sh("node3", r"printf 'inactive_time 1\nping_timeout 1\nrepeat_test 1\nslow_network 1\n' "
                            ">/etc/cluster/pnmparams; pnmset -c nafo0 -o create eth0")
    cluster.lab.cut("node3", "pub0", silent=True)
    until(lambda: "DOWN" in state(), state)
    cluster.lab.heal()
    until(lambda: "OK" in state(), state)
    assert "clprivnet" not in do(cluster, "scstat -i")
