"""The delays of the last week, the advice from them, and the ways out of an interconnect that is too slow."""
import json
import os
import re
import time

import pytest

from conftest import BUILD, do
from ssh_lab import set_up_ssh, wait_until

from cluster_lab import Cluster
from polling import poll
from clusterlab_delay import Delay
from clusterlab_lib import Lab

pytestmark = [pytest.mark.long, pytest.mark.timers]

FILE = "/var/cluster/delays"
OVERVIEW = "cluster status --short"


@pytest.fixture
def bare(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    yield cluster
    cluster.lab.down()


@pytest.fixture
def cluster(bare):
    bare.up(nodes=3)
    return bare


def measured(cluster, node, asked="node1"):
    return next(m for m in json.loads(do(cluster, "cluster timers --json", node=asked))["measured"]
                if m["node"] == node)


def boot_with(cluster, node, text):
    cluster.lab.crash(node)
    cluster.wait_members(set(cluster.nodes()) - {node})
    path = cluster.lab.disk_path(node, FILE)
    path.write_text(text)
    cluster.lab.boot(node)
    cluster.wait_members()
    cluster.wait_for(lambda s: node in [d["node"] for d in s["delays"]], why=f"the delays of {node}")


def week(*pauses_ms):
    hour = int(time.time()) // 3600
    hours = [{"hour": hour - 2 - i, "worst": [1, ms, 0], "ordinary": [1, ms, 0]}
             for i, ms in enumerate(pauses_ms)]
    return json.dumps({"version": 1, "hours": hours})


def advised_command(text):
    return re.search(r"cluster set -p takeover_time=\d+", text)[0]


def test_a_pause_is_kept_over_a_reboot_and_causes_no_advice(cluster):
    pid = cluster.lab.sh("node3", "pgrep -o -x clusterd").strip()
    cluster.lab.sh("node3", f"kill -STOP {pid}; sleep 1; kill -CONT {pid}")
    path = cluster.lab.disk_path("node3", FILE)
    wait_until(lambda: path.exists() and
               any(h["worst"][1] >= 900 for h in json.loads(path.read_text())["hours"]),
               "the pause in the file")
    cluster.boot_again("node3")
    cluster.wait_members()
    cluster.wait_for(lambda s: len(s["delays"]) == 3, why="the delays of all nodes")
    pauses = measured(cluster, "node3")["scheduling"]
    assert pauses["worst_ms"] >= 900 and pauses["recurring_ms"] == 0
    assert "is long enough" in do(cluster, "cluster timers")
    assert "takeover_time" not in do(cluster, OVERVIEW) + do(cluster, "cluster status")


def test_recurring_pauses_cause_advice_on_all_nodes(cluster):
    boot_with(cluster, "node3", week(400, 200, 300))
    for command in OVERVIEW, "cluster status", "cluster timers":
        assert "node3 stands still for" in do(cluster, command)
    do(cluster, advised_command(do(cluster, OVERVIEW)))
    assert "takeover_time" not in do(cluster, OVERVIEW)


def test_a_damaged_file_is_reported(cluster):
    boot_with(cluster, "node3", week(400)[:-9])
    assert f"node3: {FILE} could not be used (it is damaged)" in do(cluster, "cluster timers")
    assert f"{FILE}.damaged" in cluster.log("node3")
    assert cluster.lab.sh("node3", f"cat {FILE}.damaged").startswith('{"version": 1')


def test_the_warning_comes_while_the_command_still_works(cluster):
    boots = [cluster.lab.pid(node) for node in cluster.nodes()]
    with Delay(cluster.lab, 30):
        cluster.wait_for(lambda s: not s["timer_advice"]["enough"], why="advice")
        said = do(cluster, OVERVIEW)
        assert "The round trip from" in said
        do(cluster, advised_command(said))
        assert cluster.status()["timer_advice"]["enough"]
        do(cluster, "clrg create after")
    assert [cluster.lab.pid(node) for node in cluster.nodes()] == boots


def wait_no_ring(cluster, round_trip_ms=130):
    """Returns the overview, when the round trip has been measured in full."""
    cluster.wait_for(lambda s: "no_ring" in s["timer_advice"] and
                     s["timer_advice"]["delay_ms"] >= 0.95 * round_trip_ms,
                     why="that there is no ring")
    said = cluster.cmd("node1", *OVERVIEW.split()).stdout     # a node without a majority exits with 5
    assert "The interconnect is too slow for the timers" in said
    return said


def change_tables(cluster, said):
    for step in re.search(r"this on each node: (.*)\. Then run (.*) on each", said).groups():
        for node in cluster.nodes():
            cluster.lab.sh(node, step, timeout=60)
    cluster.wait_members()
    do(cluster, "clrg create after")
    assert "takeover_time" not in do(cluster, OVERVIEW)


def test_members_without_a_ring_get_out(cluster):
    """The round trip is too long for the short token, but leaves a reserve in the lease."""
    do(cluster, "cluster set -p calm_ring=disabled")
    cluster.web()
    server = cluster.lab.sh("node1", "pgrep -o nginx")
    with Delay(cluster.lab, 75):
        said = wait_no_ring(cluster, 75)
        for node in cluster.nodes():
            cluster.lab.sh(node, re.search(r"corosync-cmapctl .*token u32 \d+", said)[0])
        do(cluster, advised_command(said))
        do(cluster, "clrg create after")
        done = poll(lambda: (got := cluster.cmd("node1", *OVERVIEW.split())).returncode == 0 and got, 30)
        assert done and "takeover_time" not in done.stdout
        assert cluster.lab.sh("node1", "pgrep -o nginx") == server


def test_rings_of_single_nodes_count_as_no_ring(cluster):
    do(cluster, "cluster set -p calm_ring=disabled")
    with Delay(cluster.lab, 130):
        cluster.wait_for(lambda s: s["quorum"]["present"] == 1 and "no_ring" in s["timer_advice"],
                         why="that a ring of its own is no ring")


def corosync_cpu_s(cluster, node):
    fields = cluster.lab.sh(node, "cat /proc/$(pgrep -o -x corosync)/stat").split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def test_a_calm_ring_works_where_the_short_token_breaks(cluster):
    with Delay(cluster.lab, 50):
        do(cluster, "clrg create first")
        do(cluster, "clrg create second", node="node3")


def test_on_a_slow_calm_ring_the_advised_command_is_enough(cluster):
    with Delay(cluster.lab, 75):
        cluster.wait_for(lambda s: s["timer_advice"]["delay_ms"] >= 75, why="the round trip")
        wait_until(lambda: "too short for the measured delays" in do(cluster, OVERVIEW), "the advice")
        do(cluster, f"cluster set -p takeover_time={cluster.status()['timer_advice']['takeover_time_ms']}")
        assert "takeover_time" not in do(cluster, OVERVIEW)


def test_corosync_does_not_spin_while_rings_keep_breaking(cluster):
    do(cluster, "cluster set -p calm_ring=disabled")
    with Delay(cluster.lab, 50):
        wait_no_ring(cluster, 50)
        before = {node: corosync_cpu_s(cluster, node) for node in cluster.nodes()}
        time.sleep(6)
        assert max(corosync_cpu_s(cluster, node) - used for node, used in before.items()) < 1.5


def test_a_cluster_that_cannot_form_gets_out(cluster):
    for node in cluster.nodes():
        cluster.lab.crash(node)
    with Delay(cluster.lab, 130):
        for node in cluster.nodes():
            cluster.lab.boot(node)
        change_tables(cluster, wait_no_ring(cluster))


def test_parked_nodes_get_out(cluster):
    cluster.web()
    with Delay(cluster.lab, 400):
        said = wait_no_ring(cluster, 400)
        assert "touch /etc/cluster/off on each node, and reset it" in said
        for node in cluster.nodes():
            do(cluster, "touch /etc/cluster/off", node=node)
            cluster.lab.reboot(node)
        change_tables(cluster, said)
        cluster.wait_online("web-rg")
        assert cluster.status()["heartbeat_timeout_ms"] > cluster.status()["takeover_time_ms"]


def test_create_chooses_the_time_for_a_slow_interconnect(bare):
    create = "cluster create --nodes node1,node2,node3"
    bare.lab.up(nodes=3, clients=1, stage=bare.stage)
    set_up_ssh(bare.lab, "dropbear")
    assert "takeover_time" not in do(bare, f"{create} --dry-run")
    with Delay(bare.lab, 130):
        assert "So takeover_time is" in do(bare, f"{create} --dry-run")
        made = json.loads(bare.cmd("node1", *create.split(), "--json", check=True).stdout)
        assert made["round_trip_us"] >= 130000
        assert bare.status()["takeover_time_ms"] == made["takeover_time_ms"] >= 2700
        do(bare, "clrg create after")
