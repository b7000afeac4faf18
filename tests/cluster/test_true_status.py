"""The status must be correct.  Tests for old faults: a dead service was shown as "Online", or stayed down although a healthy node was available."""

import os
import time

import pytest

from conftest import BUILD, do

from clusterlab_lib import Lab
from cluster_lab import Cluster
from polling import poll

BAD_AGENT = """RESOURCE_TYPE = "bad"; VENDOR_ID = ACME; API_VERSION = 2; FAILOVER = TRUE; RT_BASEDIR = /bin; START = false; STOP = false;
{ PROPERTY = Failover_mode; DEFAULT = HARD; TUNABLE = ANYTIME; }
"""


LEAVES = """RESOURCE_TYPE = "leaves"; VENDOR_ID = ACME; API_VERSION = 2; FAILOVER = TRUE; RT_BASEDIR = /opt/leaves; START = start; STOP = stop;
{ PROPERTY = Stop_leftovers; EXTENSION; ENUM { KILL, FAIL, KEEP }; DEFAULT = KILL; TUNABLE = ANYTIME; }
"""


SAMPLE = "/usr/cluster/lib/rgm/types/sample"


@pytest.fixture(scope="module")
def cluster():
    cluster = Cluster(Lab(f"true-{os.getpid()}"), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.web()
        cluster.wait_online("web-rg")
        yield cluster
    finally:
        cluster.lab.down()


def until(check, seconds=30):
    assert poll(check, seconds), "still not so"


def serves(cluster, address="app1"):
    return cluster.lab.exec("client1", "curl", "-s", "-m2", f"http://{address}/", check=False).returncode == 0


def holder(cluster):
    status = cluster.status()
    return next(n["node"] for g in status["groups"] if g["name"] == "web-rg" for n in g["nodes"] if n["state"] == "ONLINE")


# As auditd writes them.  The second name is "/srv/a b" and an escape; the later records are no denial, and an old one.
DENIED = """#!/bin/sh
record() { echo "type=AVC msg=audit($1:7): apparmor=\\"$2\\" operation=\\"open\\" profile=\\"shop\\" name=$3 pid=9"; }
now=$(date +%s.%3N)
mkdir -p /var/log/audit
{ record $now DENIED '"/first"'; record $now DENIED 2F7372762F6120621B; record $now ALLOWED '"/allowed"'; record 1000.000 DENIED '"/old"'
} >/var/log/audit/audit.log
exit 1
"""


def test_a_failed_start_names_the_denial_by_apparmor(cluster):
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/denied; chmod +x /opt/denied", input=DENIED)
    do(cluster, "clrg create -n node1 denied-rg")
    do(cluster, "clrs create -g denied-rg -t gds -p Network_aware=false -p Probe_command=/bin/false -p Start_command=/opt/denied denied")
    try:
        assert cluster.cmd("node1", "clrg", "online", "-eM", "denied-rg").returncode
        status = " ".join(cluster.cmd("node2", "cluster", "status", "--short").stdout.split())
        assert 'AppArmor profile shop has denied "open /srv/a b\\x1b"' in status, status
    finally:
        do(cluster, "clrg delete -F denied-rg")


FONT = f"{SAMPLE}/glyphd -config {SAMPLE}/glyphd.cfg -port 7100"


def test_groups_that_wait_for_a_start_are_no_problem(cluster):
    """As after a boot of all nodes: a job waits for its service, and that for its disk."""
    def status():
        return " ".join(cluster.cmd("node1", "cluster", "status", "--short").stdout.split())

    gds = "-t gds -p Network_aware=false -p 'Start_command=/bin/sleep 999' -p 'Probe_command=/usr/bin/test -e /run/ready'"
    for line in ("clrg create -n node1 slow-rg", f"clrs create -g slow-rg {gds} slow",
                 "clrg create -n node1 user-rg", f"clrs create -g user-rg {gds} -p Resource_dependencies=slow user",
                 "clrg create -n node1 -p RG_dependencies=slow-rg later-rg", "clrg create -n node1 -p RG_affinities=++later-rg job-rg"):
        cluster.lab.sh("node1", line)
    try:
        cluster.lab.sh("node1", "clrg online -eM slow-rg user-rg later-rg job-rg >/dev/null 2>&1 </dev/null &")
        # ++later-rg lets job-rg start while later-rg is still starting, so job-rg may be online already.
        assert poll(lambda: "user-rg online but for some" in status() and any(f"job-rg {state}" in status() for state in ("offline", "online")), 30), status()
        assert " ! " not in status() and " to start " in status(), status()
    finally:
        cluster.lab.sh("node1", "touch /run/ready")
        cluster.wait_online("job-rg")
        do(cluster, "clrg delete -F job-rg later-rg user-rg slow-rg")


def test_port_used_by_another_process(cluster):
    """The same program was started by hand on every node.  The error message must name the process that uses the port."""
    do(cluster, "clrg create font-rg")
    do(cluster, "clrslh create -g font-rg app4")
    cluster.cmd("node1", "clrs", "create", "-g", "font-rg", "-t", "gds", "-p", "Port_list=7100/tcp", "-p", f"Start_command={FONT}", "font",
                check=True)
    by_hand = [cluster.lab.spawn(node, *FONT.split()) for node in cluster.nodes()]
    until(lambda: all(":7100" in cluster.lab.sh(node, "ss -ltn") for node in cluster.nodes()))
    said = do(cluster, "clrg online -M font-rg", code=37)
    assert "is used by a program that this resource has not started: glyphd (process " in said
    assert "glyphd (process " in do(cluster, "clrg explain font-rg")
    for node, pid in zip(cluster.nodes(), by_hand):
        cluster.lab.sh(node, f"kill {pid}")
    do(cluster, "clrg online font-rg")


def test_address_in_use_cannot_be_disabled(cluster):
    said = do(cluster, "clrs disable app4", code=37)
    assert "resource font is enabled and uses address app4" in said and "Resource_dependencies" in said
    assert "depends on" in do(cluster, "clrs disable app1", code=37)            # web depends on it
    do(cluster, "clrs delete -F app4")
    do(cluster, "clrg delete -F font-rg")


def test_services_start_despite_a_disabled_address(cluster):
    do(cluster, "clrslh create -d -g web-rg app2")
    do(cluster, "clrslh create -g web-rg app3")
    do(cluster, "clrs disable app3")                        # web uses app1
    node = holder(cluster)
    cluster.lab.sh(node, "pkill -KILL -x nginx; true")
    until(lambda: serves(cluster))
    do(cluster, "clrg restart web-rg")
    do(cluster, "clrs enable app3")
    assert serves(cluster) and serves(cluster, "app3")
    do(cluster, "clrs delete app2")


def test_a_service_whose_only_address_is_disabled(cluster):
    do(cluster, "clrg create off-rg")
    do(cluster, "clrslh create -d -g off-rg app5")
    cluster.cmd("node1", "clrs", "create", "-g", "off-rg", "-t", "gds", "-p", "Port_list=7100/tcp", "-p", f"Start_command={FONT}", "off",
                check=True)
    said = do(cluster, "clrg online -M off-rg", code=37)
    assert "group off-rg has no enabled address resource" in said
    do(cluster, "clrg delete -F off-rg")


def test_a_name_that_is_another_address_on_one_node(cluster):
    cluster.lab.sh("node2", "cp /etc/hosts /etc/hosts.keep; sed -i 's/^10.88.0.205/10.88.0.206/' /etc/hosts")
    try:
        said = do(cluster, "clrslh create -g web-rg app5", code=10)
        assert "the nodes disagree: on node" in said and "host name app5 is 10.88.0.205" in said and "10.88.0.206" in said
    finally:
        cluster.lab.sh("node2", "cp /etc/hosts.keep /etc/hosts")
    do(cluster, "clrslh create -d -g web-rg app5")
    do(cluster, "clrs delete app5")


def test_an_address_that_is_taken_away_comes_back(cluster):
    node = holder(cluster)
    before = cluster.lab.sh(node, "ip -o -4 addr show dev eth0")
    cluster.lab.sh(node, "ip addr flush dev eth0 scope global; ip addr add 10.88.0.{0}/24 dev eth0; ip addr add fd88::{0}/64 dev eth0 nodad"
                   .format(node[-1]))
    until(lambda: serves(cluster), 10)
    until(lambda: cluster.lab.sh(node, "ip -o -4 addr show dev eth0").count("inet ") == before.count("inet "), 10)
    until(lambda: "it is back" in do(cluster, "clrs status"), 10)
    assert holder(cluster) == node


def test_processes_left_after_a_stop(cluster):
    """The cluster must notice them.  Otherwise the service would run on two nodes without a message."""
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /opt/leaves; cd /opt/leaves; printf '#!/bin/sh\\nsetsid sleep 4321 >/dev/null 2>&1 &\\n' >start; "
                             "printf '#!/bin/sh\\nexit 0\\n' >stop; chmod +x start stop")
    cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/leaves.rtr", input=LEAVES)
    do(cluster, "clrt register -f /tmp/leaves.rtr ACME.leaves")
    do(cluster, "clrg create leaves-rg")
    do(cluster, "clrs create -g leaves-rg -t leaves leaves")
    do(cluster, "clrg online -M -n node1 leaves-rg")
    do(cluster, "clrg switch -n node2 leaves-rg")
    assert cluster.lab.sh("node1", "pgrep -f '[s]leep 4321'; true").strip() == ""
    assert cluster.lab.sh("node2", "pgrep -f '[s]leep 4321'").strip()
    assert "processes that its methods started are still running: sleep[" in cluster.log("node1")
    do(cluster, "clrs set -p Stop_leftovers=FAIL leaves")
    cluster.cmd("node1", "clrg", "switch", "-n", "node1", "leaves-rg")
    said = do(cluster, "clrs status leaves")
    assert "Stop succeeded, but processes are still running: sleep[" in said
    cluster.lab.sh("node2", "pkill -f '[s]leep 4321'")
    do(cluster, "clrs clear -f STOP_FAILED leaves")
    do(cluster, "clrs set -p Stop_leftovers=KEEP leaves")
    do(cluster, "clrg offline leaves-rg")
    do(cluster, "clrg delete -F leaves-rg")


def test_service_that_died_without_monitor_restarts(cluster):
    """The Probe_command always succeeds, so only the missing process shows the failure."""
    do(cluster, "clrg create lone-rg")
    cluster.cmd("node1", "clrs", "create", "-g", "lone-rg", "-t", "gds", "-p", "Start_command=sleep 5432", "-p", "Probe_command=/bin/true",
                "-p", "Network_aware=FALSE", "lone", check=True)
    do(cluster, "clrg online -M -n node2 lone-rg")
    do(cluster, "clrs unmonitor lone")
    cluster.lab.sh("node2", "pkill -KILL -f '[s]leep 5432'")
    do(cluster, "clrs monitor lone")
    until(lambda: cluster.lab.sh("node2", "pgrep -f '[s]leep 5432'; true").strip())
    do(cluster, "clrg delete -F lone-rg")


def test_the_time_of_an_evacuated_node_can_be_ended(cluster):
    empty = next(node for node in cluster.nodes() if node != holder(cluster))
    do(cluster, f"clnode evacuate {empty}")
    assert f"Node {empty} was evacuated" in do(cluster, "clnode status")
    do(cluster, f"clnode evacuate -T 0 {empty}")
    until(lambda: "was evacuated" not in do(cluster, "clnode status"))


def test_takeover_time_is_in_force_at_once(cluster):
    def tokens():
        return {cluster.lab.sh(node, "corosync-cmapctl -g runtime.config.totem.token").split()[-1] for node in cluster.nodes()}
    before, usual = tokens(), cluster.status()["takeover_time_ms"]
    do(cluster, "cluster set -p takeover_time=20000")
    assert cluster.status()["heartbeat_timeout_ms"] == 40000        # nodes go on parking
    until(lambda: tokens() == {"9723"})
    do(cluster, f"cluster set -p takeover_time={usual} -p heartbeat_timeout=10000")
    until(lambda: tokens() == before)
    assert serves(cluster)


@pytest.mark.long
def test_one_bad_agent_ends_one_node(cluster):
    """The methods of the agent always fail, and Failover_mode is HARD.  Must be the last test, because a node is ended."""
    cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/bad.rtr", input=BAD_AGENT)
    do(cluster, "clrt register -f /tmp/bad.rtr ACME.bad")
    do(cluster, "clrg create bad-rg")
    do(cluster, "clrs create -g bad-rg -t bad bad")
    cluster.cmd("node2", "clrg", "online", "-M", "-n", "node1", "bad-rg")         # the answer depends on which node is ended
    node = "node2"

    def settled():
        groups = {g["name"]: g for g in cluster.status(node)["groups"]}
        return any(n["state"] == "ERROR_STOP_FAILED" for n in groups["bad-rg"]["nodes"])
    until(settled)
    time.sleep(1)
    down = [n for n in cluster.nodes() if cluster.lab.status(n).state != "up"]
    assert down == ["node1"]
    until(lambda: serves(cluster))
