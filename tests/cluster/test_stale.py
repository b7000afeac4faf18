"""A node that is parked or outside the cluster knows nothing, and every reader says so."""
import json
import subprocess
import time

import pytest

from conftest import BUILD, do

from cluster_lab import Cluster
from clusterlab_lib import Lab
from manager_lab import Manager
from polling import poll

pytestmark = pytest.mark.long

LAB_VARIABLES = {"LAB_TAKEOVER_TIME": "2000", "LAB_HEARTBEAT_TIMEOUT": "120000"}
NOT_MEMBER, SCHA_ERR_RECONF = 5, 5
HINT = "This node (node2) shows old data - this node is parked"
# A service that asks all the time.  It writes a line for each answer.
ASKER = """while :; do
    scha_resourcegroup_get -O RG_STATE_NODE -G app-rg node2 || echo "failed: $?"
    haget -f mastered || echo "haget failed: $?"
done >>/run/answers 2>&1
"""


@pytest.fixture(scope="module")
def cluster(lab_name):
    manager = Manager(Cluster(Lab(lab_name), str(BUILD / "stage")))
    manager.lab.variables.update(LAB_VARIABLES)
    try:
        manager.up()
        made = manager.cluster
        made.manager = manager
        for node in made.nodes():
            made.lab.sh(node, "cat >/opt/ask", input=ASKER)
        for line in "clrt register SUNW.gds", "clrg create -n node2,node1,node3 app-rg":
            do(made, line)
        made.cmd("node1", "clrs", "create", "-g", "app-rg", "-t", "SUNW.gds", "-p", "Network_aware=FALSE",
                 "-p", "Start_command=/bin/sh /opt/ask", "app", check=True)
        do(made, "clrg online -eM app-rg")
        yield made
    finally:
        manager.lab.down()


def stale(status):
    return status.get("stale", {}).get("code")


def until(condition, what):
    assert poll(condition, 30), f"waited in vain for {what}"


def test_a_service_that_is_frozen_and_goes_on_sees_no_failed_call(cluster):
    def answers():
        return cluster.cmd("node2", "cat", "/run/answers").stdout.splitlines()

    for _ in range(3):
        cluster.lab.partition("node1|node2|node3")
        cluster.wait_for(lambda status: stale(status) == "parked", node="node2")
        time.sleep(1.5)  # longer than the library asks again
        frozen = len(answers())
        cluster.lab.heal()
        until(lambda: len(answers()) > frozen + 5, "the service to go on")
        for node in cluster.nodes():
            cluster.wait_for(lambda status: status["ready"] and not stale(status), node=node)
    assert set(answers()) - {"PENDING_ONLINE"} == {"ONLINE"}


class TestParked:
    @pytest.fixture(scope="class")
    def parked(self, cluster):
        """node2 is parked, and believes that it has app-rg.  node1 has it."""
        cluster.mend(timeout=60)
        do(cluster, "clrg switch -n node2 app-rg")
        cluster.reader = cluster.manager.login("admin", "node2")
        cluster.watch = cluster.lab.popen("node2", "cluster", "watch", "--json", stdout=subprocess.PIPE,
                                          text=True)
        assert json.loads(cluster.watch.stdout.readline())["live"]
        cluster.lab.partition("node2|node1,node3")
        cluster.wait_online("app-rg", "node1")
        cluster.wait_for(lambda status: stale(status) == "parked", node="node2")
        yield cluster
        cluster.watch.kill()
        cluster.mend(timeout=60)

    @pytest.mark.parametrize("line", [
        "clrg status", "clrs status", "clnode status", "clquorum status", "clinterconnect status",
        "cldevice status", "cldevicegroup status", "clrslh status", "cluster status", "scstat", "scstat -g",
        "scstat --json", "hastat", "clrg explain app-rg", "clrg status --json", "scversions"])
    def test_a_listing_has_one_hint_on_stderr(self, parked, line):
        there, member = parked.cmd("node2", *line.split()), parked.cmd("node1", *line.split())
        assert there.returncode != 0 and member.returncode == 0
        assert there.stderr.count(HINT) == 1 and "old data" not in there.stdout + member.stderr

    def test_what_is_for_people_shows_no_old_primary(self, parked):
        overview = do(parked, "cluster status --short", NOT_MEMBER, "node2")
        assert "This node is parked" in overview and "state unknown" in overview
        assert "online" not in overview
        explanation = do(parked, "clrg explain app-rg", NOT_MEMBER, "node2")
        assert "app-rg: not known; it was online on node2" in explanation

    @pytest.mark.parametrize("line", [
        "cluster simulate --crash node1", "clrg switch -n node3 --dry-run app-rg", "clnode check-stop",
        "clrg switch -n node3 app-rg", "clnode remove -F node1", "clnode confirm-off node1",
        "clnode remove node3", "clnode standby node1"])
    def test_forecasts_and_changes_are_refused(self, parked, line):
        assert "this node is parked" in do(parked, line, NOT_MEMBER, "node2")

    @pytest.mark.parametrize("line", [
        "scha_resourcegroup_get -O RG_STATE -G app-rg", "scha_resource_get -O STATUS_NODE -R app node2",
        "scha_cluster_get -O NODESTATE_NODE node1"])
    def test_the_api_gives_no_state(self, parked, line):
        got = parked.cmd("node2", *line.split())
        assert (got.returncode, got.stdout) == (SCHA_ERR_RECONF, "") and "parked" in got.stderr

    def test_the_api_gives_the_configuration(self, parked):
        assert do(parked, "scha_cluster_get -O NODENAME_LOCAL", node="node2") == "node2\n"
        got = parked.cmd("node2", "haget", "-f", "mastered")
        assert got.returncode and not got.stdout and "parked" in got.stderr

    def test_watch_reports_the_loss_of_contact_and_blames_nobody(self, parked):
        lines = [{}]
        while lines[-1].get("kind") != "state":
            lines.append(json.loads(parked.watch.stdout.readline()))
        assert not lines[-1]["live"] and stale(lines[-1]) == "parked"
        [warning] = [line for line in lines if line.get("severity") == "warning" and line["kind"] != "link"]
        assert (warning["kind"], warning["node"], warning["to"]) == ("contact", "node2", "parked")

    def test_http_and_metrics(self, parked):
        session = parked.reader
        assert not session.get("state")["live"] and session.get("alive") == {"member": False}
        assert parked.manager.login("read").get("alive") == {"member": True}
        for asked, policy in (session, "same-origin"), (parked.manager.login("read"), "cross-origin"):
            assert asked.open("GET", "alive?member=yes").getheader("Cross-Origin-Resource-Policy") == policy
        for path in "status", "groups/app-rg", "groups/app-rg/explain", "resources/app":
            assert stale(session.get(path)) == "parked", path
        assert session.call("POST", "requests/node_confirm_off", {"node": "node1"})[0] == 503
        metrics = session.open("GET", "/metrics").read().decode()
        assert "parhelion_member 0" in metrics and 'parhelion_stale{reason="parked"} 1' in metrics
        assert "parhelion_group_state" not in metrics and "parhelion_node_up" not in metrics


def test_a_node_outside_knows_only_itself(cluster):
    cluster.mend(timeout=60)
    cluster.lab.partition("node3|node1,node2")
    cluster.lab.crash("node3")
    cluster.lab.boot("node3")
    cluster.wait_for(lambda status: stale(status) == "outside", node="node3")
    assert do(cluster, "scha_cluster_get -O NODESTATE_NODE node3", node="node3") == "DOWN\n"
    assert do(cluster, "scha_resourcegroup_get -O RG_STATE -G app-rg", node="node3") == "OFFLINE\n"
    do(cluster, "scha_cluster_get -O NODESTATE_NODE node1", SCHA_ERR_RECONF, "node3")
    assert "is not a member of the cluster" in do(cluster, "clrg explain app-rg", NOT_MEMBER, "node3")
