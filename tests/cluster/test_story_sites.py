"""A service with a routed address in two sites, behind a real router."""
import pytest
from bgp_lab import ADDRESS, Bgp
from conftest import SOURCE, do
from database_lab import until
from scalable_tools import SERVER
from waiting_clients import WaitingClients


@pytest.fixture(scope="module")
def made(make_cluster):
    """node1 is site1; node2 and node3 are site2."""
    cluster = make_cluster(nodes=3, sites=(1, 2), round_trip_ms=2)
    cluster.bgp = Bgp(cluster.lab)
    cluster.bgp.start()
    for node in cluster.nodes():
        cluster.lab.sh(node, "cat >/opt/server.py", input=SERVER)
    cluster.lab.sh("node1", f"""set -e; clrt register SUNW.gds; clrg create -n node2,node1,node3 g
        clrslh create -g g -h {ADDRESS} -p Routed=TRUE ip
        clrs create -g g -t SUNW.gds -p Port_list=7000/tcp -p Resource_dependencies=ip \\
            -p Start_command='/usr/bin/python3 /opt/server.py 7000' app
        clrg online -eM g""")
    return cluster


@pytest.fixture
def cluster(made):
    do(made, "clrg switch -n node2 g")
    return made


def await_route(cluster, node):
    until(lambda: cluster.bgp.next_hop(ADDRESS) == node, lambda: f"a route to {node}")


def clients_of(cluster, node):
    await_route(cluster, node)
    return WaitingClients(cluster.lab, [ADDRESS], 7000, 5)


def test_the_router_follows_the_address_into_another_subnet(cluster):
    await_route(cluster, "node2")
    do(cluster, "clrg switch -n node1 g")
    with clients_of(cluster, "node1") as clients:
        assert clients.opened == {"node1": 5}


def test_a_group_stays_in_its_site_while_it_can(cluster):
    assert "would not survive the loss of site site2" in do(cluster, "cluster check -C sites", 1)
    do(cluster, "clnode evacuate -T 0 node2")
    assert cluster.wait_online("g") == "node3"


def test_the_packaged_firewall_lets_only_the_cluster_and_its_service_in(cluster):
    """The rules stay for the next test."""
    def reaches_bgp():
        return cluster.cmd("client1", "timeout", "2", "bash", "-c", ": </dev/tcp/node2/179").returncode == 0
    rules = (SOURCE / "packaging/firewall/nftables.conf").read_text().replace("22, 80,", "7000,")
    assert reaches_bgp()
    for node in cluster.nodes():
        cluster.lab.exec(node, "nft", "-f", "-", input=rules)
    assert not reaches_bgp()
    do(cluster, "clrg switch -n node1 g")
    with clients_of(cluster, "node1") as clients:
        assert clients.echo() == 5


def test_the_clients_of_a_lost_machine_are_woken(cluster):
    with clients_of(cluster, "node2") as clients:
        assert clients.echo() == 5
        cluster.lab.crash("node2")
        assert clients.ended(5, timeout=60) == {"node2": 5}
