"""Two groups with NFS-Ganesha stand by for each other.  Each client holds a lock and writes all the time."""
import pytest

from conftest import do
from nfs_lab import Holder, add_group

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

GANESHA = "-p Server=GANESHA"


@pytest.fixture
def cluster(make_cluster):
    made = make_cluster(nodes=3)
    do(made, "clrt register SUNW.HAStoragePlus SUNW.nfs")
    yield made
    made.lab.down()


def add_pair(cluster, options=GANESHA):
    return (add_group(cluster, 1, ["node1", "node2"], options) +
            add_group(cluster, 2, ["node2", "node1"], options))


@pytest.mark.parametrize("families", [("ipv4", "ipv6"), ("ipv4",)], ids=["dual-stack", "without-ipv6"])
def test_a_client_keeps_its_lock_when_the_other_group_comes_and_goes(cluster, families):
    for node in () if "ipv6" in families else cluster.nodes():
        cluster.lab.sh(node, "sysctl -qw net.ipv6.conf.all.disable_ipv6=1; "
                             "grep -v ^fd88 /etc/hosts >/tmp/hosts; cat /tmp/hosts >/etc/hosts")
    assert "share" not in add_pair(cluster)
    stayers, movers = ([Holder(cluster, n, family) for family in families] for n in (1, 2))

    def check():
        for holder in movers:
            holder.check_reclaimed()
        for holder in stayers:
            holder.check_undisturbed()

    do(cluster, "clrg switch -n node1 g2")
    check()
    cluster.lab.sh("node1", "kill -9 $(cat /run/cluster/nfs/pid.nfs2)")
    check()
    cluster.lab.sh("node1", "kill -9 $(ps -o ppid= $(cat /run/cluster/nfs/pid.nfs2))")      # nfs_steer
    check()
    do(cluster, "clrg switch -n node2 g2")
    check()
    assert "/ha2" not in cluster.lab.sh("node1", "cat /proc/mounts")
    cluster.lab.crash("node2")
    check()
    ports = cluster.lab.sh("node1", r"ss -Hltnp | sed -n 's/.*:\([0-9]*\) .*ganesha.*/\1/p'").split()
    assert len(ports) == 2
    for port in set(ports) - {"2049"}:
        cluster.lab.sh("client1", f"! timeout 1 bash -c ': </dev/tcp/node1/{port}'")


def test_the_first_server_also_answers_at_the_addresses_of_its_node(cluster):
    add_pair(cluster)
    holder = Holder(cluster, 1)
    do(cluster, "clrg switch -n node1 g2")
    for machine, address in ("client1", "10.88.0.1"), ("client1", "fd88::1"), ("node1", "127.0.0.1"):
        assert holder.rival_gets(machine, address) == "denied", address
    do(cluster, "clrs disable nfs1 nfs2")
    do(cluster, "clrs enable nfs1")
    cluster.lab.sh("client1", "! timeout 1 bash -c ': </dev/tcp/app2/2049'")


def test_a_server_answers_at_each_address_that_stays_with_it(cluster):
    """Clients of 0.4.0 could mount any of them."""
    addresses = {"own": "10.88.0.211", "leader": "10.88.0.212", "follower": "10.88.0.213",
                 "secondary": "10.88.0.214", "stranger": "10.88.0.215"}
    for node in cluster.nodes():
        cluster.lab.sh(node, "".join(f"echo {ip} {name} >>/etc/hosts;" for name, ip in addresses.items()))
    cluster.lab.sh("node1", f"ip address add {addresses['secondary']}/24 dev eth0")
    add_group(cluster, 1, ["node1", "node2"], GANESHA + " -p Resource_dependencies=app1")
    do(cluster, "clrslh create -g g1 own")
    for name in "leader", "stranger", "follower":
        do(cluster, f"clrg create -n node1,node2 {name}-rg")
        do(cluster, f"clrslh create -g {name}-rg {name}")
    do(cluster, "clrg online -eM leader-rg stranger-rg")
    do(cluster, "clrg set -p RG_affinities+=++leader-rg g1")
    do(cluster, "clrg set -p RG_affinities=++g1 follower-rg")
    do(cluster, "clrs disable nfs1")
    do(cluster, "clrs enable nfs1")
    do(cluster, "clrg online -eM follower-rg")
    holder = Holder(cluster, 1)
    here = cluster.lab.sh("node1", "ip -4 address")
    assert all(ip in here for ip in addresses.values())
    silent = {name for name, ip in addresses.items() if holder.rival_gets(address=ip) != "denied"}
    assert silent == {"stranger"}


def test_both_groups_fail_over_together(cluster):
    for n in 1, 2:
        add_group(cluster, n, ["node1", "node2"], GANESHA)
    holders = [Holder(cluster, n) for n in (1, 2)]
    cluster.lab.crash("node1")
    for holder in holders:
        holder.check_reclaimed()


def test_two_logical_hosts_of_the_2x_api(cluster):
    name = cluster.status()["cluster"]
    for n, nodes in (1, "node1,node2"), (2, "node2,node1"):
        cluster.lab.sh(f"node{n}", f"""set -e; truncate -s 32M /shared/disk{n}
            scconf {name} -L app{n} -n {nodes} -g /shared/disk{n} -i eth0,eth0,app{n}; scconf {name} -F app{n}
            cd /app{n}; mkdir SUNW.nfs home; install -m 666 /dev/null home/ipv4
            echo share /app{n}/home >SUNW.nfs/dfstab.nfs-app{n}""", timeout=120)
    cluster.lab.sh("node1", "hareg -s -r nfs && hareg -y nfs", timeout=120)
    stayer, mover = (Holder(cluster, n, top="app") for n in (1, 2))
    cluster.lab.crash("node2")
    mover.check_reclaimed()
    stayer.check_undisturbed()


def test_servers_with_version_3_are_kept_apart(cluster):
    assert "cannot share a node" in add_pair(cluster, GANESHA + " -p Version_3=TRUE")
    check_kept_apart(cluster)


def test_servers_that_may_not_load_their_kernel_program_are_kept_apart(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mount --bind /bin/false /usr/cluster/lib/rgm/types/servers/nfs_steer")
    add_pair(cluster)
    check_kept_apart(cluster)


def check_kept_apart(cluster):
    holder = Holder(cluster, 1)
    rule = "nfs1 is there, and NFS servers share a node only with"
    assert rule in cluster.lab.sh("node1", "! clrg switch -n node1 g2 2>&1")
    assert "g2" in cluster.lab.sh("node1", "! clnode check-stop node2 2>&1")
    assert rule in cluster.lab.sh("node1", "cluster simulate --crash node2 2>&1; :")
    cluster.lab.crash("node2")
    holder.wait(lambda: rule in do(cluster, "clrg explain g2"), "the reason why g2 is offline")
    holder.check_undisturbed()


@pytest.mark.parametrize("server", ["GANESHA -p Version_3=TRUE", "AUTO"], ids=["version-3", "auto"])
def test_a_node_rejoins_without_a_reboot(cluster, server):
    do(cluster, "cluster set -p heartbeat_timeout=30000 -p max_patience=0")
    add_group(cluster, 1, ["node1", "node2"], f"-p Server={server}")
    holder = Holder(cluster, 1)
    cluster.lab.sh("node1", "touch /run/same-boot")
    cluster.lab.partition("1|2,3")
    holder.check_reclaimed()
    cluster.lab.heal()
    holder.wait(lambda: cluster.cmd("node2", "clrg", "switch", "-n", "node1", "g1").returncode == 0,
                "the return of node1")
    holder.check_reclaimed()
    cluster.lab.sh("node1", "test -e /run/same-boot")
