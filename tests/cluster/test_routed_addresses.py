"""An address moves between subnets, and a real router follows it."""
import re

import pytest

from bgp_lab import ADDRESS, ADDRESS6, CONFIGS, Bgp
from conftest import SOURCE, do
from database_lab import until

pytestmark = pytest.mark.long
BOTH = (ADDRESS, ADDRESS6)
RELOAD = {"bird": "birdc configure", "frr": "vtysh -f /run/frr/bgpd.conf && vtysh -c 'clear bgp *'"}
SAMPLE = "/usr/cluster/lib/rgm/types/LogicalHostname/announce-bird"
CONFIG_OF_0_2 = """router id from "eth*";
protocol device {}
protocol direct ha_192_0_2_7 { disabled; ipv4 { import where net = 192.0.2.7/32; }; }
protocol bgp { local as 65001; neighbor 10.0.0.254 as 65000; ipv4 { import none; export all; }; }
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3, sites=(2, 1), heartbeat_ms=60000)
    do(made, "clrg create far")
    return made


def serve(cluster, bgp, options):
    bgp.start()
    do(cluster, f"clrslh create -g far -p Routed=TRUE {options} far-ip")
    do(cluster, "clrg online -eM -n node1 far")
    yield bgp
    do(cluster, "clrg offline far")
    wait_route(bgp, None)
    do(cluster, "clrs delete -F far-ip")
    for node in cluster.nodes():
        bgp.stop_node(node)


@pytest.fixture(scope="class", params=CONFIGS)
def bgp(cluster, request):
    yield from serve(cluster, Bgp(cluster.lab, request.param), f"-h {','.join(BOTH)}")


@pytest.fixture
def sample(cluster):
    bgp = Bgp(cluster.lab, config=CONFIG_OF_0_2)
    yield from serve(cluster, bgp, f"-h {ADDRESS} -p Route_command={SAMPLE}")


def routes(bgp):
    return bgp.lab.router("birdc", "-s", bgp.socket, "show route all")


def wait_route(bgp, node, addresses=BOTH):
    for address in addresses:
        until(lambda: bgp.next_hop(address) == node, lambda: f"{address} on {node}\n{routes(bgp)}", 20)
        if node:
            bgp.lab.exec("client1", "ping", "-c1", "-w5", address, check=True)


def metrics(bgp):
    return [int(med) for med in re.findall(r"BGP.med: (\d+)", routes(bgp))]


def wait_status(cluster, text):
    def shown():
        return " ".join(do(cluster, "clrs status far-ip").split())
    until(lambda: text in shown(), shown, 20)


def wait_rejoined(cluster):
    cluster.wait_members(node="node2")
    cluster.wait_for(lambda status: status["ready"] and "stale" not in status)


def test_the_guide_has_the_tested_configurations():
    for daemon, config in CONFIGS.items():
        assert f"```{daemon}\n{config}```" in (SOURCE / "docs/networks.md").read_text()


class TestDaemons:
    def test_each_start_has_a_lower_metric(self, cluster, bgp):
        seen = []
        for node in ("node3", "node2", "node1"):
            do(cluster, f"clrg switch -n {node} far")
            wait_route(bgp, node)
            seen.append(min(metrics(bgp)))
        assert seen[0] > seen[1] > seen[2] > 0

    def test_the_route_of_a_parked_node_loses(self, cluster, bgp):
        do(cluster, "clrg switch -n node3 far")
        wait_route(bgp, "node3")
        do(cluster, "clrg switch -n node1 far")     # the router would prefer its lower address
        wait_route(bgp, "node1")
        cluster.lab.partition("1|2,3")
        cluster.wait_online("far", "node2", node="node2")
        wait_route(bgp, "node2")
        assert len(metrics(bgp)) == 4, "node1 still has its routes"
        cluster.lab.heal()
        wait_rejoined(cluster)
        until(lambda: len(metrics(bgp)) == 2, lambda: f"the rejoin withdraws them\n{routes(bgp)}", 20)

    def test_the_route_of_a_frozen_node_loses(self, cluster, bgp):
        do(cluster, "clrg switch -n node1 far")
        wait_route(bgp, "node1")
        cluster.lab.freeze("node1")
        wait_route(bgp, "node2")
        assert len(metrics(bgp)) == 4
        cluster.lab.thaw("node1")
        until(lambda: len(metrics(bgp)) == 2, lambda: routes(bgp), 20)
        wait_rejoined(cluster)
        wait_route(bgp, "node2")

    def test_reload_and_restart(self, cluster, bgp):
        do(cluster, "clrg switch -n node2 far")
        wait_route(bgp, "node2")
        before = metrics(bgp)
        cluster.lab.sh("node2", RELOAD[bgp.daemon])
        bgp.wait_sessions("node2")
        wait_route(bgp, "node2")
        bgp.stop_node("node2")
        wait_status(cluster, f"Degraded - Clients may not reach the address: the routers do not send "
                             f"{ADDRESS} ")
        problems = cluster.cmd("node1", "cluster", "status", "--short").stdout
        assert "the routers do not send" in " ".join(problems.split())
        do(cluster, "clrs set -p CheckRoute=FALSE far-ip")
        wait_status(cluster, "LogicalHostname online")
        do(cluster, "clrs set -p CheckRoute=TRUE far-ip")
        wait_status(cluster, "Degraded")
        bgp.start_node("node2")
        wait_route(bgp, "node2")
        wait_status(cluster, "LogicalHostname online")
        assert metrics(bgp) == before

    def test_a_lost_route_moves_the_group(self, cluster, bgp):
        do(cluster, "clrg switch -n node2 far")
        wait_route(bgp, "node2")
        bgp.stop_node("node2")
        cluster.wait_online("far", "node1")
        wait_route(bgp, "node1")
        assert "has failed over from this node" in do(cluster, "clrg explain far")
        bgp.start_node("node2")
        bgp.wait_sessions("node2")

    def test_a_missing_route_of_ipv6_is_noticed(self, cluster, bgp):
        bgp.lab.router("birdc", "-s", bgp.socket, 'disable "node*_6"')
        wait_status(cluster, f"the routers do not send {ADDRESS6} ")
        bgp.lab.router("birdc", "-s", bgp.socket, 'enable "node*_6"')
        for node in cluster.nodes():
            bgp.stop_node(node)     # FRR would wait two minutes
        bgp.start()
        wait_status(cluster, "LogicalHostname online")

    @pytest.mark.parametrize("change", ["ip route flush table 250", f"ip address del {ADDRESS}/32 dev eth0",
                                        "pnmset -c nafo0 -o create eth0 eth1; pnmset -c nafo0 -o switch eth1",
                                        "pnmset -c nafo0 -o switch eth0; pnmset -c nafo0 -o delete"])
    def test_the_metric_outlives_changes_of_the_node(self, cluster, bgp, change):
        node = cluster.wait_online("far")
        wait_route(bgp, node)
        before = metrics(bgp)
        cluster.lab.sh(node, f"set -e; {change}")

        def kernel():
            return cluster.lab.sh(node, "ip address; ip route show table 250; ip -6 route show table 250")
        until(lambda: kernel().count(f"metric {before[0]}") == 4, kernel, 10)
        if bgp.daemon == "frr" and "pnmset" in change:      # as the guide says
            cluster.lab.sh(node, "vtysh -c 'clear bgp *'")
        until(lambda: metrics(bgp) == before, lambda: routes(bgp), 20)


def test_the_sample_command_outlives_a_reload(cluster, sample):
    assert "is not the full path of a program" in do(
        cluster, "clrslh create -g far -h 192.0.2.8 -p Routed=TRUE -p Route_command=/nowhere other", 10)
    do(cluster, "clrg switch -n node3 far")
    wait_route(sample, "node3", [ADDRESS])
    before = sample.lab.router("birdc", "-s", sample.socket, "show protocols all node3_4")
    cluster.lab.sh("node3", "birdc configure")
    until(lambda: sample.lab.router("birdc", "-s", sample.socket, "show protocols all node3_4") != before,
          lambda: "the reload")
    wait_route(sample, "node3", [ADDRESS])
    sample.stop_node("node3")
    wait_status(cluster, "BIRD did not enable the protocol")
    sample.start_node("node3")
    wait_route(sample, "node3", [ADDRESS])
    wait_status(cluster, "LogicalHostname online")
