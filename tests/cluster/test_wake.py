"""Clients that wait on a dead connection are woken.  They are behind a router with a round trip, and they,
the router and the nodes have stateful firewalls.  A server runs on port 7001 of each node."""
import contextlib

import pytest

from conftest import SOURCE, do
from scalable_tools import SERVER
from waiting_clients import STATEFUL, WaitingClients

pytestmark = pytest.mark.long
LOGICAL, SHARED = ["10.89.0.201", "fd89::201"], ["10.89.0.202", "fd89::202"]
ROUTED = "192.0.2.7"
COUNT = 10
# As node 2, tells each address of an orphan.  The port of its client is the place of that address.
TELL_ORPHANS = f"""import hmac, socket, struct, sys
ends = b"".join(socket.inet_pton(socket.AF_INET6, "::ffff:" + a) for a in ("{LOGICAL[0]}", "10.88.0.99"))
for port, address in enumerate(sys.argv[1:], 1):
    data = struct.pack("!3sBB19x32sHHB", b"PHW", 1, 2, ends, 7001, port, 3)
    proof = hmac.digest(open("/etc/corosync/authkey", "rb").read(), data, "sha256")[:16]
    socket.socket(type=socket.SOCK_DGRAM).sendto(data + proof, (address, 5414))
"""


def node_firewall():
    """The packaged rules, without those that would let the lists of connections in by another way."""
    rules = (SOURCE / "packaging/firewall/nftables.conf").read_text()
    for old, new in (("iifname $interconnect accept", ""), ("dport 5414 accept", "dport 9 drop"),
                     ("22, 80,", "7000, 7001,"), ('iifname "lo" accept', "iif lo accept")):
        assert old in rules
        rules = rules.replace(old, new)
    return "flush ruleset\n" + rules


@pytest.fixture(scope="module")
def prepared(make_cluster):
    cluster = make_cluster(nodes=3, sites=(3,), round_trip_ms=2)
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/server.py", input=SERVER)
    cluster.lab.exec("client1", "nft", "-f", "-", input=STATEFUL % "input")
    cluster.lab.router("nft", "-f", "-", input=STATEFUL % "forward")
    cluster.lab.sh("node1", f"""set -e; clrt register SUNW.gds; clrg create g; clrg create -S everywhere
        clrslh create -g g -h {",".join(LOGICAL)} logical
        clrslh create -g g -h {ROUTED} -p Routed=TRUE routed
        clrssa create -g g -h {",".join(SHARED)} shared
        clrs create -g everywhere -t SUNW.gds -p Network_aware=FALSE \\
            -p Start_command='/usr/bin/python3 /opt/server.py 7001' plain
        clrg create -S -p RG_dependencies=g web-rg
        clrs create -g web-rg -t SUNW.gds -p Scalable=TRUE -p Network_resources_used=shared \\
            -p Port_list=7000/tcp,7000/tcp6 -p Start_command='/usr/bin/python3 /opt/server.py 7000' web
        clrg online -eM g everywhere web-rg""")
    return cluster


def settle(cluster):
    cluster.mend(timeout=60)
    # mend() can return too early: a parked node1 still reports the members from before the partition.
    cluster.wait_for(lambda status: status["ready"] and not status["parked"])
    for node in cluster.nodes():
        cluster.wait_online("web-rg", node)
        cluster.wait_online("everywhere", node)
        cluster.lab.exec(node, "sh", "-c", "until ss -Htln | grep -q :7001; do sleep 0.05; done; nft -f -",
                         input=node_firewall(), timeout=30)


@pytest.fixture
def cluster(prepared):
    """node1 has the addresses."""
    settle(prepared)
    do(prepared, "clrg switch -n node1 g")
    return prepared


def assert_all_end(clients):
    assert clients.ended(sum(clients.opened.values())) == clients.opened


@contextlib.contextmanager
def rule_of_client(cluster, rule):
    cluster.lab.exec("client1", "nft", "-f", "-", input="table inet t { chain c {\n"
                     f"type filter hook input priority -10\n{rule}\n}}\n}}\n")
    try:
        yield
    finally:
        cluster.lab.sh("client1", "nft delete table inet t")


def test_a_switch(cluster):
    with WaitingClients(cluster.lab, LOGICAL + SHARED, 7001, COUNT) as clients:
        do(cluster, "clrg switch -n node2 g")
        assert_all_end(clients)


def test_living_connections_get_no_segment(cluster):
    with WaitingClients(cluster.lab, SHARED, 7000, 2 * COUNT) as living, \
         rule_of_client(cluster, "tcp sport 7000 tcp sequence 0 counter"), \
         WaitingClients(cluster.lab, SHARED, 7001, 1) as dying:
        do(cluster, "clrg switch -n node2 g")
        assert_all_end(dying)
        assert living.echo() == 4 * COUNT
        assert "counter packets 0 " in cluster.lab.sh("client1", "nft list table inet t")


def test_new_clients_of_the_last_owner_get_no_segment(cluster):
    """node1 gives up the shared address, but its instance still serves.  New clients are not woken."""
    do(cluster, "clrg switch -n node2 g")
    with rule_of_client(cluster, "tcp sport 7000 tcp sequence 0 counter"), \
         WaitingClients(cluster.lab, SHARED, 7000, 2 * COUNT) as clients:
        assert clients.opened["node1"] and clients.echo() == 4 * COUNT
        assert "counter packets 0 " in cluster.lab.sh("client1", "nft list table inet t")


def test_a_lost_machine(cluster):
    """The clients connect just before it is lost."""
    cluster.lab.router("ip", "route", "replace", ROUTED, "via", cluster.lab.address("node1"))
    with WaitingClients(cluster.lab, [ROUTED] + LOGICAL + SHARED, 7001, COUNT) as clients:
        cluster.lab.crash("node1")
        cluster.lab.router("ip", "route", "replace", ROUTED, "via", cluster.lab.address("node2"))
        assert_all_end(clients)


def test_a_parked_node(cluster):
    with WaitingClients(cluster.lab, LOGICAL, 7001, COUNT) as clients:
        cluster.lab.partition("1|2,3")
        assert_all_end(clients)


@pytest.mark.parametrize("lost", ["node3", "node1"])
def test_a_lost_instance_ends_only_its_own_connections(cluster, lost):
    with WaitingClients(cluster.lab, SHARED, 7000, 3 * COUNT) as clients:
        cluster.lab.crash(lost)
        assert clients.ended(clients.opened[lost]) == {lost: clients.opened[lost]}
        assert clients.echo() == 6 * COUNT - clients.opened[lost]


def test_a_second_move_before_the_clients_are_awake(cluster):
    with WaitingClients(cluster.lab, LOGICAL, 7001, COUNT) as clients:
        with rule_of_client(cluster, "tcp sport 7001 drop"):
            cluster.lab.crash("node1")
            cluster.wait_online("g", "node2", node="node2")
            do(cluster, "clrg switch -n node3 g", node="node2")
        assert_all_end(clients)


def test_a_node_that_joins_late_learns_of_the_connections(cluster):
    with WaitingClients(cluster.lab, LOGICAL, 7001, COUNT) as clients:
        cluster.boot_again("node3")
        cluster.wait_members()
        do(cluster, "clrg switch -n node3 g")
        assert_all_end(clients)


def test_a_node_that_returns_wakes_its_own_old_clients(cluster):
    do(cluster, "clrg switch -n node2 g")
    do(cluster, "clrg suspend g")
    with WaitingClients(cluster.lab, LOGICAL, 7001, COUNT) as clients:
        cluster.boot_again("node2")
        assert cluster.group_state(cluster.wait_members(), "g", "node1") == "OFFLINE"
        do(cluster, "clrg switch -n node2 g")
        do(cluster, "clrg resume g")
        assert_all_end(clients)


def test_new_daemons_find_the_connections(cluster):
    with WaitingClients(cluster.lab, LOGICAL, 7001, COUNT) as clients:
        for node in cluster.nodes():
            cluster.lab.sh(node, "kill -STOP $(pgrep -x waked)")
        for node in cluster.nodes():
            cluster.lab.sh(node, "rm /run/cluster/waked.sock; kill -KILL $(pgrep -x waked)")
        # The socket appears in the turn of the loop that also lists the connections.
        cluster.lab.sh("node1", "until test -S /run/cluster/waked.sock; do sleep 0.05; done", timeout=30)
        do(cluster, "clrg switch -n node2 g")
        assert_all_end(clients)


def test_the_daemon_gives_up_root(cluster):
    status = cluster.lab.sh("node1", "cat /proc/$(pgrep -x waked)/status")
    assert "Uid:\t65534\t65534\t65534\t65534\n" in status and "CapPrm:\t0000008000003004\n" in status


def test_hints_to_a_public_address_do_not_count(cluster):
    def is_woken(port):
        return f"dport {port} counter packets 0 " not in cluster.lab.sh("node1", "nft list ruleset")
    cluster.lab.exec("node1", "nft", "-f", "-", input="""flush ruleset; table ip t { chain c {
        type filter hook output priority 0; tcp dport 1 counter drop; tcp dport 2 counter drop; }; }""")
    cluster.lab.exec("node2", "/usr/bin/python3", "-c", TELL_ORPHANS, "node1", "172.16.193.1")
    cluster.wait_for(lambda _: is_woken(2), why="a segment")
    assert not is_woken(1)


def test_an_operator_cannot_set_the_metric_of_a_route(cluster):
    def publish(words):
        return cluster.cmd("node1", "setpriv", "--reuid=65534", "--regid=cluster-operate", "--clear-groups",
                           "/usr/cluster/bin/scha_resource_setstatus", "-s", "OK", *words.split())
    cluster.lab.sh("node1", "groupadd -f cluster-operate")
    cluster.wait_for(lambda _: publish("-G g -R routed").returncode == 0, why="the new group of users")
    assert publish("-G everywhere -R plain -v metric=1").returncode == 0
    done = publish("-G g -R routed -v metric=1")
    assert done.returncode and "cluster-admin" in done.stderr
