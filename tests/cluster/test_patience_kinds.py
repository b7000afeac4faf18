"""Patience with two nodes, sites and fence agents; and false alarms that need no reboot."""
import json
import time

import pytest
from cluster_lab import NO_PARKING, Cluster
from clusterlab_lib import Lab
from patience_tools import (HEARTBEAT_MS, SOON_S, await_pauses, be_patient, lives, node_of, outlast_the_lease,
                            paused)

from conftest import BUILD, do

pytestmark = pytest.mark.long
ADDRESS = "10.88.0.201"


@pytest.fixture
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    yield cluster
    cluster.lab.down()


def test_two_nodes(cluster):
    cluster.up(nodes=2, heartbeat_ms=HEARTBEAT_MS)
    cluster.lab.disk_add("quorum", "1M")
    do(cluster, "clquorum add -t shared_disk -p path=/shared/quorum q")
    cluster.web()
    cluster.disk("web-rg")
    before = lives(cluster)
    be_patient(cluster, "yes")
    for node, other in ("node1", "node2"), ("node2", "node1"):
        cluster.wait_for(lambda s: len(s["quorum"]["devices"][0]["keys"]) == 2, why="both keys")
        # A witness counts a pause only if it has heard a beat since it got its own lease back.
        time.sleep(cluster.wait_for(lambda s: not s["parked"], other)["takeover_time_ms"] / 1000)
        with paused(cluster, node):
            outlast_the_lease(cluster, other)
            assert not cluster.status(other)["parked"]
    assert lives(cluster) == before and cluster.wait_online("web-rg") == "node1"


def test_a_site_is_cut_off_for_a_moment(cluster):
    cluster.up(nodes=5, sites=(2, 2, 1), heartbeat_ms=HEARTBEAT_MS)
    be_patient(cluster, "yes")
    before = lives(cluster)
    cluster.lab.isolate(1)
    outlast_the_lease(cluster, "node5")
    cluster.lab.heal()
    await_pauses(cluster, "node2", 1)
    assert lives(cluster) == before


def test_a_fence_agent_waits(cluster):
    cluster.up(heartbeat_ms=HEARTBEAT_MS)
    cluster.web()
    cluster.disk("web-rg")
    cluster.fence_agents()
    be_patient(cluster, "auto")
    before = lives(cluster)
    with paused(cluster, "node1"):
        outlast_the_lease(cluster, "node2")
    assert lives(cluster) == before
    do(cluster, "cluster set -p max_patience=3000")
    cluster.lab.freeze("node1")
    cluster.wait_online("web-rg", "node2", "node2", SOON_S)
    assert cluster.lab.status("node1").state == "crashed"


def answers(cluster, sender):
    return not cluster.cmd(sender, "ping", "-c1", "-W2", "-I", ADDRESS, "10.88.0.101").returncode


def test_ipaddr2_is_behind_the_gate_and_filesystem_is_undone(cluster):
    cluster.up(heartbeat_ms=HEARTBEAT_MS)
    lab = cluster.lab
    lab.disk_add("data", "32M", kind="scsi", wwid="naa.6001405000000001")
    lab.sh("node1", f"""set -e; cldevice populate; mkfs.ext4 -q /dev/did/dsk/d1; cluster set -p max_patience=0
        clrt register ocf:heartbeat:IPaddr2 ocf:heartbeat:Filesystem; clrg create ip-rg fs-rg
        clrs create -g ip-rg -t OCF.heartbeat.IPaddr2 -p ip={ADDRESS} -p cidr_netmask=24 ip
        clrs create -g fs-rg -t OCF.heartbeat.Filesystem -p device=/dev/did/dsk/d1 -p directory=/mnt \
            -p fstype=ext4 fs
        clrg online -M -n node1 ip-rg; clrg online -M -n node1 fs-rg; echo unsynced >/mnt/file""")
    boot = lab.pid("node1")
    assert answers(cluster, "node1")
    lab.partition("1|2,3")
    cluster.wait_for(lambda s: s["parked"])
    cluster.wait_online("ip-rg", "node2", "node2", SOON_S)
    assert ADDRESS in lab.sh("node1", "ip address") and not answers(cluster, "node1")
    assert answers(cluster, "node2") and " /mnt " not in lab.sh("node2", "cat /proc/mounts")
    lab.heal()
    cluster.wait_members(node="node2")
    owner = cluster.wait_online("fs-rg", node="node2")
    assert lab.pid("node1") == boot and ADDRESS not in lab.sh("node1", "ip address")
    assert [n for n in cluster.nodes() if " /mnt " in lab.sh(n, "cat /proc/mounts")] == [owner]
    assert lab.sh(owner, "cat /mnt/file").strip() == "unsynced"


def test_pauses_put_no_node_into_quarantine(cluster):
    cluster.up(clients=0, heartbeat_ms=NO_PARKING)
    do(cluster, "cluster set -p quarantine_deaths=1 -p max_patience=0")
    for _ in range(3):
        cluster.lab.freeze("node3")
        cluster.wait_for(lambda s: node_of(s, "node3")["state"] == "DOWN")
        cluster.lab.thaw("node3")
        assert cluster.lab.wait_end("node3").state == "panicked"
        cluster.lab.boot("node3")
        cluster.wait_members(timeout=SOON_S)


def test_pauses_make_no_group_give_up(cluster):
    """Each pause interrupts a start, and two failed starts would rule the node out."""
    cluster.up(clients=0, heartbeat_ms=HEARTBEAT_MS)
    cluster.lab.sh("node1", """set -e; cluster set -p max_patience=0 -p quarantine_deaths=1
        printf '#!/bin/sh\\necho >>/shared/starts; exec sleep 9999' >/shared/job
        printf '#!/bin/sh\\ntest -e /shared/ready || exit 100' >/shared/probe
        chmod +x /shared/job /shared/probe; touch /shared/starts
        clrt register SUNW.gds; clrg create -n node3 job-rg
        clrs create -g job-rg -t SUNW.gds -p Network_aware=false -p Start_command=/shared/job \
            -p Probe_command=/shared/probe job""")
    cluster.lab.spawn("node1", "clrg", "online", "-M", "job-rg")
    for starts in range(1, 5):
        cluster.wait_for(lambda _: int(cluster.lab.sh("node1", "wc -l </shared/starts")) == starts)
        with paused(cluster, "node3"):
            cluster.wait_for(lambda s: node_of(s, "node3")["state"] == "DOWN")
    assert '"failed_starts": 0' in json.dumps(json.loads(do(cluster, "clrg explain --json job-rg")))
    do(cluster, "touch /shared/ready")
    cluster.wait_online("job-rg", "node3", timeout=SOON_S)


def test_a_failure_after_a_pause_is_acted_on(cluster):
    """Only a probe during a pause is ignored.  The next regular probe comes in an hour."""
    cluster.up(heartbeat_ms=HEARTBEAT_MS)
    cluster.web()
    cluster.disk("web-rg")              # so that the others wait for node1
    be_patient(cluster, "yes")
    cluster.lab.sh("node1", """set -e; clrt register ocf:heartbeat:anything; clrg create -n node1 g
        cp /bin/sleep /opt/app
        clrs create -g g -t OCF.heartbeat.anything -p binfile=/opt/app -p cmdline_options=999 \
            -p Thorough_probe_interval=3600 app; clrg online -M -n node1 g""")
    cluster.wait_for(lambda s: "Service is online" in do(cluster, "clrs status app"))
    before = lives(cluster)
    with paused(cluster, "node1"):
        outlast_the_lease(cluster, "node2")
    assert lives(cluster) == before
    killed = cluster.lab.sh("node1", "pgrep -x app; pkill -KILL -x app")
    cluster.wait_for(lambda s: cluster.lab.sh("node1", "pgrep -x app || :") not in ("", killed),
                     why="a restart")
