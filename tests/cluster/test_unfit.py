"""Commands use what the cluster knows: they stop no service in vain, and an emergency asks no agent."""
import concurrent.futures
import time

import pytest

from conftest import do

pytestmark = pytest.mark.long

STATE = 9
NGINX = "events {} http { access_log off; server { listen 80; return 200; } }\n"
RTR = """RESOURCE_TYPE = picky; VENDOR_ID = TEST; RT_BASEDIR = /opt/picky;
START = start; STOP = stop; VALIDATE = validate; UPDATE = update;
"""
INSTALL = r"""mkdir -p /opt/picky; cd /opt/picky
for method in start stop validate update; do
    printf '#!/bin/sh\n[ ! -e /run/%s ] || . /run/%s\n' $method $method >$method; chmod +x $method
done"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=5)
    for node in made.nodes():
        made.lab.sh(node, "mkdir /etc/web; cat >/etc/web/nginx.conf", input=NGINX)
        made.lab.sh(node, INSTALL)
    made.lab.sh("node1", "cat >/opt/picky/rtr", input=RTR)
    for line in ("clrt register PARHELION.nginx", "clrt register -f /opt/picky/rtr TEST.picky",
                 "clrg create -n node1,node2 web-rg", "clrslh create -g web-rg app1",
                 "clrs create -g web-rg -t PARHELION.nginx -p Confdir_list=/etc/web web",
                 "clrg online -eM web-rg"):
        do(made, line)
    return made


@pytest.fixture
def typo(cluster):
    """The server runs on node1.  Gives its process ids."""
    cluster.lab.sh("node2", "echo listne >>/etc/web/nginx.conf")
    yield servers(cluster)
    mend(cluster)
    do(cluster, "clnode unstandby node1")
    do(cluster, "clrg switch -n node1 web-rg")


def servers(cluster):
    """Without the methods and their nginx -t."""
    return cluster.cmd("node1", "pgrep", "-f", "^nginx: ").stdout.split()


def mend(cluster):
    cluster.lab.sh("node2", "cat >/etc/web/nginx.conf", input=NGINX)


def test_a_switch_is_refused_until_the_node_is_mended(cluster, typo):
    do(cluster, "cluster check -C validate", 1)
    for line, code in (("clrg switch -n node2 web-rg", STATE),
                       ("clrg switch --dry-run -n node2 web-rg", STATE),
                       ("scswitch -z -g web-rg -h node2", 1)):
        said = do(cluster, line, code)
        assert "node2 is not fit for resource group web-rg" in said
        assert "nginx.conf" in said and "--force" in said
    assert "No other node can take web-rg" in do(cluster, "clnode check-stop node1", STATE)
    assert typo and servers(cluster) == typo
    mend(cluster)
    do(cluster, "clrg switch -n node2 web-rg")


@pytest.mark.parametrize("line", ["clnode check-stop node1", "clrg switch --dry-run -n node2 web-rg"])
def test_a_forecast_does_not_use_an_old_finding(cluster, typo, line):
    do(cluster, "cluster check -C validate", 1)
    mend(cluster)
    do(cluster, line)


def test_a_failed_start_is_not_repeated_unless_it_is_forced(cluster, typo):
    assert "online on node1 instead" in do(cluster, "clrg switch -n node2 web-rg", 37)
    before = servers(cluster)
    assert "not fit" in do(cluster, "clrg switch -n node2 web-rg", STATE)
    assert servers(cluster) == before != typo
    assert "online on node1 instead" in do(cluster, "scswitch -z -g web-rg -h node2 --force", 1)


def test_standby_and_evacuate_leave_the_server_alone(cluster, typo):
    do(cluster, "cluster check -C validate", 1)
    assert "web-rg keeps running on node1" in do(cluster, "clnode evacuate -T 1 node1", STATE)
    assert "web-rg keeps running on node1" in do(cluster, "clnode standby node1")
    assert servers(cluster) == typo
    mend(cluster)
    do(cluster, "cluster check -C validate")
    cluster.wait_online("web-rg", "node2")


@pytest.mark.parametrize("line", ["clnode evacuate --strict -T 0 node3", "clnode standby --strict node3"])
def test_what_stays_down_is_said_before_it_stops(cluster, line):
    for step in ("clrg create -n node3 only-rg", "clrs create -g only-rg -t TEST.picky only",
                 "clrg online -M only-rg"):
        do(cluster, step)
    cluster.lab.sh("node3", "echo 'cp /run/said /run/said-before' >/run/stop")
    try:
        cluster.lab.sh("node3", f"/usr/cluster/bin/{line} 2>/run/said")
        assert "only-rg will stay down" in do(cluster, "cat /run/said-before", node="node3")
    finally:
        do(cluster, "clrg delete -F only-rg")
        do(cluster, "clnode unstandby node3")
        cluster.lab.sh("node3", "rm /run/stop /run/said*")


def test_a_forced_deletion_asks_no_agent(cluster):
    for line in ("clrg create a-rg", "clrs create -g a-rg -t TEST.picky a",
                 "clrg create -p RG_affinities=+a-rg b-rg",
                 "clrs create -g b-rg -t TEST.picky -p Resource_dependencies_weak=a b"):
        do(cluster, line)
    cluster.lab.sh("node2", "echo exit 1 >/run/validate")
    do(cluster, "clrg delete -F a-rg")
    do(cluster, "clrg delete -F b-rg")
    cluster.lab.sh("node2", "rm /run/validate")


def test_an_evacuation_stops_nothing_while_a_fence_is_pending(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /opt/cluster/lib/fence; cd /opt/cluster/lib/fence; "
                             "cat >fence_no; chmod +x fence_no",
                       input="#!/bin/sh\ngrep -q action=metadata && echo '<action name=\"off\"/>'\n")
    for line in ("clnode set -p fence.1.agent=fence_no +", "cluster set -p fencing_policy=required",
                 "clrg create -n node3,node1,node5 wait-rg", "clrs create -g wait-rg -t TEST.picky wait",
                 "clrg online -M wait-rg"):
        do(cluster, line)
    cluster.lab.crash("node5")
    cluster.wait_for(lambda status: status["nodes"][4]["state"] == "LOST")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        evacuation = pool.submit(do, cluster, "clnode evacuate -T 1 node3")
        cluster.wait_for(lambda status: status["nodes"][2]["held_until"])
        time.sleep(3)  # beyond the hold, nothing happens
        state = cluster.group_state(cluster.status(), "wait-rg", "node3")
        explained = do(cluster, "clrg explain wait-rg")
        do(cluster, "clnode confirm-off node5")
        assert "node5 is lost" in evacuation.result()
    assert state == "ONLINE" and "keeps running on node3 until node5 is fenced" in explained
    assert cluster.wait_online("wait-rg") == "node1"
    cluster.lab.boot("node5")
    cluster.wait_members()


def test_nothing_holds_up_the_removal_of_dead_nodes(cluster):
    """Validate refuses, Update hangs, a stop has failed, a group is protected, and the other node is lost."""
    for line in ("clrg create asks-rg", "clrs create -g asks-rg -t TEST.picky asks", "clrg online -M asks-rg",
                 "clrg create stuck-rg", "clrs create -g stuck-rg -t TEST.picky stuck",
                 "clrg online -M stuck-rg",
                 "clrg create sa-rg", "clrssa create -g sa-rg app2",
                 "clrg create -S -p RG_dependencies=sa-rg z-rg",
                 "clrs create -g z-rg -t TEST.picky -p Resource_dependencies=app2 z",
                 "clrg create -p RG_system=TRUE system-rg", "clrg create -n node4,node5 lonely-rg"):
        do(cluster, line)
    cluster.lab.sh("node1", "echo exit 1 >/run/stop; echo sleep 1000 >/run/update")
    assert "failed to stop" in cluster.cmd("node1", "clrg", "offline", "stuck-rg").stderr
    cluster.lab.sh("node2", "echo exit 1 >/run/validate")
    for node in "node4", "node5":
        cluster.lab.crash(node)
    cluster.wait_for(lambda status: [node["state"] for node in status["nodes"][3:]] == ["LOST"] * 2)

    history = do(cluster, "cluster history")
    assert "node3 is up" in do(cluster, "clnode remove -F node4 node3", STATE)
    assert "lonely-rg has no other node" in do(cluster, "clnode remove -F node4 node5", STATE)
    assert do(cluster, "cluster history") == history and cluster.status()["nodes"][3]["state"] == "LOST"
    do(cluster, "clrg delete lonely-rg")
    do(cluster, "clnode remove -F --deadline 30 node4 node5")
    assert do(cluster, "clnode list") == "node1\nnode2\nnode3\n"


def test_a_quorum_device_does_not_hold_up_the_removal(cluster):
    """The device is left with one node, and it is the last one of two nodes."""
    cluster.lab.disk_add("quorum", "1M")
    do(cluster, "clquorum add -t shared_disk -p path=/shared/quorum -n node2,node3 q1")
    cluster.lab.crash("node3")
    cluster.wait_for(lambda status: status["nodes"][2]["state"] == "LOST")
    do(cluster, "clnode remove -F --deadline 30 node3")
    status = cluster.status()
    assert len(status["nodes"]) == 2 and not status["quorum"]["devices"]
